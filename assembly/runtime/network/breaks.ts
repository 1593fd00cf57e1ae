/**
 * Handles messages that a TCP connection cannot deliver at once, because of a loss or a partition. The connection
 * either "holds" such a message and delivers it later, or it breaks and the message is lost. A held message is also
 * lost if either node goes down in the meantime.
 *
 * The sender learns of a break in one of two ways:
 * - A protocol can declare BREAK_KIND. Each lost message then causes a timer of that kind, with the peer as payload.
 * - A node that is an ordinary TypeScript program gets its lost packet back. The context marks such a trial by a
 *   BREAK_KIND that equals RETURN_KIND, the kind of the messages that return when they are not answered.
 *
 * Two context words describe the message that is being sent:
 * - LEAVING_HELD is 0 if it is not held, 1 if it is, and ABANDONED if it is held until its connection breaks.
 * - LEAVING_BREAK is the number of ticks until the sender learns of a break.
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
  const cutTicks = longestCut(c, from, to, getU32(c, TICK));
  if (cutTicks == 0) return latency;
  const breaks = cutTicks >= getU32(c, BREAK_TICKS);
  // LEAVING_BREAK = 1 means that the sender learns of the break in one tick. LEAVING_HELD = 1 means "held".
  setU32(c, breaks ? LEAVING_BREAK : LEAVING_HELD, 1);
  return breaks ? DROPPED : latency;
}

/**
 * Handles a message that is being sent over a connection that will break. It normally counts as lost at once. But if a
 * cut begins before the break, that cut may be the cause, and its losses must not be counted before it begins. The
 * message then stays in the timing wheel until the break, provided that arrivals check held messages (CHECKS_HELD).
 * @returns ticks that the message stays in the wheel, or DROPPED
 */
export function abandon(c: u32, from: u32, to: u32, latency: u32): u32 {
  const ticks = getU32(c, LEAVING_BREAK);
  const now = getU32(c, TICK);
  // Lost at once: the message is not held, and LEAVING_BREAK stays set, so that the break is reported.
  setU32(c, LEAVING_HELD, 0);
  if (getU32(c, CHECKS_HELD) == 0 || !beginsWithin(c, from, to, now + 1, now + ticks)) return DROPPED;
  // Lost later: no break is reported now, and the message is marked to be lost when it leaves the wheel.
  setU32(c, LEAVING_BREAK, 0);
  setU32(c, LEAVING_HELD, ABANDONED);
  return ticks > latency ? ticks : latency;
}

/** Drops a message because the sender's queue is full. A program sees this like a lost datagram. */
export function refuse(c: u32): u32 {
  // The two kinds differ for a protocol, which is told of a break after one tick. A program is not told.
  if (getU32(c, BREAK_KIND) != getU32(c, RETURN_KIND)) setU32(c, LEAVING_BREAK, 1);
  return DROPPED;
}

/**
 * Moves LEAVING_HELD into the header of the message `m`. The header says "held" by the flag MARKED without the flag
 * WAITED, and "will be lost" by the flag ABANDONED in the sender's word.
 */
export function markHeld(c: u32, m: u32): void {
  if (getU32(c, LEAVING_HELD) == ABANDONED) setU32(m, MESSAGE_FROM, messageFrom(m) | ABANDONED);
  setU32(c, LEAVING_HELD, 0);
  setU32(m, MESSAGE_INFO, withHeldMark(c, getU32(m, MESSAGE_INFO)));
}
/** The info word, or the kind word, of a message once it is held. */
export function withHeldMark(c: u32, word: u32): u32 {
  return getU32(c, CHECKS_HELD) == 0 ? word : (word & ~WAITED) | MARKED;
}
/** true for a message that markHeld marked. Call it only while CHECKS_HELD is set. */
export function isHeldMessage(m: u32): bool {
  const info = getU32(m, MESSAGE_INFO);
  // `>>> 0` keeps the top bit unsigned. The second test excludes timers, on which MARKED means something else.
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
  // Among the packets of programs, only those of a stream have a connection to break.
  if (breakKind == getU32(c, RETURN_KIND) && (getU32(m, PACKET_HANDLE) & ON_STREAM) == 0) return 0;
  if (getU32(c, EVENT_CLOCK) == 0) return 1;
  // If only the receiver's process is down, its machine answers with a TCP reset, which takes the latency back.
  if (isKilled(c, messageTo(m))) return markAsReset(c, m, latencyOf(c, messageTo(m), messageFrom(m), IN_ORDER, NO_EDGE));
  // Otherwise the receiver is silent while it is down, and answers with a reset once it restarts. The sender notices
  // that reset or its own timeout, whichever comes first. The timeout has been running since the message was sent.
  const timeoutTicks = getU32(c, BREAK_TICKS);
  const untilTimeout = timeoutTicks > messageDelay(m) ? timeoutTicks - messageDelay(m) : 0;
  const untilRestart = ticksDown(c, messageTo(m));
  // No news can reach another shard faster than `shortestDelay`, and a reset takes just that long. So the result is:
  // - a reset, if the receiver restarts at least `shortestDelay` before the timeout
  // - otherwise the timeout, if it is at least `shortestDelay` away
  // - otherwise a reset after all, because the timeout cannot be reported in time
  const shortestDelay: u32 = getU32(c, STRETCH_TICKS);
  const ticksIfReset = (untilRestart < untilTimeout ? untilRestart : untilTimeout) + shortestDelay;
  const timesOut: bool = ticksIfReset > untilTimeout && untilTimeout >= shortestDelay;
  return timesOut ? untilTimeout : markAsReset(c, m, ticksIfReset);
}

/**
 * Marks a program's packet as reset rather than timed out, and returns `ticks` unchanged. The engine could not tell
 * the two apart when the packet returns, since the receiver may be down again by then.
 */
function markAsReset(c: u32, m: u32, ticks: u32): u32 {
  const isProgram: bool = getU32(c, BREAK_KIND) == getU32(c, RETURN_KIND);
  if (isProgram) setU32(m, PACKET_HANDLE, getU32(m, PACKET_HANDLE) | RETURNS_EARLY);
  return ticks;
}

/** true while only the process of a node is down. A machine that has also crashed does not answer. */
function isKilled(c: u32, node: u32): bool {
  // These are bit sets of outages: those that end only a process, and those that keep this node down now.
  const killing = getU32(c, KILLING_OUTAGES);
  if (killing == 0) return false;
  const outages = getU32(getU32(c, OUTAGE_HITS_AT), node) & getU32(c, OUTAGES_NOW);
  return outages != 0 && (outages & ~killing) == 0;
}

/**
 * Sets the timer by which a node learns that its connection to a peer lost a message. The node may be of any shard.
 * The caller must first flush the outbox, to preserve the send order.
 */
export function reportBreak(c: u32, node: u32, peer: u32, ticks: u32): void {
  const m = writeMessage(c, node, node, getU32(c, BREAK_KIND) | delayBits(ticks), ticks, peer);
  // Zero the protocol's own words, unless the timer could not be stored.
  for (let word = HEADER_WORDS; m != 0 && word < getU32(c, OWN_WORDS_END); word++) setU32(m, word, 0);
}
