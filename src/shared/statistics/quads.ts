/** Log ratios of quads. A quad is four timed blocks in the order ABBA or BAAB, where A is the base and B the head. */
import { median } from "./quantile.js";

interface TimedQuad {
  readonly order: "ABBA" | "BAAB";
  /** Nanoseconds of one call. */
  readonly ns: readonly [number, number, number, number];
}

/** ln(head / base) for one quad: the mean log time of the B blocks minus that of the A blocks. */
export function quadLogRatio({ order, ns }: TimedQuad): number {
  const outer = Math.log(ns[0] * ns[3]);
  const inner = Math.log(ns[1] * ns[2]);
  return (order === "ABBA" ? inner - outer : outer - inner) / 2;
}

/** Median over the quads of a round. */
export function roundLogRatio({ quads }: { readonly quads: readonly TimedQuad[] }): number {
  return median(quads.map(quadLogRatio));
}
