/**
 * To save memory, the SWIM models keep beliefs only about a sample of "tracked" nodes. Field names call them
 * "subjects", and `s` is an index into the sample. This is a simplification of the model, not part of SWIM.
 *
 * This file lets the tracked nodes represent all others. An untracked node is represented by a tracked one that shares
 * its fate: one hit by the same outage (a scheduled fault), or one on the same side of a partition.
 *
 * `c` is the address of the engine's context. Its words named …_AT hold the address of a table, or 0 if there is none.
 */
import {
  OUTAGES_NOW, OUTAGE_HITS_AT, TRACKED_WEIGHTS_AT, cutRanges, getF64, getU32, rangeEnd, rangeFirst, representedNodes, trackedNode,
  trackedIndex,
} from "../../../../assembly/internal";
import { Cap, Node, c, countOverflow, lowestBit, settings, shard, sizes } from "./swim.model";

export function nodeOfTracked(s: u32): Node {
  return trackedNode(c, settings.subjects, s) as Node;
}
export function trackedOfNode(node: Node): u32 | null {
  const s = trackedIndex(c, settings.subjects, node);
  return s < settings.subjects ? s : null;
}

export function hasOutages(): bool {
  return getU32(c, OUTAGE_HITS_AT) != 0;
}
/** A bit for each outage that hits a node, now or at another time. */
function outagesOf(node: Node): u32 {
  return hasOutages() ? getU32(getU32(c, OUTAGE_HITS_AT), node) : 0;
}
function isHitByOutage(s: u32): bool {
  return outagesOf(nodeOfTracked(s)) != 0;
}
/** Outages and partitions create news about many members at once. Other news comes one by one. */
export function hasNewsAtOnce(s: u32): bool {
  return shard.cutCount > 0 || isHitByOutage(s);
}

/** Notes the first tracked node of each outage, for `representativeOf`. A node belongs to the lowest-numbered of its outages. */
export function findRepresentatives(): void {
  for (let s = 0; s < settings.subjects; s++) {
    if (!isHitByOutage(s)) continue;
    const group = shard.groups[lowestBit(outagesOf(nodeOfTracked(s)))];
    if (group.firstSubject == null) group.firstSubject = s;
  }
}
/**
 * The weight for packet sizes: an update about tracked node `s` takes the space of this many updates. With the option
 * `backgroundLoad` off, updates about untracked nodes take no space.
 */
export function newsWeight(s: u32): f64 {
  return sizes.backgroundLoad == 1 ? representedNodes(c, settings.subjects, s) : 1.0;
}
/**
 * The weight for shares: how much tracked node `s` counts when estimating, say, the share of dead members. The mean is
 * 1. The engine supplies these weights, because the sample can over-represent nodes, such as those that will fail.
 */
export function memberWeight(s: u32): f64 {
  const weights = getU32(c, TRACKED_WEIGHTS_AT);
  return weights == 0 ? 1.0 : getF64(weights, s);
}

/**
 * Adds the "cuts" of the active partitions to `shard.cuts`. A cut is a range of ids that is separated from the rest.
 * Cuts are never removed, because the sides may still believe each other dead after the partition heals.
 */
export function notePartition(): void {
  for (let range = 0; range < cutRanges(c); range++) noteCut(rangeFirst(c, range), rangeEnd(c, range));
}
/** Appends a cut, unless it is empty or already listed, or the list is full. */
function noteCut(first: u32, end: u32): void {
  if (first == end) return;
  for (let i = 0; i < shard.cutCount; i++) if (shard.cuts[i].first == first && shard.cuts[i].end == end) return;
  if (shard.cutCount == shard.cuts.length) {
    if (shard.isFirst) countOverflow(Cap.cuts);
    return;
  }
  shard.cuts[shard.cutCount].first = first;
  shard.cuts[shard.cutCount].end = end;
  shard.cutCount++;
}
/** A mask with a bit for each cut that contains the node. Nodes with equal masks have never been separated. */
function sideOf(node: Node): u32 {
  let side = 0;
  for (let i = 0; i < shard.cutCount; i++) if (node >= shard.cuts[i].first && node < shard.cuts[i].end) side |= 1 << i;
  return side;
}

/** The tracked node that stands in for the untracked `peer` in `node`'s view, or null if the peer counts as alive. */
export function representativeOf(node: Node, peer: Node): u32 | null {
  // A peer that is in an outage now is represented by the first tracked node of that outage's group.
  const activeOutages = outagesOf(peer) & getU32(c, OUTAGES_NOW);
  if (activeOutages != 0) return shard.groups[lowestBit(activeOutages)].firstSubject;
  const side = sideOf(peer);
  if (side == sideOf(node)) return null;
  // Find a tracked node on the peer's side, preferably one that no outage hits. The search starts at an index that
  // depends on the peer's id, so that peers are spread over the representatives.
  let fallback: u32 | null = null;
  for (let i = 0; i < settings.subjects; i++) {
    const s = (peer + i) % settings.subjects;
    if (sideOf(nodeOfTracked(s)) != side) continue;
    if (!isHitByOutage(s)) return s;
    fallback = s;
  }
  return fallback;
}
