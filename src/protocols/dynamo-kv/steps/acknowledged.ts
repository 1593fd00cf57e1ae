/**
 * A global record of the acknowledged writes, against which the measures detect stale reads and stale replicas.
 *
 * `world.acknowledged[place][key][candidate]` counts the writes of one key that one coordinator has acknowledged.
 * `place` identifies the key's range, and `candidate` numbers the `sizes.width` nodes that may coordinate its writes.
 *
 * Only the coordinator writes its entry, but other shards read it in parallel. So that their order does not matter,
 * readers use the count from before the current tick. An entry therefore holds two counts, in one word to be atomic:
 *
 *     | tick stamp of the last update (18 bits) | count before that tick (7 bits) | current count (7 bits) |
 */
import { Look, now, settings, shard, sizes, world } from "../model";
import { candidateOf, placeOf } from "./ranges";
import { CLOCK_MAX, countAt, knowsAll } from "./vector-clock";

/** The width of a count. CLOCK_MAX, the largest count, is also the mask for these bits. */
const COUNT_BITS: u32 = 7;
const STAMP_SHIFT: u32 = 14;
/** A stamp is the tick modulo this number, 2^18. */
const STAMPS: u32 = 0x40000;

/** The shift drops the high bits of `tick`, which leaves its stamp. */
function packEntry(tick: u32, before: u32, count: u32): u32 {
  return (tick << STAMP_SHIFT) | (before << COUNT_BITS) | count;
}
function isOfThisTick(entry: u32): bool {
  return entry >>> STAMP_SHIFT == now % STAMPS;
}
function countBeforeThisTick(entry: u32): u32 {
  return (isOfThisTick(entry) ? entry >>> COUNT_BITS : entry) & CLOCK_MAX;
}

/** Records that the candidate has now acknowledged `count` writes of the key in total. */
export function acknowledge(place: u32, key: u32, candidate: u32, count: u32): void {
  const entries = world.acknowledged[place][key];
  entries[candidate] = packEntry(now, countBeforeThisTick(entries[candidate]), count);
}
/** A coordinator knows the number of its own acknowledged writes, even after it lost its state. */
export function ownCount(place: u32, key: u32, candidate: u32): u32 {
  return world.acknowledged[place][key][candidate] & CLOCK_MAX;
}

/** A vector clock of all writes of a key acknowledged before this tick. `countAt` packs one counter of that clock. */
export function truthOf(place: u32, key: u32): u32 {
  const entries = world.acknowledged[place][key];
  let truth: u32 = 0;
  for (let candidate: u32 = 0; candidate < sizes.width; candidate++) truth |= countAt(candidate, countBeforeThisTick(entries[candidate]));
  return truth;
}
/** Whether `look.node` has every acknowledged write of the range `look.place`, which it stores at index `look.slot`. */
export function isInSync(look: Look): bool {
  const replica = look.node.clocks[look.slot];
  // `knowsAll` gives 0 if the first clock lacks a write of the second.
  for (let key: u32 = 0; key < replica.length; key++) if (knowsAll(replica[key], truthOf(look.place, key)) == 0) return false;
  return true;
}

/**
 * Tick stamps wrap around, so an old stamp could be mistaken for the current tick. To prevent that, each shard restamps
 * its nodes' old entries with the previous tick, twice per cycle.
 */
export function renewStamps(): void {
  if (now == 0 || now % (STAMPS >>> 1) != 0) return;
  for (const node of shard.nodes) {
    // A node has one slot for each range of which it is a candidate.
    for (let slot: u32 = 0; slot < sizes.slots; slot++) {
      const range = world.acknowledged[placeOf(node, slot)];
      for (let key: u32 = 0; key < settings.activeKeys; key++) {
        const entry = range[key][candidateOf(slot)];
        // The older count is read only in the tick of the stamp, which is over. So both get the current count.
        if (entry != 0 && !isOfThisTick(entry)) range[key][candidateOf(slot)] = packEntry(now - 1, entry & CLOCK_MAX, entry & CLOCK_MAX);
      }
    }
  }
}
