/**
 * The ground truth for measuring stale reads and replicas: how many writes of a key each candidate has acknowledged.
 * Only that candidate writes its entry, but any shard may read it. A write becomes visible in the next tick, so shard
 * order does not matter. To avoid torn reads, an entry is one word: a tick stamp, the count before that tick, and the
 * current count. A candidate is one of the nodes that may coordinate writes to a range, and `place` names the range.
 */
import { Look, now, settings, shard, sizes, world } from "../model";
import { candidateOf, placeOf } from "./ranges";
import { CLOCK_MAX, countAt, knowsAll } from "./vector-clock";

/** An entry, high bits first: the tick modulo STAMPS (18 bits), the earlier count (7), the current count (7). */
const COUNT_BITS: u32 = 7;
const STAMP_SHIFT: u32 = 14;
const STAMPS: u32 = 0x40000;

function entryOf(tick: u32, before: u32, count: u32): u32 {
  return (tick << STAMP_SHIFT) | (before << COUNT_BITS) | count;
}
function isOfThisTick(entry: u32): bool {
  return entry >>> STAMP_SHIFT == now % STAMPS;
}
function countBeforeThisTick(entry: u32): u32 {
  return (isOfThisTick(entry) ? entry >>> COUNT_BITS : entry) & CLOCK_MAX;
}

export function acknowledge(place: u32, key: u32, candidate: u32, count: u32): void {
  const entries = world.acknowledged[place][key];
  entries[candidate] = entryOf(now, countBeforeThisTick(entries[candidate]), count);
}
/** A coordinator knows the number of its own acknowledged writes, even after it lost its state. */
export function ownCount(place: u32, key: u32, candidate: u32): u32 {
  return world.acknowledged[place][key][candidate] & CLOCK_MAX;
}

/** A clock with all acknowledged writes of a key. */
export function truthOf(place: u32, key: u32): u32 {
  const entries = world.acknowledged[place][key];
  let truth: u32 = 0;
  for (let candidate: u32 = 0; candidate < sizes.width; candidate++) truth |= countAt(candidate, countBeforeThisTick(entries[candidate]));
  return truth;
}
/** Whether the node has every acknowledged write of the range. */
export function isInSync(look: Look): bool {
  const replica = look.node.clocks[look.slot];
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
    for (let slot: u32 = 0; slot < sizes.slots; slot++) {
      const range = world.acknowledged[placeOf(node, slot)];
      for (let key: u32 = 0; key < settings.activeKeys; key++) {
        const entry = range[key][candidateOf(slot)];
        if (entry != 0 && !isOfThisTick(entry)) range[key][candidateOf(slot)] = entryOf(now - 1, entry & CLOCK_MAX, entry & CLOCK_MAX);
      }
    }
  }
}
