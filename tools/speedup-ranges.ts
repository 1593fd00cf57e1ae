/** The speed-ups of several runs of the demo as ranges. */
import type { Table } from "../bench/speed/table.ts";
import type { Part } from "../src/records/round-parts.js";
import type { RunRecord, TrialRecord } from "../src/records/run/record.js";
import { inRounds } from "../src/shared/loaded.ts";

/** The time of a loaded round in a trial, or of one of its parts. */
type TimeOf = (trial: TrialRecord) => number;

function partOf(part: Part): TimeOf {
  return ({ partMsByRound, loaded }) => {
    const times = inRounds(partMsByRound![part], loaded!);
    return times.reduce((sum, ms) => sum + ms) / times.length;
  };
}

/** The five parts of a round, in the order of the report's account. */
export const PARTS = {
  "peer sampling": partOf("sampling"),
  "Bloom dedup": partOf("dedup"),
  "Merkle diffing": partOf("merkleDiff"),
  "Merkle updating": partOf("merkleUpdate"),
  "model and messages": partOf("model"),
};
const WHOLE: TimeOf = ({ loaded }) => loaded!.roundMs!;

export function timesOf({ arms }: RunRecord, backend: "wasm" | "ts", timeOf = WHOLE): number[] {
  return arms.find((each) => each.backend === backend)!.trials.map(timeOf);
}

/** The time of a round, as the geometric mean over the trials. */
function meanMs(record: RunRecord, backend: "wasm" | "ts", timeOf: TimeOf): number {
  const logs = timesOf(record, backend, timeOf).map(Math.log);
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
