/** The speed-ups of several runs of the demo as ranges. */
import type { Table } from "../bench/speed/table.ts";
import type { RunRecord, TrialRecord } from "../src/records/run/record.js";

/** The five parts of a round, in the order of the report's account. */
export const PARTS = {
  "peer sampling": ({ kernelMs }) => kernelMs!.sampling,
  "Bloom dedup": ({ kernelMs }) => kernelMs!.dedup,
  "Merkle diffing": ({ kernelMs }) => kernelMs!.merkleDiff,
  "Merkle updating": ({ kernelMs }) => kernelMs!.merkleUpdate,
  "model and messages": ({ kernelMs, elapsedMs }) =>
    Object.values(kernelMs!).reduce((rest, ms) => rest - ms, elapsedMs),
} satisfies Record<string, TimeOf>;
const WHOLE: TimeOf = ({ elapsedMs }) => elapsedMs;

type TimeOf = (trial: TrialRecord) => number;

/** The time of a round, as the geometric mean over the trials. */
function meanMs({ arms }: RunRecord, backend: "wasm" | "ts", timeOf: TimeOf): number {
  const { trials } = arms.find((each) => each.backend === backend)!;
  const logs = trials.map((trial) => Math.log(timeOf(trial) / trial.rounds));
  return Math.exp(logs.reduce((sum, log) => sum + log) / logs.length);
}

/** As on the page, the parts are scaled so that they add up to the whole. */
export function roundMs(record: RunRecord, backend: "wasm" | "ts", timeOf = WHOLE): number {
  const ms = meanMs(record, backend, timeOf);
  if (timeOf === WHOLE) return ms;
  const all = Object.values(PARTS).reduce((sum, each) => sum + meanMs(record, backend, each), 0);
  return (ms * meanMs(record, backend, WHOLE)) / all;
}

function shareOf(record: RunRecord, timeOf: TimeOf): number {
  return (100 * roundMs(record, "wasm", timeOf)) / roundMs(record, "wasm");
}

/** The five parts, in percent of WASM's round. */
export function sharesOf(record: RunRecord): number[] {
  return Object.values(PARTS).map((timeOf) => shareOf(record, timeOf));
}

export function speedupOf(record: RunRecord, timeOf = WHOLE): number {
  return meanMs(record, "ts", timeOf) / meanMs(record, "wasm", timeOf);
}

function rangeOf(values: readonly number[], text: (value: number) => string): string {
  return [...new Set([Math.min(...values), Math.max(...values)].map(text))].join(" to ");
}

/** @param records the run `replica-sync` of each demo */
export function partsTable(records: readonly RunRecord[]): Omit<Table, "caption"> {
  const range = (digits: number, valueOf: (record: RunRecord) => number): string =>
    rangeOf(records.map(valueOf), (value) => value.toFixed(digits));
  const rows = Object.entries({ ...PARTS, "the whole round": WHOLE }).map(([name, timeOf]) => [
    name,
    range(1, (record) => roundMs(record, "wasm", timeOf)),
    range(0, (record) => shareOf(record, timeOf)),
    range(1, (record) => roundMs(record, "ts", timeOf)),
    range(1, (record) => speedupOf(record, timeOf)),
  ]);
  return { head: ["part of a round", "WASM, ms", "share, %", "TypeScript, ms", "speed-up"], rows };
}

/** Only the speed-ups of the three kernels and of the round, for the README. */
export function kernelsTable(records: readonly RunRecord[]): Omit<Table, "caption"> {
  const kernels = ["peer sampling", "Bloom dedup", "Merkle diffing"] as const;
  const ranges = [...kernels.map((name) => PARTS[name]), WHOLE].map((timeOf) =>
    rangeOf(
      records.map((record) => speedupOf(record, timeOf)),
      (value) => value.toFixed(1),
    ),
  );
  return {
    head: ["within a round", ...kernels, "the whole round"],
    rows: [["speed-up", ...ranges]],
  };
}

/** A run is precise enough if its interval lies within this share of its speed-up. */
const REACH_MAX = 0.1;

/** Each run's interval of the whole round, and how many of them are narrow and contain the median of all runs. */
export function intervalLines(
  demos: readonly { readonly record: RunRecord; readonly seconds: number }[],
): string[] {
  const sorted = demos.map(({ record }) => speedupOf(record)).toSorted((a, b) => a - b);
  const median = (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
  const runs = demos.map(({ record, seconds }, index) => {
    const { ratio, ci95, inLockstep } = record.comparison.speedup!;
    const [low, high] = ci95 as [number, number];
    // The interval is symmetric in logarithms, so its upper half is the longer one.
    const reach = high / ratio - 1;
    const holdsMedian = low <= median && median <= high;
    const parts = [
      `run ${index + 1}: ${ratio.toFixed(2)} (${low.toFixed(2)} to ${high.toFixed(2)})`,
      `±${(100 * reach).toFixed(1)} %`,
      `${holdsMedian ? "holds" : "misses"} the median`,
      inLockstep ? "lockstep" : "whole trials",
      `${seconds.toFixed(1)} s`,
    ];
    return { line: parts.join(", "), isGood: holdsMedian && reach <= REACH_MAX };
  });
  const good = runs.filter(({ isGood }) => isGood).length;
  return [
    ...runs.map(({ line }) => line),
    `${good} of ${runs.length} intervals are within ±${100 * REACH_MAX} % and contain the median, ${median.toFixed(2)}.`,
  ];
}
