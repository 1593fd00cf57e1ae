/**
 * Handles a partition ("cut") that begins while a message is still being sent. The rest of the message follows
 * once a retransmission is acknowledged, or is lost if the connection breaks first. The first bytes keep their
 * arrival time, so a cut never affects earlier ticks.
 * `c` is the address of the worker's context (layout/context.ts).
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

/**
 * Computes when a message is complete, given the cuts that begin during its transfer. Only while ALL_CUTS is set.
 * @param firstByteTick the tick at which the first byte arrives without a cut
 * @param lastByteTick the same for the last byte
 * @param bytes that the receiver's downlink must take
 * @returns the tick at which the last byte arrives; or NEVER_COMPLETE plus the tick at which the connection breaks
 */
export function throughCuts(c: u32, from: u32, to: u32, firstByteTick: u32, lastByteTick: u32, bytes: f64): u32 {
  const earlierBreak = pendingBreak(c, from, to);
  if (earlierBreak != 0) return earlierBreak;
  const received = getU32(c, DOWNLINK_AT) == 0 ? firstByteTick : firstByteTick + wholeTicks(downlinkTicks(c, to, bytes));
  const complete = received > lastByteTick ? received : lastByteTick;
  if (complete <= firstByteTick || firstCutWithin(c, from, to, getU32(c, TICK) + 1, complete) == NO_TICK) return lastByteTick;
  const oneWayTicks = latencyOf(c, from, to, IN_ORDER, NO_EDGE);
  // Each pass sends from the tick `leaves` until the next cut, with `ticksLeft` ticks of the transfer still to go.
  let leaves = firstByteTick > getU32(c, TICK) + oneWayTicks ? firstByteTick - oneWayTicks : getU32(c, TICK);
  let ticksLeft = complete - firstByteTick;
  let due = lastByteTick;
  while (true) {
    const cutTick = firstCutWithin(c, from, to, leaves + 1, leaves + ticksLeft);
    if (cutTick == NO_TICK) return due;
    ticksLeft -= cutTick - leaves;
    const resumes = acknowledgedAfterCut(c, from, to, cutTick, oneWayTicks << 1, timeoutTicks(c, oneWayTicks << 1));
    // If the transfer never resumes, `leaves` becomes the result: the flag NEVER_COMPLETE (the top bit) plus the tick
    // at which the connection breaks. The mask DUE_TICK removes the flag.
    leaves = resumes == NO_TICK ? NEVER_COMPLETE + cutTick + getU32(c, BREAK_TICKS) : resumes;
    // Record the interruption, so that later messages of the connection wait for it.
    setU32(stallOf(c, openConnection(c, from, to)), INTERRUPTED_UNTIL, leaves);
    if ((leaves & DUE_TICK) > getU32(trafficOf(c, from), LATE_UNTIL)) setU32(trafficOf(c, from), LATE_UNTIL, leaves & DUE_TICK);
    if (resumes == NO_TICK) return leaves;
    due = leaves + ticksLeft + oneWayTicks;
  }
}

/** @returns as throughCuts, when an earlier message of the connection will never be complete; otherwise 0 */
function pendingBreak(c: u32, from: u32, to: u32): u32 {
  const connection = getU32(trafficOf(c, from), LATE_UNTIL) > getU32(c, TICK) ? findConnection(c, from, to) : 0;
  const until: u32 = connection == 0 ? 0 : getU32(stallOf(c, connection), INTERRUPTED_UNTIL);
  // One comparison tests both that the flag NEVER_COMPLETE is set and that the break is still ahead.
  return until > NEVER_COMPLETE + getU32(c, TICK) ? until : 0;
}
