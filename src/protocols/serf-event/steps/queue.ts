/**
 * A member's known events and broadcast queue (memberlist's queue.go). Packets prefer the events with the most
 * transmits left, then the newest. An event is dequeued after its last transmit.
 *
 * Each recent event has a slot in a ring. An entry of `node.cells` covers 32 slots, with one bit per slot in each word.
 * `held` marks the events that the member has. `transmits` counts the transmits left of each event, with one word for
 * each of the `sizes.digits` binary digits. An event is queued while its count is above 0. For example:
 *
 *     slot             2  1  0
 *     held             1  1  1
 *     transmits[1]     1  0  1
 *     transmits[0]     0  0  1
 *     transmits left   2  0  3
 *
 * `countingDown` returns the mask of the slots whose count is above 0, here 101.
 */
import { countingDown, decrement, equalTo, highestCount, setCountdown } from "../../shared/steps/countdown";
import { Node, count, popcount, scratch, shard, sizes } from "../model";

function bitOf(slot: u32): u32 {
  return 1 << (slot & 31);
}
export function holds(node: Node, slot: u32): bool {
  return (node.cells[slot >>> 5].held & bitOf(slot)) != 0;
}
export function hold(node: Node, slot: u32): void {
  node.cells[slot >>> 5].held |= bitOf(slot);
}
export function isQueued(node: Node, slot: u32): bool {
  return (countingDown(node.cells[slot >>> 5].transmits, sizes.digits) & bitOf(slot)) != 0;
}
/** The queue length. `mayHaveQueue` is stored apart from `depth`, so testing it spares idle members a cache miss. */
export function depthOf(node: Node): u32 {
  if (!node.mayHaveQueue) return 0;
  if (node.depth == 0) node.mayHaveQueue = false;
  return node.depth;
}

export function enqueue(node: Node, slot: u32): void {
  setCountdown(node.cells[slot >>> 5].transmits, sizes.digits, bitOf(slot), sizes.transmits);
  node.depth++;
  node.mayHaveQueue = true;
  count.queued++;
  shard.depthMax = Math.max(shard.depthMax, node.depth);
}
/** Forgets an event. */
export function release(node: Node, slot: u32): void {
  const cell = node.cells[slot >>> 5];
  if (isQueued(node, slot)) node.depth--;
  cell.held &= ~bitOf(slot);
  setCountdown(cell.transmits, sizes.digits, bitOf(slot), 0);
}

/** Puts up to `capacity` queued events into `scratch.packet`, a set of slots, and uses up one transmit of each. */
export function takePacket(node: Node, capacity: u32): void {
  const packet = scratch.packet.words;
  const allFit = node.depth <= capacity;
  for (let i = 0; i < sizes.cells; i++) packet[i] = allFit ? countingDown(node.cells[i].transmits, sizes.digits) : 0;
  if (!allFit) pickByPriority(node, capacity);
  let dequeued = 0;
  for (let i = 0; i < sizes.cells; i++) {
    if (packet[i] == 0) continue;
    const transmits = node.cells[i].transmits;
    decrement(transmits, sizes.digits, packet[i]);
    dequeued += popcount(packet[i] & ~countingDown(transmits, sizes.digits));
  }
  node.depth -= dequeued;
  count.queued -= dequeued;
}

/**
 * Fills `scratch.packet` when not all queued events fit. A tier is the events with the same number of transmits left.
 * Whole tiers are added, highest first; the mask `~packet[i]` excludes the events that are already picked.
 */
function pickByPriority(node: Node, capacity: u32): void {
  const packet = scratch.packet.words;
  const tier = scratch.tier;
  for (let free = capacity; free > 0; ) {
    let mostTransmits = 0;
    for (let i = 0; i < sizes.cells; i++) mostTransmits = Math.max(mostTransmits, highestCount(node.cells[i].transmits, sizes.digits, ~packet[i]));
    for (let i = 0; i < sizes.cells; i++) tier.words[i] = equalTo(node.cells[i].transmits, sizes.digits, mostTransmits, ~packet[i]);
    const size = tier.count();
    if (size > free) {
      pickNewest(free);
      return;
    }
    scratch.packet.addAll(tier);
    free -= size;
  }
}
/** Picks the `wanted` newest events of `scratch.tier`, which has more. */
function pickNewest(wanted: u32): void {
  let left = wanted;
  const newestEvent = shard.born - 1;
  for (let event = newestEvent; left > 0; event--) {
    const slot = event & (sizes.slots - 1);
    if (!scratch.tier.has(slot)) continue;
    scratch.packet.add(slot);
    left--;
  }
}
