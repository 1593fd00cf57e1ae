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
${row(["WASM is so many times as fast as TypeScript", ...parts.map((part) => speedups(records, part))])}`;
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
