/**
 * Holds back the engine's own messages while the outbox collects a batch of the protocol's messages.
 * - An "entry" is a message of the protocol, in the outbox.
 * - An "item" is a deferred message of the engine.
 *
 * The engine's messages are random timers, and messages that must wait for a busy link. They cannot be entries, because
 * they must be neither counted nor lost. Nor can they go into the timing wheel at once, because they would overtake
 * earlier entries. So they wait as "items" in a second table, and enter the wheel with the batch, in the right order.
 *
 * That table has the same columns as the outbox.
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
/** The column with the entry that an item must precede. Items have no other use for POST_EDGE. */
const ENTRY_AFTER_COLUMN: u32 = POST_EDGE;
/** The column with the address of an entry or item in the wheel, once stages.ts has reserved room for it. */
export const WHEEL_ADDRESS_COLUMN: u32 = POST_RANDOM;

/** true if the outbox has entries, batching (STAGING) is on, an item fits, and no recorder watches each message. */
export function mayDefer(c: u32): bool {
  return getU32(c, OUTBOX_COUNT) != 0 && getU32(c, STAGING) != 0 && getU32(c, DEFERRED_COUNT) < DEFERRED_MAX && !isWatched();
}

/** Like mayDefer, for deferCopy. An item has room for only DEFERRED_BYTES of a message after the header. */
export function mayDeferCopy(c: u32): bool {
  return getU32(c, MESSAGE_BYTES) <= HEADER_BYTES + DEFERRED_BYTES && mayDefer(c);
}

/**
 * Appends an item.
 * @param ticks 0 for a random timer, whose delay and payload are drawn later, for the whole batch (nodes/waits.ts)
 * @returns the item
 * @inline */
export function defer(c: u32, from: u32, to: u32, kind: u32, ticks: u32): u32 {
  const item = endOfDeferred(c);
  const nextEntry = getU32(c, OUTBOX_AT) + (getU32(c, OUTBOX_COUNT) << 2);
  setU32(c, DEFERRED_COUNT, getU32(c, DEFERRED_COUNT) + 1);
  writeColumns(item, from, to, kind);
  storeU32(item + POST_DELAY, ticks);
  storeU32(item + ENTRY_AFTER_COLUMN, nextEntry);
  return item;
}
/**
 * Defers a copy of the message `m`.
 * @param kind the kind and flags for the copy's header
 */
export function deferCopy(c: u32, m: u32, kind: u32, ticks: u32): void {
  const item = defer(c, messageFrom(m), messageTo(m), kind, ticks);
  storeU32(item + POST_PAYLOAD, messagePayload(m));
  copyShort(bodyOf(c, item), m + HEADER_BYTES, getU32(c, MESSAGE_BYTES) - HEADER_BYTES);
}

export function firstDeferred(c: u32): u32 {
  return getU32(c, OUTBOX_AT) + POST_DEFERRED;
}
export function endOfDeferred(c: u32): u32 {
  return firstDeferred(c) + (getU32(c, DEFERRED_COUNT) << 2);
}
/** The outbox entry that the item must precede. */
export function entryAfter(item: u32): u32 {
  return loadU32(item + ENTRY_AFTER_COLUMN);
}
/** Address of an item's body, the part of its message after the header. Bodies are an array of DEFERRED_BYTES each. */
function bodyOf(c: u32, item: u32): u32 {
  const bodies: u32 = getU32(c, OUTBOX_AT) + POST_DEFERRED_WORDS;
  // index * DEFERRED_BYTES, computed as (index * 4) * (DEFERRED_BYTES / 4), because items are 4 bytes apart.
  const indexTimes4: u32 = item - firstDeferred(c);
  return bodies + mul32(indexTimes4, DEFERRED_BYTES >>> 2);
}

/**
 * Updates the items from `firstItem` on that must precede the outbox entry `entry`, which has moved to `newEntry`.
 * @returns the first item that was not updated
 */
export function moveDeferred(c: u32, firstItem: u32, entry: u32, newEntry: u32): u32 {
  let item = firstItem;
  for (; item != endOfDeferred(c) && entryAfter(item) == entry; item += 4) storeU32(item + ENTRY_AFTER_COLUMN, newEntry);
  return item;
}

/** Writes the items into the room that was reserved for them in the wheel, and adds them to its total size. */
export function writeDeferred(c: u32): void {
  const first = firstDeferred(c);
  const end = endOfDeferred(c);
  const size = getU32(c, MESSAGE_BYTES);
  // writeHeaders handles four items at a time, so it needs spare memory for up to three beyond the end.
  const spare: u32 = getU32(c, OUTBOX_AT) + POST_SINK;
  writeHeaders(first, end, spare);
  setU32(c, WAITING_BYTES, getU32(c, WAITING_BYTES) + mul32(getU32(c, DEFERRED_COUNT), size));
  if (size == HEADER_BYTES) return;
  for (let item = first; item < end; item += 4) {
    copyShort(loadU32(item + WHEEL_ADDRESS_COLUMN) + HEADER_BYTES, bodyOf(c, item), size - HEADER_BYTES);
  }
}
