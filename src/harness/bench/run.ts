/**
 * Times a user's benchmarks in one folder. Each task is compared with the first task that does not fail, and each such
 * pair gives one row of the timing record.
 */
import { baseFlaw } from "../../records/timing/flaws.js";
import type { TimingRow } from "../../records/timing/record.js";
import type { TaskFacts } from "../../records/timing/task-facts.js";
import { firstLineOf } from "../../shared/errors.js";
import type { VariantSource } from "../tasks/processes/messages.js";
import type { Machine } from "../tasks/processes/pair.js";
import { childSeed } from "../verdicts/random.js";
import { measureRound } from "../measures/timing/round.js";
import { addRound, pairOf } from "../measures/timing/row.js";
import type { ListedBench } from "../tasks/suites/list.js";
import { pairId, pairsOfTasks, QUADS } from "../project/names.js";
import { emptyTaskRow } from "./quick.js";
import { runsOneAtATime } from "../tasks/processes/one-at-a-time.js";
import { withSharedFirst } from "./shared-first.js";
import { viteProjectOf } from "../project/vite.js";
import { sum } from "../../shared/statistics/sum.js";

export interface BenchesPlan {
  /** The folder in which the first task of each pair (the base) runs. */
  readonly root: string;
  /** A copy of that folder, in which the second task (the head) runs. Default: `root`. */
  readonly headRoot?: string | undefined;
  /** The number of rounds. Each task has a new process in each, so tasks do not change each other's compiled code. */
  readonly rounds: number;
  readonly seed: number;
  readonly machine: Machine;
  readonly nodeFlags?: VariantSource["nodeFlags"];
  /** Stops after the current step. */
  readonly signal: AbortSignal;
  /** Reports progress. One step is one round of one pair of tasks. */
  onStep(name: string, done: number, planned: number): void;
}

/** `step` counts one step and reports it to `onStep`. */
type Plan = BenchesPlan & { readonly step: (name: string) => void; readonly sharesBase?: boolean };

/** Pauses after each round of a benchmark, and returns its rows at the end. */
type Rounds = AsyncGenerator<void, TimingRow[]>;

/** The benchmarks take turns round by round, so that each one's interval spans the whole run's changes in speed. */
export async function timeBenches(
  benches: readonly ListedBench[],
  given: BenchesPlan,
): Promise<TimingRow[]> {
  const { rounds } = given;
  const planned = sum(benches, (bench) => rounds * pairsOfTasks(taskNamesOf(bench)).length);
  let done = 0;
  const step = (name: string): void => given.onStep(name, done++, Math.max(planned, done));
  const all = benches.map((bench) => timeInRounds(bench, { ...given, step }, taskNamesOf(bench)));
  const finished = new Map<Rounds, TimingRow[]>();
  while (finished.size < all.length) {
    for (const each of all.filter((one) => !finished.has(one))) {
      const next = await each.next();
      if (next.done === true) finished.set(each, next.value);
    }
  }
  return all.flatMap((each) => finished.get(each)!);
}

/** A file may declare the tasks of one benchmark in several batches. */
function taskNamesOf(bench: ListedBench): string[] {
  return bench.batches.flat();
}

/** Compares each of the named tasks with the first, and returns a row per pair. A single task is paired with itself. */
async function* timeInRounds(bench: ListedBench, plan: Plan, names: readonly string[]): Rounds {
  const pairs = pairsOfTasks(names);
  const rows: TimingRow[] = [];
  const timePairs = async (machine: Machine, sharesBase = false): Promise<void> => {
    for (const [at, pair] of pairs.entries()) {
      const row = rows[at];
      // A row is "incorrect" if its two tasks return different results.
      const needsNoMoreRounds = row?.status === "failed" || row?.status === "incorrect";
      if (plan.signal.aborted || needsNoMoreRounds) continue;
      const next = await nextRound(bench, pair, row, { ...plan, machine, sharesBase });
      if (next !== undefined) rows[at] = next;
    }
  };
  for (let round = 0; round < plan.rounds && !plan.signal.aborted; round++) {
    // The first round compares results from the first call on. A task whose calls get slower must always start anew.
    const isShared =
      round > 0 &&
      pairs.length > 1 &&
      !runsOneAtATime(bench) &&
      rows.every((row) => baseFlaw(row) === undefined);
    const first = { name: names[0]!, seed: childSeed(plan.seed, `${bench.id} ${round}`) };
    if (isShared) await withSharedFirst(plan.machine, first, (machine) => timePairs(machine, true));
    else await timePairs(plan.machine);
    const allFailedInFirstRound = round === 0 && rows.every(({ status }) => status === "failed");
    if (allFailedInFirstRound && names.length !== 1)
      return yield* timeWorkingTasks(bench, plan, names, rows);
    yield;
  }
  return rows;
}

/**
 * Called when every pair has failed, which means that either the first task fails or all others do. It times the first
 * task alone to find out. If that task fails, the others are compared without it.
 */
async function* timeWorkingTasks(
  bench: ListedBench,
  plan: Plan,
  names: readonly string[],
  failedRows: readonly TimingRow[],
): Rounds {
  const firstAlone = yield* timeInRounds(bench, plan, [names[0]!]);
  const firstWorks = firstAlone.every(({ status }) => status !== "failed");
  if (firstWorks) return [...firstAlone, ...failedRows];
  const withoutFirst = yield* timeInRounds(bench, plan, names.slice(1));
  return [...firstAlone, ...withoutFirst];
}

const TASKS_VARY = "the file declares different tasks on each run";

/**
 * Times one more round of a pair.
 * @param row the pair's row so far; undefined before its first round
 * @returns the extended row, a failed row, or `row` itself after an interrupt
 */
async function nextRound(
  bench: ListedBench,
  names: readonly [string, string],
  row: TimingRow | undefined,
  plan: Plan,
): Promise<TimingRow | undefined> {
  const id = pairId(bench.id, ...names);
  const { root, headRoot, nodeFlags } = plan;
  const sides = pairOf(
    { root, headRoot, suite: bench.suite, bench: bench.id, nodeFlags },
    ...names,
  );
  plan.step(id);
  try {
    const before = row ?? emptyTaskRow(id);
    const roundOptions = { seed: plan.seed, quads: QUADS, machine: plan.machine };
    const added = await addRound(before, roundOptions, (round) => measureRound(sides, round));
    // `found` is this round's result. It has no tasks if a side did not declare the task that was listed earlier.
    if (added.found.tasks === undefined) throw new Error(TASKS_VARY);
    const withFileNotes = (task: TaskFacts): TaskFacts => {
      return { ...task, notes: [...new Set([...bench.notes, ...task.notes])] };
    };
    const { base, head } = added.row.tasks!;
    const rounds = added.row.rounds.map((round) =>
      plan.sharesBase === true && round === added.found.round
        ? { ...round, sharesBase: true as const }
        : round,
    );
    return {
      ...added.row,
      rounds,
      tasks: { base: withFileNotes(base), head: withFileNotes(head) },
    };
  } catch (error) {
    // An error after an interrupt is not the task's fault: Ctrl-C also ends a child process that has only just started.
    return plan.signal.aborted ? row : failedRow(plan, bench, names, firstLineOf(error));
  }
}

function failedRow(
  plan: Plan,
  bench: ListedBench,
  names: readonly [string, string],
  why: string,
): TimingRow {
  const tasks = { base: factsOf(plan, bench, names[0]), head: factsOf(plan, bench, names[1]) };
  return { ...emptyTaskRow(pairId(bench.id, ...names)), status: "failed", note: why, tasks };
}

/** Describes a task that could not be timed. Facts that only a measurement can give keep their defaults. */
function factsOf({ root }: Plan, bench: ListedBench, name: string): TaskFacts {
  return {
    file: bench.suite,
    loader: viteProjectOf(root, bench.suite) === null ? "node" : "vite",
    group: [...bench.path],
    name,
    notes: [...bench.notes],
    returnsNothing: false,
    isEmpty: false,
    rare: null,
  };
}
