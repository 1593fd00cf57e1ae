/** Runs the combinations of a sweep in parallel, and keeps a summary of each. */
import { mergeOverflows } from "../../records/run/overflows.js";
import type { TrialRecord } from "../../records/run/record.js";
import { warningsOf } from "../../records/run/warnings.js";
import { isWithheldBy } from "../../shared/withheld.js";
import { TRIALS_KEPT_MAX, type SweptRun } from "../../records/sweep/record.js";
import { mergeNotes } from "../../shared/node-notes.js";
import { timeCurve } from "../../records/curves.js";
import { sha256 } from "../../shared/sha256.js";
import { ownValuesOf } from "../../simulator/metrics/kernel-times.js";
import { summariesOf } from "../trial-record.js";
import { goalResults } from "../goals.js";
import { trialsAtMost, trialsInAll } from "../more-trials.js";
import { runSideBySide, type RunTrials } from "../side-by-side.js";
import type { PlainSettings } from "../../simulator/scenario/schema.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { sum } from "../../shared/statistics/sum.js";
import { peakBytes } from "../threads.js";

/** A sweep with more trials keeps no curves, because they would fill its record. */
const CURVE_TRIALS_MAX = 2000;
const CURVE_POINTS = 200;

/** The job for one combination of values. Its key identifies its result. */
export interface SweepTask {
  readonly key: string;
  readonly values: SweptRun["values"];
  /** All given settings, from which `resolveScenario` can rebuild the scenario on any machine. */
  readonly settings: PlainSettings;
  readonly scenario: Scenario;
}

/** The state of a task while its trials run. */
interface TaskProgress {
  readonly task: SweepTask;
  /** The numbers of trials that are to run in all, that have begun, and that have finished. */
  planned: number;
  begun: number;
  finished: number;
  readonly trials: TrialRecord[];
}

/** One trial to run. `trial` is its index within its task. */
interface TaskTrial {
  readonly scenario: Scenario;
  readonly trial: number;
  readonly progress: TaskProgress;
}

/**
 * @param onRunDone receives the summary of each task when its last trial has finished, in any order
 * @param runTrials runs several trials at once, one in each of its "slots". It calls `next` when a slot is free, and
 *   `keep` with each result
 */
export async function runSweepTasks(
  tasks: readonly SweepTask[],
  onRunDone: (run: SweptRun) => void,
  signal?: AbortSignal,
  runTrials: RunTrials = runSideBySide,
): Promise<void> {
  const allProgress = tasks.map((task): TaskProgress => ({
    task,
    planned: task.scenario.trials,
    begun: 0,
    finished: 0,
    trials: [],
  }));
  const trialCount = sum(tasks, ({ scenario }) => scenario.trials);
  const trialCountMax = sum(tasks, ({ scenario }) => trialsAtMost(scenario));
  let nextUnstarted = 0;
  const chooseTask = (previous: TaskProgress | undefined): TaskProgress | undefined => {
    // Prefer the slot's previous task, to reuse its memory.
    if (previous !== undefined && hasTrialsLeft(previous)) return previous;
    if (nextUnstarted < allProgress.length) return allProgress[nextUnstarted++];
    // All tasks have started, so help with an unfinished one.
    return allProgress.find(hasTrialsLeft);
  };
  await runTrials<TaskTrial>(tasks[0]?.scenario.workers ?? 1, {
    nodesMax: Math.max(...tasks.map(({ scenario }) => scenario.nodes)),
    bytesMax: peakBytes(tasks.map(({ scenario }) => scenario)),
    next(previousTrial) {
      const progress = chooseTask(previousTrial?.progress);
      if (progress === undefined) return undefined;
      return { scenario: progress.task.scenario, trial: progress.begun++, progress };
    },
    keep({ trial, progress }, record) {
      const { task, trials } = progress;
      trials[trial] = record;
      progress.finished++;
      // The initial trials decide whether extra trials are added. A single run follows the same rule, so both agree.
      const areInitialTrialsDone = progress.finished === task.scenario.trials;
      if (areInitialTrialsDone) progress.planned = trialsInAll(task.scenario, trials);
      if (progress.finished < progress.planned) return;
      onRunDone(sweptRun(task, trials, trialCount, trialCountMax));
      trials.length = 0; // Frees the records.
    },
    signal,
  });
}

function hasTrialsLeft({ begun, planned }: TaskProgress): boolean {
  return begun < planned;
}

/**
 * Summarises the trials of one combination for the sweep's record. Large sweeps keep less detail.
 * @param trialCount the number of trials of all combinations
 * @param trialCountMax an upper bound that includes automatically added trials
 */
export function sweptRun(
  { key, values, scenario }: SweepTask,
  trials: readonly TrialRecord[],
  trialCount: number,
  trialCountMax = trialCount,
): SweptRun {
  const columns = measureColumns(scenario, trials);
  const summaryOf = summariesOf(scenario, trials);
  // The first unexpected crash of a node's own code, if any.
  const death = trials.find((trial) => trial.death !== undefined)?.death;
  const unsure = trials.find((trial) => trial.unsure !== undefined)?.unsure?.why;
  const warnings = warningsOf(trials);
  // The limit on values must hold even if trials are added, because the record has to fit into one file.
  const keepsTrialValues = trialCountMax <= TRIALS_KEPT_MAX;
  const keepsCurves = trialCount <= CURVE_TRIALS_MAX;
  return {
    key,
    values: [...values],
    nodes: scenario.nodes,
    trials: trials.length,
    elapsedMs: sum(trials, ({ elapsedMs }) => elapsedMs),
    atRoundLimit: trials.filter(({ stopped }) => stopped === "round-limit").length,
    ...(trials.some(({ stopped }) => stopped === "levelled-off") && { levelledOff: true }),
    ...(death && { death }),
    ...mergeNotes(trials),
    ...mergeOverflows(trials),
    ...(unsure !== undefined && { unsure }),
    ...(warnings.length > 0 && { warnings }),
    digest: digestOf(trials),
    summary: Object.fromEntries(columns.map(([name, column]) => [name, summaryOf(name, column)])),
    ...(keepsTrialValues && { trialValues: Object.fromEntries(columns) }),
    ...(keepsCurves && curvesOf(scenario, trials)),
    ...(scenario.goals === undefined ? {} : { goals: goalResults(scenario, trials) }),
  };
}

/** The name of each measure, with its value in each trial. Measures without any value are dropped, unless withheld. */
function measureColumns({ protocol }: Scenario, trials: readonly TrialRecord[]) {
  const hasDesigns = protocol.measures?.tradeOffs !== undefined;
  const metricsPerTrial = trials.map((trial): TrialRecord["metrics"] => ({
    ...trial.metrics,
    ...ownValuesOf(trial),
    // A sweep shows the times of whole trials.
    nsPerNodeRound: null,
    ...(hasDesigns &&
      trial.metrics["bytesPerNode"] !== null && {
        bytesPerNodeRound: trial.loaded?.bytesPerNode ?? null,
      }),
  }));
  return Object.keys(metricsPerTrial[0] ?? {}).flatMap((name) => {
    const isWithheld = isWithheldBy(trials, name);
    const column = metricsPerTrial.map((metrics) => (isWithheld ? null : (metrics[name] ?? null)));
    return isWithheld || column.some((value) => value !== null) ? [[name, column] as const] : [];
  });
}

/** The values over time of each measure for which the model declares a curve. */
function curvesOf(
  { protocol }: Scenario,
  trials: readonly TrialRecord[],
): Pick<SweptRun, "curves"> {
  const curves = Object.entries(protocol.measures?.named ?? {}).flatMap(([name, { hasCurve }]) => {
    const curve = hasCurve && timeCurve(trials, name, CURVE_POINTS);
    return curve === undefined ? [] : [[name, curve] as const];
  });
  return curves.length === 0 ? {} : { curves: Object.fromEntries(curves) };
}

/** Combines the digests of the trials. The result is the same on any machine. */
function digestOf(trials: readonly TrialRecord[]): string {
  const digests = trials.map(({ digest }) => digest).join();
  return sha256(digests, 16);
}
