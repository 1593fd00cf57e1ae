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

export interface Compared {
  readonly exact: TimingRow["exact"];
  readonly verdict: Pick<Verdict, "state" | "note" | "delta" | "ci95" | "rounds">;
}

/** @param floor the smallest change that counts: 0.05 is 5 % */
export function compareSeeds(pairs: readonly Pair[], floor: number): Compared {
  const whole = pairs.filter((pair): pair is [number, number] => !pair.includes(null));
  const count = (side: 0 | 1): number => pairs.filter((pair) => pair[side] === null).length;
  const ofBase = count(0);
  const ofHead = count(1);
  const note =
    ofBase + ofHead === 0
      ? null
      : `never reached with ${ofHead} of ${pairs.length} seeds in the head, and ${ofBase} in the base`;
  const base = mean(whole, (pair) => pair[0]);
  const head = mean(whole, (pair) => pair[1]);
  const exact = whole.length === 0 ? null : { base, head };
  const bare = { note, delta: null, ci95: null, rounds: pairs.length };
  const byEvents = stateOfEvents(pairs);
  if (byEvents !== undefined) return { exact, verdict: { ...bare, state: byEvents } };
  if (whole.length < 2) return { exact, verdict: { ...bare, state: "inconclusive" } };
  if (pairs.every(([before, after]) => before === after))
    return { exact, verdict: { ...bare, delta: 0, state: "same" } };
  const change = head - base;
  const variance = sum(whole, ([a, b]) => (b - a - change) ** 2) / (whole.length - 1);
  const within = (level: number): [number, number] => {
    const margin =
      studentTQuantile(1 - level, whole.length - 1) * Math.sqrt(variance / whole.length);
    return [change - margin, change + margin];
  };
  const state = stateOfChange(within(LEVEL), floor * base);
  const [delta = null, low = null, high = null] = [change, ...within(0.025)].map((each) =>
    base > 0 && each > -base ? Math.log1p(each / base) : null,
  );
  // The means exclude seeds that never reach the event, so a head with more such seeds cannot pass.
  const isOpen = ofHead > ofBase && state !== "regressed";
  const ci95: [number, number] | null = low === null || high === null ? null : [low, high];
  return { exact, verdict: { ...bare, delta, ci95, state: isOpen ? "inconclusive" : state } };
}

function stateOfChange([low, high]: readonly [number, number], floor: number): Verdict["state"] {
  if (low > floor) return "regressed";
  if (high < -floor) return "improved";
  return high <= floor ? "equivalent" : "inconclusive";
}

/** The sign test on the seeds in which only one side reaches the event. */
function stateOfEvents(pairs: readonly Pair[]): "regressed" | "improved" | undefined {
  const worse = pairs.filter(([base, head]) => base !== null && head === null).length;
  const better = pairs.filter(([base, head]) => base === null && head !== null).length;
  const all = worse + better;
  let ways = 1;
  let chance = 0;
  for (let few = 0; few <= Math.min(worse, better); few++) {
    chance += ways / 2 ** all;
    ways *= (all - few) / (few + 1);
  }
  if (chance > LEVEL) return undefined;
  return worse > better ? "regressed" : "improved";
}
