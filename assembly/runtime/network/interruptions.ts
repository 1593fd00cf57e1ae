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
 * @param first the tick at which the first byte arrives without a cut
 * @param last the same for the last byte
 * @param bytes that the receiver's downlink must take
 * @returns the tick at which the last byte arrives; or NEVER_COMPLETE plus the tick at which the connection breaks
 */
export function throughCuts(c: u32, from: u32, to: u32, first: u32, last: u32, bytes: f64): u32 {
  const earlierBreak = pendingBreak(c, from, to);
  if (earlierBreak != 0) return earlierBreak;
  const received = getU32(c, DOWNLINK_AT) == 0 ? first : first + wholeTicks(downlinkTicks(c, to, bytes));
  const complete = received > last ? received : last;
  if (complete <= first || firstCutWithin(c, from, to, getU32(c, TICK) + 1, complete) == NO_TICK) return last;
  const oneWay = latencyOf(c, from, to, IN_ORDER, NO_EDGE);
  // Each pass sends from the tick `leaves` until the next cut, with `ticksLeft` ticks of the transfer still to go.
  let leaves = first > getU32(c, TICK) + oneWay ? first - oneWay : getU32(c, TICK);
  let ticksLeft = complete - first;
  let due = last;
  while (true) {
    const cut = firstCutWithin(c, from, to, leaves + 1, leaves + ticksLeft);
    if (cut == NO_TICK) return due;
    ticksLeft -= cut - leaves;
    const resumes = acknowledgedAfterCut(c, from, to, cut, oneWay << 1, timeoutTicks(c, oneWay << 1));
    // NEVER_COMPLETE is the top bit. With it, `leaves` holds the tick at which the connection breaks.
    leaves = resumes == NO_TICK ? NEVER_COMPLETE + cut + getU32(c, BREAK_TICKS) : resumes;
    // Record the interruption, so that later messages of the connection wait for it.
    setU32(stallOf(c, openConnection(c, from, to)), INTERRUPTED_UNTIL, leaves);
    if ((leaves & DUE_TICK) > getU32(trafficOf(c, from), LATE_UNTIL)) setU32(trafficOf(c, from), LATE_UNTIL, leaves & DUE_TICK);
    if (resumes == NO_TICK) return leaves;
    due = leaves + ticksLeft + oneWay;
  }
}

/** @returns as throughCuts, when an earlier message of the connection will never be complete; otherwise 0 */
function pendingBreak(c: u32, from: u32, to: u32): u32 {
  const connection = getU32(trafficOf(c, from), LATE_UNTIL) > getU32(c, TICK) ? findConnection(c, from, to) : 0;
  const until: u32 = connection == 0 ? 0 : getU32(stallOf(c, connection), INTERRUPTED_UNTIL);
  // One comparison tests both that the flag NEVER_COMPLETE is set and that the break is still ahead.
  return until > NEVER_COMPLETE + getU32(c, TICK) ? until : 0;
}
