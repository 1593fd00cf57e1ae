/**
 * Prefetches the state (the "rows") of the members in a batch, so that cache misses overlap. Idle members and the
 * receivers of empty pings, which are the majority, are skipped.
 *
 * Both loops list the members to prefetch in `scratch.readers` without a branch: they write every member at the end of
 * the list, but lengthen the list only if the member is wanted.
 */
import { readRows } from "../../../../assembly/kernels/read-ahead";
import { TOUCHED, field, getU32, setU32 } from "../../../../assembly/internal";
import { Gossip, MessageBatch, TurnBatch, c, scratch, sizes } from "../model";
import { Field } from "../names";

const NODE_ID_BYTES = 4;

/** Prefetches the rows of the members that receive events. */
export function previewMessages(batch: MessageBatch): void {
  let listed = 0;
  for (const m of batch) {
    let events = 0;
    for (const word of (m as Gossip).events.words) events |= word;
    scratch.readers[listed] = m.to;
    listed += events == 0 ? 0 : 1;
  }
  prefetchListed(listed);
}

/**
 * Prefetches the rows of the busy members: those that may have queued events, or must still join.
 * @returns a mask in which bit i is set if `batch[i]` is busy
 */
export function readBusy(batch: TurnBatch): u32 {
  const length = batch.length;
  let busy = 0;
  let listed = 0;
  for (let i = 0; i < length; i++) {
    const node = batch[i];
    const isBusy = (node.mayHaveQueue ? 1 : 0) | (node.hasJoined ? 0 : 1);
    busy |= isBusy << i;
    scratch.readers[listed] = node;
    listed += isBusy;
  }
  prefetchListed(listed);
  return busy;
}

/**
 * Prefetches the rows of the first `listed` members of `scratch.readers`. `readRows` returns a checksum of what it
 * loads. Storing that in the word TOUCHED of the engine's context `c` keeps compilers from removing the loads.
 */
function prefetchListed(listed: u32): void {
  setU32(c, TOUCHED, getU32(c, TOUCHED) ^ readRows(field(c, Field.rows), sizes.rowBytes, scratch.readers, NODE_ID_BYTES, listed));
}
