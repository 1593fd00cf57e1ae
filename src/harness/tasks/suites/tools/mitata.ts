/**
 * Adapter for the user's mitata. It replaces `bench`, the group functions and `run`, so that mitata measures nothing.
 * Each benchmark becomes a task that hearsay can time. Tasks are reported to the collector in batches, each with the
 * `path` of group names that leads to them.
 */
import { inspection } from "../../../project/inspection.js";
import type { Batch, Collector } from "../collector.js";
import { standIn } from "../modules.js";
import { refuseConcurrency } from "../replay.js";
import type { SuiteTask } from "../task.js";
import { mitataResult, type MitataResult, type ReportedTrial } from "./mitata-result.js";

type Arguments = Readonly<Record<string, unknown>>;
type Work = (...parameters: unknown[]) => unknown;

/** One declared benchmark: the object that mitata's `bench()` returns. */
interface Trial {
  /** The benchmark's function. */
  readonly f: Work;
  /** May refer to arguments, as in "sort $size". */
  readonly _name: string;
  /** The values of each argument, such as `{ size: [10, 100] }`. */
  readonly _args: Readonly<Record<string, readonly unknown[]>>;
  /** "inner" asks for a garbage collection before each sample. */
  readonly _gc: unknown;
  readonly flags?: number;
  run?(): Promise<unknown>;
}
interface RunOptions {
  readonly filter?: RegExp;
  /** Gets the result of each trial, before the next one begins. */
  readonly observe?: (result: object) => object;
}
interface Mitata {
  /** Versions before 1 return nothing. */
  bench(...args: unknown[]): Trial | undefined;
}
interface Declared {
  readonly path: readonly string[];
  readonly trial: Trial;
}

/**
 * What a generator benchmark yields, if it does not yield a function. Numbered properties compute fresh parameters for
 * each call: `yield { [0]: () => shuffled(), bench: (list) => list.sort() }`. A `manual` function takes the place of
 * `bench`, and returns its own nanoseconds.
 */
interface Yielded extends Readonly<Record<number, () => unknown>> {
  readonly bench?: Work;
  readonly manual?: Work;
  readonly concurrency?: number;
}

/** mitata's functions that group the benchmarks declared in their callback. */
const GROUPS = ["group", "summary", "boxplot", "barplot", "lineplot"];
const LABEL_CHARS_MAX = 60;
/** `do_not_optimize(() => work())` only keeps that function. Vite rewrites the name as `(0, module.do_not_optimize)`. */
const KEEPS_FUNCTION = /do_not_optimize\)?\(\s*(async\s*)?((\([^()]*\)|[\w$]+)\s*=>|function\b)/;
const COMMENT = /\/\*[^]*?\*\/|(?<=^|\s)\/\/.*/g;

/**
 * Makes the benchmark file's imports of mitata give the replaced functions. Its `run()` passes tasks to `collector`.
 * @returns a function that returns the tasks that the file has declared and not run
 */
export function collectMitata(collector: Collector): () => Batch[] {
  const declared: Declared[] = [];
  const runByThemselves = new Set<Declared>();
  /** The names of the groups whose callbacks are running, outermost first. */
  let path: readonly string[] = [];
  let unnamedGroupCount = 0;
  const group = (...args: unknown[]): unknown => {
    const outer = path;
    const name = groupNameOf(args);
    // An unnamed group gets a number at the top level. Inside another group, its members simply join that one.
    if (name !== undefined) path = [...outer, name];
    else if (outer.length === 0) path = [`group ${++unnamedGroupCount}`];
    const leave = (): void => void (path = outer);
    const declareMembers = args.at(-1) as Work;
    const result = declareMembers();
    return result instanceof Promise ? result.then(leave) : leave();
  };
  const runTrials = async (chosen: readonly Declared[]): Promise<MitataResult> => {
    for (const batch of batchesOf(chosen, collector)) await collector.visit(batch);
    return mitataResult(chosen.map(reportedTrial));
  };
  const runAlone = async (one: Declared): Promise<object> =>
    (await runTrials([one])).benchmarks[0]!;
  const run = async ({ filter = /(?:)/, observe }: RunOptions = {}): Promise<object> => {
    const chosen = declared.splice(0).filter(({ trial }) => filter.test(trial._name));
    if (observe === undefined) return runTrials(chosen);
    const benchmarks: object[] = [];
    for (const one of chosen) benchmarks.push(observe(await runAlone(one)));
    return { ...mitataResult(chosen.map(reportedTrial)), benchmarks };
  };
  // `standIn` replaces the listed exports of the package with those that the callback returns.
  standIn("mitata", ["bench", "baseline", "run", ...GROUPS], (real: Mitata) => {
    const bench = (...args: unknown[]): Trial => {
      const f = args.at(-1) as Work;
      const trialForOldVersions = {
        f,
        _name: typeof args[0] === "string" ? args[0] : f.name,
        _args: {},
        _gc: false,
      };
      const trial: Trial = real.bench(...args) ?? trialForOldVersions;
      const one = { path, trial };
      declared.push(one);
      trial.run = () => {
        runByThemselves.add(one);
        return runAlone(one);
      };
      collector.touch(); // A sign that the file is still declaring benchmarks.
      return trial;
    };
    return {
      ...Object.fromEntries(GROUPS.map((name) => [name, group])),
      run,
      bench,
      baseline: bench,
    };
  });
  return () =>
    batchesOf(
      declared.splice(0).filter((one) => !runByThemselves.has(one)),
      collector,
    );
}

/** The name among the arguments of a group function, if any. Versions before 1 also take an object with the name. */
function groupNameOf(args: readonly unknown[]): string | undefined {
  return args
    .map((part) => (typeof part === "object" ? (part as { name?: unknown }).name : part))
    .find((part) => typeof part === "string");
}

function reportedTrial({ path, trial }: Declared): ReportedTrial {
  const runs = combinations(trial._args).map((args) => ({ name: runName(trial, args), args }));
  const groupName = path.at(-1) ?? null;
  return { alias: trial._name, groupName, args: trial._args, flags: trial.flags, runs };
}

/** Fills the arguments into the name: "sort $size" becomes "sort 10". */
function runName(trial: Trial, args: Arguments): string {
  return Object.entries(args).reduce(
    (name, [key, value]) => name.replaceAll(`$${key}`, String(value)),
    trial._name,
  );
}

/**
 * Makes one batch per group and combination of arguments, so that only tasks with the same input are compared. The
 * combination ends the batch's path, as in ["sorting", "size=10"].
 */
function batchesOf(declared: readonly Declared[], collector: Collector): Batch[] {
  const all = declared.flatMap(({ path, trial }) => {
    if (trial._gc === "inner") collector.note("ignored: gc (V8 decides when garbage is collected)");
    return combinations(trial._args).map((args) => {
      const label = Object.entries(args)
        .map(([key, value]) => `${key}=${labelOf(value, trial._args[key]!)}`)
        .join(" ");
      return {
        path: label === "" ? path : [...path, label],
        task: taskOf(runName(trial, args), trial.f, args),
      };
    });
  });
  const byPath = Map.groupBy(all, ({ path }) => JSON.stringify(path));
  return [...byPath.values()].map((members) => ({
    path: members[0]!.path,
    tasks: members.map(({ task }) => task),
  }));
}

/** An argument's text, or its position such as "#2" if that text is long or does not tell it from other values. */
function labelOf(value: unknown, values: readonly unknown[]): string {
  const text = String(value);
  const isAmbiguous =
    text.includes("[object ") ||
    values.some((other) => !Object.is(other, value) && String(other) === text);
  return isAmbiguous || text.length > LABEL_CHARS_MAX
    ? `#${values.findIndex((one) => Object.is(one, value)) + 1}`
    : text;
}

/** Every way to choose one value per argument. */
function combinations(args: Trial["_args"]): Arguments[] {
  return Object.entries(args).reduce<Arguments[]>(
    (before, [key, values]) =>
      values.flatMap((value) => before.map((others) => ({ ...others, [key]: value }))),
    [{}],
  );
}

/**
 * mitata has three forms of benchmark: a generator that does the setup and yields the function to time, a plain
 * function, and a function that loops over its `state` parameter.
 */
function taskOf(name: string, work: Work, args: Arguments): SuiteTask {
  const get = (key: string): unknown => args[key];
  // mitata's `do_not_optimize(value)` keeps V8 from removing the work, so the function need not return a result.
  // `unnoted` marks this look at the source as hearsay's own work, which is not recorded as the benchmark's.
  const source = inspection.asHarnessWork(() => String(work)).replaceAll(COMMENT, "");
  const task = { name, run: work, options: {}, keepsResult: source.includes("do_not_optimize") };
  if (KEEPS_FUNCTION.test(source)) {
    const reason =
      "do_not_optimize never calls the function that it gets: write do_not_optimize(work())";
    return { ...task, start: () => Promise.reject(new Error(reason)) };
  }
  if (work.constructor.name.includes("Generator")) {
    // hearsay calls `start` just before it times the task. The code after the `yield` is the cleanup.
    const start = async (): ReturnType<NonNullable<SuiteTask["start"]>> => {
      const steps = work({ get }) as AsyncGenerator<Work | Yielded, void>;
      const { value } = await steps.next();
      if (value === undefined) throw new Error(`${name} yields no function`);
      if (Number((value as Yielded).concurrency ?? args["concurrency"]) > 1) refuseConcurrency();
      const { run, options } = yieldedTask(value);
      return { run, options: { ...options, afterAll: () => steps.next() } };
    };
    return { ...task, start };
  }
  const takesState = work.length > 0;
  return takesState ? { ...task, ownLoop: adaptStateLoop(work, get) } : task;
}

function yieldedTask(yielded: Work | Yielded): Pick<SuiteTask, "run" | "options"> {
  if (typeof yielded === "function") return { run: yielded, options: {} };
  const work = (yielded.bench ?? yielded.manual)!;
  const parameters: unknown[] = [];
  // Computes the parameters of the next call, outside the timed part. They may be promises.
  const beforeEach = (): unknown => {
    for (let at = 0; at < work.length; at++) parameters[at] = yielded[at]!();
    if (!parameters.some((value) => value instanceof Promise)) return undefined;
    return Promise.all(parameters).then((values) => Object.assign(parameters, values));
  };
  const hasParameters = work.length > 0;
  const call = hasParameters ? () => work(...parameters) : work;
  // A task reports its own time by returning it as `overriddenDuration`, in milliseconds.
  const manual = async (): Promise<object> => ({ overriddenDuration: Number(await call()) / 1e6 });
  return {
    run: yielded.bench === undefined ? manual : call,
    options: hasParameters ? { beforeEach } : {},
  };
}

/**
 * Adapts mitata's form `(state) => { for (const _ of state) work(); }`. The result runs it with a `state` that iterates
 * `calls` times, and returns the milliseconds of the loop alone.
 */
function adaptStateLoop(
  work: Work,
  get: (key: string) => unknown,
): NonNullable<SuiteTask["ownLoop"]> {
  const notDone = { done: false, value: undefined };
  return async (calls) => {
    let callsLeft = calls;
    let start = 0;
    let end = 0;
    const next = (): object => {
      if (callsLeft === calls) {
        inspection.onTimedPart("start");
        start = performance.now();
      }
      if (callsLeft-- > 0) return notDone;
      end = performance.now();
      inspection.onTimedPart("end");
      return { done: true };
    };
    const iterator = (): object => ({ next });
    await work({ get, next, [Symbol.iterator]: iterator, [Symbol.asyncIterator]: iterator });
    // The `next` that ends the loop takes `callsLeft` below zero.
    const hasLoopEnded = callsLeft < 0;
    if (!hasLoopEnded)
      throw new Error(
        "the benchmark function takes a state parameter, but does not loop over that state",
      );
    return end - start;
  };
}
