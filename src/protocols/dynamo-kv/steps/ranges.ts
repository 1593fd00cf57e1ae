/**
 * Which nodes store a key range, and how a replica merges writes. A range is named by its position ("place") on the
 * hash ring. The owners of the `sizes.width` places from there on are its "candidates". The first `sizes.homes`
 * candidates that are members of the cluster are its replicas ("homes"). The owners after the candidates are its
 * substitutes, which stand in for homes that do not answer.
 *
 * A node numbers its ranges by slots: one for each of its tokens and each position among the candidates.
 * Sets of candidates, and sets of joins and removals, are the bits of a number.
 */
import { trackedIndex } from "../../../../assembly/internal";
import { Clocks, Look, Node, c, countRedundant, settings, shard, sizes } from "../model";
import { placeAfter, placeBefore, ringOwner, ringPlace, ringRound, writeRing } from "./hash-ring";
import { liveVersions, mergeClocks } from "./vector-clock";

/** Purpose of the ring's random numbers. */
const RING_STREAM: u32 = 0xef000000;

export function buildRing(): void {
  writeRing(c, shard.ring, settings.tokens, sizes.width + sizes.substitutes, RING_STREAM);
}

export function contains(set: u32, element: u32): bool {
  return ((set >>> element) & 1) == 1;
}

/** A node's own position among the candidates of one of its ranges. */
export function candidateOf(slot: u32): u32 {
  return slot % sizes.width;
}
/** The place of a node's range. Slot = token * width + candidate; the range is `candidate` places before the token. */
export function placeOf(node: Node, slot: u32): u32 {
  return placeBefore(shard.ring, ringPlace(c, shard.ring, node, Math.floor(slot / sizes.width)), candidateOf(slot));
}
export function selectRange(look: Look, node: Node, slot: u32): void {
  look.node = node;
  look.slot = slot;
  look.place = placeOf(node, slot);
}

export function candidateNode(place: u32, candidate: u32): Node {
  return ringOwner(c, shard.ring, placeAfter(shard.ring, place, candidate)) as Node;
}
/** The slot of a range at one of its candidates. */
export function candidateSlot(place: u32, candidate: u32): u32 {
  return ringRound(c, placeAfter(shard.ring, place, candidate)) * sizes.width + candidate;
}

/**
 * A node is a member until its removal, or from its join on.
 * @param changes the known ones; removals come first
 */
function isMember(node: Node, changes: u32): bool {
  const change = trackedIndex(c, sizes.changes, node);
  // No join or removal concerns this node.
  if (change == sizes.changes) return true;
  return change < settings.removals ? !contains(changes, change) : contains(changes, change);
}
/** True for a node whose join is not among the known changes. */
export function hasNotJoined(node: Node, changes: u32): bool {
  return settings.joins > 0 && !isMember(node, changes) && trackedIndex(c, sizes.changes, node) >= settings.removals;
}

/** The candidates that are homes of a range, for a node that knows these changes. */
export function homesOf(place: u32, changes: u32): u32 {
  if (changes == 0 && settings.joins == 0) return (1 << sizes.homes) - 1;
  let homes: u32 = 0;
  let found: u32 = 0;
  for (let candidate: u32 = 0; candidate < sizes.width && found < sizes.homes; candidate++) {
    if (!isMember(candidateNode(place, candidate), changes)) continue;
    homes |= 1 << candidate;
    found++;
  }
  return homes;
}
export function isHome(look: Look, changes: u32): bool {
  return contains(homesOf(look.place, changes), candidateOf(look.slot));
}

// --- The keys of a range

/**
 * Merges a clock into a replica.
 * @returns whether the replica changed
 */
export function takeClock(replica: Clocks, key: u32, clock: u32): bool {
  const merged = mergeClocks(replica[key], clock);
  if (merged == replica[key]) return false;
  replica[key] = merged;
  return true;
}
/** Like takeClock, for a write that arrives. */
export function takeWrite(replica: Clocks, key: u32, clock: u32): void {
  if (!takeClock(replica, key, clock)) countRedundant();
}
/** @returns number of keys that changed */
export function takeClocks(replica: Clocks, clocks: Clocks): u32 {
  let changed: u32 = 0;
  for (let key: u32 = 0; key < clocks.length; key++) if (takeClock(replica, key, clocks[key])) changed++;
  return changed;
}

/** Bytes of the values of all live versions. */
export function valueBytes(clock: u32): u32 {
  return liveVersions(clock) * settings.valueBytes;
}
/** Like valueBytes without the first value, which is part of the fixed size of a write. */
export function siblingBytes(clock: u32): u32 {
  return (Math.max(liveVersions(clock), 1) - 1) * settings.valueBytes;
}
