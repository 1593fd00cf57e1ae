/** A minimal Vitest substitute for projects that have not installed it. It supports only groups, tests and hooks. */
import type { VitestRuntime, VitestTask } from "./vitest-types.js";

type Body = (context?: object) => unknown;
/** The `after` hooks of one group run last to first, or as listed. */
type HookOrder = "stack" | "list";
const HOOKS = ["beforeAll", "afterAll", "beforeEach", "afterEach"] as const;

/**
 * A test or a group (`describe`); Vitest calls both a task. It inherits a `name`, and a `mode`: "run", "skip" or
 * "only".
 */
interface Task extends VitestTask {
  readonly body: Body | undefined;
  readonly context: object;
  readonly hooks: Record<(typeof HOOKS)[number], Body[]>;
  /** The children of a group. Absent for a test. */
  readonly tasks?: Task[];
  result?: { errors: Error[] };
}

/** The caller of `startTests` passes a custom runner, as it would to Vitest. These parts of it are used here. */
interface Runner {
  readonly config: { readonly setupFiles: readonly string[] };
  importFile(file: string): Promise<unknown>;
  /** Adds fixtures to the context that a test's body receives. */
  extendTaskContext(context: { task: VitestTask }): object;
  /** Called when all tests are declared, and before any runs. It may skip some. */
  onCollected(files: readonly VitestTask[]): void;
}

export function needsVitest(part: string): never {
  throw new Error(`${part} needs vitest: npm install --save-dev vitest`);
}

function taskOf(name: string, mode: string, body: Body | undefined, isGroup: boolean): Task {
  const hooks = { beforeAll: [], afterAll: [], beforeEach: [], afterEach: [] };
  return { name, mode, body, hooks, context: {}, ...(isGroup ? { tasks: [] } : {}) };
}

/**
 * Returns the substitute. Its `startTests` works in three phases:
 * 1. It imports the files. Their calls of `describe`, `test` and the hooks add to the group `top`.
 * 2. `collect` runs the body of each group, which adds that group's children.
 * 3. `runTask` runs the tests.
 */
export function withoutVitest(order: HookOrder = "stack"): VitestRuntime {
  const top = taskOf("", "run", undefined, true);
  /** The group whose body is running, to which new tasks and hooks are added. */
  let currentGroup = top;
  let runner = undefined as Runner | undefined;
  const describe = withModifiers((mode, name, body) => {
    currentGroup.tasks!.push(taskOf(name, mode, body, true));
  });
  const test = withModifiers((mode, name, body) => {
    const task = taskOf(name, mode, body, false);
    currentGroup.tasks!.push(task);
    runner!.extendTaskContext(Object.assign(task.context, { task }));
  });
  /**
   * Runs the bodies of groups, which declares their tests, and skips the siblings of anything marked `only`.
   * @returns whether the task is marked `only`, or is an unskipped group that contains such a task
   */
  const collect = async (task: Task): Promise<boolean> => {
    const childrenWithOnly: Task[] = [];
    currentGroup = task;
    const isGroup = task.tasks !== undefined;
    if (isGroup) await task.body?.();
    for (const inner of task.tasks ?? []) if (await collect(inner)) childrenWithOnly.push(inner);
    if (childrenWithOnly.length > 0) {
      for (const inner of task.tasks!)
        inner.mode = childrenWithOnly.includes(inner) ? "run" : "skip";
    }
    return task.mode === "only" || (task.mode === "run" && childrenWithOnly.length > 0);
  };
  const hooks = HOOKS.map(
    (name) => [name, (hook: Body) => currentGroup.hooks[name].push(hook)] as const,
  );
  // The runner always asks `vi.isFakeTimers()`. Any other use of `vi` is an error.
  const vi = new Proxy(
    {},
    { get: (_, name) => (name === "isFakeTimers" ? () => false : needsVitest("vi")) },
  );
  const exports = { describe, suite: describe, test, it: test, vi, ...Object.fromEntries(hooks) };
  return {
    // The substitute behaves like Vitest 5, and has no package to import.
    major: 5,
    url: null,
    exports: exports as unknown as VitestRuntime["exports"],
    async startTests(files, given) {
      runner = given as Runner;
      for (const file of [...runner.config.setupFiles, ...files]) await runner.importFile(file);
      await collect(top);
      runner.onCollected([top]);
      await runTask(top, [], order);
      return [top];
    },
  };
}

/** Makes a function like `test` or `describe`, with modifiers such as `.skip` and `.only`. Each calls `declare`. */
function withModifiers(
  declare: (mode: string, name: string, body: Body | undefined) => void,
): object {
  const inMode =
    (mode: string) =>
    (name: string, ...rest: unknown[]): void => {
      const body = rest.find((part) => typeof part === "function") as Body | undefined;
      declare(mode, name, body);
    };
  const run = inMode("run");
  const skip = inMode("skip");
  const unsupported = ["each", "for", "extend"].map(
    (name) => [name, () => needsVitest(`.${name}`)] as const,
  );
  const skipIf = (condition: unknown): object => (condition ? skip : run);
  const modifiers = {
    skip,
    todo: skip,
    only: inMode("only"),
    skipIf,
    runIf: (condition: unknown) => skipIf(!condition),
  };
  return Object.assign(run, modifiers, Object.fromEntries(unsupported));
}

/**
 * Runs a test or a group with its hooks. As in Vitest, a `before` hook may return a cleanup function, and the `after`
 * hooks and cleanups run even if the task throws.
 * @param groups the groups around the task, outermost first
 */
async function runTask(task: Task, groups: readonly Task[], order: HookOrder): Promise<void> {
  if (task.mode !== "run") return;
  const { tasks, hooks, context } = task;
  const isTest = tasks === undefined;
  const beforeHooks = isTest ? groups.flatMap((one) => one.hooks.beforeEach) : hooks.beforeAll;
  // This list is a copy, so a hook that is added while the task runs is not in it.
  const afterHooks = (isTest ? groups.map((one) => one.hooks.afterEach) : [hooks.afterAll])
    .toReversed()
    .flatMap((list) => (order === "stack" ? list.toReversed() : list));
  const cleanups: Body[] = [];
  const recordError = (error: unknown): void => {
    (task.result ??= { errors: [] }).errors.push(error as Error);
  };
  try {
    for (const hook of beforeHooks) {
      const cleanup = await hook(context);
      if (typeof cleanup === "function") cleanups.push(cleanup as Body);
    }
    if (isTest) await task.body?.(context);
    for (const inner of tasks ?? []) await runTask(inner, [...groups, task], order);
  } catch (error) {
    recordError(error);
  }
  try {
    for (const hook of [...afterHooks, ...cleanups.toReversed()]) await hook(context);
  } catch (error) {
    recordError(error);
  }
}
