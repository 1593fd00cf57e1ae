/** Describes why a failover was late or did not happen. */
import type { CountedCause } from "../simulator/metrics/causes.js";
import { formatValue } from "./format.js";

/**
 * "No failover: the masters have no replicas."
 * @param all the number of trials
 */
export function causeText({ text, trials, lateMs }: CountedCause, all: number): string {
  const where = trials === all ? "" : ` in ${trials} of ${all} trials`;
  return lateMs === null
    ? `No failover${where}: ${text}.`
    : `The last failover took ${formatValue(lateMs, "duration")}${where}: ${text}.`;
}
