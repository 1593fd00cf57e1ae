/**
 * Stores the views of a peer sampling service, one "row" per node. The row of node v is at ROWS_AT + v * ROW_BYTES.
 * It contains u32 ids[SLOTS], then u16 ages[SLOTS rounded up to 8]. SLOTS is the maximum view size (VIEW), rounded up
 * for SIMD. Entries use the first slots; free slots contain NO_PEER, with the age 0.
 * `c` is the address of the service's context (context.ts).
 */
import { getBit, getU16, getU32, mul32, setU16, setU32 } from "../memory";
import {
  AGES_OFFSET, ALIVE_AT, CUT_END, CUT_FIRST, ENTRIES, MESSAGES, NO_PEER, OTHERS_END, OTHERS_FIRST, ROWS_AT, ROW_BYTES, SCRATCH_AT,
  VIEW,
} from "./context";

/** Nodes act in batches of this size, so that their rows can be prefetched together. A multiple of 4. */
export const BATCH: u32 = 64;
/**
 * Byte offsets in the scratch space:
 *
 *     0               u32[BATCH]: the nodes of the batch
 *     BATCH_PEERS     u32[BATCH]: the peer that each will contact, or the node itself if there is none
 *     BATCH_CHOICES   u32[BATCH]: the peer's slot in the node's view; in HyParView, the hops of the walk to the peer
 *     BATCH_MARKS     u8[MARKS]: by the low bits of an id, whether this batch may have changed that row
 *     FETCHED         the word that keepLoads writes
 *     BATCH_BYTES     free for the protocol
 */
export const BATCH_PEERS: u32 = BATCH << 2;
export const BATCH_CHOICES: u32 = BATCH << 3;
export const BATCH_MARKS: u32 = BATCH_CHOICES + (BATCH << 2);
export const MARKS: u32 = 2048;
const FETCHED: u32 = BATCH_MARKS + MARKS;
export const BATCH_BYTES: u32 = FETCHED + 128;
/** In place of a turn's index among the samples that were drawn for its batch: the turn must draw its own. */
export const NOT_DRAWN: u32 = 0xff;

const CACHE_LINE_BYTES: u32 = 64;

export function rowOf(c: u32, node: u32): u32 {
  return getU32(c, ROWS_AT) + mul32(node, getU32(c, ROW_BYTES));
}

export function agesOf(c: u32, row: u32): u32 {
  return row + getU32(c, AGES_OFFSET);
}

/** The number of entries in a row. @inline */
export function sizeOf(c: u32, row: u32): u32 {
  let size = getU32(c, VIEW);
  if (getU32(row, size - 1) != NO_PEER) return size; // Nearly all views are full.
  while (size > 0 && getU32(row, size - 1) == NO_PEER) size--;
  return size;
}

export function isAlive(c: u32, node: u32): u32 {
  return getBit(getU32(c, ALIVE_AT), node);
}

/**
 * true if `peer` is alive and no partition separates it from `node`. A partition cuts the nodes [CUT_FIRST, CUT_END)
 * off from the nodes [OTHERS_FIRST, OTHERS_END), or from all other nodes if OTHERS_END is 0.
 */
export function answers(c: u32, node: u32, peer: u32): bool {
  if (isAlive(c, peer) == 0) return false;
  const first = getU32(c, CUT_FIRST);
  const end = getU32(c, CUT_END);
  if (first == end) return true;
  const isInside = node >= first && node < end;
  if (isInside == (peer >= first && peer < end)) return true;
  // One is inside the cut range and one outside. They still reach each other if the partition spares the outer one.
  const outside = isInside ? peer : node;
  return getU32(c, OTHERS_END) != 0 && (outside < getU32(c, OTHERS_FIRST) || outside >= getU32(c, OTHERS_END));
}

/** Counts messages that nodes send for their views, and the entries in them. */
export function countTraffic(c: u32, messages: u32, entries: u32): void {
  setU32(c, MESSAGES, getU32(c, MESSAGES) + messages);
  setU32(c, ENTRIES, getU32(c, ENTRIES) + entries);
}

/** Removes an entry; the last one takes its slot. */
export function removeEntry(c: u32, row: u32, slot: u32, size: u32): void {
  const ages = agesOf(c, row);
  setU32(row, slot, getU32(row, size - 1));
  setU16(ages, slot, getU16(ages, size - 1));
  setU32(row, size - 1, NO_PEER);
  setU16(ages, size - 1, 0);
}

/** Writes an entry. */
export function setEntry(c: u32, row: u32, slot: u32, id: u32, age: u32): void {
  setU32(row, slot, id);
  setU16(agesOf(c, row), slot, age);
}

/** Prefetches the rows of `count` nodes, so that the cache misses overlap. */
export function fetchRows(c: u32, nodes: u32, count: u32): void {
  fetchFronts(c, nodes, count, getU32(c, ROW_BYTES));
}

/**
 * Prefetches the first `bytes` bytes of each node's row. It reads the first cache line of every row before any second
 * one, which the processor has often loaded by then.
 */
export function fetchFronts(c: u32, nodes: u32, count: u32, bytes: u32): void {
  const rowBytes = getU32(c, ROW_BYTES);
  let checksum: u32 = 0;
  for (let offset: u32 = 0; offset < bytes; offset += CACHE_LINE_BYTES) {
    const lines = getU32(c, ROWS_AT) + offset;
    for (let k: u32 = 0; k < count; k++) checksum = checksum ^ getU16(lines + mul32(getU32(nodes, k), rowBytes), 0);
  }
  keepLoads(c, checksum);
}

/** A prefetch is a load whose value is not needed. Storing the loads' checksum stops compilers from removing them. */
function keepLoads(c: u32, word: u32): void {
  setU32(getU32(c, SCRATCH_AT) + FETCHED, 0, word);
}
