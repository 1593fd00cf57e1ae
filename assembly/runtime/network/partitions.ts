/**
 * Decides which messages a network partition drops, and which nodes it isolates.
 *
 * A partition separates the nodes inside it from all others. It is stored as a record with these words:
 *
 *     FIRST_ID, END_ID                 the id range of the nodes inside
 *     ROLE_BIT                         not 0 if the nodes inside are chosen by their role instead
 *     OTHERS_FIRST_ID, OTHERS_END_ID   if set, the partition is "partial": it separates them from this id range only
 *     CUT_PASSES                       flags for what still gets through: PASSES_OUT, PASSES_IN, PASSES_CONNECTIONS
 *
 * For speed, the context holds two id ranges directly. Each is empty, or that of the first active partition that:
 *
 *     BLOCK_FIRST, BLOCK_END           separates an id range from all others; its flags are in BLOCK_PASSES
 *     CUT_FIRST, CUT_END               does the same and also stops connections, so the nodes inside are "cut off"
 *
 * All active partitions but the one in BLOCK_FIRST are in a list of records, the "further" cuts.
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

/** true while any partition is active. */
export function isPartitioned(c: u32): bool {
  return getU32(c, BLOCK_END) != getU32(c, BLOCK_FIRST) || getU32(c, FURTHER_CUTS) != 0;
}

/** true when a partition drops this message now. */
export function isBlocked(c: u32, from: u32, to: u32, isOverConnection: bool): bool {
  const transportFlag: u32 = isOverConnection ? PASSES_CONNECTIONS : 0;
  const first = getU32(c, BLOCK_FIRST);
  const end = getU32(c, BLOCK_END);
  const isInside = from >= first && from < end;
  const crosses = isInside != (to >= first && to < end);
  // The message gets through if the partition has the flag of its transport or of its direction.
  if (crosses && (getU32(c, BLOCK_PASSES) & (transportFlag | (isInside ? PASSES_OUT : PASSES_IN))) == 0) return true;
  return getU32(c, FURTHER_CUTS) != 0 && crossesFurtherCut(c, from, to, transportFlag | PASSES_OUT, transportFlag | PASSES_IN);
}

/** true when two nodes cannot exchange messages now: a partition cuts at least one direction of all transports. */
export function isCut(c: u32, from: u32, to: u32): bool {
  const first = getU32(c, CUT_FIRST);
  const end = getU32(c, CUT_END);
  if ((from >= first && from < end) != (to >= first && to < end)) return true;
  // An exchange needs both directions, so PASSES_OUT or PASSES_IN does not help. Only PASSES_CONNECTIONS does.
  return getU32(c, FURTHER_CUTS) != 0 && crossesFurtherCut(c, from, to, PASSES_CONNECTIONS, PASSES_CONNECTIONS);
}

/**
 * true when a further cut lies between the nodes and blocks the message. A message from inside the cut gets through if
 * CUT_PASSES has any of `flagsThatLetOut`, and one from outside if it has any of `flagsThatLetIn`.
 */
function crossesFurtherCut(c: u32, from: u32, to: u32, flagsThatLetOut: u32, flagsThatLetIn: u32): bool {
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) {
    const cut = furtherCut(c, index);
    if (liesBetween(c, cut, from, to) && (getU32(cut, CUT_PASSES) & (isInsideCut(c, cut, from) ? flagsThatLetOut : flagsThatLetIn)) == 0) return true;
  }
  return false;
}
/** Address of a further cut's record. The list is inside the context, from the word FURTHER_CUT_WORDS on. */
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
/** OUTAGE_HITS_AT points to a bit mask for each node. A partition by role sets its ROLE_BIT for the nodes inside. */
function isInsideCut(c: u32, cut: u32, node: u32): bool {
  if (getU32(cut, ROLE_BIT) != 0) return (getU32(getU32(c, OUTAGE_HITS_AT), node) & getU32(cut, ROLE_BIT)) != 0;
  return node >= getU32(cut, FIRST_ID) && node < getU32(cut, END_ID);
}

/** true when the node is inside an active partition that stops connections and is not partial. */
export function isCutOff(c: u32, node: u32): bool {
  if (node >= getU32(c, CUT_FIRST) && node < getU32(c, CUT_END)) return true;
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) {
    const cut = furtherCut(c, index);
    if ((getU32(cut, CUT_PASSES) & PASSES_CONNECTIONS) == 0 && !isPartial(cut) && isInsideCut(c, cut, node)) return true;
  }
  return false;
}

/**
 * true while an id range is cut off from all other nodes, or any partial partition is active. The first case always
 * fills CUT_FIRST and CUT_END, so the further cuts are searched only for the second.
 */
export function hasCutIds(c: u32): bool {
  if (getU32(c, CUT_FIRST) != getU32(c, CUT_END)) return true;
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) if (isPartial(furtherCut(c, index))) return true;
  return false;
}

/**
 * The number of id ranges that are cut off now. rangeFirst and rangeEnd give the bounds of each. Some may be empty or
 * equal. After range 0, each further cut has an odd and an even range, so range r belongs to further cut (r - 1) / 2:
 *
 *     0      CUT_FIRST .. CUT_END
 *     1, 2   further cut 0: the ids inside it, and the other ids if it is partial
 *     3, 4   the same for further cut 1, and so on
 */
export function cutRanges(c: u32): u32 {
  return 1 + (getU32(c, FURTHER_CUTS) << 1);
}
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

// The functions below answer for any tick, because the resends of a connection are computed in advance. They read the
// table of "planned" cuts: all partitions of the trial that cut connections, whether active now or not. It has ALL_CUTS
// records, each with two more words: the partition lasts from the tick CUT_FROM until just before CUT_UNTIL.

/** true when a partition drops the segments from one node to the other at this tick. */
export function isBlockedAt(c: u32, from: u32, to: u32, tick: u32): bool {
  for (let index: u32 = 0; index < getU32(c, ALL_CUTS); index++) {
    const cut = plannedCut(c, index);
    if (!isActiveAt(cut, tick) || !separates(c, cut, from, to)) continue;
    if ((getU32(cut, CUT_PASSES) & (isInsideCut(c, cut, from) ? PASSES_OUT : PASSES_IN)) == 0) return true;
  }
  return false;
}

/** true when a partition has ended by this tick. */
export function hasCutEnded(c: u32, tick: u32): bool {
  for (let index: u32 = 0; index < getU32(c, ALL_CUTS); index++) if (getU32(plannedCut(c, index), CUT_UNTIL) <= tick) return true;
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
