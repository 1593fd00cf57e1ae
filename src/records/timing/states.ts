/** Whether a verdict is a change. The statistics import this file, so it loads no schema. */
import type { VerdictState } from "./record.js";

/** Whether a verdict has shown a change, in either direction. */
export function isRegressedOrImproved(state: VerdictState): state is "regressed" | "improved" {
  return state === "regressed" || state === "improved";
}
