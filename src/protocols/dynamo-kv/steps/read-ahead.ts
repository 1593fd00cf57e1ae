/**
 * Prefetches the state that the next steps need, so that cache misses overlap. This never changes a result.
 * The values are combined into `scratch.touched` only so that no compiler removes the loads.
 */
import { Get, Kind, MessageBatch, scratch, world } from "../model";

/** Prefetches the one cache line of the receiver's state that most messages need. */
export function previewMessages(batch: MessageBatch): void {
  let checksum: u32 = 0;
  for (const message of batch) {
    // A get and a put store `slot`, the index of their key range, at the same offset, so one cast serves both.
    const m = message as Get;
    const node = m.to;
    // A get or a put: load the vector clocks of that range.
    // Any other message, usually an answer: load the node's open operation and the peers that it suspects.
    checksum ^= m.kind == Kind.get || m.kind == Kind.put ? node.clocks[m.slot][0] : node.operation.state ^ node.suspects[0];
  }
  scratch.touched = checksum;
}

/**
 * Prefetches the key ranges that are about to be looked at: the first `length` of `scratch.looks`. A "look" names one
 * range at one node, by its index at that node (`slot`) and its position on the ring (`place`).
 */
export function readLooks(length: u32): void {
  let checksum: u32 = 0;
  for (let i: u32 = 0; i < length; i++) {
    const look = scratch.looks[i];
    const node = look.node;
    checksum ^= node.operation.state ^ node.clocks[look.slot][0] ^ world.acknowledged[look.place][0][0];
  }
  scratch.touched = checksum;
}

/** Prefetches the open operations of the nodes listed in `scratch.waiting`. */
export function readOperations(length: u32): void {
  let checksum: u32 = 0;
  for (let i: u32 = 0; i < length; i++) checksum ^= scratch.waiting[i].operation.state;
  scratch.touched = checksum;
}
