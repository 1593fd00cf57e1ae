/** The values of rows that hold a figure other than time, such as growth with size. */
import { meanInterval } from "../../shared/statistics/interval.js";
import type { MeasuredRound, TimingRow } from "./record.js";

/** The values of the base and the head in one round. Such a row stores them in place of its first two block times. */
export function valuesOf({ quads: [quad] }: MeasuredRound): readonly [base: number, head: number] {
  return [quad!.ns[0], quad!.ns[1]];
}

/** The exponents of a row of growth, with their 95 % intervals over rounds, in one line for each side. */
export function growthLines({ rounds }: TimingRow): readonly string[] {
  const judged = rounds.filter(({ confirms }) => !confirms).map(valuesOf);
  return ["base", "head"].map((name, side) => {
    const { mean, ci95 } = meanInterval(judged.map((values) => Math.log2(values[side]!)));
    const [low, high] = ci95.map((end) => (end === null ? "–" : end.toFixed(3)));
    return `${name} time grows as size^${mean.toFixed(3)} (${low} to ${high})`;
  });
}
