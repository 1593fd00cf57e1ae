/**
 * Reads and writes outbox entries (outbox.ts). The outbox is stored by column, and an entry is identified by its
 * address in the first column. In names, "post" means an entry. Each entry also has a "row" outside the columns, which
 * holds its payload and the protocol's own words.
 * `c` is the address of the worker's context (layout/context.ts), and `m` the address of a message.
 */
import { getU32, loadU32, mul32, setU32, storeU32 } from "../../memory";
import { writeColumns } from "../../kernels/batch";
import { OUTBOX_AT, OUTBOX_COUNT, OWN_WORDS_END, POST_ROWS_AT, POST_ROW_BYTES } from "../layout/context";
import { ANY_PEER, COPY, HEADER_WORDS, MESSAGE_PAYLOAD, SAME_WORDS, SIZED, WITH_EDGE } from "../layout/message";
import { POST_BYTES, POST_EDGE, POST_KIND, POST_PAYLOAD } from "../layout/outbox";
import { NO_EDGE } from "../layout/values";

/**
 * Appends an entry to the outbox, at `index`.
 * @returns its row
 */
export function addPost(c: u32, index: u32, from: u32, to: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const entry = getU32(c, OUTBOX_AT) + (index << 2);
  const row = wordsOfPost(c, index);
  setU32(c, OUTBOX_COUNT, index + 1);
  // A kind without COPY gets CONTROL, which is the bit below it.
  writeColumns(entry, from, to, kind | ((~kind & COPY) >>> 1) | (bytes == 0 ? 0 : SIZED));
  if (bytes != 0) storeU32(entry + POST_BYTES, bytes);
  setU32(row, MESSAGE_PAYLOAD, payload);
  return row;
}

export function bytesOfPost(entry: u32): u32 {
  return (loadU32(entry + POST_KIND) & SIZED) == 0 ? 0 : loadU32(entry + POST_BYTES);
}
export function edgeOfPost(entry: u32): u32 {
  return (loadU32(entry + POST_KIND) & (ANY_PEER | WITH_EDGE)) == 0 ? NO_EDGE : loadU32(entry + POST_EDGE);
}

/**
 * Address of an entry's row, which steps may write. It holds the payload and the protocol's own words at the same
 * offsets as a message. Without own words, rows overlap so that their payloads form the column POST_PAYLOAD.
 */
export function wordsOfPost(c: u32, index: u32): u32 {
  return getU32(c, POST_ROWS_AT) + mul32(index, getU32(c, POST_ROW_BYTES));
}

/** A dummy row for a message that is lost at once or has no receiver. Steps may still read back its payload. */
export function unsentRow(c: u32, index: u32, payload: u32): u32 {
  const row = wordsOfPost(c, index);
  setU32(row, MESSAGE_PAYLOAD, payload);
  return row;
}

/** Fills the column of payloads from the rows. An entry with SAME_WORDS takes the payload of the entry before it. */
export function gatherPayloads(c: u32, first: u32, count: u32): void {
  let payload: u32 = 0;
  const rowBytes = getU32(c, POST_ROW_BYTES);
  const end = first + (count << 2);
  let row = wordsOfPost(c, 0);
  for (let entry = first; entry < end; entry += 4) {
    if ((loadU32(entry + POST_KIND) & SAME_WORDS) == 0) payload = getU32(row, MESSAGE_PAYLOAD);
    storeU32(entry + POST_PAYLOAD, payload);
    row += rowBytes;
  }
}

/** Copies the protocol's own words from the row at `words` into a message. */
export function copyOwnWords(c: u32, m: u32, words: u32): void {
  const end = getU32(c, OWN_WORDS_END);
  for (let word = HEADER_WORDS; word < end; word++) setU32(m, word, getU32(words, word));
}
