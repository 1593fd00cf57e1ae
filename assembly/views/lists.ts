/**
 * Growable u32 lists, for views of unbounded size. A list is two words: its length and its last chunk. A chunk is
 * 16 words: a link to the previous chunk, and 15 values. Empty chunks are reused.
 * `c` is the address of the service's context (context.ts).
 */
import { div32, getU32, setU32 } from "../memory";
import {
  CHUNK_BEFORE, CHUNK_BYTES, CHUNK_FREE, CHUNK_NEXT, CHUNKS_LEFT, CHUNK_VALUES, LIST_LAST, LIST_LENGTH, PER_CHUNK,
} from "./context";

export function listLength(list: u32): u32 {
  return getU32(list, LIST_LENGTH);
}

/** Value at `index`, below the list's length. */
export function listValue(list: u32, index: u32): u32 {
  return getU32(chunkOf(list, index), CHUNK_VALUES + (index % PER_CHUNK));
}

/** Index of `value`; the list's length when it is not there. */
export function listIndex(list: u32, value: u32): u32 {
  const length = getU32(list, LIST_LENGTH);
  let chunk = getU32(list, LIST_LAST);
  let end = length;
  while (end > 0) {
    const first = end - 1 - ((end - 1) % PER_CHUNK);
    for (let index = first; index < end; index++) {
      if (getU32(chunk, CHUNK_VALUES + index - first) == value) return index;
    }
    chunk = getU32(chunk, CHUNK_BEFORE);
    end = first;
  }
  return length;
}

export function appendValue(c: u32, list: u32, value: u32): void {
  const length = getU32(list, LIST_LENGTH);
  const place = length % PER_CHUNK;
  if (place == 0) {
    const chunk = takeChunk(c);
    setU32(chunk, CHUNK_BEFORE, getU32(list, LIST_LAST));
    setU32(list, LIST_LAST, chunk);
  }
  setU32(getU32(list, LIST_LAST), CHUNK_VALUES + place, value);
  setU32(list, LIST_LENGTH, length + 1);
}

/** Removes the value at `index`; the last value takes its place. */
export function removeValueAt(c: u32, list: u32, index: u32): void {
  const last = getU32(list, LIST_LENGTH) - 1;
  setU32(chunkOf(list, index), CHUNK_VALUES + (index % PER_CHUNK), listValue(list, last));
  setU32(list, LIST_LENGTH, last);
  if (last % PER_CHUNK != 0) return;
  const chunk = getU32(list, LIST_LAST);
  setU32(list, LIST_LAST, getU32(chunk, CHUNK_BEFORE));
  setU32(chunk, CHUNK_BEFORE, getU32(c, CHUNK_FREE));
  setU32(c, CHUNK_FREE, chunk);
  setU32(c, CHUNKS_LEFT, getU32(c, CHUNKS_LEFT) + 1);
}

function chunkOf(list: u32, index: u32): u32 {
  let chunk = getU32(list, LIST_LAST);
  let steps = div32(getU32(list, LIST_LENGTH) - 1, PER_CHUNK) - div32(index, PER_CHUNK);
  while (steps > 0) {
    chunk = getU32(chunk, CHUNK_BEFORE);
    steps--;
  }
  return chunk;
}

/** Callers make sure that CHUNKS_LEFT is above zero. */
function takeChunk(c: u32): u32 {
  setU32(c, CHUNKS_LEFT, getU32(c, CHUNKS_LEFT) - 1);
  const free = getU32(c, CHUNK_FREE);
  if (free != 0) {
    setU32(c, CHUNK_FREE, getU32(free, CHUNK_BEFORE));
    return free;
  }
  const chunk = getU32(c, CHUNK_NEXT);
  setU32(c, CHUNK_NEXT, chunk + CHUNK_BYTES);
  return chunk;
}
