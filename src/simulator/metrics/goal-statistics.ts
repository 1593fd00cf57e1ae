/**
 * The statistical test behind each kind of goal, for trials that all have a value. When a test cannot decide, it
 * estimates how many trials would, assuming that further trials resemble these.
 */
import { regularizedBeta, studentTQuantile } from "../../shared/statistics/distributions.js";
import { binomialInterval, type Interval } from "../../shared/statistics/interval.js";
import { sum } from "../../shared/statistics/sum.js";
import { trialInterval, unseenChance, type Fate } from "./intervals.js";
import { possibleInterval, summarize } from "./summary.js";

export const STATISTICS = ["mean", "min", "p50", "p90", "p99", "max"] as const;

export interface Goal {
  /** The goal as the user wrote it: "allKnow <= 10 s". */
  readonly text: string;
  readonly measure: string;
  /** The statistic over the trials that is compared with the limit. */
  readonly of: (typeof STATISTICS)[number];
  readonly comparison: "<=" | ">=" | "<" | ">";
  /** In the unit of the measure, as a record stores it. */
  readonly limit: number;
  readonly unit: string;
}

export interface Decision {
  readonly state: "met" | "missed" | "undecided";
  /** The estimated total number of trials that would decide an undecided goal. Absent if no number is likely to. */
  readonly trialsNeeded?: number | undefined;
}

interface Observations {
  /** The measure's value in each trial. */
  readonly values: readonly number[];
  /** Simulated hours of all trials together. */
  readonly hours: number;
  /** For a single rumor: how it ended in each trial. */
  readonly fates?: readonly Fate[] | undefined;
}

/** An outcome never seen in this many trials has a probability below 10 %, with 95 % confidence. */
export const UNANIMOUS_TRIALS_MIN = 30;
/** Caps `trialsNeeded`. A larger estimate only means that the value is indistinguishable from the goal's limit. */
const TRIALS_NEEDED_MAX = 1_000_000;

export const PROBABILITIES = { min: 0, p50: 0.5, p90: 0.9, p99: 0.99, max: 1 } as const;

/** Whether the goal's limit is an upper bound, as with `<` and `<=`. */
export function isUpper({ comparison }: Pick<Goal, "comparison">): boolean {
  return comparison.startsWith("<");
}

export function holds(
  { comparison, limit }: Pick<Goal, "comparison" | "limit">,
  value: number,
): boolean {
  switch (comparison) {
    case "<=":
      return value <= limit;
    case ">=":
      return value >= limit;
    case "<":
      return value < limit;
    case ">":
      return value > limit;
  }
}

/** Met if the goal holds in the whole interval, and missed if it holds nowhere in it. */
export function stateWithin(
  goal: Pick<Goal, "comparison" | "limit">,
  [low, high]: Readonly<Interval>,
): Decision["state"] {
  if (low === null || high === null || holds(goal, low) !== holds(goal, high)) return "undecided";
  return holds(goal, low) ? "met" : "missed";
}

/**
 * Tests a goal on a mean by its confidence interval, and a goal on a quantile by counting the trials that miss it.
 * @param observed at least one trial
 * @param level the confidence level, such as 0.95
 */
export function decide(goal: Goal, observed: Observations, level: number): Decision {
  if (goal.of === "mean") return decideMean(goal, observed, level);
  const trials = observed.values.length;
  const misses = observed.values.filter((value) => !holds(goal, value)).length;
  // The share of trials that may miss the limit: 0.1 for "p90 <= limit", and 0.9 for "p90 >= limit".
  const allowedMissShare = isUpper(goal) ? 1 - PROBABILITIES[goal.of] : PROBABILITIES[goal.of];
  // The verdict after `count` trials, if the same share of them misses the limit.
  const stateAfter = (count: number) =>
    binomialTest(
      { trials: count, misses: (misses * count) / trials, allowed: allowedMissShare },
      level,
    );
  const state = stateAfter(trials);
  if (state !== "undecided") return { state };
  return undecided(trials, (count) => stateAfter(count) !== "undecided");
}

/** The fewest trials that can meet a goal on a quantile: 29 for p90 and 299 for p99, at 95 %. 0 for a mean. */
export function fewestTrials(goal: Goal, level = 0.95): number {
  if (goal.of === "mean") return 0;
  // Extrapolate from one imaginary trial that meets any limit.
  const values = [isUpper(goal) ? -Infinity : Infinity];
  return decide(goal, { values, hours: 0 }, level).trialsNeeded ?? 1;
}

/** A quantile goal holds if a trial misses its limit with probability at most `allowedMissShare`. One-sided, exact. */
function binomialTest(
  {
    trials,
    misses,
    allowed: allowedMissShare,
  }: Readonly<Record<"trials" | "misses" | "allowed", number>>,
  level: number,
): Decision["state"] {
  const hits = trials - misses;
  // One counterexample settles a goal on a minimum or maximum. Its absence can never be proven, so
  // we accept a fixed number of unanimous trials.
  const isEnough = trials >= UNANIMOUS_TRIALS_MIN;
  if (allowedMissShare === 0) return misses > 0 ? "missed" : isEnough ? "met" : "undecided";
  if (allowedMissShare === 1) return hits > 0 ? "met" : isEnough ? "missed" : "undecided";
  if (hits > 0 && regularizedBeta(allowedMissShare, misses + 1, hits) >= level) return "met";
  if (misses > 0 && regularizedBeta(1 - allowedMissShare, hits + 1, misses) >= level)
    return "missed";
  return "undecided";
}

function decideMean(goal: Goal, observed: Observations, level: number): Decision {
  const { values } = observed;
  const interval = intervalOfMean(goal, observed, level);
  const [low, high] = interval;
  const state = stateWithin(goal, interval);
  if (state === "missed") return { state };
  if (low === high) return decideWithoutSpread(goal, values, state, level);
  if (state === "met" || low === null || high === null) return { state };
  const mean = summarize(values).mean!;
  if (allowsNoException(goal, low, high) && !holds(goal, mean)) return { state: "missed" };
  // The goal is decided once the interval has shrunk so far that it excludes the limit.
  const marginTowardsLimit = goal.limit > mean ? high - mean : mean - low;
  const marginAfter = projectedMargin(values, marginTowardsLimit, level);
  return undecided(values.length, (count) => marginAfter(count) < Math.abs(goal.limit - mean));
}

/**
 * Decides a goal when the interval has no width: all trials have one value, or there is only one trial. A rare trial
 * could still differ, so the goal is met only after enough trials, or if such outliers could not break it.
 */
function decideWithoutSpread(
  goal: Goal,
  values: readonly number[],
  state: Decision["state"],
  level: number,
): Decision {
  const mean = summarize(values).mean!;
  const isProven = (count: number): boolean =>
    count >= UNANIMOUS_TRIALS_MIN || holdsDespiteOutliers(goal, mean, unseenChance(count, level));
  return state === "met" && isProven(values.length)
    ? { state }
    : undecided(values.length, isProven);
}

/** Whether the limit is the best possible value, as in "at most 0" or "at least 100 %". One trial can disprove it. */
function allowsNoException(goal: Goal, low: number, high: number): boolean {
  if (isUpper(goal)) return goal.limit === 0 && low === 0;
  return goal.unit === "share" && goal.limit === 1 && high === 1;
}

/**
 * @param margin the present distance from the mean to one end of its interval
 * @returns a function that estimates this distance after more trials
 */
function projectedMargin(
  values: readonly number[],
  margin: number,
  level: number,
): (trials: number) => number {
  const { mean, stddev } = summarize(values);
  // The bound on an unseen outcome shrinks as 1/n, but a standard error only as 1/sqrt(n).
  const isConstant = values.every((value) => value === mean);
  const shrinkage = (trials: number): number =>
    isConstant ? 1 / trials : studentTQuantile((1 + level) / 2, trials - 1) / Math.sqrt(trials);
  // The interval may have been cut off at the end of the possible values.
  const scale = Math.max(margin / shrinkage(values.length), stddev ?? 0);
  return (trials) => scale * shrinkage(trials);
}

/** Whether the mean meets the goal even if a share of the trials has the worst possible value instead of `usual`. */
function holdsDespiteOutliers(goal: Goal, usual: number, share: number): boolean {
  const [least, most] = possibleInterval(
    { ci95: [-Infinity, Infinity], min: usual, max: usual },
    goal.unit === "share",
  );
  const worst = isUpper(goal) ? most! : least!;
  return holds(goal, (1 - share) * usual + share * worst);
}

/**
 * The interval of the mean. When no event was seen, the true rate may still be up to 3 events in the total simulated
 * time (the rule of three). These hours are not multiplied by the number of nodes, because one wrong verdict can reach
 * every node.
 */
export function intervalOfMean(
  { measure, unit }: Goal,
  { values, hours, fates }: Observations,
  level: number,
): Interval {
  const summary = summarize(values);
  if (unit === "per hour" && summary.max === 0) {
    // The expected count at which the chance to see no event is 1 - level: about 3, at 95 %.
    const plausibleEventsMax = -Math.log(1 - level);
    return [0, hours > 0 ? plausibleEventsMax / hours : null];
  }
  const [low, high] = trialInterval({ name: measure, unit }, values, fates, level);
  if (low === null || high === null) return [null, null];
  const ends = [low, high, ...meansByExceptions(values, summary.p50!, level)];
  return possibleInterval(
    { ...summary, ci95: [Math.min(...ends), Math.max(...ends)] },
    unit === "share",
  );
}

/**
 * Student's t is too narrow when most trials have one value and a few differ. The probability of such an exception has
 * an exact interval, and these are the means at its ends.
 */
function meansByExceptions(values: readonly number[], median: number, level: number): number[] {
  const exceptions = values.filter((value) => value !== median);
  if (exceptions.length === 0 || 2 * exceptions.length >= values.length) return [];
  const gap = sum(exceptions) / exceptions.length - median;
  return binomialInterval(exceptions.length, values.length, level).map(
    (chance) => median + chance * gap,
  );
}

/** An undecided verdict, with the smallest number of trials that would decide it, found by bisection. */
function undecided(trials: number, isEnough: (count: number) => boolean): Decision {
  let tooFew = trials;
  let enough = 2 * trials;
  for (; !isEnough(enough); enough *= 2) {
    if (enough > TRIALS_NEEDED_MAX) return { state: "undecided" };
  }
  while (enough - tooFew > 1) {
    const middle = Math.floor((tooFew + enough) / 2);
    if (isEnough(middle)) enough = middle;
    else tooFew = middle;
  }
  return { state: "undecided", trialsNeeded: enough };
}
