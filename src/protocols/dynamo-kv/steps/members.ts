/**
 * Membership changes. The operator removes and adds nodes, and random pairs of nodes exchange the changes they know. A
 * node that stops being a replica ("home") of a key range streams the range to its new home.
 * Changes are numbered, removals first, and `changes` is a bitmask of the known ones. `trackedNode` gives the node that
 * a change removes or adds.
 */
import { trackedNode } from "../../../../assembly/internal";
import { wireSize } from "../../shared/steps/wire-bytes";
import { Handover, Members, Node, c, count, nodes, now, popcount, settings, shard, sizes } from "../model";
import { candidateNode, candidateOf, candidateSlot, contains, hasNotJoined, homesOf, placeOf, takeClocks } from "./ranges";

/** A change in a message has a node, a version and a kind. */
const CHANGE_BYTES: u32 = 16;
/** The bytes that accompany each streamed value, for its key and version. */
const VERSION_BYTES: f64 = 32.0;

/** The operator informs one other node of each removal. */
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
  const known = node.changes;
  if ((changes & ~known) == 0) return;
  node.changes |= changes;
  node.notable = true;
  for (let slot: u32 = 0; slot < sizes.slots; slot++) {
    const place = placeOf(node, slot);
    const oldHomes = homesOf(place, known);
    const homes = homesOf(place, node.changes);
    if (oldHomes == homes) continue;
    count.treesRebuilt++;
    node.rebuildsUntil = now + sizes.rebuildTicks;
    if (contains(oldHomes & ~homes, candidateOf(slot))) handOver(node, slot, place, homes & ~oldHomes);
  }
}

/** Streams all keys of a range to its new homes. */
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
export function onHandover(node: Node, m: Handover): void {
  takeClocks(node.clocks[m.slot], m.clocks);
}
