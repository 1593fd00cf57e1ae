/**
 * How TCP recovers a segment that was lost, or whose acknowledgement was lost. The rules are those of Linux: a later
 * segment reveals the loss (RACK), a probe asks for an acknowledgement (both RFC 8985), and at last a timeout resends
 * the segment, and doubles each time (RFC 6298). Random loss and cuts drop segments and acknowledgements alike.
 *
 * The whole recovery is computed when the segment first leaves. The times of later messages are not known then. So they
 * are assumed to follow at the same interval as the last two.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { div32, getF64, getU32, setU32, toU32 } from "../../memory";
import {
  ALL_CUTS, BREAK_TICKS, LATER_LOSS_BELOW, LATER_UNACKED_BELOW, LOSS_BELOW, LOSS_UNTIL, LOSS_WINDOW, RECOVERY, TICKS_PER_MS,
  UNACKED_BELOW,
} from "../layout/context";
import { ACKNOWLEDGED, GETS_THROUGH, STOPS_SENDING, TIMED_SEGMENT } from "../layout/network";
import { NO_TICK } from "../layout/values";
import { postWord } from "../numbers/short-random";
import { SEGMENT_BYTES } from "./connections";
import { isBlockedAt } from "./partitions";
import { wholeTicks } from "./rates";

/** What happens to one transmission of a segment. */
const SEGMENT_LOST: u32 = 0;
const ACK_LOST: u32 = 1;
export const ACKED: u32 = 2;
/** A random word with which no segment is lost. */
export const NOT_LOST: u32 = 0xffffffff;

/** Window in segments before any loss (RFC 6928), and the minimum window after losses. */
const WINDOW_FIRST: u32 = 10;
const WINDOW_LEAST: u32 = 2;
/** The longest timeout (TCP_RTO_MAX of Linux). */
const TIMEOUT_MS_MAX: f64 = 120000.0;
/** Each transmission of a recovery draws its random word from postWord with its own purpose, counted from this one. */
const FIRST_ATTEMPT: u32 = 2;

/**
 * The outcome of one transmission at `tick`: SEGMENT_LOST, ACK_LOST or ACKED.
 * @param oneWay ticks until the acknowledgement leaves
 * @param word random
 * @inline */
export function fateOf(c: u32, from: u32, to: u32, tick: u32, oneWay: u32, word: u32): u32 {
  const hasCuts = getU32(c, ALL_CUTS) != 0;
  const fate = word < getU32(c, UNACKED_BELOW) ? randomFate(c, tick, word) : ACKED;
  if (fate == SEGMENT_LOST || (hasCuts && isBlockedAt(c, from, to, tick))) return SEGMENT_LOST;
  return hasCuts && isBlockedAt(c, to, from, tick + oneWay) ? ACK_LOST : fate;
}
/**
 * Decides the random fate of a transmission. A word less than LOSS_BELOW loses the segment, and any other word less
 * than UNACKED_BELOW loses its acknowledgement. A resend may leave after a loss burst has ended (at LOSS_UNTIL), and
 * then has the lower LATER_* thresholds.
 */
function randomFate(c: u32, tick: u32, word: u32): u32 {
  const isAfterBurst = getU32(c, LOSS_UNTIL) != 0 && tick >= getU32(c, LOSS_UNTIL);
  if (word < getU32(c, isAfterBurst ? LATER_LOSS_BELOW : LOSS_BELOW)) return SEGMENT_LOST;
  return word < getU32(c, isAfterBurst ? LATER_UNACKED_BELOW : UNACKED_BELOW) ? ACK_LOST : ACKED;
}

/**
 * Computes how a segment is recovered, without changing any connection. The first loop resends it whenever a later
 * segment or the probe reveals its loss. Once neither does, the second loop resends it at each timeout.
 * `deliveredAt` is the send tick of the first transmission that arrives, and `stopsSendingAt` the tick from which the
 * sender sends nothing new. Both are NO_TICK until that happens.
 * @param start tick of the first transmission, whose fate was `firstFate`
 * @param gap ticks between the messages of the connection
 * @param timeout ticks of the first timeout
 * @returns address of the result (recovery in layout/network.ts), which is valid until the next call
 */
export function recover(c: u32, from: u32, to: u32, start: u32, firstFate: u32, roundTrip: u32, gap: u32, timeout: u32): u32 {
  const oneWay = roundTrip >>> 1;
  // RACK waits a quarter of a round trip for a segment that is only late (RFC 8985, 6.2).
  const reorderWait = roundTrip >>> 2;
  // The probe follows the last segment after two round trips (RFC 8985, 7.2).
  const probeWait = roundTrip << 1;
  let window = windowSegments(c, roundTrip, gap);
  let deliveredAt: u32 = firstFate == ACK_LOST ? start : NO_TICK;
  let stopsSendingAt: u32 = NO_TICK;
  // The send time of the last later segment whose acknowledgement was lost. It inflates the measured round trip.
  let timedSegmentAt: u32 = NO_TICK;
  let attempt = FIRST_ATTEMPT;
  let segmentSentAt = start;
  let expiresAt = start;
  // Each pass follows one transmission of the segment, and the later segments that may reveal its loss.
  while (true) {
    expiresAt = segmentSentAt + timeout;
    let lastSentAt = segmentSentAt;
    let inFlight: u32 = 1;
    let isLossRevealed = false;
    // Later segments leave every `gap` ticks, until one is acknowledged, the window is full or the timeout expires.
    for (; !isLossRevealed && inFlight < window && gap < expiresAt - lastSentAt; inFlight++) {
      lastSentAt += gap;
      const laterFate = fateOf(c, from, to, lastSentAt, oneWay, postWord(c, from, attempt++));
      if (laterFate == ACK_LOST) timedSegmentAt = lastSentAt;
      isLossRevealed = laterFate == ACKED;
    }
    // A full window stops the sender, but no earlier than when the segment's acknowledgement is overdue.
    if (!isLossRevealed && inFlight >= window) {
      stopsSendingAt = earlierTick(stopsSendingAt, lastSentAt < segmentSentAt + roundTrip ? segmentSentAt + roundTrip : lastSentAt + 1);
    }
    // Only the first transmission is followed by a probe.
    if (!isLossRevealed && segmentSentAt == start) {
      // The probe for a single segment is that segment. It waits for a delayed acknowledgement too.
      lastSentAt = inFlight > 1 ? earlierTick(lastSentAt + probeWait, expiresAt) : expiresAt;
      const probeFate = fateOf(c, from, to, lastSentAt, oneWay, postWord(c, from, attempt++));
      if (inFlight == 1 && probeFate != SEGMENT_LOST) deliveredAt = earlierTick(deliveredAt, lastSentAt);
      isLossRevealed = probeFate == ACKED;
      expiresAt = lastSentAt + timeout;
    }
    if (!isLossRevealed) break;
    // If only its acknowledgement was lost, the later acknowledgement covers the segment. Otherwise it is resent.
    if (deliveredAt != NO_TICK) {
      return writeRecovery(c, start, deliveredAt, lastSentAt + roundTrip, stopsSendingAt, timedSegmentAt);
    }
    // From now on a segment leaves only for each one that is acknowledged (RFC 6937). So the lost one shrinks the window.
    window--;
    segmentSentAt = roundTrip + (lastSentAt > segmentSentAt + reorderWait ? lastSentAt : segmentSentAt + reorderWait);
    const fate = fateOf(c, from, to, segmentSentAt, oneWay, postWord(c, from, attempt++));
    if (fate != SEGMENT_LOST) deliveredAt = segmentSentAt;
    if (fate == ACKED || segmentSentAt - start >= getU32(c, BREAK_TICKS)) {
      return writeRecovery(c, start, deliveredAt, segmentSentAt + roundTrip, stopsSendingAt, timedSegmentAt);
    }
  }
  // Nothing has revealed the loss. From now on only timeouts resend the segment.
  stopsSendingAt = earlierTick(stopsSendingAt, expiresAt);
  for (let wait = timeout; expiresAt - start < getU32(c, BREAK_TICKS); expiresAt += wait) {
    const resendFate = fateOf(c, from, to, expiresAt, oneWay, postWord(c, from, attempt++));
    if (resendFate != SEGMENT_LOST) deliveredAt = earlierTick(deliveredAt, expiresAt);
    if (resendFate == ACKED) break;
    wait = doubleTimeout(c, wait);
  }
  return writeRecovery(c, start, deliveredAt, expiresAt + roundTrip, stopsSendingAt, timedSegmentAt);
}

/** Makes the result of `recover`. Nothing is sent or acknowledged after the connection has broken. */
function writeRecovery(c: u32, start: u32, deliveredAt: u32, acknowledged: u32, stopsSendingAt: u32, timedSegmentAt: u32): u32 {
  const recovery = c + (RECOVERY << 2);
  const breaksAt = start + getU32(c, BREAK_TICKS);
  setU32(recovery, GETS_THROUGH, deliveredAt < breaksAt ? deliveredAt : NO_TICK);
  setU32(recovery, ACKNOWLEDGED, acknowledged < breaksAt ? acknowledged : NO_TICK);
  // If the acknowledgement comes before the break, `stopsSendingAt` holds. Otherwise the sender stops at the break at
  // the latest, or already at `start` if the segment never got through.
  setU32(recovery, STOPS_SENDING,
    acknowledged < breaksAt ? stopsSendingAt : deliveredAt < breaksAt ? earlierTick(stopsSendingAt, breaksAt) : start);
  setU32(recovery, TIMED_SEGMENT, timedSegmentAt);
  return recovery;
}

function earlierTick(one: u32, other: u32): u32 {
  return one < other ? one : other;
}

/** The timeout after one that has expired (RFC 6298, 5.5). */
function doubleTimeout(c: u32, timeout: u32): u32 {
  const longest = wholeTicks(TIMEOUT_MS_MAX * getF64(c, TICKS_PER_MS));
  return timeout < longest ? earlierTick(timeout << 1, longest) : timeout;
}

/**
 * Simulates recovery from a cut that drops a whole window from `start` on, so that only timeouts resend. It ignores
 * random loss.
 * @returns the tick of the first acknowledgement, or NO_TICK when the connection breaks first
 */
export function acknowledgedAfterCut(c: u32, from: u32, to: u32, start: u32, roundTrip: u32, firstTimeout: u32): u32 {
  let timeout = firstTimeout;
  for (let tick = start + firstTimeout; tick + roundTrip - start < getU32(c, BREAK_TICKS);) {
    if (fateOf(c, from, to, tick, roundTrip >>> 1, NOT_LOST) == ACKED) return tick + roundTrip;
    // Wait before doubling, so that the first two waits are equal: the first resend is the probe, not a timeout.
    tick += timeout;
    timeout = doubleTimeout(c, timeout);
  }
  return NO_TICK;
}

/** Estimates the window in segments. Under loss it stays near the amount in flight, as only a full window grows. */
function windowSegments(c: u32, roundTrip: u32, gap: u32): u32 {
  if (getU32(c, LOSS_BELOW) == 0) return WINDOW_FIRST;
  const neededByTraffic = WINDOW_LEAST + div32(roundTrip, gap == 0 ? 1 : gap);
  const allowedByLoss = div32(getU32(c, LOSS_WINDOW), toU32(SEGMENT_BYTES));
  const window = neededByTraffic < allowedByLoss ? neededByTraffic : allowedByLoss;
  return window < WINDOW_LEAST ? WINDOW_LEAST : window < WINDOW_FIRST ? window : WINDOW_FIRST;
}
