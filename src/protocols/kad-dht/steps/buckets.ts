/**
 * Computes a bucket of a Kademlia routing table on demand, so that tables need no memory. A bucket holds up to
 * `capacity` contacts from one range of ids. They are chosen at random, but by hashing (`fixedWord`, `fixedBelow`), so
 * every call makes the same choices. The node is assumed to check the bucket once per refreshMs, and to replace the
 * contacts that are down then.
 *
 * A "rank" is an index into `world.order`, the nodes sorted by id. So a bucket's id range is `size` ranks from `first`.
 * A "slot" is the position of a contact in its bucket, and a "place" is its position in the whole table.
 */
import { FIRST_KEY, SECOND_KEY, getU32, mixedBelow } from "../../../../assembly/internal";
import { fixedBelow, fixedWord } from "../../shared/steps/keyed-random";
import { Node, c, now, scratch, sizes, world } from "../model";
import { endRank, firstRank } from "./ids";
import { isMortal, isUpAt, nextDownTick } from "./presence";
import { endPlace, firstPlace } from "./shape";

/** An id range with up to this many times a bucket's capacity is scanned in full. Larger ranges are sampled. */
const FULL_SCAN_FACTOR: u32 = 4;
/** Attempts to pick a node that is up. */
const TRIES: u32 = 16;
/** Random streams: the contact of a slot, a node's own order of the candidates, and the time of its checks. */
const CONTACT_STREAM: u32 = 0x62000000;
const ORDER_STREAM: u32 = 0x72000000;
const CHECK_STREAM: u32 = 0x63000000;

/**
 * Writes the contacts of one of the node's buckets to `scratch.bucket`.
 * @param id the node's Kademlia id
 * @returns the number of contacts
 */
export function computeBucket(node: Node, id: u32, bucket: u32): u32 {
  const capacity = endPlace(bucket) - firstPlace(bucket);
  const first = firstRank(id, bucket);
  const size = endRank(id, bucket) - first;
  if (size <= capacity * FULL_SCAN_FACTOR) return fillFromSmallRange(node, bucket, first, size, capacity);
  let count = 0;
  for (let slot = 0; slot < capacity; slot++) {
    const contact = pickFromLargeRange(node, bucket, first, size, capacity, slot);
    if (contact == null || contact == node) continue;
    scratch.bucket[count] = contact;
    count++;
  }
  return count;
}

/** Fills a bucket from a small id range. If not all fit, the node keeps the first in its own fixed random order. */
function fillFromSmallRange(node: Node, bucket: u32, first: u32, size: u32, capacity: u32): u32 {
  const list = scratch.bucket;
  const preferences = scratch.preferences;
  const mayBeDown = isMortal();
  const lastCheckTick = mayBeDown ? lastCheck(node, bucket) : 0;
  let count = 0;
  for (let rank = first; rank < first + size; rank++) {
    const contact = world.order[rank];
    // Skip the node itself, and any node that is down both now and at the last check. So a failure is noticed only at a
    // check, but a join at once, because a joining node introduces itself to the nodes with nearby ids.
    if (contact == node || (mayBeDown && !isUpAt(contact, now) && !isUpAt(contact, lastCheckTick))) continue;
    if (size <= capacity) {
      list[count] = contact;
      count++;
      continue;
    }
    // An insertion sort that keeps the `capacity` lowest preference values.
    const preference = fixedWord(contact, node ^ ORDER_STREAM);
    if (count == capacity && preference >= preferences[capacity - 1]) continue;
    let slot = Math.min(count, capacity - 1);
    for (; slot > 0 && preferences[slot - 1] > preference; slot--) {
      preferences[slot] = preferences[slot - 1];
      list[slot] = list[slot - 1];
    }
    preferences[slot] = preference;
    list[slot] = contact;
    if (count < capacity) count++;
  }
  return count;
}

/**
 * Picks the contact for one slot of a bucket with a large range. The ranks are dealt out to the slots in turn, so two
 * slots never pick the same node. With a capacity of 3 and a range of 14 ranks, counted from `first`:
 *
 *     offset 0: ranks 0, 3, 6, 9, 12    offset 1: ranks 1, 4, 7, 10, 13    offset 2: ranks 2, 5, 8, 11
 */
function pickFromLargeRange(node: Node, bucket: u32, first: u32, size: u32, capacity: u32, slot: u32): Node | null {
  const purpose = CONTACT_STREAM | (bucket << 18) | slot;
  const offsetOfFirstSlot = fixedWord(node, ORDER_STREAM | bucket) % capacity;
  const offset = (offsetOfFirstSlot + slot) % capacity;
  // The number of this slot's ranks: (size - offset) / capacity, rounded up.
  const choices = Math.floor((size - offset + capacity - 1) / capacity);
  // Replay the slot's history: each check that finds the contact down picks a new one.
  let since = 0;
  while (true) {
    const contact = pickLiveNode(node, purpose, first + offset, choices, capacity, since);
    if (contact == null || !isMortal()) return contact;
    const failedCheckTick = firstFailedCheck(node, bucket, contact, since);
    if (failedCheckTick == null) return contact;
    since = failedCheckTick;
  }
}
/** Picks a node that was up at `tick` from the `choices` ranks first, first + step, …; null if it finds none. */
function pickLiveNode(node: Node, purpose: u32, first: u32, choices: u32, step: u32, tick: u32): Node | null {
  // Each pick is a hash of (trial, tick, attempt, node, purpose) to a number below `choices`. `mixedBelow` has no
  // arguments for the tick and the attempt, so they are XORed into the trial's two random keys, which are in the
  // worker's context `c`. Multiplying by a large odd constant first spreads them over all 32 bits.
  const firstKey = getU32(c, FIRST_KEY) ^ (tick * 0x9e3779b1);
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const picked = mixedBelow(firstKey, getU32(c, SECOND_KEY) ^ (attempt * 0x85ebca6b), node, purpose, choices);
    const contact = world.order[first + picked * step];
    if (!isMortal() || isUpAt(contact, tick)) return contact;
  }
  return null;
}
/** The tick of the first check between `since` and now that found the contact down, or null if none did. */
function firstFailedCheck(node: Node, bucket: u32, contact: Node, since: u32): u32 | null {
  let tick = since;
  while (true) {
    const downTick = nextDownTick(contact, tick);
    if (downTick > now) return null;
    tick = downTick + ticksToCheck(node, bucket, downTick);
    if (tick > now) return null;
    if (!isUpAt(contact, tick)) return tick;
  }
}
/** Ticks from `tick` until the node next checks the bucket; 0 if it does so in that tick. */
function ticksToCheck(node: Node, bucket: u32, tick: u32): u32 {
  const every = sizes.refreshTicks;
  // The check is in the last tick of a cycle of `every` ticks. Each bucket's cycle is shifted by a random phase.
  const phase = fixedBelow(node, CHECK_STREAM | bucket, every);
  const tickInCycle = (tick + phase) % every;
  return every - 1 - tickInCycle;
}
/** The tick at which the node last checked the bucket; 0 before its first check. */
function lastCheck(node: Node, bucket: u32): u32 {
  const next = now + ticksToCheck(node, bucket, now);
  if (next == now) return now;
  return next < sizes.refreshTicks ? 0 : next - sizes.refreshTicks;
}
