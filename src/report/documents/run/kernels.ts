/** Finds the runs of a report that time their kernels, and gives their account (../round) what a run's page adds. */
import type { RunVariant, TrialRecord } from "../../../records/run/record.js";
import { timeRatio } from "../../../shared/statistics/times.js";
import type { NamedRatio } from "../../ratio-words.js";
import { intervalText, KERNEL_NAMES, speedupText } from "../../speedups.js";
import type { Table } from "../../table.js";
import { accountOf, accountTable, speedupIn, type TimedRound } from "../round/account.js";
import { filePartsOf, roundPartsOf, spanOf, timesOf, wholeTimes } from "../round/parts.js";
import { haveSameResults } from "./answer/same-results.js";
import { speedupOf, variantOf, variantsWithTimes, type Run } from "./runs.js";

/** A report asks for a run's round many times, and computing it reads every round of every trial. */
const timedRounds = new WeakMap<Run, TimedRound | undefined>();

/** Undefined unless the run's trials recorded their time per kernel. */
export function timedRoundOf(run: Run): TimedRound | undefined {
  if (!timedRounds.has(run)) timedRounds.set(run, computeRound(run));
  return timedRounds.get(run);
}

function computeRound(run: Run): TimedRound | undefined {
  const parts = roundPartsOf({ ...run.record, arms: variantsWithTimes(run) });
  if (parts === undefined) return undefined;
  const { nodes } = run.record.scenario;
  const round = { parts, nodes, workers: run.variant!.workers, fileParts: filePartsOf(run.record) };
  return speedupOf(run) === null ? round : { ...round, speedup: speedupIn(parts, wholeTimes) };
}

export function hasKernelTimes(run: Run): boolean {
  return timedRoundOf(run) !== undefined;
}

/**
 * Finds the run that makes this a kernel speed report: its main measure is wall time, and both backends agree. Two such
 * runs with the same results are compared with each other instead.
 */
export function kernelRun(runs: readonly Run[]): Run | undefined {
  const [first, second] = runs.filter((run) => {
    const mainMeasure = run.record.scenario.answer[0];
    // A run has a speed-up only if both backends ran and agree.
    return mainMeasure === "elapsedMs" && hasKernelTimes(run) && speedupOf(run) !== null;
  });
  const isRepeat = runs.length === 2 && second !== undefined && haveSameResults([first!, second]);
  return isRepeat ? undefined : first;
}

function trialsOf(run: Run, backend: RunVariant["backend"]): readonly TrialRecord[] {
  return variantOf(run, backend)?.trials ?? [];
}

/** WASM's speed-ups in the three main kernels, then in the whole round. */
export function kernelRatios(run: Run): NamedRatio[] {
  return accountOf(timedRoundOf(run)!).flatMap(({ part, name, speedup }) =>
    speedup !== undefined && (part === "whole" || part in KERNEL_NAMES) ? { ...speedup, name } : [],
  );
}

/** The account of a run that has kernel times. Its caption names the run. */
export function kernelTable(run: Run): Table {
  const table = accountTable(timedRoundOf(run)!);
  return { ...table, caption: `${run.label}. ${table.caption}` };
}

/** For a run on several workers, finds a single-worker run of the same trials, identified by its first digest. */
function oneWorkerRun(run: Run, runs: readonly Run[]): Run | undefined {
  if ((run.variant?.workers ?? 1) === 1) return undefined;
  const firstDigest = (each: Run) => trialsOf(each, "wasm")[0]?.digest;
  const digest = firstDigest(run);
  if (digest === undefined) return undefined;
  return runs.find(
    (other) =>
      other.variant?.workers === 1 && hasKernelTimes(other) && firstDigest(other) === digest,
  );
}

/**
 * The further runs whose results a kernel speed report shows. A repeat on one worker has the same results. If all
 * others are drawn on the map and have no goals, as in the demo, they are there only for the map.
 */
export function otherRuns(kernelSpeedRun: Run, runs: readonly Run[]): Run[] {
  const singleWorkerRun = oneWorkerRun(kernelSpeedRun, runs);
  const others = runs.filter((run) => run !== kernelSpeedRun && run !== singleWorkerRun);
  const isForMap = ({ record, goals }: Run): boolean =>
    record.observed?.picture?.order === "hilbert" && goals.length === 0;
  return others.every(isForMap) ? [] : others;
}

/** The runs that a report's results, spread and cost are about. */
export function runsInResults(all: readonly Run[]): readonly Run[] {
  const lead = kernelRun(all);
  return lead === undefined ? all : [lead, ...otherRuns(lead, all)];
}

/** "2 worker threads are 1.8 times as fast as one (1.6 to 2.0), with equal digests.", if `runs` has both. */
export function threadsNotes(run: Run, runs: readonly Run[]): string[] {
  const singleWorkerRun = oneWorkerRun(run, runs);
  if (singleWorkerRun === undefined) return [];
  const span = spanOf([run.record, singleWorkerRun.record]);
  const [alone, together] = [singleWorkerRun, run].map(({ record }) =>
    timesOf(record, "whole", span),
  );
  const ratio = timeRatio(alone!, together!, "unpaired");
  if (ratio === undefined) return [];
  const times = speedupText(ratio).replace("×", " times");
  const interval = ratio.verdict ? intervalText(ratio) : "may be chance";
  return [
    `On WASM, ${run.variant!.workers} worker threads are ${times} as fast as one (${interval}), with equal digests.`,
  ];
}
