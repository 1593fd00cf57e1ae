/** Shared declarations of the models that aggregate values: initial values, tolerance, traffic, sizes. */
import type { ParameterSpec, WireBytes } from "../protocol.js";
import { choice, real } from "./parameters.js";

/** UDP over IPv4: 20 + 8 bytes; kind, sender and epoch before the values. */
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

/** Every message carries this many bytes of values. */
export function vectorBytes(valuesBytes: number): WireBytes {
  const bytes = HEADER_BYTES + valuesBytes;
  return { rumor: bytes, control: bytes };
}

/** The geometric mean of the ratios between consecutive entries, up to where rounding errors dominate. */
export function factorPerRound(series: readonly number[]): number | null {
  const first = series[0] ?? 0;
  // Rounding errors of doubles dominate at about 1e-26 of the first variance.
  const end = series.findIndex((value) => !(value > first * 1e-26));
  const last = (end === -1 ? series.length : end) - 1;
  return first > 0 && last > 0 ? (series[last]! / first) ** (1 / last) : null;
}
