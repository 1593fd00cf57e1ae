/**
 * Models duty-cycled nodes, which sleep most of the time. They form ten groups of consecutive ids, with staggered,
 * repeating pauses. Messages to a sleeping node wait, as if a parent stored them (IEEE 802.15.4, indirect
 * transmission).
 */
import { batchOf } from "./batches.js";
import { amount, inUnitOf } from "./duration.js";
import type { Duration, Outage } from "./network.js";

/** A group takes up to two of a trial's 31 outages. */
const GROUPS = 10;

/**
 * @param awakeShare the share of time for which a node is awake, below 1
 * @param every the time from one wake-up of a node to the next
 */
export function dutyCycle(nodes: number, awakeShare: number, every: Duration): Outage[] {
  const afterPeriods = (periods: number): Duration => inUnitOf(every, periods * amount(every));
  const sleep = { effect: "pause", notice: null, stateLost: false } as const;
  return Array.from({ length: GROUPS }, (_, group) => {
    const ids = batchOf({ first: 0, end: nodes }, GROUPS, group);
    // Sleep begins when the time awake ends, at this share of each period.
    const from = (group / GROUPS + awakeShare) % 1;
    const until = from + 1 - awakeShare;
    const regular = {
      ...sleep,
      nodes: ids,
      from: afterPeriods(from),
      until: afterPeriods(until),
      every,
    };
    // If the sleep wraps around the end of the period, the group also starts the trial asleep.
    const sleepAtStart = {
      ...sleep,
      nodes: ids,
      from: afterPeriods(0),
      until: afterPeriods(until - 1),
      every: null,
    };
    return until > 1 + 1e-9 ? [sleepAtStart, regular] : [regular];
  })
    .flat()
    .filter(({ nodes: { first, end } }) => first < end);
}
