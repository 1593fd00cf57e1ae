/**
 * Iterates over a shard's awake nodes whose period began `lag` ticks ago, by index into the phase-sorted list. It keeps
 * no cursor in the context, so iterations can be nested or run during a turn. A node's "phase" is the tick within
 * the period at which it acts (timers.ts). ROWS is not 0 when the nodes' rows are to be prefetched (ahead.ts).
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

/** The first index from `from` on whose node is awake; `end` when there is none. @inline */
export function nextAtPhase(c: u32, from: u32, end: u32): u32 {
  return (getU32(c, ROWS) | getU32(c, MORTAL) | getU32(c, PAUSES_NOW)) == 0 ? from : findAtPhase(c, from, end);
}
function findAtPhase(c: u32, from: u32, end: u32): u32 {
  const nodes = getU32(c, PHASE_NODES_AT);
  let index = from;
  for (; index < end; index++) {
    if (getU32(c, ROWS) != 0 && index % NODES_AHEAD == 0) readRowsFrom(c, index, end);
    if (isAwake(c, getU32(nodes, index)) == 1) break;
  }
  return index;
}

/** Prefetches the nodes' rows up to the next index that is a multiple of NODES_AHEAD. */
function readRowsFrom(c: u32, index: u32, end: u32): void {
  const count = NODES_AHEAD - (index % NODES_AHEAD);
  readAhead(c, getU32(c, PHASE_NODES_AT) + (index << 2), 4, end - index < count ? end - index : count);
}
