/**
 * Decides which messages a partition ("cut") drops, and which nodes it isolates. No partition is active while the
 * context's partition words are 0.
 *
 * A partition separates an id range, or the nodes of a role, from all others. A "partial" one separates them only from
 * a second id range. Its PASSES_* flags may let one direction, or connections, through. There are three stores:
 * - One active partition is in the context itself: BLOCK_* for isBlocked, and CUT_* for isCut and isCutOff.
 * - The other active ones are the "further" cuts.
 * - The "planned" cuts are all partitions of the trial that cut connections, with their start and end ticks.
 * isBlocked tests one message, isCut a pair of nodes, and isCutOff a single node.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, mul32 } from "../../memory";
import {
  ALL_CUTS, ALL_CUTS_AT, BLOCK_END, BLOCK_FIRST, BLOCK_PASSES, CUT_END, CUT_FIRST, FURTHER_CUTS, FURTHER_CUT_WORDS,
  OUTAGE_HITS_AT, TICK,
} from "../layout/context";
import {
  CUT_FROM, CUT_PASSES, CUT_UNTIL, CUT_WORDS, END_ID, FIRST_ID, OTHERS_END_ID, OTHERS_FIRST_ID, PASSES_CONNECTIONS, PASSES_IN,
  PASSES_OUT, PLANNED_CUT_WORDS, ROLE_BIT,
} from "../layout/network";
import { NO_TICK } from "../layout/values";

/** true when a partition drops this packet now. */
export function isBlocked(c: u32, from: u32, to: u32, isOverConnection: bool): bool {
  const transportFlag: u32 = isOverConnection ? PASSES_CONNECTIONS : 0;
  const first = getU32(c, BLOCK_FIRST);
  const end = getU32(c, BLOCK_END);
  const isInside = from >= first && from < end;
  const crosses = isInside != (to >= first && to < end);
  if (crosses && (getU32(c, BLOCK_PASSES) & (transportFlag | (isInside ? PASSES_OUT : PASSES_IN))) == 0) return true;
  return getU32(c, FURTHER_CUTS) != 0 && crossesFurtherCut(c, from, to, transportFlag | PASSES_OUT, transportFlag | PASSES_IN);
}

/** true when two nodes cannot exchange messages now: a partition cuts at least one direction of all transports. */
export function isCut(c: u32, from: u32, to: u32): bool {
  const first = getU32(c, CUT_FIRST);
  const end = getU32(c, CUT_END);
  if ((from >= first && from < end) != (to >= first && to < end)) return true;
  return getU32(c, FURTHER_CUTS) != 0 && crossesFurtherCut(c, from, to, PASSES_CONNECTIONS, PASSES_CONNECTIONS);
}

/**
 * true when a partition other than the one at BLOCK_FIRST blocks the message.
 * @param outward PASSES_* flags, any of which lets a message out of a partition
 * @param inward the flags that let a message in
 */
function crossesFurtherCut(c: u32, from: u32, to: u32, outward: u32, inward: u32): bool {
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) {
    const cut = furtherCut(c, index);
    if (liesBetween(c, cut, from, to) && (getU32(cut, CUT_PASSES) & (isInsideCut(c, cut, from) ? outward : inward)) == 0) return true;
  }
  return false;
}
export function furtherCut(c: u32, index: u32): u32 {
  return c + (FURTHER_CUT_WORDS << 2) + mul32(index, CUT_WORDS << 2);
}
/** true when the two nodes are on opposite sides of a partition. */
function liesBetween(c: u32, cut: u32, one: u32, other: u32): bool {
  const isInside = isInsideCut(c, cut, one);
  if (isInside == isInsideCut(c, cut, other)) return false;
  const outside = isInside ? other : one;
  return !isPartial(cut) || (outside >= getU32(cut, OTHERS_FIRST_ID) && outside < getU32(cut, OTHERS_END_ID));
}
function isPartial(cut: u32): bool {
  return getU32(cut, OTHERS_END_ID) != 0;
}
/** A partition of a role sets its ROLE_BIT in its nodes' words at OUTAGE_HITS_AT. Others use an id range. */
function isInsideCut(c: u32, cut: u32, node: u32): bool {
  if (getU32(cut, ROLE_BIT) != 0) return (getU32(getU32(c, OUTAGE_HITS_AT), node) & getU32(cut, ROLE_BIT)) != 0;
  return node >= getU32(cut, FIRST_ID) && node < getU32(cut, END_ID);
}

/** true when a partition separates the node from the others now. */
export function isCutOff(c: u32, node: u32): bool {
  if (node >= getU32(c, CUT_FIRST) && node < getU32(c, CUT_END)) return true;
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) {
    const cut = furtherCut(c, index);
    if ((getU32(cut, CUT_PASSES) & PASSES_CONNECTIONS) == 0 && !isPartial(cut) && isInsideCut(c, cut, node)) return true;
  }
  return false;
}

/** true while an id-based partition is active that makes isCut true for some pair of nodes. */
export function hasCutIds(c: u32): bool {
  if (getU32(c, CUT_FIRST) != getU32(c, CUT_END)) return true;
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) if (isPartial(furtherCut(c, index))) return true;
  return false;
}

/**
 * Number of ranges of ids that are cut off now, for rangeFirst and rangeEnd. Some may be empty or equal. Each further
 * partition has two: its own ids, and the second group of a partial one.
 */
export function cutRanges(c: u32): u32 {
  return 1 + (getU32(c, FURTHER_CUTS) << 1);
}
/** Range 0 is at CUT_FIRST. Odd ranges are a further cut's own ids, and even ranges its second group. */
export function rangeFirst(c: u32, range: u32): u32 {
  if (range == 0) return getU32(c, CUT_FIRST);
  return getU32(furtherCut(c, (range - 1) >>> 1), (range & 1) == 1 ? FIRST_ID : OTHERS_FIRST_ID);
}
export function rangeEnd(c: u32, range: u32): u32 {
  if (range == 0) return getU32(c, CUT_END);
  const cut = furtherCut(c, (range - 1) >>> 1);
  // A partition that lets connections through cuts nobody off, so its ranges are empty.
  if ((getU32(cut, CUT_PASSES) & PASSES_CONNECTIONS) != 0) return rangeFirst(c, range);
  return getU32(cut, (range & 1) == 1 ? END_ID : OTHERS_END_ID);
}

// A connection resends at later ticks, so it reads the table of all partitions that cut connections.

/** true when a partition drops the segments from one node to the other at this tick. */
export function isBlockedAt(c: u32, from: u32, to: u32, tick: u32): bool {
  for (let index: u32 = 0; index < getU32(c, ALL_CUTS); index++) {
    const cut = plannedCut(c, index);
    if (!isActiveAt(cut, tick) || !separates(c, cut, from, to)) continue;
    if ((getU32(cut, CUT_PASSES) & (isInsideCut(c, cut, from) ? PASSES_OUT : PASSES_IN)) == 0) return true;
  }
  return false;
}

/** The first tick from `tick` on at which no partition cuts either direction between two nodes. */
export function reachableFrom(c: u32, one: u32, other: u32, tick: u32): u32 {
  let earliest = tick;
  // The table is sorted by start tick (CUT_FROM), so one pass skips over all overlapping partitions.
  for (let index: u32 = 0; index < getU32(c, ALL_CUTS); index++) {
    const cut = plannedCut(c, index);
    if (isActiveAt(cut, earliest) && separates(c, cut, one, other)) earliest = getU32(cut, CUT_UNTIL);
  }
  return earliest;
}

/** Ticks of the longest partition that cuts either direction between two nodes at this tick; 0 when none does. */
export function longestCut(c: u32, one: u32, other: u32, tick: u32): u32 {
  let longest: u32 = 0;
  for (let index: u32 = 0; index < getU32(c, ALL_CUTS); index++) {
    const cut = plannedCut(c, index);
    const ticks = getU32(cut, CUT_UNTIL) - getU32(cut, CUT_FROM);
    if (ticks > longest && isActiveAt(cut, tick) && separates(c, cut, one, other)) longest = ticks;
  }
  return longest;
}

/** true when a partition between two nodes begins at a tick from `first` to `last`. */
export function beginsWithin(c: u32, one: u32, other: u32, first: u32, last: u32): bool {
  return firstCutWithin(c, one, other, first, last) != NO_TICK;
}
/** The tick at which the first such partition begins, or NO_TICK. */
export function firstCutWithin(c: u32, one: u32, other: u32, first: u32, last: u32): u32 {
  for (let index: u32 = 0; index < getU32(c, ALL_CUTS); index++) {
    const cut = plannedCut(c, index);
    const begins = getU32(cut, CUT_FROM);
    if (begins >= first && begins <= last && separates(c, cut, one, other)) return begins;
  }
  return NO_TICK;
}

function plannedCut(c: u32, index: u32): u32 {
  return getU32(c, ALL_CUTS_AT) + mul32(index, PLANNED_CUT_WORDS << 2);
}
function isActiveAt(cut: u32, tick: u32): bool {
  return tick >= getU32(cut, CUT_FROM) && tick < getU32(cut, CUT_UNTIL);
}
/** Like liesBetween, but false for a future partition of a role, whose nodes are not known before it begins. */
function separates(c: u32, cut: u32, one: u32, other: u32): bool {
  if (getU32(cut, ROLE_BIT) != 0 && getU32(cut, CUT_FROM) > getU32(c, TICK)) return false;
  return liesBetween(c, cut, one, other);
}
