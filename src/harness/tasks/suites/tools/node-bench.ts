/**
 * Adapter for node:bench. Node's own runner calls the suites and hooks, and decides what is skipped. It is asked for one
 * sample of each benchmark, and hearsay times the benchmark during that sample.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { isInCi } from "../../../../shared/ci.js";
import type { Batch, Collector } from "../collector.js";
import { standIn } from "../modules.js";
import { taskName, taskOf, type Body, type Context, type Identity } from "./node-bench-task.js";

interface Options {
  readonly only?: boolean;
  readonly samples?: number;
}
type Declare = (name: string, options: object, body: Body) => Promise<unknown>;
interface Runner {
  readonly bench: Declare;
  readonly suite: Declare;
  run(options: object): NodeJS.ReadableStream;
}
/** The event with which the runner ends a benchmark. */
interface Completion extends Identity {
  readonly namePath: readonly string[];
  readonly error?: Error;
}

const EXPORTS =
  "after afterEach before beforeEach bench createRunner describe doNotOptimize run runFile suite".split(
    " ",
  );
const IGNORED_OPTIONS = ["samples", "warmup", "timeout", "gc", "diagnosticChannels"];
const ONE_SAMPLE = { samples: 1, warmup: 0 };
const PLACEHOLDER = { operations: 1, duration_ns: 1_000_000n };

/** @returns a function to call after the file's last line. As `node --bench` does, it runs what the file has declared. */
export function collectNodeBench(collector: Collector): () => Promise<void> {
  const runs = new Runs(collector);
  let runDeclared = (): void => undefined;
  const replace = (): object => {
    const real = process.getBuiltinModule("node:bench") as
      | { createRunner(options?: object): Runner }
      | undefined;
    if (real === undefined) throw new Error("node:bench needs Node 26.9 or newer");
    const { exports, start } = runs.adapt(real.createRunner());
    runDeclared = start;
    const createRunner = (options?: object) => runs.adapt(real.createRunner(options)).exports;
    // The module is the function `bench`, so `skip` and `only` are among its exports.
    const { skip, only } = exports.bench;
    const all = { ...real, ...exports, skip, only, createRunner, runFile };
    return { ...all, default: Object.assign(exports.bench, all) };
  };
  // The real module's URL is its name, so the stand-in cannot import it.
  standIn("node:bench", EXPORTS, replace, "data:text/javascript,");
  return () => {
    runDeclared();
    return runs.finish();
  };
}

function runFile(path: unknown): never {
  throw new Error(
    `runFile() would time ${String(path)} in a process of Node's own: pass that file to hearsay instead`,
  );
}

/** The runs of all runners of one file. */
class Runs {
  readonly #collector: Collector;
  readonly #paths = new AsyncLocalStorage<readonly string[]>({ defaultValue: [] });
  readonly #endings: Promise<unknown>[] = [];
  /** The benchmarks that the runner has reached, by `keyOf`. */
  readonly #reached = new Set<string>();
  /** Those that it has given up before their first sample, because a hook or their suite failed. */
  readonly #failed: Batch[] = [];
  readonly #errors: Error[] = [];

  constructor(collector: Collector) {
    this.#collector = collector;
  }

  /** @returns the replacement of a runner, and a function that starts it unless the file has done so */
  adapt(runner: Runner) {
    let hasStarted = false;
    const run = (options?: object): NodeJS.ReadableStream => {
      hasStarted = true;
      return this.#watch(runner.run({ ...options, ...ONE_SAMPLE }));
    };
    const start = (): void => void (hasStarted || run().resume());
    /** A file that awaits a declaration starts the run, as it does without --bench. */
    const starting = (path: readonly string[], result: Promise<unknown>): PromiseLike<unknown> => ({
      then(...handlers) {
        if (path.length === 0) start();
        return result.then(...handlers);
      },
    });
    const benchWith =
      (modifier: object) =>
      (...args: unknown[]) => {
        const { name, options, body, path } = this.#declared(args, modifier);
        const sample = async (context: Context): Promise<void> => {
          this.#reached.add(keyOf(path, context));
          await this.#collector.visit({ path, tasks: [taskOf(body, context, options.samples)] });
          context.record(PLACEHOLDER);
        };
        const untimed = { ...options, timeout: Infinity };
        return starting(path, runner.bench(name, untimed, sample as Body));
      };
    const suite = (...args: unknown[]) => {
      const { name, options, body, path } = this.#declared(args, {});
      const declare = (): unknown => this.#paths.run([...path, name], body);
      return starting(path, runner.suite(name, options, declare));
    };
    const modifiers = { skip: benchWith({ skip: true }), only: benchWith({ only: true }) };
    const bench = Object.assign(benchWith({}), modifiers);
    return { exports: { ...runner, bench, suite, describe: suite, run }, start };
  }

  /** Waits for the end of all runs. A benchmark whose setup has failed becomes a task that fails in the same way. */
  async finish(): Promise<void> {
    await Promise.all(this.#endings);
    for (const batch of this.#failed) await this.#collector.visit(batch);
    if (this.#errors.length > 0) throw this.#errors[0]!;
  }

  /** Reads the arguments of `bench` or `suite`, of which the name and the options are optional. */
  #declared(args: readonly unknown[], modifier: object) {
    const body = args.at(-1) as Body;
    const name = typeof args[0] === "string" ? args[0] : body.name || "<anonymous>";
    const given = args.find((part) => typeof part === "object");
    const options: Options = { ...given, ...modifier };
    this.#collector.touch();
    const ignored = IGNORED_OPTIONS.filter((option) => option in options);
    if (ignored.length > 0)
      this.#collector.note(`ignored: ${ignored.join(", ")} (hearsay decides how to measure)`);
    if (options.only) {
      const cause = `"${name}" has .only, which skips the other benchmarks`;
      if (isInCi()) throw new Error(`${cause}: remove it`);
      this.#collector.note(cause);
    }
    // A subscriber would slow the code under test down.
    const quiet = { ...options, diagnosticChannels: [] };
    return { name, options: quiet, body, path: this.#paths.getStore()! };
  }

  #watch(stream: NodeJS.ReadableStream): NodeJS.ReadableStream {
    stream.on("bench:diagnostic", ({ error }: Partial<Completion>) => {
      if (error) this.#errors.push(error);
    });
    stream.on("bench:complete", ({ error, namePath, ...identity }: Completion) => {
      if (!error) return;
      const path = namePath.slice(0, -1);
      if (this.#reached.has(keyOf(path, identity))) return void this.#errors.push(error);
      const run = (): never => {
        throw error;
      };
      this.#failed.push({ path, tasks: [{ name: taskName(identity), run, options: {} }] });
    });
    this.#endings.push(new Promise((done) => stream.once("bench:summary", done)));
    return stream;
  }
}

function keyOf(path: readonly string[], identity: Identity): string {
  return JSON.stringify([path, taskName(identity)]);
}
