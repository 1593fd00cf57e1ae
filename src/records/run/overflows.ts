/** Adds up overflows: the times that a cap of a model dropped something that the real system would keep. */
import { sum } from "../../shared/statistics/sum.js";
import type { TrialRecord } from "./record.js";

export type OverflowsField = Pick<TrialRecord, "overflows">;

/** The overflows of several trials, with one entry for each cap. The field is absent if there are none. */
export function mergeOverflows(trials: readonly OverflowsField[]): OverflowsField {
  const all = trials.flatMap(({ overflows = [] }) => overflows);
  const byCap = [...Map.groupBy(all, ({ meaning }) => meaning).values()];
  const overflows = byCap.map((same) => ({ ...same[0]!, count: sum(same, ({ count }) => count) }));
  return overflows.length === 0 ? {} : { overflows };
}
