/** The time until a change at one node has reached all nodes. The heartbeats of node 0 stand for such changes. */
import type { MeasureText } from "../measure-text.js";
import { finiteOrNull, meanOf, measure, mostOf, ratio } from "./measure.js";

export const AGREEMENT: MeasureText = measure(
  "time",
  "from a change at one node until all nodes have it",
  "lower",
  {
    label: "time until all have a change",
    says: "a change at one node is known to all after #",
    never: "no change reaches all nodes",
    from: "agreementSteps",
    population: "changes",
    unfinished: ["overdueShare"],
  },
);

/**
 * Mean steps from a heartbeat of node 0, and with it a rare state such as the schema's version, until
 * every node has it; null when none was seen from its beginning to its end.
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
