/**
 * How TCP recovers a segment that was lost, or whose acknowledgement was lost. Random loss and partitions drop both
 * alike. As in Linux, the sender has three ways to notice, from the fastest to the slowest:
 * 1. The acknowledgement of a later segment reveals the gap (RACK, RFC 8985).
 * 2. If no acknowledgement comes, the sender asks for one with a probe segment (RFC 8985).
 * 3. If that fails too, it resends the segment after a timeout, which doubles each time (RFC 6298).
 * The connection breaks if the segment is still unacknowledged after the context's BREAK_TICKS.
 *
 * The whole recovery is computed when the segment first leaves. The times of later messages are not known then. So they
 * are assumed to follow at the same interval as the last two.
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
/** Random u32 words decide losses, and low ones lose. Passing this word turns random loss off. */
export const NOT_LOST: u32 = 0xffffffff;

/** Window in segments before any loss (RFC 6928), and the minimum window after losses. */
const WINDOW_FIRST: u32 = 10;
const WINDOW_LEAST: u32 = 2;
/** The longest timeout (TCP_RTO_MAX of Linux). */
const TIMEOUT_MS_MAX: f64 = 120000.0;
/** postWord(c, from, n) is the current message's random word number n. A recovery uses the numbers from this one on. */
const FIRST_WORD_NUMBER: u32 = 2;

/**
 * The outcome of one transmission at `tick`: SEGMENT_LOST, ACK_LOST or ACKED.
 * @param oneWay ticks until the acknowledgement leaves
 * @param word a random word; it can cause a loss only if it is less than UNACKED_BELOW
 * @inline
 */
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
 * For example, with a round trip of 40 ticks and a gap of 15:
 *
 *     tick 0    the segment leaves, and is lost
 *     tick 15   a later segment leaves
 *     tick 55   its acknowledgement reveals the loss, and the segment is resent
 *     tick 95   the resent segment is acknowledged
 *
 * @param start tick of the first transmission, whose fate was `firstFate`
 * @param gap ticks between the messages of the connection
 * @param timeout ticks of the first timeout
 * @returns address of the result (see writeRecovery), which is valid until the next call
 */
export function recover(c: u32, from: u32, to: u32, start: u32, firstFate: u32, roundTrip: u32, gap: u32, timeout: u32): u32 {
  const oneWay = roundTrip >>> 1;
  // RACK waits a quarter of a round trip for a segment that is only late (RFC 8985, 6.2).
  const reorderWait = roundTrip >>> 2;
  // The probe follows the last segment after two round trips (RFC 8985, 7.2).
  const probeWait = roundTrip << 1;
  let window = windowSegments(c, roundTrip, gap);
  // The send tick of the first transmission that reaches the receiver.
  let deliveredAt: u32 = firstFate == ACK_LOST ? start : NO_TICK;
  // The tick from which the sender sends nothing new.
  let stopsSendingAt: u32 = NO_TICK;
  // The send tick of the most recent later segment whose acknowledgement was lost.
  let lostAckSentAt: u32 = NO_TICK;
  let wordNumber = FIRST_WORD_NUMBER;
  let segmentSentAt = start;
  let expiresAt = start;
  // Each pass follows one transmission of the segment, and the later segments that may reveal its loss.
  while (true) {
    expiresAt = segmentSentAt + timeout;
    let lastSentAt = segmentSentAt; // When the sender last sent anything: the segment, a later one, or the probe.
    let inFlight: u32 = 1;
    let isLossRevealed = false;
    // Later segments leave every `gap` ticks, until one is acknowledged, the window is full or the timeout expires.
    for (; !isLossRevealed && inFlight < window && gap < expiresAt - lastSentAt; inFlight++) {
      lastSentAt += gap;
      const laterFate = fateOf(c, from, to, lastSentAt, oneWay, postWord(c, from, wordNumber++));
      if (laterFate == ACK_LOST) lostAckSentAt = lastSentAt;
      isLossRevealed = laterFate == ACKED;
    }
    // A full window stops the sender at max(the tick after its last send, the tick when the acknowledgement is due).
    if (!isLossRevealed && inFlight >= window) {
      stopsSendingAt = minTicks(stopsSendingAt, lastSentAt < segmentSentAt + roundTrip ? segmentSentAt + roundTrip : lastSentAt + 1);
    }
    // Only the first transmission is followed by a probe.
    if (!isLossRevealed && segmentSentAt == start) {
      // If no later segment has left, the probe is a copy of the lost segment, and so it can deliver it. That probe
      // waits for the whole timeout, because a receiver may delay its acknowledgement of a single segment.
      lastSentAt = inFlight > 1 ? minTicks(lastSentAt + probeWait, expiresAt) : expiresAt;
      const probeFate = fateOf(c, from, to, lastSentAt, oneWay, postWord(c, from, wordNumber++));
      if (inFlight == 1 && probeFate != SEGMENT_LOST) deliveredAt = minTicks(deliveredAt, lastSentAt);
      isLossRevealed = probeFate == ACKED;
      expiresAt = lastSentAt + timeout;
    }
    if (!isLossRevealed) break;
    // If only its acknowledgement was lost, the later acknowledgement covers the segment. Otherwise it is resent.
    if (deliveredAt != NO_TICK) {
      return writeRecovery(c, start, deliveredAt, lastSentAt + roundTrip, stopsSendingAt, lostAckSentAt);
    }
    // From now on a segment leaves only for each one that is acknowledged (RFC 6937). So the lost one shrinks the window.
    window--;
    // Resend at max(the revealing acknowledgement is back, the segment's own is overdue by reorderWait).
    segmentSentAt = roundTrip + (lastSentAt > segmentSentAt + reorderWait ? lastSentAt : segmentSentAt + reorderWait);
    const fate = fateOf(c, from, to, segmentSentAt, oneWay, postWord(c, from, wordNumber++));
    if (fate != SEGMENT_LOST) deliveredAt = segmentSentAt;
    if (fate == ACKED || segmentSentAt - start >= getU32(c, BREAK_TICKS)) {
      return writeRecovery(c, start, deliveredAt, segmentSentAt + roundTrip, stopsSendingAt, lostAckSentAt);
    }
  }
  // Nothing has revealed the loss. From now on only timeouts resend the segment.
  stopsSendingAt = minTicks(stopsSendingAt, expiresAt);
  for (let wait = timeout; expiresAt - start < getU32(c, BREAK_TICKS); expiresAt += wait) {
    const resendFate = fateOf(c, from, to, expiresAt, oneWay, postWord(c, from, wordNumber++));
    if (resendFate != SEGMENT_LOST) deliveredAt = minTicks(deliveredAt, expiresAt);
    if (resendFate == ACKED) break;
    wait = doubleTimeout(c, wait);
  }
  return writeRecovery(c, start, deliveredAt, expiresAt + roundTrip, stopsSendingAt, lostAckSentAt);
}

/**
 * Writes the result of `recover` into the context, and returns its address. Each of its words is a tick, or NO_TICK if
 * the event never happens. Nothing is delivered or acknowledged after the connection has broken.
 *
 *     GETS_THROUGH    the first transmission that reaches the receiver leaves
 *     ACKNOWLEDGED    the acknowledgement reaches the sender
 *     STOPS_SENDING   the sender stops sending new segments
 *     TIMED_SEGMENT   a later segment leaves whose acknowledgement is lost. The sender measures that segment's round
 *                     trip up to ACKNOWLEDGED, and so overestimates it.
 */
function writeRecovery(c: u32, start: u32, deliveredAt: u32, acknowledged: u32, stopsSendingAt: u32, lostAckSentAt: u32): u32 {
  const recovery = c + (RECOVERY << 2);
  const breaksAt = start + getU32(c, BREAK_TICKS);
  setU32(recovery, GETS_THROUGH, deliveredAt < breaksAt ? deliveredAt : NO_TICK);
  setU32(recovery, ACKNOWLEDGED, acknowledged < breaksAt ? acknowledged : NO_TICK);
  // The sender stops, if before the break the segment is
  // - acknowledged:        at `stopsSendingAt`
  // - only delivered:      at `stopsSendingAt` or the break, whichever comes first
  // - not even delivered:  already at `start`
  setU32(recovery, STOPS_SENDING,
    acknowledged < breaksAt ? stopsSendingAt : deliveredAt < breaksAt ? minTicks(stopsSendingAt, breaksAt) : start);
  setU32(recovery, TIMED_SEGMENT, lostAckSentAt);
  return recovery;
}

function minTicks(one: u32, other: u32): u32 {
  return one < other ? one : other;
}

/** The timeout after one that has expired: twice as long, up to TIMEOUT_MS_MAX (RFC 6298, 5.5). */
function doubleTimeout(c: u32, timeout: u32): u32 {
  const longest = wholeTicks(TIMEOUT_MS_MAX * getF64(c, TICKS_PER_MS));
  return timeout < longest ? minTicks(timeout << 1, longest) : timeout;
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

/**
 * Estimates the congestion window in segments. Losses shrink a window, and it grows back only while it is full. So it
 * settles near what the traffic keeps in flight, or at what the loss rate allows (LOSS_WINDOW bytes), if that is less.
 */
function windowSegments(c: u32, roundTrip: u32, gap: u32): u32 {
  if (getU32(c, LOSS_BELOW) == 0) return WINDOW_FIRST;
  const neededByTraffic = WINDOW_LEAST + div32(roundTrip, gap == 0 ? 1 : gap);
  const allowedByLoss = div32(getU32(c, LOSS_WINDOW), toU32(SEGMENT_BYTES));
  const window = neededByTraffic < allowedByLoss ? neededByTraffic : allowedByLoss;
  return window < WINDOW_LEAST ? WINDOW_LEAST : window < WINDOW_FIRST ? window : WINDOW_FIRST;
}
