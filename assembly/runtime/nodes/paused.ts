/**
 * Parks messages and timers for paused nodes, and on a round clock also messages that wait for a partition to end.
 * Each shard keeps one list in arrival order. When a pause ends, the shard reads this list before its inbox, so new
 * messages cannot overtake parked ones. The list's LIST_NOTE holds the earliest tick at which a wait ends.
 * While the inbox is only previewed (INBOX_PREVIEW), the list is read but neither cleared nor freed.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, setU32 } from "../../memory";
import {
  CHUNK_BYTES, INBOX_END, INBOX_PREVIEW, INBOX_READ, MESSAGE_BYTES, PARKED_AT, PARKED_CHUNK, PARKED_LAST, SHARD, TICK,
} from "../layout/context";
import { CHUNK_HEADER_BYTES, CHUNK_NEXT, LIST_FIRST, LIST_FREE, LIST_NOTE } from "../layout/wheel";
import { append, clearList, giveBack } from "../messages/wheel";

function parkedList(c: u32): u32 {
  return getU32(c, PARKED_AT) + (getU32(c, SHARD) << 4);
}

/** Memory for a message that waits until a tick, for a node of this shard; 0 when the pool is full. */
export function placeParked(c: u32, until: u32): u32 {
  const list = parkedList(c);
  if (getU32(list, LIST_FIRST) == 0 || until < getU32(list, LIST_NOTE)) setU32(list, LIST_NOTE, until);
  return append(c, list, getU32(c, MESSAGE_BYTES));
}

/** Opens the shard's list when a pause is over. Messages whose nodes are still paused then form a new list. */
export function openParked(c: u32): void {
  const list = parkedList(c);
  if (getU32(list, LIST_FIRST) == 0 || getU32(c, TICK) < getU32(list, LIST_NOTE)) return;
  setU32(c, PARKED_CHUNK, getU32(list, LIST_FIRST));
  setU32(c, PARKED_LAST, getU32(list, LIST_FREE));
  if (getU32(c, INBOX_PREVIEW) == 0) clearList(list);
}

/**
 * Makes the next chunk of the open list the run of messages to read.
 * @returns its first message
 */
export function nextParked(c: u32): u32 {
  // The chunk that was read last, which is freed below; 0 if there is none to free.
  const read = getU32(c, INBOX_READ);
  const chunk = getU32(c, PARKED_CHUNK);
  const next = getU32(chunk, CHUNK_NEXT);
  if (read != 0) giveBack(c, read, read);
  setU32(c, INBOX_READ, getU32(c, INBOX_PREVIEW) == 0 ? chunk : 0);
  setU32(c, PARKED_CHUNK, next);
  setU32(c, INBOX_END, next == 0 ? getU32(c, PARKED_LAST) : chunk + getU32(c, CHUNK_BYTES));
  return chunk + CHUNK_HEADER_BYTES;
}
