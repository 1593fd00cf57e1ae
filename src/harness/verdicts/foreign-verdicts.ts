/**
 * Compares two result files from other benchmarking tools. They were measured separately, so any difference may be
 * machine drift, and every verdict is only advisory.
 */
import { isDeepStrictEqual } from "node:util";
import type { ForeignBench, ForeignRun } from "../../records/foreign/record.js";
import { ratioOfMeans } from "../../shared/statistics/interval.js";

export interface ForeignRow {
  readonly id: string;
  readonly base: ForeignBench | null;
  readonly head: ForeignBench | null;
  /** ln(head / base) of the means, and its 95 % interval by Welch; null if a side is missing. */
  readonly delta: number | null;
  /** Also null if a side has only one sample. */
  readonly ci95: readonly [number, number] | null;
  readonly state: "advisory";
  /** Where the confidence interval lies relative to the floor, the smallest change that matters. */
  readonly reading:
    | "slower"
    | "faster"
    | "within"
    | "undecided"
    | "only base"
    | "only head"
    | "same samples";
  /** The files do not say in which order the samples of the two sides were taken, so drift cannot be cancelled out. */
  readonly note: "low quality: order lost";
}

/** @param floor 0.02: changes up to 2 % do not count */
export function compareForeign(base: ForeignRun, head: ForeignRun, floor: number): ForeignRow[] {
  const bases = new Map(base.benches.map((bench) => [bench.id, bench]));
  const heads = new Map(head.benches.map((bench) => [bench.id, bench]));
  return [...new Set([...bases.keys(), ...heads.keys()])].map((id): ForeignRow => {
    const row = rowOf(id, bases.get(id) ?? null, heads.get(id) ?? null, floor);
    // Criterion's folder keeps the old results of the benchmarks that a filter has left out.
    const isLeftOver = head.tool === "Criterion.rs" && isDeepStrictEqual(row.base, row.head);
    return isLeftOver ? { ...row, ci95: null, reading: "same samples" } : row;
  });
}

function rowOf(
  id: string,
  base: ForeignBench | null,
  head: ForeignBench | null,
  floor: number,
): ForeignRow {
  const shared = { id, base, head, state: "advisory", note: "low quality: order lost" } as const;
  if (base === null || head === null) {
    const reading = base === null ? "only head" : "only base";
    return { ...shared, delta: null, ci95: null, reading };
  }
  const { ratio, ci95 } = ratioOfMeans(figuresOf(head), figuresOf(base));
  const delta = Math.log(ratio);
  const [low, high] = ci95;
  if (low === null || high === null) return { ...shared, delta, ci95: null, reading: "undecided" };
  const reading = readingOf(low, high, floor);
  return { ...shared, delta, ci95: [Math.log(low), Math.log(high)], reading };
}

/** `low` and `high` are the ends of the confidence interval of head / base. */
function readingOf(low: number, high: number, floor: number): ForeignRow["reading"] {
  const margin = 1 + floor;
  if (low > margin) return "slower";
  if (high < 1 / margin) return "faster";
  return low > 1 / margin && high < margin ? "within" : "undecided";
}

function figuresOf({ count, meanNs, stddevNs }: ForeignBench) {
  return { count, mean: meanNs, stddev: stddevNs };
}
