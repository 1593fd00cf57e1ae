/**
 * Rolling restarts: outages whose nodes fail in batches, one batch after the other. Such an outage has `batches`, their
 * number, and its `from` and `until` are the times of the first batch. For example, nodes 0 to 5 in 3 batches:
 *
 *     nodes 0, 1: from 10 s until 15 s     nodes 2, 3: from 15 s until 20 s     nodes 4, 5: from 20 s until 25 s
 */
import { InputError } from "../../shared/errors.js";
import type { FieldNamer } from "../settings/read.js";
import { numberInOwnUnit, inUnitOf } from "./duration.js";
import { isFixed, sizeOf, sliceOf } from "./id-sets.js";
import type { Duration, FixedNodes, Outage } from "./network.js";

/** When something begins and ends. `until` is null if it never ends. */
export type Span = Pick<Outage, "from" | "until">;

/** The engine marks a node with one bit for each outage that hits it, which limits the number of outages. */
export const OUTAGES_MAX = 31;
/** A rolling restart that is not split needs at least this many bits. The engine reuses them from batch to batch. */
const ROLLING_BITS = 3;

/**
 * All outages of a trial. Rolling restarts are split into one outage for each batch, if there are enough bits for that.
 * Otherwise they stay whole, and the engine runs their batches (src/simulator/engine/environment/outage-marker.ts).
 * @param described the outages in the user's settings
 * @param sleep the pauses of duty-cycled nodes
 * @param field names a setting in an error message
 */
export function withBatches(
  described: readonly Outage[],
  sleep: readonly Outage[],
  field: FieldNamer,
): Outage[] {
  const bits = described.reduce((sum, outage) => sum + bitsIfSplit(outage), sleep.length);
  const userOutages = bits > OUTAGES_MAX ? described : described.flatMap(splitIntoBatches);
  const outages = [...userOutages, ...sleep];
  if (outages.length <= OUTAGES_MAX) return outages;
  throw new InputError(
    `${field("outages")} must contain at most ${OUTAGES_MAX} outages, got ${outages.length}`,
  );
}

function bitsIfSplit({ batches = 1, nodes }: Outage): number {
  // A restart by role, such as that of all followers, is never split, because its nodes are known only in the trial.
  const staysWhole = nodes.kind === "role" && batches > 1;
  return staysWhole ? ROLLING_BITS : batches;
}

/** Splits a rolling restart of given node ids into one outage for each batch. Any other outage stays as it is. */
function splitIntoBatches(restart: Outage): Outage[] {
  const { batches, ...outage } = restart;
  const { until, nodes } = outage;
  if (batches === undefined || !isFixed(nodes) || until === null) return [restart];
  return Array.from({ length: batches }, (_, batch) => ({
    ...outage,
    ...spanOfBatch(outage, batch),
    nodes: batchOf(nodes, batches, batch),
    partOf: restart,
  }));
}

/** Divides the nodes, in the order of their ids, evenly into `batches`, and returns those of one. */
export function batchOf(nodes: FixedNodes, batches: number, batch: number): FixedNodes {
  const bound = (index: number): number => Math.round((index * sizeOf(nodes)) / batches);
  return sliceOf(nodes, { first: bound(batch), end: bound(batch + 1) });
}

/** When the last batch of a fault begins and ends. A fault without `batches` counts as one batch. */
export function lastSpan(fault: Span & { readonly batches?: number }): Span {
  return spanOfBatch(fault, (fault.batches ?? 1) - 1);
}

/** When batch number `batch` (from 0) begins and ends, given the span of batch 0. */
function spanOfBatch({ from, until }: Span, batch: number): Span {
  if (until === null) return { from, until };
  // A Duration is an amount of ms or of rounds. Both ends of a span have the same unit.
  const shift = batch * (numberInOwnUnit(until) - numberInOwnUnit(from));
  const later = (time: Duration): Duration => inUnitOf(time, numberInOwnUnit(time) + shift);
  return { from: later(from), until: later(until) };
}
