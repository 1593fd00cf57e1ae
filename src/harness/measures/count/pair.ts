/**
 * Counts the work of base and head for the same calls, in one child process per side and benchmark file. A target is
 * one benchmark on both sides, and becomes one row of the report.
 *
 * A target may be counted more than once:
 * - If the head runs out of time before it has made the base's number of calls, both sides retry with fewer calls.
 * - If the counts of base and head differ, both are repeated in new processes to check that they are deterministic.
 *   A small difference in edited code needs no such check if a timing follows.
 * - If its code changed and it asks for a longer warm-up than the count, it is counted again after that warm-up.
 * - If the head has idle code (new code that did not run), the target may be counted with a longer budget.
 */
import { availableParallelism } from "node:os";
import { FILES_MAX, workDelta, type RowWork } from "../../../records/timing/work.js";
import type { Target } from "../timing/row.js";
import type { Sides } from "../../project/names.js";
import { MODULE, type FileUse } from "../../sides/changes/log.js";
import {
  editedFiles,
  editedFunctions,
  hasOnlyIdleThrows,
  haveEqualCounts,
  workOf,
  type EditedFunctions,
} from "./compare.js";
import { stepsOf, type CountRequest, type RowCounts } from "./messages.js";
import { inOneProcess, type Outcome } from "./process.js";
import { Changes, isBenchmarkOf, loadedIn } from "../../sides/changes/suspects.js";

export type Counted =
  | {
      readonly status: "measured";
      readonly work: RowWork;
      /** A digest of the benchmark's result on each side, if it provides one. */
      readonly digests: Sides<string | null>;
      /** Source files of the functions that ran. */
      readonly ran: readonly string[];
      /** Those, and changed files that the row loaded or read. */
      readonly files: ReadonlySet<string>;
      /** Set if the row loads none of the repository's source files, although this one changed. Otherwise null. */
      readonly unloadedSource: string | null;
      readonly use: FileUse;
      readonly edits: EditedFunctions;
      /** Whether its code changed, and its `warmupIterations` asks for more calls than the count made. */
      readonly needsWarmUp: boolean;
      readonly hasOnlyIdleThrows?: boolean;
    }
  | { readonly status: "failed" | "missing-base" | "missing-head"; readonly note: string };

/** A target whose count has succeeded. */
export type CountedTarget = Target & Extract<Counted, { status: "measured" }>;

export interface CountPlan {
  readonly targets: readonly Target[];
  /** The benchmark files of all rows. */
  readonly suites: readonly string[];
  /** Set if a full timing will decide the rows. */
  readonly isTimedLater?: boolean;
  /** Aborting ends the processes. Rows that are complete by then are returned. */
  readonly signal: AbortSignal;
  /** Called when the first count of a row has finished. */
  readonly onRow: (id: string) => void;
  /** Called for each further count of a row. */
  readonly onRepeat?: (id: string) => void;
  /** Called with the log ratio of a row's first counts. If they differ, the row is complete only after a second count. */
  readonly onFirstCounts?: (id: string, growth: number) => void;
}

/** The default budget per benchmark: a step count, and a CPU time limit for calls dominated by built-in functions. */
const USUAL_BUDGET = { steps: 4e6, ms: 300 } as const;
/** The shared budget for recounting benchmarks whose new code has not run yet, such as a flush on every 10,000th call. */
const LONG_BUDGET = { steps: 2e8, ms: 2000 } as const;
/**
 * Extra time for the head to make as many calls as the base. If that is not enough, both retry with fewer calls.
 */
const HEAD_EXTRA_MS = 2700;
/**
 * A retry makes a `share` of the calls that the head managed, but not fewer than `least`, which covers a typical cycle
 * of inputs. It never makes more than the head managed: 8000 calls become 1000, 100 become 64, and 10 stay 10.
 */
const RETRY_CALLS = { share: 1 / 8, least: 64 } as const;

/** How much to count: a number of calls or of steps, with an optional time limit. */
type Extent = CountRequest["extent"];
/** The counts that one side's process is working on, in the order of the targets. */
type PendingCounts = readonly Promise<Outcome<RowCounts>>[];

/** @returns the result for each target, by its id */
export async function countTargets(plan: CountPlan): Promise<ReadonlyMap<string, Counted>> {
  const counted = new Map<string, Counted>();
  await countAll(plan, USUAL_BUDGET, counted);
  const targets = plan.targets.map((target) => {
    const row = counted.get(target.id);
    return row?.status === "measured" && row.needsWarmUp ? withWarmUp(target) : target;
  });
  const recount = async (some: readonly Target[], extent: Extent): Promise<void> => {
    const again = new Map<string, Counted>();
    await countAll({ ...plan, targets: some, onRow: (id) => plan.onRepeat?.(id) }, extent, again);
    for (const [id, row] of again) {
      const { head } = some.find((target) => target.id === id)!;
      if (row.status === "measured")
        counted.set(id, { ...row, needsWarmUp: head.warmsUp === true });
    }
  };
  await recount(
    targets.filter(({ head }) => head.warmsUp),
    USUAL_BUDGET,
  );
  const withIdleCode = targets.filter(({ id, floor }) => mayHideWork(counted.get(id), floor, plan));
  const extent = {
    steps: LONG_BUDGET.steps / withIdleCode.length,
    ms: LONG_BUDGET.ms / withIdleCode.length,
  };
  // Recount only if each row's share of the long budget is well above the usual one.
  if (extent.steps >= 2 * USUAL_BUDGET.steps) await recount(withIdleCode, extent);
  return counted;
}

/**
 * Whether a longer count is needed: the row is not slower so far, but the head has new code that has not run.
 * @param floor the relative change above which a row counts as slower
 */
function mayHideWork(
  row: Counted | undefined,
  floor: number,
  { isTimedLater }: CountPlan,
): boolean {
  if (row?.status !== "measured") return false;
  const isSlower = (workDelta(row.work) ?? 0) > Math.log1p(floor);
  const mayLoadCode = [...row.use.later].some((file) => MODULE.test(file));
  // A new throw is seldom reached, and a full timing makes more calls than any count.
  const isLeftToTiming = isTimedLater === true && row.hasOnlyIdleThrows === true;
  const hasIdleCode = row.work.functions.some((one) => one.hasIdleCode);
  return !isSlower && (mayLoadCode || (hasIdleCode && !isLeftToTiming));
}

/**
 * Counts all targets of the plan, and stores the results in `counted`. Benchmark files are counted in parallel, as many
 * at a time as have a core for each of their two processes.
 */
async function countAll(
  plan: CountPlan,
  extent: Extent,
  counted: Map<string, Counted>,
): Promise<void> {
  const byFile = Map.groupBy(plan.targets, ({ base, head }) => `${base.suite} ${head.suite}`);
  const waiting = [...byFile.values()];
  const countWaitingFiles = async (): Promise<void> => {
    while (waiting.length > 0) {
      await countFileWithRetry({ ...plan, targets: waiting.shift()! }, extent, counted);
    }
  };
  const filesAtOnce = Math.max(1, Math.floor(availableParallelism() / 2));
  await Promise.all(Array.from({ length: filesAtOnce }, countWaitingFiles));
}

/** Counts one benchmark file. Then counts the targets whose head ran out of time once more, with fewer calls. */
async function countFileWithRetry(
  plan: CountPlan,
  extent: Extent,
  counted: Map<string, Counted>,
): Promise<void> {
  const retryCalls = await countFile(plan, () => extent, counted);
  if (retryCalls.size === 0) return;
  const retryPlan = {
    ...plan,
    targets: [...retryCalls.keys()],
    onRow: (id: string) => plan.onRepeat?.(id),
  };
  await countFile(retryPlan, (target) => ({ calls: retryCalls.get(target)! }), counted);
}

/**
 * Counts the targets of one benchmark file, and stores the results in `counted`.
 * @returns the targets whose head ran out of time, each with the number of calls for its retry
 */
async function countFile(
  { targets, signal, onRow, onRepeat, onFirstCounts, suites, isTimedLater }: CountPlan,
  extentOf: (target: Target) => Extent,
  counted: Map<string, Counted>,
): Promise<ReadonlyMap<Target, number>> {
  // The files that differ between the two checkouts.
  const changes = await Changes.between(targets[0]!.base.root!, targets[0]!.head.root!);
  const isBenchmarkFile = isBenchmarkOf(suites);

  // The base chooses the number of calls. For each target, the head waits for the base and then makes as many.
  const baseOutcomes = startCounts("base", targets, signal, extentOf);
  const headOutcomes = startCounts("head", targets, signal, async (target, at) =>
    extentForHead(await baseOutcomes[at]!, extentOf(target)),
  );

  // The first counts of the targets on which base and head differ, by the target's index.
  const differing = new Map<number, Sides<RowCounts>>();
  const retryCalls = new Map<Target, number>();
  for (const [at, target] of targets.entries()) {
    const base = await baseOutcomes[at]!;
    const head = await headOutcomes[at]!;
    if (signal.aborted) return new Map();
    const { id } = target;
    onRow(id);
    if (base.status === "done" && head.status === "done")
      onFirstCounts?.(id, Math.log(stepsPerCall(head.value) / stepsPerCall(base.value)));
    if (base.status !== "done" || head.status !== "done") counted.set(id, problemOf(base, head));
    else if (head.value.calls < base.value.calls) {
      retryCalls.set(target, callsForRetry(head.value.calls));
    } else {
      const first = { base: base.value, head: head.value };
      const growth = stepsPerCall(head.value) / stepsPerCall(base.value) - 1;
      const decidesNothing =
        isTimedLater === true && Math.abs(growth) < target.floor && editedFiles(first).size > 0;
      if (haveEqualCounts(first) || decidesNothing)
        counted.set(id, measuredRow(first, null, changes, isBenchmarkFile));
      else differing.set(at, first);
    }
  }
  if (differing.size === 0) return retryCalls;

  // Repeat all targets up to the last one that differs, because the earlier ones may leave state behind.
  const repeated = targets.slice(0, Math.max(...differing.keys()) + 1);
  const baseRepeats = startCounts("base", repeated, signal, async (target, at) =>
    extentForRepeat(await baseOutcomes[at]!, extentOf(target)),
  );
  const headRepeats = startCounts("head", repeated, signal, async (target, at) =>
    extentForRepeat(await headOutcomes[at]!, extentOf(target)),
  );
  for (const [at, first] of differing) {
    const { id } = targets[at]!;
    onRepeat?.(id);
    const [base, head] = await Promise.all([baseRepeats[at]!, headRepeats[at]!]);
    const again = { base: countsOrNull(base), head: countsOrNull(head) };
    if (!signal.aborted) counted.set(id, measuredRow(first, again, changes, isBenchmarkFile));
  }
  return retryCalls;
}

/** Starts a process that counts one side of each target in turn, at the benchmark's smallest size. */
function startCounts(
  side: keyof Sides<unknown>,
  targets: readonly Target[],
  signal: AbortSignal,
  extentOf: (target: Target, at: number) => Extent | Promise<Extent>,
): PendingCounts {
  const requests = targets.map(async (target, at): Promise<CountRequest> => ({
    ask: "count",
    source: { ...target[side], smallest: true },
    extent: await extentOf(target, at),
  }));
  return inOneProcess<RowCounts>(requests, signal);
}

/** At least 1, so that ratios are finite. */
function stepsPerCall(counts: RowCounts): number {
  return Math.max(1, stepsOf(counts) / counts.calls);
}

function countsOrNull(outcome: Outcome<RowCounts>): RowCounts | null {
  return outcome.status === "done" ? outcome.value : null;
}

/** @param callsMade how many calls the head made before it ran out of time */
function callsForRetry(callsMade: number): number {
  return Math.max(callsMade * RETRY_CALLS.share, Math.min(callsMade, RETRY_CALLS.least));
}

/** As many calls as the base made, with some extra time. If the base has no count, the head uses the planned extent. */
function extentForHead(base: Outcome<RowCounts>, planned: Extent): Extent {
  if (base.status !== "done") return planned;
  const { calls } = base.value;
  return planned.ms === undefined ? { calls } : { calls, ms: planned.ms + HEAD_EXTRA_MS };
}

/** As many calls as the first count made, without a time limit. If there is no first count, the planned extent. */
function extentForRepeat(first: Outcome<RowCounts>, planned: Extent): Extent {
  return first.status === "done" ? { calls: first.value.calls } : planned;
}

function measuredRow(
  first: Sides<RowCounts>,
  again: Sides<RowCounts | null> | null,
  changes: Changes,
  isBenchmarkFile: (file: string) => boolean,
): Counted {
  const { base, head } = first;
  const ran = [...base.functions, ...head.functions].map(({ file }) => file);
  // The "suspects" are the changed files that may affect this benchmark.
  const suspects = changes.suspectsOf(first);
  const work = workOf(first, again, suspects);
  const readChanges = changes.readChanges(first);
  const loaded = loadedIn(base).union(loadedIn(head));
  const later = changes.laterChanges(head);
  const changedScripts = suspects.filter(
    (file) =>
      (loaded.has(file) || later.has(file)) &&
      MODULE.test(file) &&
      changes.isProjectFile(file, isBenchmarkFile),
  );
  // A source map moves a function from its built file to its source, so only unedited rows can tell about built files.
  const edited = editedFiles(first);
  const hasMappedEdits = !edited.isSubsetOf(loaded);
  const idleFiles = hasMappedEdits ? [] : changedScripts.filter((file) => !edited.has(file));
  return {
    status: "measured",
    work: { ...work, ...(idleFiles.length > 0 && { idleFiles: idleFiles.slice(0, FILES_MAX) }) },
    digests: { base: base.digest, head: head.digest },
    ran: [...new Set(ran)],
    files: new Set([...ran, ...readChanges]),
    unloadedSource: changes.unloadedSource(first, isBenchmarkFile),
    use: {
      loaded,
      unchanged: [...loaded].filter((file) => !readChanges.includes(file)),
      later,
      isComplete: work.uncounted === null,
    },
    edits: editedFunctions(first),
    hasOnlyIdleThrows: hasOnlyIdleThrows(first),
    needsWarmUp: (head.warmUpCalls ?? 0) > head.calls && changedScripts.length > 0,
  };
}

/** The target as it is counted and timed after the calls that its `warmupIterations` asks for. */
export function withWarmUp<T extends Target>(target: T): T {
  return {
    ...target,
    base: { ...target.base, warmsUp: true },
    head: { ...target.head, warmsUp: true },
  };
}

function problemOf(base: Outcome<RowCounts>, head: Outcome<RowCounts>): Counted {
  if (head.status === "failed") return { status: "failed", note: head.reason };
  if (base.status === "failed") return { status: "failed", note: base.reason };
  const side = base.status === "missing" ? "base" : "head";
  return { status: `missing-${side}`, note: `the ${side} does not declare it` };
}
