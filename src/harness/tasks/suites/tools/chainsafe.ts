/**
 * Adapter for @chainsafe/benchmark. The package itself is never loaded, so it cannot store or post results. Its groups
 * and hooks are those of Vitest, and each `bench` is a test whose batch has one task.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { BENCH_TOOLS, ON_MOCHA } from "../../../../shared/bench-tools.js";
import type { Collector } from "../collector.js";
import { standIn } from "../modules.js";
import { isPromise, type SuiteTask } from "../task.js";
import { importsIn, sourceText } from "../../../project/imports.js";
import { keepOnly, type VitestFile } from "./vitest-file.js";
import type { VitestTask } from "./vitest-types.js";
import { withoutVitest } from "./without-vitest.js";

/** The tool's other options only say how long to measure, and how to judge and scale the result. */
interface Declaration {
  readonly id: string;
  readonly fn: (input?: unknown) => unknown;
  /** Runs once. Its result goes to `beforeEach`, whose result goes to `fn`. */
  readonly before?: () => unknown;
  readonly beforeEach?: (shared: unknown, call: number) => unknown;
  readonly yieldEventLoopAfterEach?: boolean;
  readonly skip?: boolean;
  readonly only?: boolean;
}

export async function runChainsafeFile(
  { file, importFile }: Omit<VitestFile, "settings">,
  setupFiles: readonly string[],
  collector: Collector,
): Promise<void> {
  const runtime = withoutVitest("list");
  const { test } = runtime.exports;
  const paths = new Map<VitestTask, readonly string[]>();
  const benchWith =
    (modifier: Pick<Declaration, "skip" | "only">) =>
    (first: string | Declaration, fn?: Declaration["fn"]): void => {
      const options = typeof first === "string" ? { id: first } : first;
      const declared = { ...modifier, ...options, ...(fn && { fn }) } as Declaration;
      const declare = declared.skip ? test.skip : declared.only ? test.only : test;
      declare(declared.id, ({ task }) =>
        collector.visit({ path: paths.get(task)!, tasks: [taskOf(declared)] }),
      );
    };
  const modifiers = { skip: benchWith({ skip: true }), only: benchWith({ only: true }) };
  const bench = Object.assign(benchWith({}), modifiers);
  const setBenchOpts = (): void =>
    collector.note("ignored: setBenchOpts (hearsay decides how long to measure)");
  const aliases = { itBench: bench, setBenchmarkOptions: setBenchOpts };
  const exports = { ...runtime.exports, bench, setBenchOpts, ...aliases };
  if (importsIn(sourceText(file), "certain").includes(ON_MOCHA))
    Object.assign(globalThis, mochaGlobals(runtime.exports));
  for (const name of BENCH_TOOLS["@chainsafe/benchmark"])
    standIn(name, Object.keys(exports), () => exports, "data:text/javascript,");

  const addPaths = (node: VitestTask, path: readonly string[]): void => {
    paths.set(node, path);
    for (const child of node.tasks ?? [])
      addPaths(child, child.tasks ? [...path, child.name] : path);
  };
  await runtime.startTests([file], {
    config: { setupFiles },
    importFile,
    extendTaskContext: (context: object) => context,
    onCollected([top]: readonly VitestTask[]) {
      addPaths(top!, []);
      const wanted = [...paths.keys()].filter(
        (node) => !node.tasks && collector.wants(paths.get(node)!),
      );
      if (wanted.length > 0) keepOnly(top!, new Set(wanted));
    },
  });
  const [error] = [...paths.keys()].flatMap(({ result }) => result?.errors ?? []);
  if (error !== undefined) throw error as Error;
}

type Call = (...args: unknown[]) => unknown;

/** In Mocha, a hook may have a title or a callback, and `this` holds shared values and sets limits. */
function mochaGlobals(vitest: object): object {
  const { describe, it, beforeAll, afterAll, beforeEach, afterEach } = vitest as Record<
    string,
    Call & Record<"skip" | "only", Call>
  >;
  const ignore = (): object => context;
  const context = { timeout: ignore, slow: ignore, retries: ignore };
  const adapted = (body: Call) => async () =>
    void (await (body.length > 0 ? promisify(body) : body).call(context));
  const named = (declare: Call) => (name: string, body?: Call) => {
    declare(name, body && adapted(body));
    return context;
  };
  const groups = Object.entries({ describe, context: describe, it }).map(([name, declare]) => [
    name,
    Object.assign(named(declare!), { skip: named(declare!.skip), only: named(declare!.only) }),
  ]);
  const hooks = Object.entries({ before: beforeAll, after: afterAll, beforeEach, afterEach }).map(
    ([name, add]) => [name, (...args: unknown[]) => add!(adapted(args.at(-1) as Call))],
  );
  return Object.fromEntries([...groups, ...hooks]) as object;
}

function taskOf({ id, fn, before, beforeEach, yieldEventLoopAfterEach }: Declaration): SuiteTask {
  let shared: unknown;
  let input: unknown;
  let calls = 0;
  const setInput = (value: unknown): void => void (input = value);
  const beforeAll = async (): Promise<void> => {
    shared = await before!();
    calls = 0;
  };
  // A synchronous hook must stay so, or every call of the task would be awaited.
  const nextInput = (): unknown => {
    const next = beforeEach!(shared, calls++);
    return isPromise(next) ? Promise.resolve(next).then(setInput) : setInput(next);
  };
  const options = {
    ...(before && { beforeAll }),
    ...(beforeEach && { beforeEach: nextInput }),
    ...(yieldEventLoopAfterEach && { afterEach: () => sleep(0) }),
  };
  return { name: id, run: beforeEach ? () => fn(input) : fn, options };
}
