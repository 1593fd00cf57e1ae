/**
 * Growable u32 lists, for views of unbounded size. A list is two words: its length and the address of its last chunk.
 * A chunk holds the address of the chunk before it, and PER_CHUNK (15) values. A list of 17 values is:
 *
 *     [LIST_LENGTH 17, LIST_LAST] -> [CHUNK_BEFORE, values 15 and 16] -> [CHUNK_BEFORE, values 0 .. 14]
 *
 * `c` is the address of the service's context (context.ts). It has the pool of chunks that all lists share.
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
  // Search the chunks from last to first. `chunk` holds the indices [first, end).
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
  const lastIndex = getU32(list, LIST_LENGTH) - 1;
  setU32(chunkOf(list, index), CHUNK_VALUES + (index % PER_CHUNK), listValue(list, lastIndex));
  setU32(list, LIST_LENGTH, lastIndex);
  if (lastIndex % PER_CHUNK != 0) return;
  // The last chunk is now empty. Unlink it, and push it onto the chain of freed chunks, which starts at CHUNK_FREE.
  const chunk = getU32(list, LIST_LAST);
  setU32(list, LIST_LAST, getU32(chunk, CHUNK_BEFORE));
  setU32(chunk, CHUNK_BEFORE, getU32(c, CHUNK_FREE));
  setU32(c, CHUNK_FREE, chunk);
  setU32(c, CHUNKS_LEFT, getU32(c, CHUNKS_LEFT) + 1);
}

/** Address of the chunk that holds the value at `index`, found by walking back from the last chunk. */
function chunkOf(list: u32, index: u32): u32 {
  let chunk = getU32(list, LIST_LAST);
  let chunksBack = div32(getU32(list, LIST_LENGTH) - 1, PER_CHUNK) - div32(index, PER_CHUNK);
  while (chunksBack > 0) {
    chunk = getU32(chunk, CHUNK_BEFORE);
    chunksBack--;
  }
  return chunk;
}

/**
 * Allocates a chunk: a freed one if there is any (CHUNK_FREE is not 0), or else the next unused one, at CHUNK_NEXT.
 * CHUNKS_LEFT counts both kinds, and callers make sure that it is above zero.
 */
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
