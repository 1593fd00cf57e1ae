/** Describes a trial's overflows: the times that a cap of its model dropped something that the real system would keep. */
import { capsOf } from "../protocols/model.js";
import type { Protocol } from "../protocols/protocol.js";
import { connectionOverflows, type OverflowsField } from "../records/run/overflows.js";
import { sum } from "../shared/statistics/sum.js";
import type { TrialResult } from "../simulator/engine/trial-run.js";

/** A full table of connections counts if it may have changed the timing of more than this share of the messages. */
const FULL_TABLE_SHARE_MAX = 1e-5;

/** The field `overflows` of a trial's record. It is absent if nothing was dropped, or if that did no harm. */
export function overflowsOf({ model }: Protocol, result: TrialResult): OverflowsField {
  const { overflowCounts = [], busyClosed } = result;
  const overflows = Object.entries(capsOf(model))
    .map(([cap, { meaning, remedy }], index) => ({
      cap,
      count: overflowCounts[index] ?? 0,
      meaning,
      remedy,
    }))
    .filter(({ count }) => count > 0)
    .concat(hasTableMattered(result) ? connectionOverflows(busyClosed) : []);
  return overflows.length === 0 ? {} : { overflows };
}

/** A note if a full table has affected messages, but too few to count as an overflow. */
export function fullTableNotes(result: TrialResult): string[] {
  if (result.fullTableMessages === undefined || hasTableMattered(result)) return [];
  return [
    "a full table of connections may have delayed up to 1 in 100,000 messages; a higher environment.keptConnections avoids that",
  ];
}

function hasTableMattered({ fullTableMessages = 0, series }: TrialResult): boolean {
  return fullTableMessages > FULL_TABLE_SHARE_MAX * (sum(series.sent) + sum(series.requests));
}
