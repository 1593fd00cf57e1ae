/**
 * Membership changes. The operator removes and adds nodes, and random pairs of nodes exchange the changes they know. A
 * node that stops being a replica ("home") of a key range streams the range to its new home.
 *
 * A trial has `sizes.changes` changes, numbered from 0 with the removals first. `node.changes` is a bitmask of those
 * that the node knows. `trackedNode` gives the node that a change removes or adds.
 */
import { trackedNode } from "../../../../assembly/internal";
import { wireSize } from "../../shared/steps/wire-bytes";
import { Cap, Handover, Members, Node, c, count, countOverflow, nodes, now, popcount, settings, shard, sizes } from "../model";
import { candidateNode, candidateOf, candidateSlot, contains, hasNotJoined, homesOf, placeOf, takeClocks } from "./ranges";

/** A change in a message has a node, a version and a kind. */
const CHANGE_BYTES: u32 = 16;
/** The bytes that accompany each streamed value, for its key and version. */
const VERSION_BYTES: f64 = 32.0;

/** The operator reports each removal to one node only: the one with the next id after the removed node. */
export function removeNodes(): void {
  for (let change: u32 = 0; change < settings.removals; change++) {
    const node = nodes[(trackedNode(c, sizes.changes, change) + 1) % nodes.length];
    if (shard.has(node)) learnChanges(node, 1 << change);
  }
}
/** At first only the joining node knows of its join. */
export function joinNodes(): void {
  for (let change = settings.removals; change < sizes.changes; change++) {
    const node = nodes[trackedNode(c, sizes.changes, change)];
    if (shard.has(node)) learnChanges(node, 1 << change);
  }
}

/** Nodes gossip even when nothing has changed. A removed node still takes part. A node that has not joined yet does not. */
export function gossipMembers(node: Node): void {
  const changes = node.changes;
  if (hasNotJoined(node, changes)) return;
  for (const peer of node.choosePeers()) {
    if (!hasNotJoined(peer, changes)) node.send.members(peer, { changes }, { bytes: popcount(changes) * CHANGE_BYTES });
  }
}
export function onMembers(node: Node, m: Members): void {
  learnChanges(node, m.changes);
  m.reply.membersBack({ changes: node.changes }, { bytes: popcount(node.changes) * CHANGE_BYTES });
}
export function onMembersBack(node: Node, m: Members): void {
  learnChanges(node, m.changes);
}

/**
 * Adds changes to those that the node knows. If a range gets other homes, the node must rebuild its Merkle trees before
 * it can compare them. If the node itself is no longer a home, it hands the range over.
 */
function learnChanges(node: Node, changes: u32): void {
  const oldChanges = node.changes;
  if ((changes & ~oldChanges) == 0) return;
  node.changes |= changes;
  node.notable = true;
  // The node has a slot for each range that it may have to store. `place` is the range's position on the hash ring.
  for (let slot: u32 = 0; slot < sizes.slots; slot++) {
    const place = placeOf(node, slot);
    // The nodes that may store a range are its "candidates", numbered from 0. Its homes are a bitmask of candidates.
    const oldHomes = homesOf(place, oldChanges);
    const homes = homesOf(place, node.changes);
    if (oldHomes == homes) continue;
    // A real ring would go on to further nodes, as long as it has enough members.
    const lacksHome = Math.min(popcount(oldHomes), popcount(homes)) < sizes.homes;
    if (lacksHome && nodes.length >= sizes.homes + sizes.changes) countOverflow(Cap.candidates);
    count.treesRebuilt++;
    node.rebuildsUntil = now + sizes.rebuildTicks;
    const isNoLongerHome = contains(oldHomes & ~homes, candidateOf(slot));
    if (isNoLongerHome) handOver(node, slot, place, homes & ~oldHomes);
  }
}

/**
 * Streams all keys of a range to its new homes. One large, delayed message stands for each stream, and the keys' vector
 * clocks stand for their values.
 */
function handOver(node: Node, slot: u32, place: u32, newHomes: u32): void {
  const bytes = settings.keysPerRange * (settings.valueBytes + VERSION_BYTES);
  for (let candidate: u32 = 0; candidate < sizes.width; candidate++) {
    if (!contains(newHomes, candidate)) continue;
    node.send.handover(
      candidateNode(place, candidate),
      { slot: candidateSlot(place, candidate), clocks: node.clocks[slot] },
      { bytes: wireSize(c, bytes), after: sizes.handoverTicks },
    );
    count.movedRanges++;
  }
}
/** The new home merges the streamed keys into its own replica. */
export function onHandover(node: Node, m: Handover): void {
  takeClocks(node.clocks[m.slot], m.clocks);
}
