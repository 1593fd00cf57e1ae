/**
 * Computes a lazy bucket on demand by filling it with random nodes from its id range. Each contact is checked once per
 * refreshMs, and replaced only if it is down.
 * A "rank" is an index into `world.order`, the nodes sorted by id. So a bucket's id range is `size` ranks from `first`.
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
const CONTACT_STREAM: u32 = 0x62000000;
const RANK_STREAM: u32 = 0x72000000;
const CHECK_STREAM: u32 = 0x63000000;

/**
 * Writes the contacts to scratch.bucket.
 * @param id of the node
 * @returns how many there are
 */
export function computeBucket(node: Node, id: u32, bucket: u32): u32 {
  const capacity = endPlace(bucket) - firstPlace(bucket);
  const first = firstRank(id, bucket);
  const size = endRank(id, bucket) - first;
  if (size <= capacity * FULL_SCAN_FACTOR) return fillFromSmallRange(node, bucket, first, size, capacity);
  let count = 0;
  for (let place = 0; place < capacity; place++) {
    const contact = pickFromLargeRange(node, bucket, first, size, capacity, place);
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
    // A node that is down stays a contact if it was up at the last check. One that is up counts at once, because a new
    // node asks its neighbours first.
    if (contact == node || (mayBeDown && !isUpAt(contact, now) && !isUpAt(contact, lastCheckTick))) continue;
    if (size <= capacity) {
      list[count] = contact;
      count++;
      continue;
    }
    // An insertion sort that keeps the `capacity` lowest preference values.
    const preference = fixedWord(contact, node ^ RANK_STREAM);
    if (count == capacity && preference >= preferences[capacity - 1]) continue;
    let place = Math.min(count, capacity - 1);
    for (; place > 0 && preferences[place - 1] > preference; place--) {
      preferences[place] = preferences[place - 1];
      list[place] = list[place - 1];
    }
    preferences[place] = preference;
    list[place] = contact;
    if (count < capacity) count++;
  }
  return count;
}

/** Picks the contact for one slot of a bucket with a large range. Slots draw from disjoint ranks, so they never collide. */
function pickFromLargeRange(node: Node, bucket: u32, first: u32, size: u32, capacity: u32, place: u32): Node | null {
  const purpose = CONTACT_STREAM | (bucket << 18) | place;
  const offset = ((fixedWord(node, RANK_STREAM | bucket) % capacity) + place) % capacity;
  // This slot draws from the ranks first + offset, first + offset + capacity, and so on.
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
/** A node of the ranks first, first + step, … that was up at a tick. */
function pickLiveNode(node: Node, purpose: u32, first: u32, choices: u32, step: u32, tick: u32): Node | null {
  // The odd multipliers hash the tick and the attempt into the keys.
  const key = getU32(c, FIRST_KEY) ^ (tick * 0x9e3779b1);
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const picked = mixedBelow(key, getU32(c, SECOND_KEY) ^ (attempt * 0x85ebca6b), node, purpose, choices);
    const contact = world.order[first + picked * step];
    if (!isMortal() || isUpAt(contact, tick)) return contact;
  }
  return null;
}
/** The first check between `since` and now that found a contact down. */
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
/** Ticks from `tick` until the node next checks the bucket. Each bucket has its own phase. */
function ticksToCheck(node: Node, bucket: u32, tick: u32): u32 {
  const every = sizes.refreshTicks;
  return every - 1 - ((tick + fixedBelow(node, CHECK_STREAM | bucket, every)) % every);
}
/** The tick at which the node last checked the bucket; 0 before its first check. */
function lastCheck(node: Node, bucket: u32): u32 {
  const next = now + ticksToCheck(node, bucket, now);
  if (next == now) return now;
  return next < sizes.refreshTicks ? 0 : next - sizes.refreshTicks;
}
