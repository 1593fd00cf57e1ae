/**
 * Tests of fit as normal deviates, so that one threshold serves all. Samples have fixed seeds: a
 * threshold states how likely a good generator was to be rejected once, not how often a test is
 * flaky.
 */
import { regularizedBeta } from "../src/shared/statistics/distributions.js";

/** A good generator exceeds it with a two-sided probability of 1e-6: 4.89 standard deviations. */
export const Z_MAX = 4.89;

/**
 * Deviate of Pearson's statistic, by the cube root of Wilson and Hilferty 1931; high for a bad fit, low
 * for one that is too good.
 * @param expected counts expected, each 5 or more; their sum is that of `counts`
 */
export function chiSquareZ(counts: ArrayLike<number>, expected: ArrayLike<number>): number {
  let sum = 0;
  for (let i = 0; i < counts.length; i++) sum += (counts[i]! - expected[i]!) ** 2 / expected[i]!;
  const spread = 2 / (9 * (counts.length - 1));
  return (Math.cbrt(sum / (counts.length - 1)) - (1 - spread)) / Math.sqrt(spread);
}

/** The same for equal expected counts. */
export function uniformZ(counts: ArrayLike<number>): number {
  let total = 0;
  for (let i = 0; i < counts.length; i++) total += counts[i]!;
  return chiSquareZ(counts, new Array<number>(counts.length).fill(total / counts.length));
}

/** Deviate of a count of successes in `samples` attempts with the probability `share`. */
export function binomialZ(count: number, samples: number, share: number): number {
  return (count - samples * share) / Math.sqrt(samples * share * (1 - share));
}

/** The probability of at most `count` successes, or of at least `count`, whichever is smaller (DLMF 8.17.5). */
export function binomialTail(count: number, samples: number, share: number): number {
  const atLeast = (least: number, chance: number): number =>
    least === 0 ? 1 : regularizedBeta(chance, least, samples - least + 1);
  return Math.min(atLeast(count, share), atLeast(samples - count, 1 - share));
}
