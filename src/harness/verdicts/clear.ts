/**
 * Decides large changes of a benchmark's time early. Each round of timing gives one log ratio. A change is "clear" when
 * each of the first rounds exceeds a threshold, and a t-test agrees.
 *
 * The t-test limits false alarms from normal noise. The thresholds limit those from V8, which occasionally optimises
 * one side worse. The probability that this hits the same side in n rounds is at most 4^-n.
 */
import { meanEstimate, pAbove, pBelow, type MeanEstimate } from "../../shared/statistics/margin.js";

/**
 * The thresholds, as [rounds, factor]. There is one test for each: after 3 rounds, for example, all of them must be 5
 * times as slow, or all 5 times as fast.
 */
export const CLEAR_FACTORS: ReadonlyMap<number, number> = new Map([
  [3, 5],
  [4, 2.5],
  [5, 1.5],
  [6, 1.4],
  [7, 1.3],
  [8, 1.15],
]);
export const CLEAR_ROUNDS_MAX = Math.max(...CLEAR_FACTORS.keys());

/** The part of a run's false alarm rate spent on these early tests. The regular tests in judge.ts share the rest. */
export const CLEAR_RATE = 0.005;

/** The significance level of one t-test: CLEAR_RATE split over all tests of all `rows`, or benchmarks (Bonferroni). */
export function clearLevelOf(rows: number): number {
  return CLEAR_RATE / (CLEAR_FACTORS.size * Math.max(1, rows));
}

export interface Clear {
  readonly state: "regressed" | "improved";
  /** The mean log ratio and its error, from all rounds up to the one that made it clear. */
  readonly estimate: MeanEstimate;
}

/**
 * Looks for a clear change. The t-test must show, at the significance `level`, that the change exceeds the `floor`: the
 * smallest change that counts, where 0.02 is 2 %.
 * @param logRatios one for each round, in time order
 * @param roundCounts the numbers of rounds after which the benchmark is tested
 * @returns the result of the first test that passes, so later rounds do not change it; null if none passes
 */
export function clearChange(
  logRatios: readonly number[],
  { floor, level }: { readonly floor: number; readonly level: number },
  roundCounts: readonly number[] = [...CLEAR_FACTORS.keys()],
): Clear | null {
  const margin = Math.log1p(floor);
  for (const roundCount of roundCounts) {
    const factor = CLEAR_FACTORS.get(roundCount);
    const firstRatios = logRatios.slice(0, roundCount);
    if (factor === undefined || firstRatios.length < roundCount || !areBeyond(firstRatios, factor))
      continue;
    const estimate = meanEstimate(firstRatios);
    // `pAbove` and `pBelow` are the p-values of one-sided t-tests.
    if (pAbove(estimate, margin) <= level) return { state: "regressed", estimate };
    if (pBelow(estimate, -margin) <= level) return { state: "improved", estimate };
  }
  return null;
}

/** A trial is tested after each round from this one on, at this one-sided level. */
export const TRIAL_TEST = { roundsMin: 4, level: 0.005 } as const;

/**
 * The test for a trial of a million nodes: its mean is beyond the floor, and certainly not zero. Its rounds take seconds
 * and vary by about 3 %, so a proof that the change itself is beyond the floor would take minutes.
 */
export function clearTrialChange(
  logRatios: readonly number[],
  floor: number,
  level: number = TRIAL_TEST.level,
): Clear | null {
  for (let count: number = TRIAL_TEST.roundsMin; count <= logRatios.length; count++) {
    const estimate = meanEstimate(logRatios.slice(0, count));
    if (Math.abs(estimate.mean) <= Math.log1p(floor)) continue;
    if (pAbove(estimate, 0) <= level) return { state: "regressed", estimate };
    if (pBelow(estimate, 0) <= level) return { state: "improved", estimate };
  }
  return null;
}

/** Whether every round so far shows so large a change that a few more rounds may prove it. */
export function mayBecomeClear(logRatios: readonly number[]): boolean {
  const hasTestsLeft = logRatios.length > 0 && logRatios.length < CLEAR_ROUNDS_MAX;
  // This only decides whether to go on timing, not the verdict. It asks for the factor of the second-last test.
  return hasTestsLeft && areBeyond(logRatios, CLEAR_FACTORS.get(CLEAR_ROUNDS_MAX - 1)!);
}

/** Whether every round is slower by the smallest of the thresholds, and by more than the floor. */
export function isSlowerInAll(logRatios: readonly number[], floor: number): boolean {
  const least = Math.log(Math.max(CLEAR_FACTORS.get(CLEAR_ROUNDS_MAX)!, 1 + floor));
  return logRatios.every((value) => value >= least);
}

/** Whether all log ratios are slower by at least `factor`, or all are faster by it. */
function areBeyond(values: readonly number[], factor: number): boolean {
  const least = Math.log(factor);
  return values.every((value) => value >= least) || values.every((value) => value <= -least);
}
