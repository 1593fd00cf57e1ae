/**
 * The outbox buffers posted messages, and sends them to the timing wheel in batches (stages.ts). The result is
 * identical to sending each message immediately (carry.ts), so the engine can switch between the two at any time.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, loadU32, setU32 } from "../../memory";
import {
  DEFERRED_COUNT, OUTBOX_AT, OUTBOX_COUNT, PEER_STAGING, REPLY_STAGING, STAGED_SLOTS, STAGING,
} from "../layout/context";
import { MESSAGE_PAYLOAD, SAME_WORDS } from "../layout/message";
import { BATCH, POST_FROM, POST_KIND, POST_TO } from "../layout/outbox";
import { NO_LINK } from "../layout/values";
import { carry, countPosted, isPostLost, lose, wholeKind } from "../network/carry";
import { latencyOf } from "../network/delay";
import { bytesOfPost, copyOwnWords, edgeOfPost, wordsOfPost } from "./entries";
import { sendInStages } from "./stages";

/** With fewer messages than this, stages are not faster. */
const STAGED_MESSAGES_MIN: u32 = 8;

/**
 * Sends the outbox when it has a full batch.
 * @returns the index of the next entry
 */
export function makeRoom(c: u32): u32 {
  const count = getU32(c, OUTBOX_COUNT);
  if (count < BATCH) return count;
  sendPosted(c);
  return 0;
}

/**
 * Empties the outbox before a write that bypasses it, such as a timer. If the outbox had only a few messages, the other
 * messages of this tick are sent one by one.
 */
export function sendPostedFirst(c: u32): void {
  const isSmallBatch = getU32(c, OUTBOX_COUNT) < STAGED_MESSAGES_MIN;
  sendPosted(c);
  if (!isSmallBatch) return;
  // Switch off every kind of batching.
  setU32(c, STAGING, 0);
  setU32(c, REPLY_STAGING, 0);
  setU32(c, STAGED_SLOTS, 0);
  setU32(c, PEER_STAGING, 0);
}

/** Sends all messages of the outbox, in the order of posting. */
export function sendPosted(c: u32): void {
  const count = getU32(c, OUTBOX_COUNT);
  if (count == 0) return;
  setU32(c, OUTBOX_COUNT, 0);
  if (getU32(c, STAGING) != 0) sendInStages(c, count);
  else sendSingly(c, count);
  setU32(c, DEFERRED_COUNT, 0);
}

function sendSingly(c: u32, count: u32): void {
  let words: u32 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const entry = getU32(c, OUTBOX_AT) + (index << 2);
    const from = loadU32(entry + POST_FROM);
    const to = loadU32(entry + POST_TO);
    const kind = wholeKind(c, loadU32(entry + POST_KIND));
    const bytes = bytesOfPost(entry);
    // An entry with SAME_WORDS shares the payload and the protocol's own words of the entry before it.
    if ((kind & SAME_WORDS) == 0) words = wordsOfPost(c, index);
    const payload = getU32(words, MESSAGE_PAYLOAD);
    countPosted(c, from, kind, bytes);
    const m = isPostLost(c, from, kind)
      ? lose(c, from, to, kind, payload)
      : carry(c, from, to, kind, payload, bytes, NO_LINK, latencyOf(c, from, to, kind, edgeOfPost(entry)));
    if (m != 0) copyOwnWords(c, m, words);
  }
}
