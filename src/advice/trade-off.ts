/** Computes the trade-off between needless failovers and failover time across the values of one key. */
import type { TradeOff } from "../records/advice/record.js";
import type { Values } from "./read/rules.js";
import type { Search } from "./search.js";
import type { Study } from "./study.js";

/** The number of extra values to plot, besides the current and the advised one. */
const POINTS = 5;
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
  // `ladder` has one set of values for each candidate value of `key`.
  const { key, ladder, textOf } = search.ladder(advised?.values);
  const marked = [base, ...(advised === undefined ? [] : [advised])];
  const markedValues = marked.map(({ values }) => values[key]!);
  const rangeFactor = advised === undefined ? RANGE_FACTOR ** 2 : RANGE_FACTOR;
  const inRange = ladder.filter(({ [key]: value }) => {
    return (
      value! >= Math.min(...markedValues) / rangeFactor &&
      value! <= Math.max(...markedValues) * rangeFactor &&
      !markedValues.includes(value!)
    );
  });
  const evenlySpaced = Array.from(
    { length: POINTS },
    (_, index) => inRange[Math.round((index * (inRange.length - 1)) / (POINTS - 1))],
  );
  const extraStudies = [...new Set(evenlySpaced)]
    .filter((values) => values !== undefined)
    .map(studyOf);
  const studies = [...marked, ...extraStudies].sort((a, b) => a.values[key]! - b.values[key]!);
  const points = studies.map(async (study) => {
    // The first of the times after a crash is the headline result.
    const { mean, count } = (await study.times())[0]!.ms;
    const { perWeek, low, high } = (await study.needless())!;
    const role = study === base ? "today" : study === advised ? "advised" : "other";
    // A mean would mislead if some crash trials gave no time.
    const ms = count < study.effort.crashes ? null : mean;
    return { value: textOf(study.values[key]!), role, ms, perWeek, low, high } as const;
  });
  return { key, points: await Promise.all(points) };
}
