/**
 * The `Answer` type (a report's headline, key figures and notes), significance tests for two means, and helpers
 * that list or count runs in a sentence.
 */
import type { Summary } from "../../../../records/run/record.js";
import { studentTQuantile } from "../../../../shared/statistics/distributions.js";
import { isSure, ratioOfMeans } from "../../../../shared/statistics/interval.js";
import { formatCount } from "../../../../shared/units.js";
import { firstInWords } from "../../../../shared/words.js";
import type { Measure } from "../../../../simulator/metrics/common.js";
import type { Fact } from "../../../facts.js";
import { isMost, meanOf, definitionOf, valueOf, type Measured } from "../values.js";

export interface Answer<T = Measured> {
  /** The headline: one fact. */
  readonly sentence: string;
  readonly facts: readonly Fact[];
  /** Doubts, the next best choice, and how to become certain. One sentence each, the most important first. */
  readonly notes: readonly string[];
  /** The best run, or the best of each group if the runs are compared in groups. */
  readonly chosen?: readonly T[];
  /** The runs whose missing main measure is already reported in the headline. */
  readonly lacking?: readonly T[];
  /** Set if the headline states nothing but a proven ratio. */
  readonly effect?: Effect | undefined;
  /** With several runs, those for which the report shows whether they meet the goals. */
  readonly judged?: readonly T[];
}

/** A change of setting (`cause`, in words) multiplies the mean of `measure` by `ratio`. */
export interface Effect {
  readonly cause: string;
  readonly measure: Measure;
  readonly ratio: number;
}

/** The statistics of a measure over a run's trials, where at least one trial has a value. `count` is how many do. */
type SummaryWithMean = Summary & { readonly mean: number };

/** The caller must know that the measure has a value in this run. */
export const knownSummary = (run: Measured, name: string): SummaryWithMean =>
  valueOf(run, name) as SummaryWithMean;

/** Whether two runs differ significantly in a measure. A run with a value always differs from one without. */
export function areApart(a: Measured, b: Measured, name: string): boolean {
  const one = meanOf(a, name);
  const other = meanOf(b, name);
  if (one === null || other === null) return one !== other;
  // The true value below an upper bound may be as low as any other.
  if (isMost(one > other ? a : b, name)) return false;
  const both = [knownSummary(a, name), knownSummary(b, name)] as const;
  // A share of 0 or 1 is an integer too, but it does not vary in steps of 1.
  const areConstantCounts =
    both.every(isConstantInteger) && definitionOf(a.record, name).unit !== "share";
  if (!areConstantCounts) return meansDiffer(...both);
  return Math.abs(one - other) > integerChanceMargin(both[0].count, both[1].count);
}

/** Whether every trial gave the same integer. The interval then has zero width, although another trial might differ by 1. */
function isConstantInteger({ mean, stddev }: SummaryWithMean): boolean {
  return stddev === 0 && Number.isInteger(mean);
}

/** The maximum standard deviation of a variable that takes two consecutive integer values. */
const INTEGER_STDDEV_MAX = 0.5;

/**
 * The largest difference that chance can explain between two runs that each gave the same integer in every trial.
 * A difference of 1 is significant once each run has four trials.
 */
function integerChanceMargin(trials: number, otherTrials: number): number {
  const t = studentTQuantile(0.975, trials + otherTrials - 2);
  return t * INTEGER_STDDEV_MAX * Math.sqrt(1 / trials + 1 / otherTrials);
}

function meansDiffer(a: SummaryWithMean, b: SummaryWithMean): boolean {
  if (a.mean === b.mean) return false;
  if (a.mean > 0 && b.mean > 0) return isSure(ratioOfMeans(b, a));
  // Without two positive means there is no ratio. They differ only if one is 0 and the other's interval excludes 0.
  if (a.mean !== 0 && b.mean !== 0) return false;
  const other = a.mean === 0 ? b : a;
  const [low, high] = other.ci95;
  return low !== null && high !== null && (low > 0 || high < 0);
}

/** A longer list of names is too hard to read. */
const LIST_CHARS_MAX = 70;

/** Lists the names, or falls back to a count such as "12 of 18 settings" if the list is too long. */
export function someOf(names: readonly string[], countText: string): string {
  const list = firstInWords(names);
  return list.length <= LIST_CHARS_MAX || names.length === 1 ? list : countText;
}

const TRIALS_MAX = 1000;

/**
 * Advice on how many trials would separate two means. Intervals shrink with the square root of the
 * trials.
 */
export function moreTrials(a: SummaryWithMean, b: SummaryWithMean): string {
  const halfWidth = ({ ci95: [low, high] }: Summary): number =>
    low === null || high === null ? NaN : (high - low) / 2;
  const margin = [a, b].every(isConstantInteger)
    ? integerChanceMargin(a.count, b.count)
    : Math.hypot(halfWidth(a), halfWidth(b));
  const trials = Math.ceil(a.count * (margin / Math.abs(a.mean - b.mean)) ** 2);
  // A huge estimate is not worth quoting: the means may be close by chance, and the true difference larger.
  // The negated test also catches NaN, which results from a missing interval.
  if (!(trials <= TRIALS_MAX)) return "more trials would narrow the intervals";
  return `about ${formatCount(Math.max(trials, a.count + 1))} trials of each would settle the question`;
}

/** "both runs", "all 3 runs". */
export function allOf(count: number, noun: string): string {
  return count === 1
    ? `the ${noun}`
    : `${count === 2 ? "both" : `all ${formatCount(count)}`} ${noun}s`;
}

/** A design is clearly worse in a column only if it differs by at least this share, as for the time of a kernel. */
const CLEAR_SHARE = 0.02;

export function isSlight(design: Measured, other: Measured, name: string): boolean {
  // A share close to 100 % hardly changes in proportion when its complement doubles.
  if (definitionOf(design.record, name).better === "higher") return false;
  const own = meanOf(design, name);
  const theirs = meanOf(other, name);
  return own !== null && theirs !== null && Math.abs(own - theirs) < CLEAR_SHARE * Math.abs(theirs);
}
