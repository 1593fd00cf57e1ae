/**
 * Keeps ("parks") messages and timers for paused nodes, and on a round clock also messages that wait for a partition to
 * end. Each shard parks them in one list, in arrival order. When a wait ends, the shard reads this list before its
 * inbox, so new messages cannot overtake parked ones. The list is a chain of fixed-size chunks from the worker's pool:
 *
 *     LIST_FIRST -> [ header | message | message ] -> [ header | message | unused ]
 *                                                                        ^ LIST_FREE
 *
 * LIST_FIRST is 0 while the list is empty. Its spare word LIST_NOTE holds the earliest tick at which a wait ends.
 *
 * The engine may "preview" an inbox: read it once in advance without consuming it. While the context's INBOX_PREVIEW is
 * set, the list is therefore neither cleared nor freed.
 */
import { getU32, setU32 } from "../../memory";
import {
  CHUNK_BYTES, INBOX_END, INBOX_PREVIEW, INBOX_READ, MESSAGE_BYTES, PARKED_AT, PARKED_CHUNK, PARKED_LAST, SHARD, TICK,
} from "../layout/context";
import { CHUNK_HEADER_BYTES, CHUNK_NEXT, LIST_FIRST, LIST_FREE, LIST_NOTE } from "../layout/wheel";
import { append, clearList, giveBack } from "../messages/wheel";

/** Address of this shard's list. The words of a list take 16 bytes. */
function parkedList(c: u32): u32 {
  return getU32(c, PARKED_AT) + (getU32(c, SHARD) << 4);
}

/** Appends space for a message that waits until the tick `until`. Returns its address, or 0 if no chunk is left. */
export function placeParked(c: u32, until: u32): u32 {
  const list = parkedList(c);
  if (getU32(list, LIST_FIRST) == 0 || until < getU32(list, LIST_NOTE)) setU32(list, LIST_NOTE, until);
  return append(c, list, getU32(c, MESSAGE_BYTES));
}

/**
 * Starts to read the shard's list, if the earliest wait is over. The reader's position is in the context: PARKED_CHUNK
 * is the next chunk, and PARKED_LAST the end of the last message. The list itself is emptied, so that the reader can
 * park again the messages that must still wait.
 */
export function openParked(c: u32): void {
  const list = parkedList(c);
  if (getU32(list, LIST_FIRST) == 0 || getU32(c, TICK) < getU32(list, LIST_NOTE)) return;
  setU32(c, PARKED_CHUNK, getU32(list, LIST_FIRST));
  setU32(c, PARKED_LAST, getU32(list, LIST_FREE));
  if (getU32(c, INBOX_PREVIEW) == 0) clearList(list);
}

/**
 * Advances the reader to the next chunk, and frees the previous one. Call it only while PARKED_CHUNK is not 0.
 * @returns the address of the chunk's first message. Its messages end at the context's INBOX_END.
 */
export function nextParked(c: u32): u32 {
  // INBOX_READ remembers a chunk while it is read, so that it can be freed afterwards; 0 if there is none to free.
  const finishedChunk = getU32(c, INBOX_READ);
  const chunk = getU32(c, PARKED_CHUNK);
  const next = getU32(chunk, CHUNK_NEXT);
  if (finishedChunk != 0) giveBack(c, finishedChunk, finishedChunk);
  setU32(c, INBOX_READ, getU32(c, INBOX_PREVIEW) == 0 ? chunk : 0);
  setU32(c, PARKED_CHUNK, next);
  // Every chunk but the last is full.
  const isLastChunk: bool = next == 0;
  setU32(c, INBOX_END, isLastChunk ? getU32(c, PARKED_LAST) : chunk + getU32(c, CHUNK_BYTES));
  return chunk + CHUNK_HEADER_BYTES;
}
