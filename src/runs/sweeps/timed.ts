/**
 * Runs a sweep that measures real run time. Its combinations take turns: each pass gives every one a trial with the
 * same seed, so a machine that gets slower or faster affects all of them alike.
 */
import type { SweepJournal, Turn, TurnResult } from "../../records/sweep/journal.js";
import type { SweptRun, SweptTiming } from "../../records/sweep/record.js";
import { sha256 } from "../../shared/sha256.js";
import { sum } from "../../shared/statistics/sum.js";
import { summarize } from "../../simulator/metrics/summary.js";
import type { BackendName } from "../../simulator/scenario/scenario.js";
import { trialsAtMost, trialsInAll } from "../more-trials.js";
import { withoutSeries } from "../side-by-side.js";
import { compareTimes, type BackendTimes } from "../speedup.js";
import { sweptRun, type SweepTask } from "./sweep.js";
import { inPassOrder, runInTurns } from "./turns.js";

/** Marks a task as timed. It gets a different key, because times depend on the number of workers. */
export function timedTask(task: SweepTask): SweepTask {
  const key = sha256(
    `${task.key} timed with ${task.settings.workers ?? 1} workers`,
    task.key.length,
  );
  return { ...task, key, scenario: { ...task.scenario, isTimed: true, observe: false } };
}

/** A task, and for each finished trial the results of its backends. */
export interface Cell {
  readonly task: SweepTask;
  readonly trials: TurnResult[][];
}

interface PlannedCell extends Cell {
  /** The number of its trials. */
  planned: number;
}

/**
 * The trials of all passes, until no cell is due. Each must be added to its cell before the next is asked for.
 * @param announce is called before each trial
 */
export function* passes<C extends Cell>(
  cells: readonly C[],
  isDue: (cell: C, index: number, all: readonly C[]) => boolean,
  announce: (trial: number) => void,
) {
  for (let trial = 0; cells.some(isDue); trial++) {
    // A resumed sweep first completes the pass in which it was interrupted.
    const due = cells.filter(isDue).filter(({ trials }) => trials.length === trial);
    for (const cell of inPassOrder(due, trial)) {
      announce(trial);
      yield { cell, scenario: cell.task.scenario, trial };
    }
  }
}

export interface TimedHooks {
  /** Has the turns of an interrupted sweep, and receives the new ones. */
  readonly journal: Pick<SweepJournal, "turns" | "append">;
  /** Receives the summary of each task at the end. After an interrupt or a failure, that of its trials so far. */
  readonly keep: (run: SweptRun) => void;
  readonly onProgress: (text: string, done: number, all: number) => void;
  readonly signal: AbortSignal;
}

/** @throws TrialFailure when a trial fails or the backends disagree; the signal's reason when it aborts */
export async function runTimedTasks(
  tasks: readonly SweepTask[],
  { journal, keep, onProgress, signal }: TimedHooks,
): Promise<void> {
  const cells = tasks.map((task): PlannedCell => ({
    task,
    planned: task.scenario.trials,
    trials: [],
  }));
  const scenarios = tasks.map(({ scenario }) => scenario);
  const hasTrialsLeft = ({ trials, planned }: PlannedCell): boolean => trials.length < planned;
  const cellsByKey = Map.groupBy(cells, ({ task }) => task.key);
  for (const turn of journal.turns) {
    for (const cell of cellsByKey.get(turn.key) ?? []) addTurn(cell, turn);
  }
  const unfinished = cells.filter(hasTrialsLeft).map(({ task }) => task.scenario);
  const doneCount = (): number => sum(cells, ({ trials }) => trials.length);
  const plannedCount = (): number => sum(cells, ({ planned }) => planned);
  const announce = (): void => onProgress("trials, in turns", doneCount(), plannedCount());
  try {
    await runInTurns(unfinished, passes(cells, hasTrialsLeft, announce), {
      onWarm: (count) => onProgress("warmed up", count - 1, unfinished.length),
      keep({ cell, trial }, results) {
        const turn = turnOf(cell.task, trial, results);
        addTurn(cell, turn);
        journal.append(turn);
      },
      signal,
    });
  } finally {
    const trialCount = sum(scenarios, ({ trials }) => trials);
    const trialCountMax = sum(scenarios, trialsAtMost);
    for (const cell of cells.filter(({ trials }) => trials.length > 0)) {
      const run = sweptRun(cell.task, recordsOf(cell), trialCount, trialCountMax);
      keep({ ...run, timing: timingOf(cell) });
    }
  }
}

/** The trials of the first backend. */
const recordsOf = ({ trials }: Cell) => trials.map(([first]) => first!.record);

function turnOf({ key, scenario }: SweepTask, trial: number, results: TurnResult[]): Turn {
  // The trials of all tasks stay in memory until the end, so they lose what a sweep does not show of each round.
  const hasCurves = Object.values(scenario.protocol.measures?.named ?? {}).some(
    ({ hasCurve }) => hasCurve,
  );
  const shortened = ({ record: { partMsByRound: _, ...record }, ...rest }: TurnResult) => ({
    ...rest,
    record: hasCurves ? record : withoutSeries(record),
  });
  return { key, trial, results: results.map(shortened) };
}

/** Ignores a turn that is not the cell's next. A journal has such turns if the same sweep ran twice at once. */
function addTurn(cell: PlannedCell, { trial, results }: Turn): void {
  if (trial !== cell.trials.length) return;
  const { scenario } = cell.task;
  cell.trials.push(results);
  if (cell.trials.length === scenario.trials) cell.planned = trialsInAll(scenario, recordsOf(cell));
}

function timingOf({ task, trials }: Cell): SweptTiming {
  const timesOf = (name: BackendName): BackendTimes => {
    const own = trials.flat().filter(({ backend }) => backend === name);
    const elapsedMs = own.map(({ record }) => record.elapsedMs);
    return { elapsedMs, waitedMs: sum(own, ({ waitedMs }) => waitedMs), clock: own[0]?.clock };
  };
  const { workers, memoryBytes, isInLockstep } = trials[0]![0]!;
  const times = task.scenario.backends.map(
    (name) => [name, summarize(timesOf(name).elapsedMs)] as const,
  );
  return {
    workers,
    memoryBytes,
    elapsedMs: Object.fromEntries(times),
    inTurns: true,
    ...compareTimes(timesOf("wasm"), timesOf("ts"), isInLockstep),
  };
}
