/**
 * Decides which nodes are hostile, slow or listeners; these roles are fixed for a trial. Also measures how many hostile
 * and slow nodes are in the meshes of honest nodes. A node's mesh is the set of links over which it forwards messages.
 *
 * `count` holds running totals, and `cells` the figures of the current sample. `c` is the engine's context.
 */
import { isChosen, isHostile, itemAgeMs } from "../../../../assembly/internal";
import { Attack, Items, Node, c, cells, count, settings, ticks } from "../model";

/** Random stream that chooses the slow nodes. */
const SLOW: u32 = 0x736c6f77;

/** Whether the node is hostile: it publishes its own messages, and forwards no others. */
export function isWithholding(node: Node): bool {
  return isHostile(c, node, settings.hostile);
}
/** Whether the node is hostile and also grafts every peer, to fill the meshes of honest nodes. */
export function isEclipsing(node: Node): bool {
  return settings.attack == Attack.eclipse && isWithholding(node);
}
function isSlow(node: Node): bool {
  return settings.slow > 0 && isChosen(c, node, SLOW, settings.slow);
}
/** A listener only watches the network, and passes a message on without a check. */
export function isListener(node: Node): bool {
  return settings.listenerEvery > 0 && node % settings.listenerEvery == 0;
}
/** Returns `usual`, which is a target or limit of the mesh size. For a listener, `listenerMesh` replaces it if set. */
export function meshBound(node: Node, usual: u32): u32 {
  return settings.listenerMesh > 0 && isListener(node) ? settings.listenerMesh : usual;
}
/** The time that the node takes to validate a message. */
export function checkTicks(node: Node): u32 {
  if (isListener(node)) return 0;
  return ticks(isSlow(node) ? settings.checkMs + settings.slowMs : settings.checkMs);
}

/** Records the latency of new messages at an honest node, if the run has hostile nodes. */
export function countHonest(node: Node, items: Items): void {
  if (settings.hostile == 0 || isWithholding(node)) return;
  for (const item of items) {
    count.honestCopies++;
    count.honestMs += itemAgeMs(c, item);
  }
}
/** Counts the mesh links ("ends") of a live honest node, and those of them that lead to hostile or slow peers. */
export function measurePeers(node: Node): void {
  if (isWithholding(node) || !node.isUp) return;
  const isFast = !isSlow(node);
  let meshLinks = 0;
  let hostile = 0;
  for (const link of node.links) {
    if (!link.inMesh) continue;
    meshLinks++;
    if (isWithholding(link.peer)) hostile++;
    if (isFast && isSlow(link.peer)) cells.slowEnds++;
  }
  cells.honest++;
  cells.honestEnds += meshLinks;
  if (isFast) cells.fastEnds += meshLinks;
  cells.hostileEnds += hostile;
  if (meshLinks > 0 && hostile == meshLinks) cells.eclipsed++;
}
