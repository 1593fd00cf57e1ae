/**
 * Compares the memory use and load time of base and head for each task of a user's files. Each round starts one process
 * per side and file. A task gets more rounds while any of its metrics is undecided. The result has one row for each
 * task and metric.
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { USAGE_NAMES, type TaskUsageName, type UsageName } from "../../../records/timing/usage.js";
import { inOneProcess } from "../count/process.js";
import type { Target } from "../timing/row.js";
import type { Usage, UsageRequest } from "./messages.js";
import { usageRow } from "./row.js";
import {
  findingOf,
  leakLimitNote,
  needsMoreCalls,
  seemsToLeak,
  type Finding,
  type UsageRound,
} from "./verdict.js";

export interface UsagePlan {
  readonly targets: readonly Target[];
  /**
   * If true, a proven increase is a regression, and every metric gets a row. If false, it is only a warning
   * ("advisory"), and only proven changes and likely leaks get a row.
   */
  readonly isJudged: boolean;
  /** The figures to decide, by default all. */
  readonly metrics?: readonly TaskUsageName[];
  /** Aborting ends the processes. Metrics that are undecided by then are inconclusive. */
  readonly signal: AbortSignal;
  /** Reports progress: the task `id` has finished a round, counted from 1. */
  readonly onRow: (id: string, round: number) => void;
}

const ROUNDS_MAX = 9;
/**
 * A task's calls run in two halves: warm-up, then measurement. This is the target time of a half in the first round,
 * and on the slower side in later rounds. A hint of a leak gets more time.
 */
const HALF_MS = { firstRound: 25, laterRounds: 100, afterHint: 2000 };
/** A later round makes at most this many times the calls of the first. */
const CALLS_GROWTH_MAX = 4;
/** Each round that follows up a hint makes up to this many times the calls of the one before. */
const HINT_CALLS_GROWTH = 8;

interface Task {
  readonly target: Target;
  readonly metrics: readonly TaskUsageName[];
  readonly rounds: UsageRound[];
  /** Further rounds that measured only the load time. It is the noisiest metric, but needs only the first call. */
  readonly loadRounds: UsageRound[];
  /** Why the task cannot be measured further, or null if it can. */
  problem: string | null;
  /** The rounds before a hint of a leak was followed up. That takes long, so it comes last, and decides only `retained`. */
  usualRounds?: readonly UsageRound[];
}

export async function usageRows(plan: UsagePlan): Promise<readonly TimingRow[]> {
  const tasks = plan.targets.map((target): Task => ({
    target,
    metrics: plan.metrics ?? USAGE_NAMES,
    rounds: [],
    loadRounds: [],
    problem: null,
  }));
  await runRounds(tasks, plan);
  const hinted = tasks.filter(({ rounds }) => needsMoreCalls(rounds));
  for (const task of hinted) task.usualRounds = [...task.rounds];
  if (hinted.length > 0) await runRounds(tasks, plan);
  return tasks.flatMap((task) => {
    const rows = task.metrics.map((name) => rowOf(task, name, plan));
    const isNotable = ({ metric, verdict: { state } }: TimingRow): boolean =>
      state === "advisory" ||
      state === "improved" ||
      (metric === "retained" && seemsToLeak(task.rounds));
    return plan.isJudged ? rows : rows.filter(isNotable);
  });
}

/** Every file gets its first round before any gets a second one. */
async function runRounds(tasks: readonly Task[], plan: UsagePlan): Promise<void> {
  const tasksByFile = [...Map.groupBy(tasks, ({ target }) => target.head.suite).values()];
  for (let round = 0; round < ROUNDS_MAX; round++) {
    for (const fileTasks of tasksByFile) {
      // Tasks that precede an undecided one are rerun too, because they may load code or fill caches for it.
      const lastUndecided = fileTasks.findLastIndex(isUndecided);
      const toRun = fileTasks.slice(0, lastUndecided + 1).filter(({ problem }) => problem === null);
      if (toRun.length > 0 && !plan.signal.aborted) await addRound(toRun, round, plan);
    }
  }
}

/** Judges one metric by the rounds so far: the head uses "more", "less" or the "same", or it is "open". */
function findingOfTask(
  { rounds, usualRounds = rounds, loadRounds }: Task,
  name: UsageName,
): Finding {
  if (name === "retained") return findingOf(name, rounds);
  return findingOf(name, name === "load" ? [...usualRounds, ...loadRounds] : usualRounds);
}

/** The metrics that the next round may decide. */
function openMetrics(task: Task): readonly UsageName[] {
  const { rounds, loadRounds, problem, usualRounds } = task;
  if (problem !== null) return [];
  const isOpen = (name: UsageName): boolean => findingOfTask(task, name).state === "open";
  const isHinted = needsMoreCalls(rounds);
  if (usualRounds !== undefined) {
    const goesOn = isHinted ? callsAfter(task) > rounds.at(-1)!.head.calls : isOpen("retained");
    return goesOn ? ["retained"] : [];
  }
  if (rounds.length + loadRounds.length >= ROUNDS_MAX) return [];
  return task.metrics.filter((name) => isOpen(name) && !(isHinted && name === "retained"));
}

const isUndecided = (task: Task): boolean => openMetrics(task).length > 0;

async function addRound(
  tasks: readonly Task[],
  round: number,
  { signal, onRow }: UsagePlan,
): Promise<void> {
  // A decided task gets a minimal run, only for its side effects on later tasks. Its result is ignored.
  const wasUndecided = tasks.map(isUndecided);
  const isLoadOnly = tasks.flatMap(openMetrics).every((name) => name === "load");
  // Runs the tasks one after another in a process of that side, and gives a promise for the outcome of each.
  const ask = (side: "base" | "head") =>
    inOneProcess<Usage>(
      tasks.map((task, at): UsageRequest => {
        const extent = wasUndecided[at]! ? extentAfter(task) : { calls: 1 };
        return {
          ask: "usage",
          source: task.target[side],
          extent: isLoadOnly ? { calls: 0 } : extent,
        };
      }),
      signal,
    );
  // The process that starts first may get the faster core in every round, so the sides take turns.
  const earlyHeads = round % 2 === 1 ? ask("head") : undefined;
  const bases = ask("base");
  const heads = earlyHeads ?? ask("head");
  for (const [at, task] of tasks.entries()) {
    const base = await bases[at]!;
    const head = await heads[at]!;
    if (signal.aborted || !wasUndecided[at]!) continue;
    onRow(task.target.id, task.rounds.length + task.loadRounds.length + 1);
    if (base.status === "done" && head.status === "done") {
      (isLoadOnly ? task.loadRounds : task.rounds).push({ base: base.value, head: head.value });
    } else {
      const failed = [head, base].find((outcome) => outcome.status === "failed");
      task.problem = failed?.reason ?? "only one side has the task";
    }
  }
}

/** The length of a half in the next round. The first round gets a time, and later ones the same calls on both sides. */
function extentAfter(task: Task): UsageRequest["extent"] {
  return task.rounds.length === 0 ? { ms: HALF_MS.firstRound } : { calls: callsAfter(task) };
}

/** As many calls as the slower side fits into the target time, rounded down to a power of two. */
function callsAfter({ rounds, usualRounds }: Task): number {
  const { base, head } = rounds.at(-1)!;
  const isHinted = usualRounds !== undefined && needsMoreCalls(rounds);
  if (!isHinted && rounds.length > 1) return head.calls;
  const callsThatFit = ({ calls, ms }: Usage): number =>
    isHinted
      ? calls * Math.min(HINT_CALLS_GROWTH, HALF_MS.afterHint / ms)
      : calls * Math.min(CALLS_GROWTH_MAX, Math.max(1, HALF_MS.laterRounds / ms));
  return 2 ** Math.floor(Math.log2(Math.max(1, Math.min(callsThatFit(base), callsThatFit(head)))));
}

function rowOf(task: Task, metric: UsageName, { isJudged, signal }: UsagePlan): TimingRow {
  const finding = findingOfTask(task, metric);
  const { state, rounds } = finding;
  const mayLeak = metric === "retained" && needsMoreCalls(task.rounds);
  const doubt = mayLeak ? "too few calls to rule out a leak" : "its rounds disagree";
  const undecidedReason = signal.aborted ? "the budget ran out" : doubt;
  const limit = metric === "retained" && state === "same" ? leakLimitNote(rounds) : null;
  const note = state === "open" ? (task.problem ?? undecidedReason) : limit;
  return usageRow(task.target, metric, finding, isJudged, note);
}
