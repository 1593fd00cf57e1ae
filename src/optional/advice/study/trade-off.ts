/**
 * Charts a trade-off across the values of one configuration key. Faster crash detection shortens a failover, but causes
 * more needless ones, in which the node had only stalled.
 */
import type { TradeOff } from "../records/record.js";
import type { Values } from "./read/rules.js";
import type { Search } from "./search.js";
import type { Study } from "./study.js";

/** The number of extra values to plot, besides the current and the advised one. */
const EXTRA_POINTS = 5;
/** The factor by which the extra values extend below and above those two. It is squared if no value is advised. */
const RANGE_FACTOR = 1.6;

/**
 * Returns one chart point per value of the key. `base` is the study (trials and results) of the current configuration,
 * and `advised` that of the proposed change, if any.
 * @param studyOf creates a cheap study, with few trials, for an extra point
 */
export async function tradeOffOf(
  search: Search,
  { base, advised }: { readonly base: Study; readonly advised: Study | undefined },
  studyOf: (values: Values) => Study,
): Promise<TradeOff> {
  // `ladder` has one whole configuration for each candidate value of `key`.
  const { key, ladder, textOf } = search.ladder(advised?.values);
  const valueIn = (configuration: Values): number => configuration[key]!;

  const mainStudies = advised === undefined ? [base] : [base, advised];
  const mainValues = mainStudies.map((study) => valueIn(study.values));
  const rangeFactor = advised === undefined ? RANGE_FACTOR ** 2 : RANGE_FACTOR;
  const min = Math.min(...mainValues) / rangeFactor;
  const max = Math.max(...mainValues) * rangeFactor;
  const inRange = ladder.filter((configuration) => {
    const value = valueIn(configuration);
    return value >= min && value <= max && !mainValues.includes(value);
  });
  const extraStudies = evenlySpaced(inRange, EXTRA_POINTS).map(studyOf);

  const studies = [...mainStudies, ...extraStudies].sort(
    (a, b) => valueIn(a.values) - valueIn(b.values),
  );
  const points = studies.map(async (study) => {
    // A study measures several times after a crash. The first is the failover time that the chart shows.
    const { mean, count: timedTrials } = (await study.times())[0]!.ms;
    // The needless failovers per week, with their lower and upper bounds.
    const { perWeek, low, high } = (await study.needless())!;
    const role = study === base ? "today" : study === advised ? "advised" : "other";
    // A mean would mislead if some crash trials gave no time.
    const ms = timedTrials < study.effort.crashes ? null : mean;
    return { value: textOf(valueIn(study.values)), role, ms, perWeek, low, high } as const;
  });
  return { key, points: await Promise.all(points) };
}

/** Picks up to `count` different items at even distances, from the first item to the last. */
function evenlySpaced<T>(items: readonly T[], count: number): T[] {
  const lastIndex = items.length - 1;
  const picked = Array.from(
    { length: count },
    (_, step) => items[Math.round((step * lastIndex) / (count - 1))],
  );
  return [...new Set(picked)].filter((item) => item !== undefined);
}
