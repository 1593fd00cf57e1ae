/**
 * Models stalled TCP connections. A connection stalls while its window is full, or while its sender waits for timeouts
 * (resends.ts). New messages then wait at the sender, and leave together once an acknowledgement arrives. If none
 * arrives in time, the connection breaks and they are lost.
 *
 * The whole "recovery" of a lost segment is computed when it is first sent, so the stall may lie in the future.
 * Each connection has a stall record, which holds the ticks of its latest stall:
 *
 *     a segment is lost     STALL_FROM                           RESUME
 *     ------x-------------------|---------------------------------|--------------------------->
 *             messages leave          new messages are queued       the queue drains
 *
 * - RESUME is 0 until a segment has needed recovery.
 * - BREAKS_AT is the tick at which the stall breaks the connection, or 0 if it does not.
 * - FLUSH is the tick at which the queue begins to drain, and WAITING_SIZE is the queue's length in bytes.
 * - INTERRUPTED_UNTIL is set if a partition stops a message halfway. It has the tick at which that resumes.
 *
 * The connection itself has USED, the last tick in which it carried data, and REACH, the latest tick at which the first
 * byte of a delayed message arrives.
 *
 * Connections have stall records only if the context's RECOVERS is set: when loss or cuts affect them.
 */
import { div32, getU32, setU32, toF64, toU32 } from "../../memory";
import { BREAK_TICKS, CONNECTION_BYTES, LEAVING_BREAK, LOSS_WINDOW, RECOVERS, TICK, UPLINK_AT } from "../layout/context";
import { DUE_TICK, NEVER_COMPLETE } from "../layout/message";
import {
  ACKNOWLEDGED, BREAKS_AT, DUE, FLUSH, GETS_THROUGH, INTERRUPTED_UNTIL, LATE_UNTIL, REACH, RESUME, ROUND_TRIP_EXCESS,
  SHRUNK_WINDOW, STALL_FROM, STALL_WORDS, STOPS_SENDING, TIMED_SEGMENT, USED, WAITING_SIZE, WINDOW,
} from "../layout/network";
import { NO_TICK } from "../layout/values";
import { wasDown } from "../nodes/lives";
import { clearShort } from "../numbers/short-copies";
import { SEGMENT_BYTES, findConnection, timeoutTicks } from "./connections";
import { isBlockedAt, reachableFrom } from "./partitions";
import { trafficOf, uplinkTicks, wholeTicks } from "./rates";
import { ACKED, fateOf, recover } from "./resends";

/** The largest count that both backends convert to the same u32. */
const WAITING_SIZE_MAX: f64 = 2147483647.0;
/** Each measurement has a weight of 1/8 in the smoothed round trip (alpha of RFC 6298, 2.3). */
const SMOOTHING_SHIFT: u32 = 3;
/** A timeout leaves a window of one segment, and its acknowledgement doubles that (RFC 5681, 3.1). */
const SEGMENTS_AFTER_TIMEOUT: f64 = 2.0;
/** Both ends of an empty stall. It is not 0, so it marks a connection that has recovered a segment. */
const EMPTY_STALL: u32 = 1;

/** Address of a connection's stall record, which forms the connection's last words. */
export function stallOf(c: u32, connection: u32): u32 {
  return connection + getU32(c, CONNECTION_BYTES) - (STALL_WORDS << 2);
}

/**
 * true when the connection has had to recover a segment.
 * @param connection may be 0
 */
export function hasRecovered(c: u32, connection: u32): bool {
  return connection != 0 && getU32(stallOf(c, connection), RESUME) != 0;
}

/**
 * true when the connection has lost any segment. A loss in the middle of a large message needs no recovery here, and
 * only leaves a smaller window in SHRUNK_WINDOW.
 * @param connection may be 0
 */
export function hasLost(c: u32, connection: u32): bool {
  return hasRecovered(c, connection) || (connection != 0 && getU32(stallOf(c, connection), SHRUNK_WINDOW) != 0);
}

/** The next message from one node to the other goes over a new connection, and waits for no earlier one. */
export function reconnect(c: u32, from: u32, to: u32): void {
  const connection = getU32(c, RECOVERS) == 0 ? 0 : findConnection(c, from, to);
  if (hasRecovered(c, connection) || (connection != 0 && isInterrupted(c, stallOf(c, connection)))) {
    resetConnection(c, connection);
  }
}

/** The tick at which the last stall from one node to the other ends, or breaks their connection; 0 without any. */
export function stalledUntil(c: u32, from: u32, to: u32): u32 {
  const connection = getU32(c, RECOVERS) == 0 ? 0 : findConnection(c, from, to);
  if (connection == 0) return 0;
  const stall = stallOf(c, connection);
  return getU32(stall, willBreak(stall) ? BREAKS_AT : RESUME);
}

/** Clears the stall, and the arrival ticks of the first (REACH) and last (DUE) byte that later messages wait for. */
function resetConnection(c: u32, connection: u32): void {
  clearShort(stallOf(c, connection), STALL_WORDS << 2);
  setU32(connection, REACH, 0);
  setU32(connection, DUE, 0);
}

/**
 * Hands a message to its connection, and computes its final transmission: the one that gets through, after any stall
 * and resends. Call it before noteUse, which overwrites the connection's USED.
 * @param lossDraw a random u32 that decides whether the message's last segment is lost when it is first sent
 * @returns the tick at which the message leaves for the last time; or NO_TICK when it is lost (see loseWaiting)
 */
export function lastDeparture(c: u32, from: u32, to: u32, connection: u32, size: f64, roundTrip: u32, lossDraw: u32): u32 {
  const now = getU32(c, TICK);
  const stall = stallOf(c, connection);
  // A recovery is under way until the stall has ended and the last delayed message has reached the peer (at REACH).
  const isRecovering = getU32(stall, RESUME) > now || (getU32(stall, RESUME) != 0 && getU32(connection, REACH) > now);
  const lastUsed = getU32(connection, USED) < now ? getU32(connection, USED) : now;
  // A node that has restarted has new connections.
  if ((isRecovering || isInterrupted(c, stall)) && wasDown(c, from, lastUsed)) resetConnection(c, connection);
  // reachableFrom is the first tick at which no cut separates the nodes. If that is not now, the cut has begun.
  if (isInterrupted(c, stall) && reachableFrom(c, from, to, now) != now) stallBehindInterrupted(c, from, to, stall);
  // The tick of the message's first transmission.
  let tick = now;
  // Messages are already waiting for the end of a stall: queue behind them.
  if (now < getU32(stall, FLUSH)) {
    const bytesAhead = toF64(getU32(stall, WAITING_SIZE));
    tick = joinWaiting(c, from, stall, size, roundTrip);
    const bytesWithMessage: f64 = toF64(getU32(stall, WAITING_SIZE));
    // If the queue still ends in the same segment, the message shares that segment's fate, and needs no loss decision.
    if (toU32(bytesAhead / SEGMENT_BYTES) == toU32(bytesWithMessage / SEGMENT_BYTES)) return tick;
  }
  // The message would leave during a stall: it starts a new queue, or is lost if the connection will break.
  if (tick < getU32(stall, RESUME) && (tick >= getU32(stall, STALL_FROM) || isBlockedAt(c, from, to, tick))) {
    if (willBreak(stall)) return loseWaiting(c, stall, roundTrip);
    tick = startWaiting(c, from, stall, size, roundTrip);
  }
  // The acknowledgement leaves after half a round trip. Either it or the segment may be lost.
  const fate = fateOf(c, from, to, tick, roundTrip >>> 1, lossDraw);
  if (fate == ACKED) return tick;
  // The segment or its acknowledgement is lost. Later messages can reveal that, so the recovery depends on the gap
  // between messages. A connection gets its WINDOW with its first message, for which the gap counts as infinite.
  const isFirstMessage: bool = getU32(connection, WINDOW) == 0;
  const gap = isFirstMessage ? NO_TICK : now - lastUsed;
  const recovery = recover(c, from, to, tick, fate, roundTrip, gap, firstTimeout(c, stall, tick, roundTrip, gap));
  const setsStallEnd = noteStall(c, from, to, stall, tick, roundTrip, recovery);
  const getsThroughAt = getU32(recovery, GETS_THROUGH);
  if (getsThroughAt == NO_TICK) return loseWaiting(c, stall, roundTrip);
  // Usually the whole message has left once the resent segment gets through.
  if (!setsStallEnd || size <= SEGMENT_BYTES || !isBlockedAt(c, from, to, tick)) return getsThroughAt;
  // Here a cut has dropped several segments and stalled the connection. A timeout resends only one of them, and the
  // others follow when it is acknowledged.
  return willBreak(stall) ? loseWaiting(c, stall, roundTrip) : startWaiting(c, from, stall, size - SEGMENT_BYTES, roundTrip);
}

/**
 * Stalls the connection once the cut that interrupts an earlier message has begun. A connection has a single
 * retransmission timer, so the stall lasts until that message resumes.
 */
function stallBehindInterrupted(c: u32, from: u32, to: u32, stall: u32): void {
  const now = getU32(c, TICK);
  const until = getU32(stall, INTERRUPTED_UNTIL) & DUE_TICK;
  // The flag NEVER_COMPLETE, the word's top bit, says that the connection breaks at `until` instead of resuming.
  const breaks = getU32(stall, INTERRUPTED_UNTIL) >= NEVER_COMPLETE;
  // Keep a current stall that breaks the connection, or that lasts at least as long.
  if (willBreak(stall) && getU32(stall, RESUME) > now) return;
  if (!breaks && getU32(stall, RESUME) >= until) return;
  setU32(stall, STALL_FROM, now);
  setU32(stall, RESUME, breaks ? reachableFrom(c, from, to, until) : until);
  setU32(stall, BREAKS_AT, breaks ? until : 0);
  setU32(stall, ROUND_TRIP_EXCESS, 0);
  setU32(stall, FLUSH, 0);
}
/**
 * true when a cut stops an earlier message halfway, and that message has yet to resume. interruptions.ts stores the
 * tick at which it resumes in INTERRUPTED_UNTIL, in the bits DUE_TICK.
 */
function isInterrupted(c: u32, stall: u32): bool {
  return (getU32(stall, INTERRUPTED_UNTIL) & DUE_TICK) > getU32(c, TICK);
}

function willBreak(stall: u32): bool {
  return getU32(stall, BREAKS_AT) != 0;
}

/**
 * The first retransmission timeout of a recovery. Usually it is the round trip plus 200 ms, but an earlier stall makes
 * it longer. A segment that was acknowledged only after that stall gave the sender a measurement of the round trip that
 * was ROUND_TRIP_EXCESS ticks too long. By RFC 6298, 2.3, the timeout is then
 *
 *     roundTrip + excess / 8 + max(excess, 200 ms)
 *
 * Each later measurement shrinks the excess by 1/8. There is one per round trip, or one per `gap` if that is longer.
 */
function firstTimeout(c: u32, stall: u32, tick: u32, roundTrip: u32, gap: u32): u32 {
  const usualTimeout = timeoutTicks(c, roundTrip);
  let excess = tick < getU32(stall, RESUME) ? 0 : getU32(stall, ROUND_TRIP_EXCESS);
  let measurementsSince = excess == 0 ? 0 : div32(tick - getU32(stall, RESUME), gap > roundTrip ? gap : roundTrip);
  for (; measurementsSince != 0 && excess >>> SMOOTHING_SHIFT != 0; measurementsSince--) excess -= excess >>> SMOOTHING_SHIFT;
  const roundTripWithMargin: u32 = roundTrip + excess > usualTimeout ? roundTrip + excess : usualTimeout;
  return (excess >>> SMOOTHING_SHIFT) + roundTripWithMargin;
}

/**
 * Merges a recovery that began at `start` into the connection's stall record: first the stall's start, then its end.
 * The record may already hold a "pending" stall: one from an earlier loss that has not ended by `start`.
 * @param recovery the address of the result of `recover`. It has the ticks at which the sender STOPS_SENDING and the
 *   segment is ACKNOWLEDGED, among others. Each is NO_TICK if that never happens.
 * @returns true when this recovery sets the end of the stall
 */
function noteStall(c: u32, from: u32, to: u32, stall: u32, start: u32, roundTrip: u32, recovery: u32): bool {
  const stallStart = getU32(recovery, STOPS_SENDING);
  const acknowledgedAt = getU32(recovery, ACKNOWLEDGED);
  // The send tick of the segment that gives the too long measurement of the round trip (see firstTimeout).
  const timedSegmentAt = getU32(recovery, TIMED_SEGMENT);
  const breaksAt: u32 = acknowledgedAt == NO_TICK ? start + getU32(c, BREAK_TICKS) : 0;
  // Mark the connection for hasRecovered, even if this recovery causes no stall.
  if (getU32(stall, RESUME) == 0) {
    setU32(stall, STALL_FROM, EMPTY_STALL);
    setU32(stall, RESUME, EMPTY_STALL);
  }
  // Nothing more changes if the sender never stops, or if a pending stall stops it first: a connection has only one
  // timer, that of its oldest segment.
  const hasPendingStall = start < getU32(stall, RESUME) && getU32(stall, STALL_FROM) < getU32(stall, RESUME);
  if (stallStart == NO_TICK || (hasPendingStall && getU32(stall, STALL_FROM) <= stallStart)) return false;
  setU32(stall, STALL_FROM, stallStart);
  // After a break, a new connection is opened as soon as the nodes reach each other.
  const resume = acknowledgedAt == NO_TICK ? reachableFrom(c, from, to, breaksAt) : acknowledgedAt;
  // A pending stall now starts earlier, but keeps its end if it breaks the connection or outlasts this recovery.
  if (hasPendingStall && (willBreak(stall) || (acknowledgedAt != NO_TICK && getU32(stall, RESUME) >= acknowledgedAt))) return false;
  setU32(stall, RESUME, resume);
  setU32(stall, BREAKS_AT, breaksAt);
  setU32(stall, ROUND_TRIP_EXCESS,
    acknowledgedAt == NO_TICK || timedSegmentAt == NO_TICK ? 0 : acknowledgedAt - timedSegmentAt - roundTrip);
  // The sender's LATE_UNTIL is the latest tick until which any of its connections delays messages.
  if (resume > getU32(trafficOf(c, from), LATE_UNTIL)) setU32(trafficOf(c, from), LATE_UNTIL, resume);
  return true;
}

/**
 * Drops the message and all messages queued behind it, and returns NO_TICK. It sets the context's LEAVING_BREAK to the
 * ticks until the sender finds out: when the connection breaks, or after one timeout if it has broken already.
 */
function loseWaiting(c: u32, stall: u32, roundTrip: u32): u32 {
  const now = getU32(c, TICK);
  const breaksAt = getU32(stall, BREAKS_AT);
  if (getU32(stall, STALL_FROM) > now) setU32(stall, STALL_FROM, now);
  setU32(stall, FLUSH, 0);
  setU32(c, LEAVING_BREAK, breaksAt > now ? breaksAt - now : timeoutTicks(c, roundTrip));
  return NO_TICK;
}

/**
 * Starts a new queue of messages that wait for the end of the stall, with this message first.
 * @returns the tick at which the last byte of the message leaves
 */
function startWaiting(c: u32, from: u32, stall: u32, size: f64, roundTrip: u32): u32 {
  setU32(stall, FLUSH, getU32(stall, RESUME));
  setU32(stall, WAITING_SIZE, 0);
  return joinWaiting(c, from, stall, size, roundTrip);
}

/**
 * Adds a message to that queue. After a timeout, the queue drains in slow start, and no faster than the uplink allows.
 * @returns the tick at which the last byte of the message leaves
 */
function joinWaiting(c: u32, from: u32, stall: u32, size: f64, roundTrip: u32): u32 {
  const bytesAhead = toF64(getU32(stall, WAITING_SIZE));
  const maxWindow = toF64(getU32(c, LOSS_WINDOW));
  let bytesLeft = bytesAhead + size < WAITING_SIZE_MAX ? bytesAhead + size : WAITING_SIZE_MAX;
  setU32(stall, WAITING_SIZE, toU32(bytesLeft));
  // Slow start: the window doubles with each round trip, up to maxWindow.
  let slowStartRounds: f64 = 0;
  for (let window = SEGMENTS_AFTER_TIMEOUT * SEGMENT_BYTES; bytesLeft > window && window < maxWindow; window = 2.0 * window) {
    bytesLeft = bytesLeft - window;
    slowStartRounds = slowStartRounds + 1.0;
  }
  // After that, each full window takes one more round trip.
  const ticks = (slowStartRounds + toF64(toU32(bytesLeft / maxWindow))) * toF64(roundTrip);
  const uplinkWait: f64 = getU32(c, UPLINK_AT) == 0 ? 0.0 : uplinkTicks(c, from, bytesAhead);
  return getU32(stall, FLUSH) + wholeTicks(ticks > uplinkWait ? ticks : uplinkWait);
}
