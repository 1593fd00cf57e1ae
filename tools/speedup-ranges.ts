/** The speed-ups of several runs of the demo as ranges. */
import type { RunRecord, TrialRecord } from "../src/records/run/record.js";

type Part = readonly [name: string, ms: (trial: TrialRecord) => number];

const WHOLE: Part = ["the whole round", ({ elapsedMs }) => elapsedMs];
const KERNELS: readonly Part[] = [
  ["peer sampling", ({ kernelMs }) => kernelMs!.sampling],
  ["Bloom dedup", ({ kernelMs }) => kernelMs!.dedup],
  ["Merkle diffing", ({ kernelMs }) => kernelMs!.merkleDiff],
];
const UPDATING: Part = ["Merkle updating", ({ kernelMs }) => kernelMs!.merkleUpdate];

/** The geometric mean over the trials, as on the page. */
function timeOf({ arms }: RunRecord, backend: "wasm" | "ts", [, ms]: Part): number {
  const { trials } = arms.find((each) => each.backend === backend)!;
  return Math.exp(trials.reduce((sum, trial) => sum + Math.log(ms(trial)), 0) / trials.length);
}

export function speedupOf(record: RunRecord, part = WHOLE): number {
  return timeOf(record, "ts", part) / timeOf(record, "wasm", part);
}

function rangeOf(values: readonly number[], text: (value: number) => string): string {
  return [...new Set([Math.min(...values), Math.max(...values)].map(text))].join(" to ");
}

function speedups(records: readonly RunRecord[], part: Part): string {
  const ratios = records.map((record) => speedupOf(record, part));
  return rangeOf(ratios, (ratio) => ratio.toFixed(1));
}

function source(records: readonly RunRecord[]): string {
  const { environment, scenario } = records[0]!;
  const nodes = scenario.nodes.toLocaleString("en-US");
  return `Ranges over ${records.length} runs of \`npm start\`, with ${nodes} nodes on ${environment.cores} cores (${environment.cpu}):`;
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |`;
}

/** @param records the run `replica-sync` of each demo */
export function shortTable(records: readonly RunRecord[]): string {
  const parts = [...KERNELS, WHOLE];
  return `${source(records)}

${row(["", ...parts.map(([name]) => name)])}
|---|--:|--:|--:|--:|
${row(["WASM speed-up over TypeScript", ...parts.map((part) => speedups(records, part))])}`;
}

export function longTable(records: readonly RunRecord[]): string {
  const rows = [...KERNELS, UPDATING, WHOLE].map((part) => {
    const times = (["wasm", "ts"] as const).map((backend) => {
      const all = records.map((record) => timeOf(record, backend, part));
      return rangeOf(all, (ms) => Math.round(ms).toLocaleString("en-US"));
    });
    return row([part[0], ...times, speedups(records, part)]);
  });
  return `${source(records)}

| | WASM, ms | TypeScript, ms | speed-up |
|---|--:|--:|--:|
${rows.join("\n")}`;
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
