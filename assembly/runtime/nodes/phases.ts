/**
 * Iterates over a shard's awake nodes whose period began `lag` ticks ago, by index into the phase-sorted list. It keeps
 * no cursor in the context, so iterations can be nested or run during a turn.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32 } from "../../memory";
import { EVENT_CLOCK, MORTAL, PAUSES_NOW, PERIOD, PHASE_NODES_AT, ROWS, TIMER_KIND } from "../layout/context";
import { PHASE_END, PHASE_FIRST } from "../layout/nodes";
import { NODES_AHEAD, readAhead } from "./ahead";
import { isAwake } from "./lives";
import { lateRow } from "./timers";

/** The value of TIMER_KIND for timers that keep their phase. The other kinds are random. */
const PERIODIC: u32 = 0;

/**
 * The end index of those nodes. It is 0 when nodes have no such phase: on a round clock, with random timers, and for
 * a lag of a period or more.
 */
export function endOfPhase(c: u32, lag: u32): u32 {
  const hasPhase = getU32(c, EVENT_CLOCK) == 1 && getU32(c, TIMER_KIND) == PERIODIC && lag < getU32(c, PERIOD);
  return hasPhase ? getU32(lateRow(c, lag), PHASE_END) : 0;
}

/**
 * The index of the first awake node of the phase, or `end` if there is none.
 * @param end the result of endOfPhase
 */
export function firstAtPhase(c: u32, lag: u32, end: u32): u32 {
  if (end == 0) return 0;
  const first = getU32(lateRow(c, lag), PHASE_FIRST);
  if (getU32(c, ROWS) != 0 && first % NODES_AHEAD != 0) readRowsFrom(c, first, end);
  return nextAtPhase(c, first, end);
}

/** The first place from `from` on whose node is awake; `end` when there is none. @inline */
export function nextAtPhase(c: u32, from: u32, end: u32): u32 {
  return (getU32(c, ROWS) | getU32(c, MORTAL) | getU32(c, PAUSES_NOW)) == 0 ? from : findAtPhase(c, from, end);
}
function findAtPhase(c: u32, from: u32, end: u32): u32 {
  const nodes = getU32(c, PHASE_NODES_AT);
  let place = from;
  for (; place < end; place++) {
    if (getU32(c, ROWS) != 0 && place % NODES_AHEAD == 0) readRowsFrom(c, place, end);
    if (isAwake(c, getU32(nodes, place)) == 1) break;
  }
  return place;
}

/** Reads ahead up to the next place that is a multiple of NODES_AHEAD. */
function readRowsFrom(c: u32, place: u32, end: u32): void {
  const count = NODES_AHEAD - (place % NODES_AHEAD);
  readAhead(c, getU32(c, PHASE_NODES_AT) + (place << 2), 4, end - place < count ? end - place : count);
}
