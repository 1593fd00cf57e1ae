/**
 * Defers messages that the engine itself creates during a batch: random timers, and messages that wait for a link.
 * They are neither counted nor lost, but must enter the wheel after the messages posted before them.
 *
 * An "entry" is an ordinary message in the outbox, which has one u32 column per property (POST_TO, POST_DELAY, …).
 * An "item" is a deferred message. Items have a second set of the same columns, so the same kernels can read them.
 * Both are identified by their address in the first column. An item needs no edge, so its POST_EDGE holds the entry
 * that it must precede.
 * `c` is the address of the worker's context (layout/context.ts), and `m` the address of a message.
 */
import { getU32, loadU32, mul32, setU32, storeU32 } from "../../memory";
import { writeColumns, writeHeaders } from "../../kernels/batch";
import { DEFERRED_COUNT, MESSAGE_BYTES, OUTBOX_AT, OUTBOX_COUNT, STAGING, WAITING_BYTES } from "../layout/context";
import { HEADER_WORDS } from "../layout/message";
import {
  DEFERRED_BYTES, DEFERRED_MAX, POST_DEFERRED, POST_DEFERRED_WORDS, POST_DELAY, POST_EDGE, POST_PAYLOAD, POST_RANDOM,
  POST_SINK,
} from "../layout/outbox";
import { messageFrom, messagePayload, messageTo } from "../messages/message";
import { copyShort } from "../numbers/short-copies";
import { isWatched } from "../witness";

const HEADER_BYTES: u32 = HEADER_WORDS << 2;

/** true when a batch has begun, and the list has space. */
export function mayDefer(c: u32): bool {
  return getU32(c, OUTBOX_COUNT) != 0 && getU32(c, STAGING) != 0 && getU32(c, DEFERRED_COUNT) < DEFERRED_MAX && !isWatched();
}

/** The same for deferCopy. The words and the tail of a message may be too long for an item. */
export function mayDeferCopy(c: u32): bool {
  return getU32(c, MESSAGE_BYTES) <= HEADER_BYTES + DEFERRED_BYTES && mayDefer(c);
}

/**
 * Appends an item.
 * @param ticks 0 for a random timer, whose delay and payload stageWaits fills in later
 * @returns the item
 * @inline */
export function defer(c: u32, from: u32, to: u32, kind: u32, ticks: u32): u32 {
  const item = endOfDeferred(c);
  const entry = getU32(c, OUTBOX_AT) + (getU32(c, OUTBOX_COUNT) << 2);
  setU32(c, DEFERRED_COUNT, getU32(c, DEFERRED_COUNT) + 1);
  writeColumns(item, from, to, kind);
  storeU32(item + POST_DELAY, ticks);
  storeU32(item + POST_EDGE, entry);
  return item;
}
/**
 * Defers a copy of the message `m`.
 * @param kind its new flags of the header
 */
export function deferCopy(c: u32, m: u32, kind: u32, ticks: u32): void {
  const item = defer(c, messageFrom(m), messageTo(m), kind, ticks);
  storeU32(item + POST_PAYLOAD, messagePayload(m));
  copyShort(wordsOfItem(c, item), m + HEADER_BYTES, getU32(c, MESSAGE_BYTES) - HEADER_BYTES);
}

export function firstDeferred(c: u32): u32 {
  return getU32(c, OUTBOX_AT) + POST_DEFERRED;
}
export function endOfDeferred(c: u32): u32 {
  return firstDeferred(c) + (getU32(c, DEFERRED_COUNT) << 2);
}
/** The outbox entry that the item must precede. */
export function entryAfter(item: u32): u32 {
  return loadU32(item + POST_EDGE);
}
/**
 * Address of the part of an item's message after the header: the item's index times DEFERRED_BYTES into the table.
 * The item's offset is already 4 times its index, so the factor is divided by 4.
 */
function wordsOfItem(c: u32, item: u32): u32 {
  return getU32(c, OUTBOX_AT) + POST_DEFERRED_WORDS + mul32(item - firstDeferred(c), DEFERRED_BYTES >>> 2);
}

/**
 * Updates the items from `firstItem` on that must precede the outbox entry `entry`, which has moved to `newEntry`.
 * @returns the first item that was not updated
 */
export function moveDeferred(c: u32, firstItem: u32, entry: u32, newEntry: u32): u32 {
  let item = firstItem;
  for (; item != endOfDeferred(c) && entryAfter(item) == entry; item += 4) storeU32(item + POST_EDGE, newEntry);
  return item;
}

/** Writes the items to their places in the wheel, which are in POST_RANDOM. */
export function writeDeferred(c: u32): void {
  const first = firstDeferred(c);
  const end = endOfDeferred(c);
  const size = getU32(c, MESSAGE_BYTES);
  writeHeaders(first, end, getU32(c, OUTBOX_AT) + POST_SINK);
  setU32(c, WAITING_BYTES, getU32(c, WAITING_BYTES) + mul32(getU32(c, DEFERRED_COUNT), size));
  if (size == HEADER_BYTES) return;
  for (let item = first; item < end; item += 4) {
    copyShort(loadU32(item + POST_RANDOM) + HEADER_BYTES, wordsOfItem(c, item), size - HEADER_BYTES);
  }
}
