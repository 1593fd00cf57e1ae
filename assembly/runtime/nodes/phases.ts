/**
 * Iterates over the awake nodes of a shard whose period began `lag` ticks ago.
 *
 * A node acts once per period, and its "phase" is the tick within the period at which it does. The array at
 * PHASE_NODES_AT lists each shard's nodes sorted by phase, so the wanted nodes are adjacent there. A loop over them is:
 *
 *     const end = endOfPhase(c, lag);
 *     for (let index = firstAtPhase(c, lag, end); index < end; index = nextAtPhase(c, index + 1, end)) {
 *       const node = getU32(getU32(c, PHASE_NODES_AT), index);
 *     }
 *
 * The caller holds the index, so such loops can be nested. They also prefetch the nodes' state, in groups of
 * NODES_AHEAD, unless the protocol has no fields to prefetch (the context's ROWS is 0).
 */
import { getU32 } from "../../memory";
import { EVENT_CLOCK, MORTAL, PAUSES_NOW, PERIOD, PHASE_NODES_AT, ROWS, TIMER_KIND } from "../layout/context";
import { PHASE_END, PHASE_FIRST } from "../layout/nodes";
import { PERIODIC } from "../layout/values";
import { NODES_AHEAD, readAhead } from "./ahead";
import { isAwake } from "./lives";
import { lateRow } from "./timers";

/**
 * The index after the last node whose period began `lag` ticks ago. It is 0 when there is no such phase: on a round
 * clock, with random timers, and for a lag of a period or more.
 */
export function endOfPhase(c: u32, lag: u32): u32 {
  const hasPhase = getU32(c, EVENT_CLOCK) == 1 && getU32(c, TIMER_KIND) == PERIODIC && lag < getU32(c, PERIOD);
  // lateRow is the address of the phase's two indexes, PHASE_FIRST and PHASE_END.
  return hasPhase ? getU32(lateRow(c, lag), PHASE_END) : 0;
}

/**
 * The index of the first awake node of the phase, or `end` if there is none.
 * @param end the result of endOfPhase
 */
export function firstAtPhase(c: u32, lag: u32, end: u32): u32 {
  if (end == 0) return 0;
  const first = getU32(lateRow(c, lag), PHASE_FIRST);
  // findAtPhase prefetches at each multiple of NODES_AHEAD. The nodes before the first multiple are prefetched here.
  if (getU32(c, ROWS) != 0 && first % NODES_AHEAD != 0) prefetchFrom(c, first, end);
  return nextAtPhase(c, first, end);
}

/** The first index from `from` on whose node is awake; `end` when there is none. @inline */
export function nextAtPhase(c: u32, from: u32, end: u32): u32 {
  // No search is needed if there is nothing to prefetch, no node can go down (MORTAL), and none is paused.
  return (getU32(c, ROWS) | getU32(c, MORTAL) | getU32(c, PAUSES_NOW)) == 0 ? from : findAtPhase(c, from, end);
}
function findAtPhase(c: u32, from: u32, end: u32): u32 {
  const nodes = getU32(c, PHASE_NODES_AT);
  let index = from;
  for (; index < end; index++) {
    if (getU32(c, ROWS) != 0 && index % NODES_AHEAD == 0) prefetchFrom(c, index, end);
    if (isAwake(c, getU32(nodes, index)) == 1) break;
  }
  return index;
}

/** Prefetches the state of the nodes from `index` up to the next multiple of NODES_AHEAD, or up to `end`. */
function prefetchFrom(c: u32, index: u32, end: u32): void {
  const count = NODES_AHEAD - (index % NODES_AHEAD);
  readAhead(c, getU32(c, PHASE_NODES_AT) + (index << 2), 4, end - index < count ? end - index : count);
}
