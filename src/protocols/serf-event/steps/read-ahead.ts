/**
 * Prefetches the state (the "rows") of the members in a batch, so that cache misses overlap. Idle members and the
 * receivers of empty pings, which are the majority, are skipped.
 */
import { readRows } from "../../../../assembly/kernels/read-ahead";
import { TOUCHED, field, getU32, setU32 } from "../../../../assembly/internal";
import { Gossip, MessageBatch, TurnBatch, c, scratch, sizes } from "../model";
import { Field } from "../names";

/** Reads the rows of the members that receive events. */
export function previewMessages(batch: MessageBatch): void {
  let readers = 0;
  for (const m of batch) {
    let events = 0;
    for (const word of (m as Gossip).events.words) events |= word;
    scratch.readers[readers] = m.to;
    readers += events == 0 ? 0 : 1;
  }
  readListed(readers);
}

/**
 * Reads the rows of the members that may have a queue, or must still join.
 * @returns a bit for each of them
 */
export function readBusy(batch: TurnBatch): u32 {
  const length = batch.length;
  let busy = 0;
  let readers = 0;
  for (let i = 0; i < length; i++) {
    const node = batch[i];
    const isBusy = (node.mayHaveQueue ? 1 : 0) | (node.hasJoined ? 0 : 1);
    busy |= isBusy << i;
    scratch.readers[readers] = node;
    readers += isBusy;
  }
  readListed(readers);
  return busy;
}

function readListed(readers: u32): void {
  setU32(c, TOUCHED, getU32(c, TOUCHED) ^ readRows(field(c, Field.rows), sizes.rowBytes, scratch.readers, 4, readers));
}
