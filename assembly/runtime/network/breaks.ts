/**
 * Handles messages that a connection delays or gives up on. A held message is lost if either node goes down in the
 * meantime. If BREAK_KIND is set, the sender gets a timer for each lost message, with the peer as its payload.
 * For nodes that are programs, BREAK_KIND equals RETURN_KIND: the lost packet itself returns to its sender.
 *
 * Two context words describe the departing message. LEAVING_HELD is 0 if it is not held, 1 if it is, and ABANDONED if
 * it is held until its connection breaks. LEAVING_BREAK is the number of ticks until the sender learns of a break.
 * `c` is the address of the worker's context (layout/context.ts), and `m` the address of a message.
 */
import { getU32, setU32 } from "../../memory";
import {
  BREAK_KIND, BREAK_TICKS, CHECKS_HELD, EVENT_CLOCK, KILLING_OUTAGES, KIND_FLAGS_AT, LEAVING_BREAK, LEAVING_HELD,
  OUTAGES_NOW, OUTAGE_HITS_AT, OWN_WORDS_END, RETURN_KIND, STRETCH_TICKS, TICK,
} from "../layout/context";
import {
  ABANDONED, COUNTING_FLAGS, HEADER_WORDS, IN_ORDER, MARKED, MESSAGE_FROM, MESSAGE_INFO, ON_STREAM, OVER_TCP, PACKET_HANDLE,
  RETURNS_EARLY, WAITED,
} from "../layout/message";
import { NO_EDGE } from "../layout/values";
import { messageDelay, messageFrom, messageKind, messageTo } from "../messages/message";
import { delayBits, writeMessage } from "../messages/write";
import { ticksDown, wasDown } from "../nodes/lives";
import { latencyOf } from "./delay";
import { DROPPED } from "./links";
import { beginsWithin, longestCut } from "./partitions";

/**
 * Sends over a connection on a round clock. A partition ("cut") holds the message back, or breaks the connection if it
 * lasts long enough.
 * @returns `latency`, or DROPPED if the connection breaks
 */
export function leaveInRound(c: u32, from: u32, to: u32, latency: u32): u32 {
  const ticks = longestCut(c, from, to, getU32(c, TICK));
  if (ticks == 0) return latency;
  const breaks = ticks >= getU32(c, BREAK_TICKS);
  // Either the sender learns of the break in one tick, or the message is held.
  setU32(c, breaks ? LEAVING_BREAK : LEAVING_HELD, 1);
  return breaks ? DROPPED : latency;
}

/**
 * Handles a departing message whose connection will break. It normally counts as lost at once. If the cause may be a
 * future cut, the message instead stays in the wheel until the break, so that the cut affects no earlier count.
 * @returns ticks that the message stays in the wheel, or DROPPED
 */
export function abandon(c: u32, from: u32, to: u32, latency: u32): u32 {
  const ticks = getU32(c, LEAVING_BREAK);
  const now = getU32(c, TICK);
  setU32(c, LEAVING_HELD, 0);
  if (getU32(c, CHECKS_HELD) == 0 || !beginsWithin(c, from, to, now + 1, now + ticks)) return DROPPED;
  setU32(c, LEAVING_BREAK, 0);
  setU32(c, LEAVING_HELD, ABANDONED);
  return ticks > latency ? ticks : latency;
}

/** Drops a message because the sender's queue is full. A program sees this like a lost datagram. */
export function refuse(c: u32): u32 {
  // Unless the nodes are programs, the sender learns of the loss after one tick.
  if (getU32(c, BREAK_KIND) != getU32(c, RETURN_KIND)) setU32(c, LEAVING_BREAK, 1);
  return DROPPED;
}

/** Marks the message of the last departure, for which LEAVING_HELD is set. */
export function markHeld(c: u32, m: u32): void {
  if (getU32(c, LEAVING_HELD) == ABANDONED) setU32(m, MESSAGE_FROM, messageFrom(m) | ABANDONED);
  setU32(c, LEAVING_HELD, 0);
  if (getU32(c, CHECKS_HELD) != 0) setU32(m, MESSAGE_INFO, (getU32(m, MESSAGE_INFO) & ~WAITED) | MARKED);
}
/** true for a message that markHeld marked. Only while CHECKS_HELD is set. `>>> 0` keeps the top bit unsigned. */
export function isHeldMessage(m: u32): bool {
  const info = getU32(m, MESSAGE_INFO);
  return (info & (MARKED | WAITED)) >>> 0 == MARKED && (info & COUNTING_FLAGS) != 0;
}
/**
 * Clears the marks that markHeld set.
 * @returns false when the connection broke while it held the message
 */
export function release(c: u32, m: u32): bool {
  const isAbandoned = (messageFrom(m) & ABANDONED) != 0;
  setU32(m, MESSAGE_FROM, messageFrom(m) & ~ABANDONED);
  setU32(m, MESSAGE_INFO, (getU32(m, MESSAGE_INFO) & ~MARKED) | WAITED);
  return !isAbandoned && hasSurvived(c, m);
}
/** true when both nodes of a message were up since it entered the wheel. */
export function hasSurvived(c: u32, m: u32): bool {
  const sent = getU32(c, TICK) - messageDelay(m);
  return !wasDown(c, messageFrom(m), sent) && !wasDown(c, messageTo(m), sent);
}

/**
 * Ticks until the sender learns that a message was lost at its receiver. Returns 0 for datagrams, or if breaks are
 * not reported.
 */
export function ticksUntilBreak(c: u32, m: u32): u32 {
  const breakKind = getU32(c, BREAK_KIND);
  if (breakKind == 0 || (getU32(getU32(c, KIND_FLAGS_AT), messageKind(m)) & OVER_TCP) == 0) return 0;
  // For nodes that are programs, only the packets of a stream have a connection to break.
  if (breakKind == getU32(c, RETURN_KIND) && (getU32(m, PACKET_HANDLE) & ON_STREAM) == 0) return 0;
  if (getU32(c, EVENT_CLOCK) == 0) return 1;
  // If only the process is down, its machine answers with a reset, which takes the latency of the way back.
  if (isKilled(c, messageTo(m))) return markAsReset(c, m, latencyOf(c, messageTo(m), messageFrom(m), IN_ORDER, NO_EDGE));
  // A node that is back answers with a reset. One that stays down is silent.
  const timeoutTicks = getU32(c, BREAK_TICKS);
  const untilTimeout = timeoutTicks > messageDelay(m) ? timeoutTicks - messageDelay(m) : 0;
  const untilRestart = ticksDown(c, messageTo(m));
  const untilReset = (untilRestart < untilTimeout ? untilRestart : untilTimeout) + getU32(c, STRETCH_TICKS);
  // The timeout wins if it comes first and takes at least STRETCH_TICKS, the shortest delay allowed between shards.
  // Otherwise the sender gets a reset.
  return untilReset > untilTimeout && untilTimeout >= getU32(c, STRETCH_TICKS) ? untilTimeout : markAsReset(c, m, untilReset);
}

/**
 * Marks the packet as reset rather than timed out, and returns `ticks`. The program host cannot infer this, since the
 * receiver may be down again.
 */
function markAsReset(c: u32, m: u32, ticks: u32): u32 {
  if (getU32(c, BREAK_KIND) == getU32(c, RETURN_KIND)) setU32(m, PACKET_HANDLE, getU32(m, PACKET_HANDLE) | RETURNS_EARLY);
  return ticks;
}

/** true while only the process of a node is down. A machine that has also crashed does not answer. */
function isKilled(c: u32, node: u32): bool {
  const killing = getU32(c, KILLING_OUTAGES);
  if (killing == 0) return false;
  const outages = getU32(getU32(c, OUTAGE_HITS_AT), node) & getU32(c, OUTAGES_NOW);
  return outages != 0 && (outages & ~killing) == 0;
}

/**
 * Sets the timer by which a node learns that its connection to a peer lost a message. The node may be of any shard.
 * The caller has emptied the outbox.
 */
export function reportBreak(c: u32, node: u32, peer: u32, ticks: u32): void {
  const m = writeMessage(c, node, node, getU32(c, BREAK_KIND) | delayBits(ticks), ticks, peer);
  for (let word = HEADER_WORDS; m != 0 && word < getU32(c, OWN_WORDS_END); word++) setU32(m, word, 0);
}
