/** The curve of a distribution of times, as a kernel density estimate. */
import { quantile } from "../shared/statistics/quantile.js";
import { sum } from "../shared/statistics/sum.js";

const POINTS = 120;
/** A curve extends this many bandwidths past its outermost samples. */
const REACH = 3;

/**
 * A Gaussian estimate over the logarithms, with the bandwidth 0.9 (IQR / 1.34) n^(-1/5) of Silverman's rule.
 * @param bandwidthMin in natural logarithms
 */
export function densityOf(
  sortedNs: readonly number[],
  bandwidthMin: number,
): [ns: number, height: number][] {
  const logs = sortedNs.map(Math.log);
  const spread = (quantile(logs, 0.75) - quantile(logs, 0.25)) / 1.34;
  const bandwidth = Math.max(bandwidthMin, 0.9 * spread * logs.length ** -0.2);
  const from = logs[0]! - REACH * bandwidth;
  const step = (logs.at(-1)! + REACH * bandwidth - from) / (POINTS - 1);
  const grid = Array.from({ length: POINTS }, (_, index) => from + index * step);
  const heights = grid.map((at) =>
    sum(logs, (log) => Math.exp(-(((at - log) / bandwidth) ** 2) / 2)),
  );
  const peak = Math.max(...heights);
  return grid.map((at, index) => [Math.exp(at), heights[index]! / peak]);
}
