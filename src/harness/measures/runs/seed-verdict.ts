/**
 * Judges whether one measure of a simulation, such as bytes per node or the time until all nodes agree, differs
 * between base and head. Both sides run the same seeds, but any edit may change a trial's random
 * choices, so a verdict requires a confidence interval over the seeds.
 */
import type { TimingRow, Verdict } from "../../../records/timing/record.js";
import { studentTQuantile } from "../../../shared/statistics/distributions.js";
import { mean, sum } from "../../../shared/statistics/sum.js";

/** The values for one seed. Null is a miss: the measure is the time until an event, and the event never happened. */
export type Pair = readonly [base: number | null, head: number | null];
/** A pair without a miss. */
type CompletePair = readonly [base: number, head: number];
type Interval = [low: number, high: number];

/** The one-sided level of a pass, and by default of a change. It is low because a cluster has about six measures, each tested up to twice. */
const LEVEL = 0.005;
/** The one-sided level of a two-sided 95 % interval. */
const CI95_LEVEL = 0.025;

/** If both sides are equally good, and a measure has two values, a seed has the head worse at most this often. */
const WORSE_CHANCE_MAX = 1 / 4;

export interface SeedTest {
  /** The one-sided significance level of a change. */
  readonly level?: number;
  /** Default: lower. */
  readonly better?: "lower" | "higher" | undefined;
  /** A change that does not count, in the measure's unit. It adds to the floor. */
  readonly allowance?: number;
  /** What a miss means, for the note. */
  readonly missWords?: string;
}

export interface Compared {
  /** The mean of each side over the complete pairs. Null if there are none. */
  readonly exact: TimingRow["exact"];
  /** `delta` and its 95 % interval `ci95` are given as ln(head / base). `rounds` is the number of seeds. */
  readonly verdict: Pick<Verdict, "state" | "note" | "delta" | "ci95" | "rounds">;
}

/** @param floor the smallest change that counts: 0.05 is 5 % */
export function compareSeeds(
  pairs: readonly Pair[],
  floor: number,
  { level = LEVEL, better, allowance = 0, missWords = "never reached" }: SeedTest = {},
): Compared {
  const complete = pairs.filter((pair): pair is CompletePair => !pair.includes(null));
  const baseMean = mean(complete, ([base]) => base);
  const headMean = mean(complete, ([, head]) => head);
  const exact = complete.length === 0 ? null : { base: baseMean, head: headMean };

  const baseMisses = pairs.filter(([base]) => base === null).length;
  const headMisses = pairs.filter(([, head]) => head === null).length;
  const note =
    baseMisses + headMisses === 0
      ? null
      : `${missWords} for ${headMisses} of ${pairs.length} seeds in the head and for ${baseMisses} in the base`;
  const defaults = { note, delta: null, ci95: null, rounds: pairs.length };

  // Whole numbers, such as rounds, may differ equally in a few seeds by chance. Their interval then has no width.
  const areEnough = ({ length }: readonly Pair[]): boolean => WORSE_CHANCE_MAX ** length <= level;
  const missesState = areEnough(pairs) ? judgeMisses(pairs, level) : undefined;
  if (missesState !== undefined) return { exact, verdict: { ...defaults, state: missesState } };
  if (complete.length < 2) return { exact, verdict: { ...defaults, state: "inconclusive" } };
  if (pairs.every(([base, head]) => base === head))
    return { exact, verdict: { ...defaults, delta: 0, state: "same" } };

  const meanChange = headMean - baseMean;
  const costs = complete.map(([base, head]): CompletePair =>
    better === "higher" ? [-base, -head] : [base, head],
  );
  const tolerance = floor * Math.abs(baseMean) + allowance;
  const changeState = areEnough(complete) ? judgeChange(costs, tolerance, level) : "inconclusive";
  // The means exclude the misses, so they cannot show that a head with more misses is as good as the base.
  const state =
    headMisses > baseMisses && changeState !== "regressed" ? "inconclusive" : changeState;

  const delta = asLogRatio(meanChange, baseMean);
  const [lowChange, highChange] = pairedInterval(complete, meanChange, CI95_LEVEL);
  const low = asLogRatio(lowChange, baseMean);
  const high = asLogRatio(highChange, baseMean);
  const ci95: Interval | null = low === null || high === null ? null : [low, high];
  return { exact, verdict: { ...defaults, delta, ci95, state } };
}

/** The paired t interval for the mean of head - base. `level` is one-sided. */
function pairedInterval(
  pairs: readonly CompletePair[],
  meanChange: number,
  level: number,
): Interval {
  const degreesOfFreedom = pairs.length - 1;
  const squaredDeviations = sum(pairs, ([base, head]) => (head - base - meanChange) ** 2);
  const variance = squaredDeviations / degreesOfFreedom;
  const standardError = Math.sqrt(variance / pairs.length);
  const margin = studentTQuantile(1 - level, degreesOfFreedom) * standardError;
  return [meanChange - margin, meanChange + margin];
}

/** ln((base + change) / base). Null unless both of these values are positive. */
function asLogRatio(change: number, base: number): number | null {
  return base > 0 && change > -base ? Math.log1p(change / base) : null;
}

/** Judges the mean change of a cost. `tolerance` is in the measure's unit. */
function judgeChange(
  costs: readonly CompletePair[],
  tolerance: number,
  level: number,
): Verdict["state"] {
  const meanChange = mean(costs, ([base, head]) => head - base);
  const [low, high] = pairedInterval(costs, meanChange, level);
  if (low > tolerance) return "regressed";
  if (high < -tolerance) return "improved";
  return pairedInterval(costs, meanChange, LEVEL)[1] <= tolerance ? "equivalent" : "inconclusive";
}

/**
 * A sign test on the seeds that only one side misses. If the sides were equally good, a fair coin would decide which
 * side that is. Undefined if the imbalance is not significant.
 */
function judgeMisses(pairs: readonly Pair[], level: number): "regressed" | "improved" | undefined {
  const worse = pairs.filter(([base, head]) => base !== null && head === null).length;
  const better = pairs.filter(([base, head]) => base === null && head !== null).length;
  // The caller has checked that so many seeds do not all agree by chance.
  const isUnanimous = Math.max(worse, better) === pairs.length;
  if (!isUnanimous && fairCoinTail(Math.min(worse, better), worse + better) > level)
    return undefined;
  return worse > better ? "regressed" : "improved";
}

/** The probability of at most `headsMax` heads in `tosses` tosses of a fair coin. */
function fairCoinTail(headsMax: number, tosses: number): number {
  let combinations = 1;
  let probability = 0;
  for (let heads = 0; heads <= headsMax; heads++) {
    probability += combinations / 2 ** tosses;
    combinations *= (tosses - heads) / (heads + 1);
  }
  return probability;
}
