/**
 * Reads and writes the outbox. An entry is stored in two parts:
 * - Its receiver, sender, kind and so on are in the columns.
 * - What the protocol writes is in a "row", whose address `wordsOfPost` returns: one word of payload, then any further
 *   words that the protocol declares for its messages (its "own words").
 */
import { getU32, loadU32, mul32, setU32, storeU32 } from "../../memory";
import { writeColumns } from "../../kernels/batch";
import { OUTBOX_AT, OUTBOX_COUNT, OWN_WORDS_END, POST_ROWS_AT, POST_ROW_BYTES } from "../layout/context";
import { ANY_PEER, COPY, HEADER_WORDS, MESSAGE_PAYLOAD, SAME_WORDS, SIZED, WITH_EDGE } from "../layout/message";
import { POST_BYTES, POST_EDGE, POST_KIND, POST_PAYLOAD } from "../layout/outbox";
import { NO_EDGE } from "../layout/values";

/**
 * Appends an entry to the outbox, at `index`.
 * @param bytes its size beyond the fixed size of its kind; if that is not 0, the entry gets the flag SIZED
 * @returns its row
 */
export function addPost(c: u32, index: u32, from: u32, to: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const entry = getU32(c, OUTBOX_AT) + (index << 2);
  const row = wordsOfPost(c, index);
  setU32(c, OUTBOX_COUNT, index + 1);
  // A message that is not flagged as a COPY of the spread data counts as a CONTROL message. That flag is one bit lower.
  const controlFlag: u32 = (~kind & COPY) >>> 1;
  writeColumns(entry, from, to, kind | controlFlag | (bytes == 0 ? 0 : SIZED));
  if (bytes != 0) storeU32(entry + POST_BYTES, bytes);
  setU32(row, MESSAGE_PAYLOAD, payload);
  return row;
}

export function bytesOfPost(entry: u32): u32 {
  return (loadU32(entry + POST_KIND) & SIZED) == 0 ? 0 : loadU32(entry + POST_BYTES);
}
/** The graph's edge to the receiver. It is known if the batch chose the receiver (ANY_PEER) or the sender named it. */
export function edgeOfPost(entry: u32): u32 {
  return (loadU32(entry + POST_KIND) & (ANY_PEER | WITH_EDGE)) == 0 ? NO_EDGE : loadU32(entry + POST_EDGE);
}

/**
 * Address of an entry's row. A row has the layout of a message, so the protocol can write to it as if it were one.
 * If the protocol has no own words, only a row's payload is ever used. Then the rows start just 4 bytes apart, at an
 * address chosen so that each payload lands directly in the column POST_PAYLOAD.
 */
export function wordsOfPost(c: u32, index: u32): u32 {
  return getU32(c, POST_ROWS_AT) + mul32(index, getU32(c, POST_ROW_BYTES));
}

/** A dummy row for a message that is lost at once or has no receiver. The protocol may read back its payload. */
export function unsentRow(c: u32, index: u32, payload: u32): u32 {
  const row = wordsOfPost(c, index);
  setU32(row, MESSAGE_PAYLOAD, payload);
  return row;
}

/**
 * Fills the column of payloads from the rows. When one message goes to several peers, only the first entry's row is
 * written. The others have the flag SAME_WORDS, and share that row.
 * @param first the address of the outbox's entry 0
 */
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

/** Copies the protocol's own words from a row into a message. */
export function copyOwnWords(c: u32, m: u32, row: u32): void {
  const end = getU32(c, OWN_WORDS_END);
  for (let word = HEADER_WORDS; word < end; word++) setU32(m, word, getU32(row, word));
}
