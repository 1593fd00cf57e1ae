/** Describes a trial's overflows: the times that a cap of its model dropped something that the real system would keep. */
import { capsOf } from "../../protocols/model.js";
import type { Protocol } from "../../protocols/protocol.js";
import { connectionOverflows, type OverflowsField } from "../../records/run/overflows.js";
import type { Incidents } from "../engine/trial-run.js";

/** The field `overflows` of a trial's record. It is absent if nothing was dropped. */
export function overflowsOf(
  { model }: Protocol,
  { overflowCounts = [], busyClosed }: Incidents,
): OverflowsField {
  const overflows = Object.entries(capsOf(model))
    .map(([cap, { meaning, remedy }], index) => ({
      cap,
      count: overflowCounts[index] ?? 0,
      meaning,
      remedy,
    }))
    .filter(({ count }) => count > 0)
    .concat(connectionOverflows(busyClosed));
  return overflows.length === 0 ? {} : { overflows };
}
