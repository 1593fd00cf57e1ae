/** Describes a trial's overflows: the times that a cap of its model dropped something that the real system would keep. */
import { capsOf } from "../../protocols/model.js";
import type { Protocol } from "../../protocols/protocol.js";
import { connectionOverflows, type OverflowsField } from "../../records/run/overflows.js";
import { sum } from "../../shared/statistics/sum.js";
import type { TrialResult } from "../engine/trial-run.js";

/** A full table of connections counts if it may have changed the timing of more than this share of the messages. */
const FULL_TABLE_SHARE_MAX = 1e-5;

/** The field `overflows` of a trial's record. It is absent if nothing was dropped, and empty if that did no harm. */
export function overflowsOf(
  { model }: Protocol,
  { overflowCounts = [], busyClosed, fullTableMessages = 0, series }: TrialResult,
): OverflowsField {
  const hasTableMattered =
    fullTableMessages > FULL_TABLE_SHARE_MAX * (sum(series.sent) + sum(series.requests));
  const overflows = Object.entries(capsOf(model))
    .map(([cap, { meaning, remedy }], index) => ({
      cap,
      count: overflowCounts[index] ?? 0,
      meaning,
      remedy,
    }))
    .filter(({ count }) => count > 0)
    .concat(hasTableMattered ? connectionOverflows(busyClosed) : []);
  return overflows.length === 0 && busyClosed === undefined ? {} : { overflows };
}
