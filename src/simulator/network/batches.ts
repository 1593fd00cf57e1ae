/** Rolling restarts: outages whose nodes fail in batches, one batch after the other. */
import { InputError } from "../../shared/errors.js";
import type { Field } from "../settings/read.js";
import { amount, inUnitOf } from "./duration.js";
import type { Duration, Ids, Outage } from "./network.js";

export type Span = Pick<Outage, "from" | "until">;

/** Each outage takes one bit in the state of a node. */
export const OUTAGES_MAX = 31;
/** The outage bits that a rolling restart cycles through, if it gives no advance notice. */
const ROLLING_BITS = 3;

/**
 * All outages of a trial. Each batch of a rolling restart is an outage of its own if the total stays within
 * OUTAGES_MAX. Otherwise, or for a restart by role, the engine reuses a few bits; see
 * src/simulator/engine/environment/changing-hits.ts.
 * @param described the outages in the user's settings
 * @param sleep the pauses of duty-cycled nodes
 */
export function withBatches(
  described: readonly Outage[],
  sleep: readonly Outage[],
  field: Field,
): Outage[] {
  const bitsOf = ({ batches = 1, nodes }: Outage): number =>
    nodes.kind === "role" && batches > 1 ? ROLLING_BITS : batches;
  const bitsIfSplit = described.reduce((sum, outage) => sum + bitsOf(outage), sleep.length);
  const outages = [
    ...(bitsIfSplit > OUTAGES_MAX ? described : described.flatMap(inBatches)),
    ...sleep,
  ];
  if (outages.length <= OUTAGES_MAX) return outages;
  throw new InputError(
    `${field("outages")} must contain at most ${OUTAGES_MAX}, got ${outages.length}`,
  );
}

/** One outage for each batch. Each begins when the batch before it ends. */
function inBatches(restart: Outage): Outage[] {
  const { batches, ...outage } = restart;
  const { until, nodes } = outage;
  if (batches === undefined || nodes.kind !== "range" || until === null) return [restart];
  return Array.from({ length: batches }, (_, batch) => ({
    ...outage,
    ...spanOfBatch(outage, batch),
    nodes: batchOf(nodes, batches, batch),
    partOf: restart,
  }));
}

/** The ids of one batch. */
export function batchOf(
  { first, end }: Ids,
  batches: number,
  batch: number,
): Outage["nodes"] & { kind: "range" } {
  const bound = (index: number): number => first + Math.round((index * (end - first)) / batches);
  return { kind: "range", first: bound(batch), end: bound(batch + 1) };
}

/** When the last batch of an event begins and ends. Most events have only one. */
export function lastSpan(event: Span & { readonly batches?: number }): Span {
  return spanOfBatch(event, (event.batches ?? 1) - 1);
}

/** The span of the first batch, moved by a multiple of its length. Both ends have the same unit. */
function spanOfBatch({ from, until }: Span, batch: number): Span {
  if (until === null) return { from, until };
  const later = (time: Duration): Duration =>
    inUnitOf(time, amount(time) + batch * (amount(until) - amount(from)));
  return { from: later(from), until: later(until) };
}
