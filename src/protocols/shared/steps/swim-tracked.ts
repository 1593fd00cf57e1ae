/**
 * Maps untracked members to the tracked members that represent them: one hit by the same outage, or one on the same
 * side of a partition. This is a simplification of the model, not part of SWIM.
 * Nodes keep beliefs only about the tracked members ("subjects"), and `s` is an index among them. A "cut" is the range
 * of ids that a partition separates from the rest.
 */
import {
  OUTAGES_NOW, OUTAGE_HITS_AT, TRACKED_WEIGHTS_AT, cutRanges, getF64, getU32, rangeEnd, rangeFirst, trackedNode, trackedIndex,
} from "../../../../assembly/internal";
import { Node, c, lowestBit, nodes, settings, shard, sizes } from "./swim.model";

/** The group of the nodes that no outage hits. Group i has the nodes whose first outage is i. */
const UNHIT = 32;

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
function groupOf(node: Node): u32 {
  const outages = outagesOf(node);
  return outages == 0 ? UNHIT : lowestBit(outages);
}
export function isHitByOutage(s: u32): bool {
  return outagesOf(nodeOfTracked(s)) != 0;
}

/** Sets each group's weight: its nodes per tracked node, or 1 without `backgroundLoad`. */
export function weighTracked(): void {
  if (!hasOutages()) shard.groups[UNHIT].members = nodes.length;
  else for (const node of nodes) shard.groups[groupOf(node)].members++;
  for (let s = 0; s < settings.subjects; s++) {
    const group = shard.groups[groupOf(nodeOfTracked(s))];
    if (group.subjects == 0) group.firstSubject = s;
    group.subjects++;
  }
  for (const group of shard.groups) {
    group.weight = group.subjects > 0 && sizes.backgroundLoad == 1 ? group.members / group.subjects : 1.0;
  }
}
/** How many members an update about tracked node `s` stands for in a packet. */
export function newsWeight(s: u32): f64 {
  return shard.groups[groupOf(nodeOfTracked(s))].weight;
}
/** The members that tracked node `s` represents, as a multiple of the mean. */
export function memberWeight(s: u32): f64 {
  const weights = getU32(c, TRACKED_WEIGHTS_AT);
  return weights == 0 ? 1.0 : getF64(weights, s);
}

/** Records the active partitions, because their sides may stay separated after they heal. */
export function notePartition(): void {
  for (let range = 0; range < cutRanges(c); range++) noteRange(rangeFirst(c, range), rangeEnd(c, range));
}
function noteRange(first: u32, end: u32): void {
  if (first == end || shard.cutCount == shard.cuts.length) return;
  for (let i = 0; i < shard.cutCount; i++) if (shard.cuts[i].first == first && shard.cuts[i].end == end) return;
  shard.cuts[shard.cutCount].first = first;
  shard.cuts[shard.cutCount].end = end;
  shard.cutCount++;
}
/** A bit for each partition so far that has cut the node off. */
function sideOf(node: Node): u32 {
  let side = 0;
  for (let i = 0; i < shard.cutCount; i++) if (node >= shard.cuts[i].first && node < shard.cuts[i].end) side |= 1 << i;
  return side;
}

/** The tracked node that stands in for the untracked `peer` in `node`'s view, or null if the peer counts as alive. */
export function representativeOf(node: Node, peer: Node): u32 | null {
  const outages = outagesOf(peer) & getU32(c, OUTAGES_NOW);
  if (outages != 0) return shard.groups[lowestBit(outages)].firstSubject;
  const side = sideOf(peer);
  if (side == sideOf(node)) return null;
  // Find a tracked node on the peer's side, preferably one that no outage hits.
  let found: u32 | null = null;
  for (let i = 0; i < settings.subjects; i++) {
    const s = (peer + i) % settings.subjects;
    if (sideOf(nodeOfTracked(s)) != side) continue;
    if (!isHitByOutage(s)) return s;
    found = s;
  }
  return found;
}
