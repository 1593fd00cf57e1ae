/** Runs the combinations of a sweep in parallel, and keeps a summary of each. */
import type { TrialRecord } from "../../../records/run/record.js";
import { TRIALS_KEPT_MAX, type SweptRun } from "../../../records/sweep/record.js";
import { mergeNotes } from "../../../shared/node-notes.js";
import { timeCurve } from "../../../records/curves.js";
import { sha256 } from "../../../shared/sha256.js";
import { summariesOf } from "../trial-record.js";
import { goalResults } from "../goals.js";
import { trialsAtMost, trialsInAll } from "../more-trials.js";
import { runSideBySide, type RunTrials } from "../side-by-side.js";
import type { PlainSettings } from "../../scenario/schema.js";
import type { Scenario } from "../../scenario/scenario.js";
import { sum } from "../../../shared/statistics/sum.js";

/** The job for one combination of values. Its key identifies its result. */
export interface SweepTask {
  readonly key: string;
  readonly values: SweptRun["values"];
  /** All given settings, from which `resolveScenario` can rebuild the scenario on any machine. */
  readonly settings: PlainSettings;
  readonly scenario: Scenario;
}

/** @param onRunDone receives each run when its last trial has finished, in any order */
export async function runSweepTasks(
  tasks: readonly SweepTask[],
  onRunDone: (run: SweptRun) => void,
  signal?: AbortSignal,
  runTrials: RunTrials = runSideBySide,
): Promise<void> {
  const pending = tasks.map((task) => ({
    task,
    planned: task.scenario.trials,
    begun: 0,
    finished: 0,
    trials: [] as TrialRecord[],
  }));
  type PendingTask = (typeof pending)[number];
  interface TaskTrial {
    readonly scenario: Scenario;
    readonly trial: number;
    readonly owner: PendingTask;
  }
  const trialCount = sum(tasks, ({ scenario }) => scenario.trials);
  const trialCountMax = sum(tasks, ({ scenario }) => trialsAtMost(scenario));
  let nextUnstarted = 0;
  const hasTrialsLeft = (each: PendingTask): boolean => each.begun < each.planned;
  const next = (last: TaskTrial | undefined): TaskTrial | undefined => {
    // Prefer the slot's previous scenario, to reuse its memory. Otherwise start a new scenario, and when none are left,
    // help with an unfinished one.
    const previous = last !== undefined && hasTrialsLeft(last.owner) ? last.owner : undefined;
    const owner = previous ?? pending[nextUnstarted++] ?? pending.find(hasTrialsLeft);
    if (owner === undefined) return undefined;
    return { scenario: owner.task.scenario, trial: owner.begun++, owner };
  };
  await runTrials<TaskTrial>(tasks[0]?.scenario.workers ?? 1, {
    nodesMax: Math.max(...tasks.map(({ scenario }) => scenario.nodes)),
    next,
    keep({ trial, owner }, record) {
      owner.trials[trial] = record;
      const { scenario } = owner.task;
      // After its initial trials, a combination gets the same extra trials as in a single run, and so the same verdict.
      owner.finished++;
      if (owner.finished === scenario.trials) owner.planned = trialsInAll(scenario, owner.trials);
      if (owner.finished < owner.planned) return;
      onRunDone(sweptRun(owner.task, owner.trials, trialCount, trialCountMax));
      owner.trials.length = 0; // Frees the records.
    },
    signal,
  });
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
  const metricsPerTrial = trials.map((trial) => ({
    ...trial.metrics,
    rounds: trial.rounds,
    elapsedMs: trial.elapsedMs,
    cpuMsPerNode: trial.cpuMsPerNode ?? null,
  }));
  const names = Object.keys(metricsPerTrial[0] ?? {}) as (keyof (typeof metricsPerTrial)[number])[];
  const summaryOf = summariesOf(scenario, trials);
  // One column per measure, with its value in each trial. Measures without any value are dropped.
  const columns = names
    .map((name) => [String(name), metricsPerTrial.map((metrics) => metrics[name] ?? null)] as const)
    .filter(([, column]) => column.some((value) => value !== null));
  const death = trials.find((trial) => trial.death !== undefined)?.death;
  return {
    key,
    values: [...values],
    nodes: scenario.nodes,
    trials: trials.length,
    elapsedMs: sum(trials, ({ elapsedMs }) => elapsedMs),
    atRoundLimit: trials.filter(({ stopped }) => stopped === "round-limit").length,
    ...(death && { death }),
    ...mergeNotes(trials),
    digest: digestOf(trials),
    summary: Object.fromEntries(columns.map(([name, column]) => [name, summaryOf(name, column)])),
    ...(trialCountMax > TRIALS_KEPT_MAX ? {} : { trialValues: Object.fromEntries(columns) }),
    ...(trialCount > CURVE_TRIALS_MAX ? {} : curvesOf(scenario, trials)),
    ...(scenario.goals === undefined ? {} : { goals: goalResults(scenario, trials) }),
  };
}

/** A larger sweep keeps no curves, because they would fill its record. */
const CURVE_TRIALS_MAX = 2000;
const CURVE_POINTS = 200;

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
