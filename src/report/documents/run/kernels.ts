/**
 * Breaks a run's time down by kernel, comparing WASM with TypeScript and several threads with one.
 *
 * A record has a variant (in `arms`) for each backend, with that backend's trials. A trial has its wall time in
 * `elapsedMs`, the time of each kernel in `kernelMs`, and a `digest` that is equal for trials with identical results.
 */
import type { RunVariant, TrialRecord } from "../../../records/run/record.js";
import { pairedRatio } from "../../../shared/statistics/interval.js";
import { mean, sum } from "../../../shared/statistics/sum.js";
import { formatCount, formatDuration, trimmed } from "../../../shared/units.js";
import { capitalised } from "../../../shared/capital.js";
import { zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable } from "../../chart.js";
import { plural } from "../../format.js";
import { isSure, type NamedRatio } from "../../ratio-words.js";
import {
  BACKEND_LOOKS,
  intervalText,
  KERNEL_NAMES,
  speedupsChart,
  speedupText,
} from "../../speedups.js";
import { figureColumns, type Table } from "../../table.js";
import { PLAIN_GAIN } from "./plain-gain.js";
import { speedupOf, variantOf, type Run } from "./runs.js";
import { memoryNote } from "./speed.js";

/** A part of the work of a round. */
interface Part {
  readonly name: string;
  /** The time that a trial spent in this part, over all its rounds. */
  readonly msOf: (trial: TrialRecord) => number;
}

/** Peer sampling, Bloom dedup and Merkle diffing. */
const KERNELS = Object.entries(KERNEL_NAMES).map(([key, name]): Part => ({
  name,
  msOf: ({ kernelMs }) => kernelMs![key as keyof typeof KERNEL_NAMES],
}));
/** The label for time spent outside the kernels, mostly on the model's own lists and version tracking. */
const OUTSIDE_KERNELS = "model and messages";
const PARTS: readonly Part[] = [
  ...KERNELS,
  { name: "Merkle updating", msOf: ({ kernelMs }) => kernelMs!.merkleUpdate },
  {
    name: OUTSIDE_KERNELS,
    msOf: ({ kernelMs, elapsedMs }) => Math.max(0, elapsedMs - sum(Object.values(kernelMs!))),
  },
];
const WHOLE: Part = { name: "the whole round", msOf: ({ elapsedMs }) => elapsedMs };

/** With geometric means, dividing two times in a table gives the speed-up shown next to them. */
function geometricMean(times: readonly number[]): number {
  return Math.exp(mean(times.map(Math.log)));
}

/** Whether every trial of the run recorded its time per kernel. */
export function hasKernelTimes({ trials }: Run): boolean {
  return trials.length > 0 && trials.every(({ kernelMs }) => kernelMs !== undefined);
}

/** Finds the run that makes this a kernel speed report: its main measure is wall time, and both backends agree. */
export function kernelRun(runs: readonly Run[]): Run | undefined {
  return runs.find((run) => {
    const mainMeasure = run.record.scenario.answer?.[0];
    // A run has a speed-up only if both backends ran and agree.
    return mainMeasure === "elapsedMs" && hasKernelTimes(run) && speedupOf(run) !== null;
  });
}

function trialsOf(run: Run, backend: RunVariant["backend"]): readonly TrialRecord[] {
  return variantOf(run, backend)?.trials ?? [];
}

/** A part's time in `slower` divided by its time in `faster`, paired by seed. Undefined if the part did not run. */
function ratioOf(
  { name, msOf }: Part,
  slower: readonly TrialRecord[],
  faster: readonly TrialRecord[],
): NamedRatio | undefined {
  const pairs = slower.flatMap((trial) => {
    const other = faster.find(({ seed }) => seed === trial.seed);
    return other === undefined ? [] : [{ slowerMs: msOf(trial), fasterMs: msOf(other) }];
  });
  const ratio = pairedRatio(
    pairs.map(({ slowerMs }) => slowerMs),
    pairs.map(({ fasterMs }) => fasterMs),
  );
  return ratio === null ? undefined : { name, ...ratio };
}

/** WASM's speed-up over TypeScript in one part. */
function backendRatio(run: Run, part: Part): NamedRatio | undefined {
  if (speedupOf(run) === null) return undefined;
  return ratioOf(part, trialsOf(run, "ts"), trialsOf(run, "wasm"));
}

/** WASM's speed-ups in the three kernels, then in the whole round. */
export function kernelRatios(run: Run): NamedRatio[] {
  return [...KERNELS, WHOLE].flatMap((part) => backendRatio(run, part) ?? []);
}

export function kernelChart(run: Run): ChartWithTable {
  // A speed-up's `rounds` counts pairs of trials, not gossip rounds.
  const pairs = plural(speedupOf(run)!.rounds, "pair");
  const turns = run.record.comparison.speedup?.inLockstep ? ", interleaved round by round" : "";
  const { model } = speedupsChart(kernelRatios(run), `${capitalised(pairs)} of trials${turns}.`);
  return { model, table: kernelTable(run) };
}

/** "1,000,000 nodes on 2 worker threads. Both backends gave equal digests." */
export function kernelNote(run: Run): string {
  const threads = plural(run.variant!.workers, "worker thread");
  return `${formatCount(run.record.scenario.nodes)} nodes on ${threads}. Both backends gave equal digests.`;
}

/** The size of the run, the time of a round on each backend, nodes per second, and memory. */
export function roundNote(run: Run): string {
  const roundMs = (backend: RunVariant["backend"]): number =>
    geometricMean(trialsOf(run, backend).map(({ elapsedMs, rounds }) => elapsedMs / rounds));
  const nodesPerSecond = (1000 * run.record.scenario.nodes) / roundMs("wasm");
  const wasm = `${formatDuration(roundMs("wasm"))} on WASM (${trimmed(nodesPerSecond / 1e6)} million nodes per second)`;
  const size = `${formatCount(run.record.scenario.nodes)} nodes and ${plural(run.variant!.workers, "worker thread")}`;
  return `With ${size}, a round takes ${wasm} and ${formatDuration(roundMs("ts"))} on TypeScript. ${memoryNote([run])}`;
}

/**
 * Compares WASM with a plain JavaScript loop, which is closer to what readers would write than the TypeScript backend.
 * PLAIN_GAIN holds the speed-ups from an earlier benchmark.
 */
export function plainNote(): string {
  const { processor, sampling, whole } = PLAIN_GAIN;
  return (
    "TypeScript runs the same engine and random generator. " +
    `Compared with a plain JavaScript loop, WASM was ${whole.toFixed(1)}× as fast over a whole round and ${sampling.toFixed(1)}× as fast in peer sampling. ` +
    `These figures are from an earlier measurement (${processor}, npm run bench -- --kernels).`
  );
}

export function kernelTable(run: Run): Table {
  const variants = run.record.arms.filter(({ trials }) => trials.length > 0);
  const isCompared = speedupOf(run) !== null;
  return {
    caption: `${run.label}: time per trial by kernel, geometric mean`,
    columns: figureColumns(
      "Part",
      ...variants.map(({ backend }) => BACKEND_LOOKS[backend].label),
      ...(isCompared ? ["Speed-up", "95 % interval"] : []),
    ),
    rows: [...PARTS, WHOLE].map((part) => {
      const { name, msOf } = part;
      const ratio = backendRatio(run, part);
      const compared = ratio === undefined ? ["–", "–"] : [speedupText(ratio), intervalText(ratio)];
      return [
        part === WHOLE ? "All rounds" : capitalised(name),
        ...variants.map(({ trials }) => formatDuration(geometricMean(trials.map(msOf)))),
        ...(isCompared ? compared : []),
      ];
    }),
  };
}

/** For a run on several workers, finds a single-worker run of the same trials, identified by its first digest. */
export function oneWorkerRun(run: Run, runs: readonly Run[]): Run | undefined {
  if ((run.variant?.workers ?? 1) === 1) return undefined;
  const firstDigest = (each: Run) => trialsOf(each, "wasm")[0]?.digest;
  const digest = firstDigest(run);
  if (digest === undefined) return undefined;
  return runs.find(
    (other) =>
      other.variant?.workers === 1 && hasKernelTimes(other) && firstDigest(other) === digest,
  );
}

/** The runs of a page that are not about the kernels. */
export function otherRuns(kernelSpeedRun: Run, runs: readonly Run[]): Run[] {
  const singleWorkerRun = oneWorkerRun(kernelSpeedRun, runs);
  return runs.filter((run) => run !== kernelSpeedRun && run !== singleWorkerRun);
}

/** "2 worker threads are 1.8 times as fast as one (1.6 to 2.0), with equal digests." */
export function threadsSentence(run: Run, singleWorkerRun: Run): string {
  const ratio = ratioOf(WHOLE, trialsOf(singleWorkerRun, "wasm"), trialsOf(run, "wasm"));
  if (ratio === undefined) return "";
  const times = speedupText(ratio).replace("×", " times");
  const interval = isSure(ratio) ? intervalText(ratio) : "may be chance";
  return `On WASM, ${run.variant!.workers} worker threads are ${times} as fast as one (${interval}), with equal digests.`;
}

/** A bar for one worker and a bar for several, each split into the time inside and outside the kernels. */
export function threadsChart(
  run: Run,
  singleWorkerRun: Run | undefined,
): ChartWithTable | undefined {
  if (singleWorkerRun === undefined) return undefined;
  const trialsByRow = [singleWorkerRun, run].map((each) => trialsOf(each, "wasm"));
  const rows = [singleWorkerRun, run].map(({ variant }) =>
    plural(variant!.workers, "worker thread"),
  );
  const total = (trials: readonly TrialRecord[]): number =>
    geometricMean(trials.map(({ elapsedMs }) => elapsedMs));
  const inKernels = (trials: readonly TrialRecord[]): number =>
    geometricMean(trials.map(({ kernelMs }) => sum(Object.values(kernelMs!))));
  const parts = [
    { label: "kernels", values: trialsByRow.map(inKernels) },
    {
      label: OUTSIDE_KERNELS,
      values: trialsByRow.map((trials) => total(trials) - inKernels(trials)),
    },
  ];
  const texts = {
    id: "threads-time",
    title: "Time per trial on WASM",
    summary: threadsSentence(run, singleWorkerRun),
  };
  const x = zeroAxis("wall time per trial", "duration");
  return withTable({ ...texts, kind: "bars", x, rows, parts }, "Threads");
}
