/** The time until a change at one node has reached all nodes. The heartbeats of node 0 stand for such changes. */
import type { MeasureText } from "../measure-text.js";
import { finiteOrNull, meanOf, measure, mostOf, ratio } from "./measure.js";

export const AGREEMENT: MeasureText = measure(
  "time",
  "from a change at one node until all nodes have it",
  "lower",
  {
    label: "time for a change to reach all nodes",
    says: "a change reaches all nodes after #",
    never: "no change reaches all nodes",
    from: "agreementSteps",
    population: "changes",
    unfinished: ["overdueShare"],
  },
);

/**
 * Mean steps for a heartbeat of node 0 (and any state it carries, such as the schema version) to reach every node; null
 * if none did.
 */
export function agreement(version: readonly number[], known: readonly number[]): number | null {
  return finiteOrNull(meanOf(changesOf(version, known).map(({ delay }) => delay)));
}

export const OVERDUE: MeasureText = measure(
  "share",
  "changes that never reach all nodes",
  "lower",
  {
    population: "changes",
    says: "# of the changes never reach all nodes",
  },
);

/** The last changes are still spreading when a trial ends. One is overdue after twice the longest delay of the others. */
export function overdueShare(version: readonly number[], known: readonly number[]): number {
  const changes = changesOf(version, known);
  const patience = 2 * mostOf(changes.map(({ delay }) => delay));
  const overdue = changes.filter(
    ({ step, delay }) => Number.isNaN(delay) && step + patience < known.length - 1,
  );
  return ratio(overdue.length, changes.length);
}

/** The delay of a change that has not reached all nodes is NaN. */
function changesOf(version: readonly number[], known: readonly number[]) {
  return version.flatMap((value, step) => {
    if (step === 0 || value === version[step - 1] || value === 0) return [];
    const end = known.findIndex((oldest, later) => later >= step && oldest >= value);
    return [{ step, delay: end < 0 ? NaN : end - step }];
  });
}
