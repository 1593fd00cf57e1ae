/** Compares the times of candidates that took turns. Times of one pass are paired, so a drift of the machine cancels. */
import { studentTQuantile } from "./distributions.js";
import { meanInterval } from "./interval.js";

/** A candidate's time in each pass; undefined or null for a pass in which it has none. */
export type PassTimes = readonly (number | null | undefined)[];

/** A smaller difference can come from where code and data happen to lie, which more passes do not average out. */
const MARGIN = 0.02;
/** Added to every time in ms, so that a time of 0 has a logarithm. */
const TINY_MS = 1e-6;

/**
 * Whether `times` are shorter than `others` by more than the margin, by a one-sided t test of their log ratios.
 * @param candidates how many took turns. Any two of them might have been picked, so the test is stricter for more
 * @param risk the chance that any of equally fast candidates is found faster than another
 */
export function isSurelyFaster(
  times: PassTimes,
  others: PassTimes,
  candidates: number,
  risk = 0.05,
): boolean {
  const logRatios = times.flatMap((time, pass) => {
    const other = others[pass];
    if (typeof time !== "number" || typeof other !== "number") return [];
    return Math.log((other + TINY_MS) / (time + TINY_MS));
  });
  if (logRatios.length < 2) return false;
  const { mean, stddev } = meanInterval(logRatios);
  const t = studentTQuantile(1 - risk / (candidates * (candidates - 1)), logRatios.length - 1);
  return mean - (t * stddev!) / Math.sqrt(logRatios.length) > Math.log1p(MARGIN);
}
