/**
 * A node's HyParView views: active (open connections) and passive (backup peers). Each is an array of slots; a free
 * slot's peer is null.
 */
import { slotOf } from "../../../../assembly/kernels/view-rows";
import { isCut } from "../../../../assembly/internal";
import { freshBelow } from "../../shared/steps/keyed-random";
import { isAway } from "../../shared/steps/presence";
import { Node, Slot, View, c, settings } from "../model";

/** The base of this model's random streams; a `purpose` fills the low bits. */
const STREAM: u32 = 0x5a000000;
/** The purpose of the draw that picks the slot to overwrite in a full passive view. */
const REPLACED: u32 = 0;

/** A random number below `bound`. A node's draws within one tick differ only if `purpose` or `salt` differs. */
export function randomBelow(node: Node, purpose: u32, salt: u32, bound: u32): u32 {
  return freshBelow(node ^ ((salt + 1) * 0x9e3779b1), STREAM | purpose, bound);
}
/** Whether a connection to a node of any shard would work now. TCP reports when it does not. */
export function reaches(node: Node, peer: Node): bool {
  return !isAway(peer) && !isCut(c, node, peer);
}

/** @param peer null finds a free slot */
function findSlot(view: View, size: u32, peer: Node | null): Slot | null {
  for (let i = 0; i < size; i++) if (view[i].peer == peer) return view[i];
  return null;
}
function countPeers(view: View, size: u32): u32 {
  let peers = 0;
  for (let i = 0; i < size; i++) if (view[i].peer != null) peers++;
  return peers;
}
/**
 * Picks a random peer other than `except`.
 * @param others the number of such peers in the view
 */
function randomPeer(node: Node, view: View, others: u32, except: Node | null, purpose: u32, salt: u32): Node | null {
  if (others == 0) return null;
  let toSkip = randomBelow(node, purpose, salt, others);
  let i = 0;
  while (true) {
    const peer = view[i].peer;
    i++;
    if (peer == null || peer == except) continue;
    if (toSkip == 0) return peer;
    toSkip--;
  }
}

// --- The active view

export function activeSlot(node: Node, peer: Node | null): Slot | null {
  return findSlot(node.active as u32 as View, settings.active, peer);
}
export function connections(node: Node): u32 {
  return countPeers(node.active as u32 as View, settings.active);
}
export function randomActive(node: Node, except: Node | null, purpose: u32, salt: u32): Node | null {
  const excepted = except != null && activeSlot(node, except) != null ? 1 : 0;
  return randomPeer(node, node.active as u32 as View, connections(node) - excepted, except, purpose, salt);
}
/**
 * Adds a peer to the active view. A new link is eager (not lazy), so it starts out as part of the broadcast tree.
 * @returns false when the view is full
 */
export function connect(node: Node, peer: Node): bool {
  if (activeSlot(node, peer) != null) return true;
  const free = activeSlot(node, null);
  if (free == null) return false;
  free.peer = peer;
  forget(node, peer);
  return true;
}
export function disconnect(slot: Slot): void {
  slot.peer = null;
  slot.isLazy = false;
}

// --- The passive view

/**
 * Finds a peer's slot in the passive view. A passive slot never sets `isLazy`, so its word is just the peer's id plus 1
 * (0 for null). `slotOf` compares four words at a time, so the length is rounded up, and a match past the end of the
 * view is ignored.
 */
function passiveSlot(node: Node, peer: Node | null): Slot | null {
  const index = slotOf(node.passive as u32, (settings.passive + 3) & ~3, (peer as u32) + 1);
  return index < settings.passive ? node.passive[index] : null;
}
export function passiveCount(node: Node): u32 {
  return countPeers(node.passive as u32 as View, settings.passive);
}
export function randomPassive(node: Node, purpose: u32, salt: u32): Node | null {
  return randomPeer(node, node.passive as u32 as View, passiveCount(node), null, purpose, salt);
}
/** Adds a peer that is in neither view. In a full view it replaces a random one. */
export function remember(node: Node, peer: Node): void {
  if (peer == node || activeSlot(node, peer) != null || passiveSlot(node, peer) != null) return;
  const free = passiveSlot(node, null);
  const slot = free != null ? free : node.passive[randomBelow(node, REPLACED, peer, settings.passive)];
  slot.peer = peer;
}
export function forget(node: Node, peer: Node): void {
  const slot = passiveSlot(node, peer);
  if (slot != null) slot.peer = null;
}
