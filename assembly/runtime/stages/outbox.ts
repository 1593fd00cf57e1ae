/**
 * Flushes the outbox. While STAGING is not 0, its messages are sent as a batch, in one loop ("stage") for each part of
 * the work. Otherwise they are sent one by one. The results are identical, so the engine can switch between the two at
 * any time.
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
 * Empties the outbox before a write that bypasses it, such as a timer. If that cuts a batch very short, batching does
 * not pay, so the other messages of this tick are sent one by one.
 */
export function sendPostedFirst(c: u32): void {
  const isSmallBatch = getU32(c, OUTBOX_COUNT) < STAGED_MESSAGES_MIN;
  sendPosted(c);
  if (!isSmallBatch) return;
  // Switch off batching: of messages, of replies, and of the choice of peers (the last two settings).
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
  // The engine's own messages that waited for this batch (deferred.ts) have been sent with it.
  setU32(c, DEFERRED_COUNT, 0);
}

function sendSingly(c: u32, count: u32): void {
  let row: u32 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const entry = getU32(c, OUTBOX_AT) + (index << 2);
    const from = loadU32(entry + POST_FROM);
    const to = loadU32(entry + POST_TO);
    // Add the flags that the protocol declares for this kind of message.
    const kind = wholeKind(c, loadU32(entry + POST_KIND));
    const bytes = bytesOfPost(entry);
    // The payload and the protocol's further ("own") words are in a separate row. SAME_WORDS reuses the previous row.
    if ((kind & SAME_WORDS) == 0) row = wordsOfPost(c, index);
    const payload = getU32(row, MESSAGE_PAYLOAD);
    countPosted(c, from, kind, bytes);
    // `carry` writes the message into the wheel. `lose` counts a loss, and may write a notice for the sender.
    // Both return the address of what they wrote, or 0.
    const message = isPostLost(c, from, kind)
      ? lose(c, from, to, kind, payload)
      : carry(c, from, to, kind, payload, bytes, NO_LINK, latencyOf(c, from, to, kind, edgeOfPost(entry)));
    if (message != 0) copyOwnWords(c, message, row);
  }
}
