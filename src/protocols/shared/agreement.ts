/**
 * The time until a heartbeat of node 0 has reached all nodes. Times are in steps, the intervals at which a trial is
 * sampled.
 */
import type { MeasureText } from "../measure-text.js";
import { finiteOrNull, meanOf, measure, mostOf, ratio } from "./measure.js";

/**
 * The event that starts the clock. A heartbeat stands for any change only if it falls at a random time between two
 * turns of gossip. One that is sent in the turn that makes it spreads sooner than other changes.
 */
type News = "change" | "heartbeat";

export const agreementText = (news: News): MeasureText =>
  measure("time", `from a ${news} at one node until all nodes have it`, "lower", {
    label: `time for a ${news} to reach all nodes`,
    says: `a ${news} reaches all nodes after #`,
    never: `no ${news} reaches all nodes`,
    from: "agreementSteps",
    population: `${news}s`,
    unfinished: ["overdueShare"],
  });

/**
 * Mean steps for a heartbeat of node 0 to reach every node; null if none did.
 * @param version node 0's newest heartbeat number, per step
 * @param known the newest of its heartbeat numbers that all nodes have, per step
 */
export function agreement(version: readonly number[], known: readonly number[]): number | null {
  return finiteOrNull(meanOf(changesOf(version, known).map(({ delay }) => delay)));
}

export const overdueText = (news: News): MeasureText =>
  measure("share", `${news}s that never reach all nodes`, "lower", {
    population: `${news}s`,
    says: `# of the ${news}s never reach all nodes`,
  });

/**
 * The share of changes that never reach all nodes. The last changes of a trial are still spreading, so an unfinished
 * change counts only if it is older than twice the longest delay of a finished one.
 */
export function overdueShare(version: readonly number[], known: readonly number[]): number {
  const changes = changesOf(version, known);
  const patience = 2 * mostOf(changes.map(({ delay }) => delay));
  const overdue = changes.filter(
    ({ step, delay }) => Number.isNaN(delay) && step + patience < known.length - 1,
  );
  return ratio(overdue.length, changes.length);
}

/** Lists the step of each change, and the steps until all nodes had it (NaN if they never did). */
function changesOf(version: readonly number[], known: readonly number[]) {
  return version.flatMap((heartbeat, step) => {
    const isChange = step > 0 && heartbeat !== version[step - 1] && heartbeat !== 0;
    if (!isChange) return [];
    const reachedAllAt = known.findIndex((knownByAll, at) => at >= step && knownByAll >= heartbeat);
    return [{ step, delay: reachedAllAt < 0 ? NaN : reachedAllAt - step }];
  });
}
