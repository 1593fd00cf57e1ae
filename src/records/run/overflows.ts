/** Adds up overflows: the times that a cap of a model dropped something that the real system would keep. */
import { sum } from "../../shared/statistics/sum.js";
import type { TrialRecord } from "./record.js";

export type OverflowsField = Pick<TrialRecord, "overflows">;

/** The overflows of the simulator's own cap, its table of connections, from a trial's `busyClosed`. */
export function connectionOverflows(count = 0): NonNullable<TrialRecord["overflows"]> {
  const meaning = "nodes closed busy connections, because the simulator's table of them was full";
  const remedy = "raise environment.keptConnections";
  return count === 0 ? [] : [{ cap: "keptConnections", count, meaning, remedy }];
}

/** The overflows of several trials, with one entry for each cap. The field is absent if there are none. */
export function mergeOverflows(trials: readonly OverflowsField[]): OverflowsField {
  const all = trials.flatMap(({ overflows = [] }) => overflows);
  const byCap = [...Map.groupBy(all, ({ meaning }) => meaning).values()];
  const overflows = byCap.map((same) => ({ ...same[0]!, count: sum(same, ({ count }) => count) }));
  return overflows.length === 0 ? {} : { overflows };
}
