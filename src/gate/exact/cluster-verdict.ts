/**
 * Judges one cluster measure from trials with the same seeds on both sides. Lower is better. Any edit may change a
 * trial's random choices, so a verdict requires a confidence interval over the seeds.
 */
import type { TimingRow, Verdict } from "../../records/timing/record.js";
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { mean, sum } from "../../shared/statistics/sum.js";

/** The values for one seed. A value is null if the event that the measure times did not happen. */
export type Pair = readonly [base: number | null, head: number | null];

/** The one-sided significance level. It is low because a cluster has about six measures, each tested up to twice. */
const LEVEL = 0.005;
/** The one-sided level of a two-sided 95 % interval. */
const CI95_LEVEL = 0.025;

export interface Compared {
  readonly exact: TimingRow["exact"];
  readonly verdict: Pick<Verdict, "state" | "note" | "delta" | "ci95" | "rounds">;
}

/** @param floor the smallest change that counts: 0.05 is 5 % */
export function compareSeeds(pairs: readonly Pair[], floor: number): Compared {
  const complete = pairs.filter((pair): pair is [number, number] => !pair.includes(null));
  const countMisses = (side: 0 | 1): number => pairs.filter((pair) => pair[side] === null).length;
  const baseMisses = countMisses(0);
  const headMisses = countMisses(1);
  const note =
    baseMisses + headMisses === 0
      ? null
      : `never reached with ${headMisses} of ${pairs.length} seeds in the head, and ${baseMisses} in the base`;
  const base = mean(complete, (pair) => pair[0]);
  const head = mean(complete, (pair) => pair[1]);
  const exact = complete.length === 0 ? null : { base, head };
  const verdictDefaults = { note, delta: null, ci95: null, rounds: pairs.length };
  const signTestState = stateOfEvents(pairs);
  if (signTestState !== undefined)
    return { exact, verdict: { ...verdictDefaults, state: signTestState } };
  if (complete.length < 2) return { exact, verdict: { ...verdictDefaults, state: "inconclusive" } };
  if (pairs.every(([before, after]) => before === after))
    return { exact, verdict: { ...verdictDefaults, delta: 0, state: "same" } };
  // A paired t interval for the mean change.
  const change = head - base;
  const squaredDeviations = sum(complete, ([before, after]) => (after - before - change) ** 2);
  const variance = squaredDeviations / (complete.length - 1);
  const intervalAt = (level: number): [number, number] => {
    const margin =
      studentTQuantile(1 - level, complete.length - 1) * Math.sqrt(variance / complete.length);
    return [change - margin, change + margin];
  };
  const state = stateOfChange(intervalAt(LEVEL), floor * base);
  // A verdict reports the change and its 95 % interval as ln(head / base), which needs positive values.
  const logRatioOf = (difference: number): number | null =>
    base > 0 && difference > -base ? Math.log1p(difference / base) : null;
  const delta = logRatioOf(change);
  const [low = null, high = null] = intervalAt(CI95_LEVEL).map(logRatioOf);
  // The means exclude seeds that never reach the event, so a head with more such seeds cannot pass.
  const cannotPass = headMisses > baseMisses && state !== "regressed";
  const ci95: [number, number] | null = low === null || high === null ? null : [low, high];
  return {
    exact,
    verdict: { ...verdictDefaults, delta, ci95, state: cannotPass ? "inconclusive" : state },
  };
}

/** Both the interval and the floor are absolute here: in the measure's unit. */
function stateOfChange([low, high]: readonly [number, number], floor: number): Verdict["state"] {
  if (low > floor) return "regressed";
  if (high < -floor) return "improved";
  return high <= floor ? "equivalent" : "inconclusive";
}

/** The sign test on the seeds in which only one side reaches the event. Undefined if it is not significant. */
function stateOfEvents(pairs: readonly Pair[]): "regressed" | "improved" | undefined {
  const worse = pairs.filter(([base, head]) => base !== null && head === null).length;
  const better = pairs.filter(([base, head]) => base === null && head !== null).length;
  if (fairCoinTail(Math.min(worse, better), worse + better) > LEVEL) return undefined;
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
