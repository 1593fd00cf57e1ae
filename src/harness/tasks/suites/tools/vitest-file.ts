/**
 * Runs a user's benchmark file with the user's own Vitest, which collects the tests and runs hooks and fixtures. Only
 * `bench` and `expect` are replaced. Each `bench` call gives a task that hearsay can time (a `SuiteTask`). Each batch
 * is reported to the `Collector`, which either only lists its tasks or has hearsay time them.
 *
 * Vitest also says "task" for a file, a `describe` or a test. Here, such a `VitestTask` is called a node.
 */
import { terminalOnly } from "../../../../shared/terminal-only.js";
import { isInCi } from "../../../../shared/ci.js";
import { inspection } from "../../../project/inspection.js";
import { isOneAtATime, report } from "../../processes/guard.js";
import { endQuickStart } from "../../processes/quick-start.js";
import type { Collector } from "../collector.js";
import { standIn } from "../modules.js";
import type { SuiteTask } from "../task.js";
import { withGlobalSetup } from "../vite/global-setup.js";
import type { TestSettings } from "../vite/messages.js";
import type { BenchClass } from "./tinybench-task.js";
import {
  benchFixture,
  passingExpect,
  taskOfVitest,
  tasksOfGroup,
  type BenchArguments,
} from "./vitest-bench.js";
import { loadBench, loadVitest, refuseMocks, setUpEnvironment } from "./vitest-runtime.js";
import type { Declare, VitestRuntime, VitestTask } from "./vitest-types.js";

export interface VitestFile {
  readonly file: string;
  readonly settings: TestSettings;
  /** Imports a file of the user's project. */
  readonly importFile: (file: string) => Promise<unknown>;
}

/** Vitest sets these, and projects choose their test database by them. */
const WORKER_VARIABLES = {
  NODE_ENV: "test",
  TEST: "true",
  VITEST_POOL_ID: "1",
  VITEST_WORKER_ID: "1",
};

export async function runVitestFile(source: VitestFile, collector: Collector): Promise<void> {
  const { file, settings, importFile } = source;
  refuseMocks([...settings.setupFiles, file]);
  Object.assign(process.env, {
    ...WORKER_VARIABLES,
    ...settings.viteEnv,
    ...process.env,
    VITEST: "true",
  });
  noteIgnoredSettings(settings, collector);
  const { globalSetup = [] } = settings;
  if (globalSetup.length > 0) endQuickStart();
  await withGlobalSetup(globalSetup, importFile, (provided) =>
    runTests(source, collector, provided),
  );
}

async function runTests(source: VitestFile, collector: Collector, provided: object): Promise<void> {
  const { file, settings, importFile } = source;
  const config = runnerConfig(settings);
  const vitest = await loadVitest(file, config, settings, provided);
  endQuickStart();
  await setUpEnvironment(file, settings, importFile);
  // tinybench extends the environment's EventTarget.
  const Bench = await loadBench(vitest);
  const runner = new BenchRunner(config, { ...vitest, Bench }, source, collector);
  const benchAndExpect = { bench: runner.benchFunction(), expect: passingExpect };
  const isInstalled = vitest.url !== null;
  // `standIn` makes an import of "vitest" give the module at the URL, with these exports overridden. If vitest is not
  // installed, that module is empty, and `vitest.exports` is hearsay's substitute, which supplies all other exports.
  const overriddenExports = isInstalled ? benchAndExpect : { ...vitest.exports, ...benchAndExpect };
  standIn(
    "vitest",
    Object.keys(overriddenExports),
    () => overriddenExports,
    vitest.url ?? "data:text/javascript,",
  );
  if (!isInstalled)
    collector.note("vitest is not installed, so only its groups, tests and hooks are available");
  // As with vitest's option `globals: true`.
  for (const [name, value] of Object.entries({ ...vitest.exports, ...benchAndExpect })) {
    if (!(name in globalThis)) Object.assign(globalThis, { [name]: value });
  }
  const [collected] = await vitest.startTests([file], runner);
  runner.checkErrors(collected!, []);
}

/** Tells the user which options of the Vitest configuration have no effect here. */
function noteIgnoredSettings(settings: TestSettings, collector: Collector): void {
  for (const name of settings.ignored) {
    collector.note(`ignored: test.${name} in the configuration`);
    // Some processes record which files a benchmark loads. `hide` tells them that Vitest itself might load others.
    // The option `provide` cannot cause that, because it only passes data.
    if (name !== "provide") inspection.hide(`runs without test.${name} in the configuration`);
  }
}

/** The configuration that Vitest expects a runner to have. Its default timeouts are off, because timing takes long. */
function runnerConfig(settings: TestSettings): object {
  return {
    root: process.cwd(),
    setupFiles: settings.setupFiles,
    sequence: { hooks: settings.hookOrder, setupFiles: "list" },
    // Vitest then marks each `.only` as failed, which `checkOnly` looks for.
    allowOnly: false,
    passWithNoTests: true,
    maxConcurrency: 5,
    testTimeout: 0,
    hookTimeout: 0,
    tags: [],
    fakeTimers: {},
    expect: {},
    taskTitleValueFormatTruncate: 40,
  };
}

/** Overrides the user's options of each node. */
const RUN_ONCE_IN_ORDER = { concurrent: false, shuffle: false, fails: false, retry: 0, repeats: 0 };

/** A custom runner of vitest. vitest calls the methods that begin with "on", and `extendTaskContext`. */
class BenchRunner {
  readonly config: object;
  readonly importFile: VitestFile["importFile"];
  readonly #vitest: VitestRuntime & { readonly Bench: BenchClass };
  readonly #settings: TestSettings;
  readonly #collector: Collector;
  /** The task of each `bench` call, by its placeholder: a test that is declared so that Vitest's runner reaches it. */
  readonly #taskByPlaceholder = new Map<VitestTask, SuiteTask>();
  /** The batch of each `describe`: the tasks of all its `bench` calls, by the first of their placeholders. */
  readonly #batches = new Map<VitestTask, readonly SuiteTask[]>();
  /** For each test that will run, the names that identify its batches, outermost `describe` first. */
  readonly #paths = new Map<VitestTask, readonly string[]>();
  /** The tests that have reported a batch to the collector. */
  readonly #reportedTests = new Set<VitestTask>();
  #lastDeclaredTest: VitestTask | undefined;
  /** Settles when the collector has finished timing. Undefined until it times a batch. */
  #timing: Promise<void> | undefined;

  constructor(
    config: object,
    vitest: VitestRuntime & { readonly Bench: BenchClass },
    { importFile, settings }: VitestFile,
    collector: Collector,
  ) {
    this.config = config;
    this.importFile = importFile;
    this.#vitest = vitest;
    this.#settings = settings;
    this.#collector = collector;
  }

  /** Makes the `bench` function of Vitest up to version 4. Each call declares a placeholder test. */
  benchFunction(): object {
    const { Bench, major, exports } = this.#vitest;
    const { test } = exports;
    const benchDeclaredBy =
      (declare: Declare) =>
      (...args: BenchArguments): void => {
        const task = taskOfVitest(args, this.#collector);
        declare(task.name, ({ task: placeholder }) => {
          const declared = this.#batches.get(placeholder)!;
          const tasks = tasksOfGroup(declared, Bench, major >= 5, this.#collector);
          return this.#reportBatch(placeholder, tasks);
        });
        // `declare` does not return the new test, but Vitest has just passed it to `extendTaskContext`.
        this.#taskByPlaceholder.set(this.#lastDeclaredTest!, task);
      };
    const run = benchDeclaredBy(test);
    const skip = benchDeclaredBy(test.skip);
    return Object.assign(run, {
      skip,
      only: benchDeclaredBy(test.only),
      todo: benchDeclaredBy(test.todo),
      skipIf: (condition: unknown) => (condition ? skip : run),
      runIf: (condition: unknown) => (condition ? run : skip),
    });
  }

  /** Called for each declared test. Gives the test the `bench` fixture of Vitest 5. */
  extendTaskContext(context: { readonly task: VitestTask }): object {
    this.#lastDeclaredTest = context.task;
    const bench = benchFixture(
      (tasks) => this.#reportBatch(context.task, tasks),
      this.#vitest.Bench,
      this.#collector,
    );
    return Object.assign(context, {
      bench,
      expect: passingExpect,
      annotate: () => Promise.resolve(),
    });
  }

  /** If the collector singles out a batch (`wants`), only the tests of that batch run. Otherwise all tests run. */
  onCollected([file]: readonly VitestTask[]): void {
    this.#checkOnly(file!);
    this.#planGroup(file!, []);
    const wanted = [...this.#paths].filter(([, path]) => this.#collector.wants(path));
    if (wanted.length > 0) keepOnly(file!, new Set(wanted.map(([test]) => test)));
  }

  /** A test may time out while its tasks are being timed, so delay its cleanup hooks until timing ends. */
  async onTaskFinished(): Promise<void> {
    await this.#timing;
  }

  /** @throws Error for the first error of the file, a hook or a test; an error after a benchmark is only noted */
  checkErrors(node: VitestTask, path: readonly string[]): void {
    const [error] = node.result?.errors ?? [];
    if (error !== undefined) {
      const message = terminalOnly(
        [...path, error?.message?.split("\n")[0] ?? "it failed"].join(": "),
      );
      // Hooks run after a failure, but the rest of a test does not.
      if (isOneAtATime && node.tasks === undefined) report("end", `it failed: ${message}`);
      if (!this.#hasRunBench(node))
        throw Object.assign(new Error(message), {
          name: error?.name ?? "Error",
          stack: error?.stack,
        });
      this.#collector.note(`${message} (its later benchmarks are skipped)`);
    }
    for (const child of node.tasks ?? []) this.checkErrors(child, [...path, child.name]);
  }

  /** A forgotten `.only` hides the other benchmarks, so Vitest refuses it in CI. */
  #checkOnly(node: VitestTask): void {
    if (node.result?.errors?.[0]?.message?.includes("Unexpected .only") === true) {
      const cause = `"${node.name}" has .only, which skips the other benchmarks`;
      if (!(this.#settings.allowOnly ?? !isInCi()))
        throw new Error(`${cause}: remove it, or set test.allowOnly`);
      this.#collector.note(cause);
      node.result = undefined;
    }
    for (const child of node.tasks ?? []) this.#checkOnly(child);
  }

  #hasRunBench(node: VitestTask): boolean {
    return (
      this.#reportedTests.has(node) || (node.tasks ?? []).some((child) => this.#hasRunBench(child))
    );
  }

  /**
   * Decides which tests of a file or `describe` will run, and fills `#batches` and `#paths`. Of the placeholders only
   * the first runs, and reports the tasks of them all.
   */
  #planGroup(group: VitestTask, path: readonly string[]): void {
    if (this.#vitest.major < 5 && this.#settings.hasCodspeed !== true)
      this.#dropUnusedHooks(group, path.length === 0);
    const active = group.tasks!.filter(({ mode }) => mode === "run" || mode === "queued");
    const batch = active.flatMap((node) => this.#taskByPlaceholder.get(node) ?? []);
    const firstPlaceholder = active.find((node) => this.#taskByPlaceholder.has(node));
    if (firstPlaceholder !== undefined) this.#batches.set(firstPlaceholder, batch);
    for (const node of active) {
      Object.assign(node, RUN_ONCE_IN_ORDER);
      const isGroup = node.tasks !== undefined;
      if (isGroup) this.#planGroup(node, [...path, node.name]);
      else if (node === firstPlaceholder) this.#paths.set(node, path);
      else if (this.#taskByPlaceholder.has(node)) node.mode = "skip";
      // Before version 5, `vitest bench` does not run ordinary tests.
      else if (this.#vitest.major < 5) node.mode = "skip";
      else this.#paths.set(node, [...path, node.name]);
    }
  }

  /** Before version 5, `vitest bench` runs only the hooks around the whole file. */
  #dropUnusedHooks(group: VitestTask, isFile: boolean): void {
    for (const [kind, hooks] of Object.entries(this.#vitest.getHooks!(group) ?? {})) {
      if (hooks.length === 0 || (isFile && kind.endsWith("All"))) continue;
      hooks.length = 0;
      const place = isFile ? "" : " in a describe";
      this.#collector.note(
        `ignored: ${kind}${place} (this version of Vitest ignores it too; use the option setup)`,
      );
    }
  }

  /** Reports a batch. If the collector times it, the result is a promise for the end of the timing. */
  #reportBatch(test: VitestTask, tasks: readonly SuiteTask[]): Promise<void> | undefined {
    if (this.#vitest.exports.vi.isFakeTimers()) {
      throw new Error("fake timers are enabled, so nothing can be timed");
    }
    this.#reportedTests.add(test);
    const timing = this.#collector.visit({ path: this.#paths.get(test)!, tasks });
    this.#timing = timing ?? this.#timing;
    return timing;
  }
}

/**
 * Skips every test that is not in `kept`, and every `describe` left empty, so that their hooks do not run.
 * @returns whether the node still runs
 */
export function keepOnly(node: VitestTask, kept: ReadonlySet<VitestTask>): boolean {
  // `map`, not `some`: every child must be visited, so that it can be marked as skipped.
  const areChildrenKept = node.tasks?.map((child) => keepOnly(child, kept));
  const isKept = areChildrenKept === undefined ? kept.has(node) : areChildrenKept.includes(true);
  if (!isKept) node.mode = "skip";
  return isKept;
}
