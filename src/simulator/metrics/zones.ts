/** Traffic between data centres and between racks, for networks that have them. */
import type { Metrics } from "./counts.js";
import { sum } from "../../shared/statistics/sum.js";

/** Bytes of each step of a trial on a network with zones. */
export interface ZoneCounts {
  /** All bytes that the network carried, excluding lost messages. */
  readonly carriedBytes: readonly number[];
  /** The part of them that went to another data centre, and to another rack of the same data centre. */
  readonly crossDcBytes: readonly number[];
  readonly crossRackBytes: readonly number[];
}

/**
 * The bytes that crossed between data centres and between racks in a trial, as totals and as shares of all carried
 * bytes. The shares are null if nothing was carried.
 * @param startSteps the number of steps that the protocol takes to start up. Their traffic is left out
 */
export function zoneMetrics(counts: ZoneCounts, startSteps = 0): Metrics {
  const carried = sum(counts.carriedBytes.slice(startSteps));
  const crossDcBytes = sum(counts.crossDcBytes.slice(startSteps));
  const crossRackBytes = sum(counts.crossRackBytes.slice(startSteps));
  return {
    crossDcBytes,
    crossDcShare: carried > 0 ? crossDcBytes / carried : null,
    crossRackBytes,
    crossRackShare: carried > 0 ? crossRackBytes / carried : null,
  };
}
