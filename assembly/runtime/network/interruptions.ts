/**
 * Handles a partition that begins while a message is still being sent. The rest of the message follows once a
 * retransmission is acknowledged, or is lost if the connection breaks first. The first bytes keep their arrival time,
 * so a cut never affects earlier ticks.
 *
 * An "outcome" is a word that holds a tick (the bits DUE_TICK) and the flag NEVER_COMPLETE (the top bit):
 *
 *     500                    the transfer succeeds, and 500 is the tick at which it resumes or ends
 *     NEVER_COMPLETE + 500   the connection breaks at tick 500, and the message is lost
 */
import { getU32, setU32 } from "../../memory";
import { BREAK_TICKS, DOWNLINK_AT, TICK } from "../layout/context";
import { DUE_TICK, IN_ORDER, NEVER_COMPLETE } from "../layout/message";
import { INTERRUPTED_UNTIL, LATE_UNTIL } from "../layout/network";
import { NO_EDGE, NO_TICK } from "../layout/values";
import { findConnection, openConnection, timeoutTicks } from "./connections";
import { latencyOf } from "./delay";
import { firstCutWithin } from "./partitions";
import { downlinkTicks, trafficOf, wholeTicks } from "./rates";
import { acknowledgedAfterCut } from "./resends";
import { stallOf } from "./stalls";

const NO_BREAK: u32 = 0;

/**
 * Computes when a message is complete, given the cuts that begin during its transfer.
 * Call it only in a trial with partitions that cut connections (the context's ALL_CUTS is not 0).
 * @param firstByteTick the tick at which the first byte arrives without a cut
 * @param lastByteTick the same for the last byte
 * @param bytes that the receiver's downlink must take
 * @returns an outcome: the tick at which the last byte arrives, or that at which the connection breaks
 */
export function throughCuts(c: u32, from: u32, to: u32, firstByteTick: u32, lastByteTick: u32, bytes: f64): u32 {
  const earlierBreak = pendingBreak(c, from, to);
  if (earlierBreak != NO_BREAK) return earlierBreak;
  // Without a cut, the transfer ends at the later of two ticks: when the downlink has taken all bytes, and when the
  // last byte arrives. DOWNLINK_AT is 0 if downlinks are unlimited.
  const downlinkDoneTick = getU32(c, DOWNLINK_AT) == 0 ? firstByteTick : firstByteTick + wholeTicks(downlinkTicks(c, to, bytes));
  const uncutEndTick = downlinkDoneTick > lastByteTick ? downlinkDoneTick : lastByteTick;
  if (uncutEndTick <= firstByteTick || firstCutWithin(c, from, to, getU32(c, TICK) + 1, uncutEndTick) == NO_TICK) return lastByteTick;
  // IN_ORDER selects the pair's fixed latency, instead of a random one for this message.
  const oneWayTicks = latencyOf(c, from, to, IN_ORDER, NO_EDGE);
  // Sending begins one latency before the first byte arrives, but not before the current tick.
  let sendsFrom = firstByteTick > getU32(c, TICK) + oneWayTicks ? firstByteTick - oneWayTicks : getU32(c, TICK);
  let ticksLeft = uncutEndTick - firstByteTick;
  let arrivalTick = lastByteTick;
  // Each pass sends from the tick `sendsFrom` until the next cut, with `ticksLeft` ticks of the transfer still to go.
  while (true) {
    const cutTick = firstCutWithin(c, from, to, sendsFrom + 1, sendsFrom + ticksLeft);
    if (cutTick == NO_TICK) return arrivalTick;
    ticksLeft -= cutTick - sendsFrom;
    const roundTrip: u32 = oneWayTicks << 1;
    const resumeTick = acknowledgedAfterCut(c, from, to, cutTick, roundTrip, timeoutTicks(c, roundTrip));
    // A connection breaks after BREAK_TICKS without an acknowledgement.
    const outcome: u32 = resumeTick == NO_TICK ? NEVER_COMPLETE + cutTick + getU32(c, BREAK_TICKS) : resumeTick;

    // Make later messages wait for the outcome: store it in the connection's record of stalls, and raise the sender's
    // LATE_UNTIL, the latest tick until which any of its connections delays messages.
    setU32(stallOf(c, openConnection(c, from, to)), INTERRUPTED_UNTIL, outcome);
    const outcomeTick: u32 = outcome & DUE_TICK;
    if (outcomeTick > getU32(trafficOf(c, from), LATE_UNTIL)) setU32(trafficOf(c, from), LATE_UNTIL, outcomeTick);

    if (resumeTick == NO_TICK) return outcome;
    // The connection has survived, so the outcome has no flag and equals `resumeTick`.
    sendsFrom = outcome;
    arrivalTick = sendsFrom + ticksLeft + oneWayTicks;
  }
}

/** The outcome of an earlier message, if it says that the connection is going to break; otherwise NO_BREAK. */
function pendingBreak(c: u32, from: u32, to: u32): u32 {
  // The lookup is skipped if none of the sender's connections delays messages. The address 0 means no connection.
  const connection = getU32(trafficOf(c, from), LATE_UNTIL) > getU32(c, TICK) ? findConnection(c, from, to) : 0;
  const outcome: u32 = connection == 0 ? NO_BREAK : getU32(stallOf(c, connection), INTERRUPTED_UNTIL);
  // One comparison tests both that the flag NEVER_COMPLETE is set and that the break is still ahead.
  return outcome > NEVER_COMPLETE + getU32(c, TICK) ? outcome : NO_BREAK;
}
