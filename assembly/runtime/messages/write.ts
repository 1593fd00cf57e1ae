/**
 * Writes one message or timer into the timing wheel (wheel.ts). Callers must first flush the outbox, which buffers
 * earlier messages, to preserve the send order.
 *
 * The context word WAITING_BYTES counts the bytes in the wheel. Bytes that are counted there keep the trial running.
 */
import { getU32, setU32 } from "../../memory";
import {
  FIRST_LINKS_AT, LISTS_AT, MESSAGE_BYTES, NEAR_END, OVERFLOW, SHARD, STRETCH_END, TICK, WAITING_BYTES,
} from "../layout/context";
import {
  CONTROL_SHIFT, COPY_SHIFT, DELAY_SHIFT, MARKED, MESSAGE_FROM, MESSAGE_INFO, MESSAGE_PAYLOAD, MESSAGE_TO, WAIT_MAX,
} from "../layout/message";
import { LIST_END, LIST_FREE } from "../layout/wheel";
import { shardOf } from "../access";
import { isUp } from "../nodes/lives";
import { sawSent } from "../witness";
import { SENT_TOO_LATE, listOffset, noteIrregular, place } from "./wheel";

/** Encodes a delay for the header of a message. */
export function delayBits(ticks: u32): u32 {
  return (ticks < WAIT_MAX ? ticks : WAIT_MAX) << DELAY_SHIFT;
}

/** Writes a timer: a message from a node to itself, due after `ticks` but at least 1. Returns its address, or 0. */
export function writeTimer(c: u32, node: u32, kind: u32, ticks: u32, payload: u32): u32 {
  const wait: u32 = ticks == 0 ? 1 : ticks;
  const m = writeMessage(c, node, node, kind | delayBits(wait), wait, payload);
  // FIRST_LINKS_AT is set if the protocol keeps links between nodes and nodes can go down. In such a run, the timer of
  // a node that is down must not keep the trial running, so its bytes are subtracted again. The flag MARKED records
  // that for its arrival.
  if (getU32(c, FIRST_LINKS_AT) != 0 && m != 0 && isUp(c, node) == 0) {
    setU32(m, MESSAGE_INFO, getU32(m, MESSAGE_INFO) | MARKED);
    setU32(c, WAITING_BYTES, getU32(c, WAITING_BYTES) - getU32(c, MESSAGE_BYTES));
  }
  return m;
}

/**
 * Writes a message into the wheel.
 * @param info the header's MESSAGE_INFO: kind, flags and delay
 * @returns its address; 0 after an error, which is stored in OVERFLOW and ends the trial
 * @inline */
export function writeMessage(c: u32, to: u32, from: u32, info: u32, ticks: u32, payload: u32): u32 {
  // Shards run independently of each other until the tick STRETCH_END. So a message that is due before then must stay
  // in this shard, and must take at least a tick.
  if (getU32(c, TICK) + ticks < getU32(c, STRETCH_END) && (ticks == 0 || !isInThisShard(c, to))) {
    setU32(c, OVERFLOW, SENT_TOO_LATE);
    return 0;
  }
  const bytes = getU32(c, MESSAGE_BYTES);
  const due = getU32(c, TICK) + ticks;
  const list = getU32(c, LISTS_AT) + listOffset(c, due, shardOf(c, to));
  let m = getU32(list, LIST_FREE);
  // Allocate the message. Usually the tick is near enough to have its own list, and that list has room. `place` handles
  // the other cases.
  if (due < getU32(c, NEAR_END) && m != getU32(list, LIST_END)) setU32(list, LIST_FREE, m + bytes);
  else m = place(c, to, ticks);
  if (m != 0) writeHeader(c, m, to, from, info, ticks, payload);
  return m;
}
/** Fills the memory of a message. @inline */
function writeHeader(c: u32, m: u32, to: u32, from: u32, info: u32, ticks: u32, payload: u32): void {
  setU32(c, WAITING_BYTES, getU32(c, WAITING_BYTES) + getU32(c, MESSAGE_BYTES));
  setU32(m, MESSAGE_TO, to);
  setU32(m, MESSAGE_FROM, from);
  setU32(m, MESSAGE_INFO, info);
  setU32(m, MESSAGE_PAYLOAD, payload);
  // Among the messages under way, an entry counts as a control message (flag CONTROL), a copy of the data (COPY), both,
  // or neither (a timer). While each entry counts exactly once, workers derive the number of arrivals from the length
  // of a list. After noteIrregular, they read the flags of each entry.
  const hasExactlyOneFlag: u32 = ((info >>> CONTROL_SHIFT) ^ (info >>> COPY_SHIFT)) & 1;
  if (hasExactlyOneFlag == 0) noteIrregular(c);
  // Show the message to the tracer, if one is watching.
  sawSent(c, m, ticks);
}

function isInThisShard(c: u32, node: u32): bool {
  return shardOf(c, node) == getU32(c, SHARD);
}
