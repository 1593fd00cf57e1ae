/**
 * Models long partitions: memberlist declares the other side dead, so the two sides forget each other. A node
 * rediscovers a side when it receives a message from it, but contacts a forgotten side only to rejoin (dskit's
 * rejoin_interval). The engine describes a partition as a range of node ids that is cut off from the rest. A `Split` is
 * a node's record of one: the range, the turns that it has lasted, and whether the other side is forgotten.
 */
import { SEED, cutRanges, drawBelow, getU32, isDue, rangeEnd, rangeFirst } from "../../../../assembly/internal";
import { Node, Split, c, nodes, now, settings, sizes } from "../model";

/** Random streams: the phase of a node's rejoin timer, the member that it contacts, and that member's partition. */
const REJOIN_PHASE = 2;
const REJOIN = 0xfc110000;
const REJOIN_SPLIT = 0xfc120000;
/**
 * Timings of dskit's memberlist: the probe interval at the worst local health score, the minimum suspicion timeout with
 * up to 10 members, and how long dead members still receive gossip.
 */
const PROBE_MS = 40000.0;
const SUSPICION_MS = 20000.0;
const GOSSIP_TO_DEAD_MS = 30000.0;
const LN_10 = 2.302585092994046;

/** Tracks how long each partition has lasted. A node tracks at most 8 that are active or have left forgotten members. */
export function watchPartitions(node: Node): void {
  for (let range = 0; range < cutRanges(c); range++) addSplit(node, rangeFirst(c, range), rangeEnd(c, range));
  // Go backwards, because `removeSplit` moves the last split into the freed place.
  for (let index = node.splitCount; index > 0; index--) {
    const split = node.splits[index - 1];
    split.turns = isStillActive(split) ? split.turns + 1 : 0;
    if (1.0 * split.turns * settings.gossipInterval > forgetMs(split.end - split.first)) split.isForgotten = true;
    if (split.turns == 0 && !split.isForgotten) removeSplit(node, split);
  }
}
function addSplit(node: Node, first: u32, end: u32): void {
  if (first == end || end - first == nodes.length || node.splitCount == node.splits.length) return;
  for (let index = 0; index < node.splitCount; index++) {
    if (node.splits[index].first == first && node.splits[index].end == end) return;
  }
  const split = node.splits[node.splitCount];
  split.first = first;
  split.end = end;
  node.splitCount++;
}
function removeSplit(node: Node, split: Split): void {
  node.splitCount--;
  split.copy(node.splits[node.splitCount]);
  node.splits[node.splitCount].clear();
}
function isStillActive(split: Split): bool {
  for (let range = 0; range < cutRanges(c); range++) {
    if (rangeFirst(c, range) == split.first && rangeEnd(c, range) == split.end) return true;
  }
  return false;
}
/**
 * The time until the smaller side has declared all others dead, and sends them no more gossip. Fitted to swim-lifeguard; see
 * the README.
 */
function forgetMs(rangeSize: u32): f64 {
  const side = Math.min(rangeSize, nodes.length - rangeSize);
  const suspicionMs = SUSPICION_MS * Math.max(Math.log(nodes.length) / LN_10, 1.0);
  // With 2 or 3 members, the fit has a constant 15 s for the probes.
  if (nodes.length < 4) return 15000.0 + suspicionMs + GOSSIP_TO_DEAD_MS;
  const probesMs = (PROBE_MS * (nodes.length - side)) / side;
  // A lone node gets no confirmations, so its suspicions last six times as long. Several nodes probe some members twice.
  return GOSSIP_TO_DEAD_MS + (side == 1 ? probesMs + 6.0 * suspicionMs : 1.4 * probesMs + suspicionMs);
}

export function hasForgotten(node: Node, peer: Node): bool {
  for (let index = 0; index < node.splitCount; index++) {
    if (separates(node.splits[index], node, peer)) return true;
  }
  return false;
}
/** Whether the two are on opposite sides of a split whose sides have forgotten each other. */
function separates(split: Split, node: Node, peer: Node): bool {
  return split.isForgotten && isInside(split, node) != isInside(split, peer);
}
function isInside(split: Split, member: Node): bool {
  return member >= split.first && member < split.end;
}
export function rediscover(node: Node, sender: Node): void {
  for (let index = 0; index < node.splitCount; index++) {
    const split = node.splits[index];
    if (separates(split, node, sender)) split.isForgotten = false;
  }
}

/** Returns a random member of a forgotten side once per rejoin interval, and null at all other times. */
export function memberToRejoin(node: Node): Node | null {
  if (node.splitCount == 0 || !isDue(c, node, sizes.rejoinPeriods, REJOIN_PHASE)) return null;
  const start = drawBelow(getU32(c, SEED), REJOIN_SPLIT, now, node, node.splitCount);
  for (let step = 0; step < node.splitCount; step++) {
    const split = node.splits[(start + step) % node.splitCount];
    if (!split.isForgotten) continue;
    // The other side is `others` ids from `first`. Seen from inside the range, it wraps around the last id.
    const inside = split.end - split.first;
    const first = isInside(split, node) ? split.end : split.first;
    const others = isInside(split, node) ? nodes.length - inside : inside;
    return nodes[(first + drawBelow(getU32(c, SEED), REJOIN, now, node, others)) % nodes.length];
  }
  return null;
}
