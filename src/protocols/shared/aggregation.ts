/** Shared declarations of the models that aggregate values: initial values, tolerance, traffic, sizes. */
import type { ParameterSpec, WireBytes } from "../protocol.js";
import { choice, real } from "./parameters.js";

/** The IPv4 and UDP headers take 28 bytes. The message's kind, sender and epoch take 12. */
const HEADER_BYTES = 28 + 12;

/** The distribution of initial values. Each model's steps implement it. */
export const initial: ParameterSpec = choice(
  "initial values: random in (0, 1), 1 at one node and 0 elsewhere, or evenly spaced",
  ["uniform", "peak", "linear"],
);

export const tolerance: ParameterSpec = real(
  "maximum relative error at which a node's estimate counts as converged",
  [0.01, 1e-12, 1],
);

/** The sizes on the wire for a model in which every message, of either class, carries `valuesBytes` of values. */
export function vectorBytes(valuesBytes: number): WireBytes {
  const bytes = HEADER_BYTES + valuesBytes;
  return { rumor: bytes, control: bytes };
}

/**
 * The factor by which an error, such as the variance of the estimates, shrinks per round: 0.5 for [8, 4, 2, 1]. It is
 * the geometric mean over the rounds before rounding errors dominate, or null if there is no such round.
 */
export function factorPerRound(series: readonly number[]): number | null {
  const first = series[0] ?? 0;
  // Rounding errors of doubles dominate at about 1e-26 of the first variance.
  const noiseStart = series.findIndex((value) => !(value > first * 1e-26));
  const rounds = (noiseStart === -1 ? series.length : noiseStart) - 1;
  return first > 0 && rounds > 0 ? (series[rounds]! / first) ** (1 / rounds) : null;
}
