/**
 * A node's HyParView views: active (open connections) and passive (backup peers). Each is an array of slots; a free
 * slot's peer is null. `settings.active` and `settings.passive` are the lengths of the arrays.
 *
 * In steps an array is just its address. `node.active as u32 as View` drops the length from its type, so that one
 * function can serve both views.
 */
import { slotOf } from "../../../../assembly/kernels/view-rows";
import { BREAK_TICKS, getU32, isBlockedAt, isCut } from "../../../../assembly/internal";
import { freshBelow } from "../../shared/steps/keyed-random";
import { isAway } from "../../shared/steps/presence";
import { Node, Slot, View, c, now, settings } from "../model";

/** The base of this model's random streams; a `purpose` fills the low bits. */
const STREAM: u32 = 0x5a000000;
/** The purpose of the draw that picks the slot to overwrite in a full passive view. */
const REPLACED: u32 = 0;

/** A random number below `bound`. A node's draws within one tick differ only if `purpose` or `salt` differs. */
export function randomBelow(node: Node, purpose: u32, salt: u32, bound: u32): u32 {
  // `freshBelow` hashes its arguments with the tick. The odd multiplier spreads the salt over all bits of the node id.
  return freshBelow(node ^ ((salt + 1) * 0x9e3779b1), STREAM | purpose, bound);
}
/** Whether the peer is up, and no partition cuts it off. A real node would learn this from its TCP connection. */
export function reaches(node: Node, peer: Node): bool {
  return !isAway(peer) && !isCut(c, node, peer);
}
/** Whether an open connection has broken. It outlasts a partition that ends before its timeout, and holds its messages. */
export function isBroken(node: Node, peer: Node): bool {
  return isAway(peer) || (isCut(c, node, peer) && isBlockedAt(c, node, peer, now + getU32(c, BREAK_TICKS)));
}

/** Returns the slot that holds `peer`, or null if none does. With `peer` null it finds a free slot. */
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
 * @param candidates the number of such peers in the view
 */
function randomPeer(node: Node, view: View, candidates: u32, except: Node | null, purpose: u32, salt: u32): Node | null {
  if (candidates == 0) return null;
  let toSkip = randomBelow(node, purpose, salt, candidates);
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
  const exceptedCount = except != null && activeSlot(node, except) != null ? 1 : 0;
  return randomPeer(node, node.active as u32 as View, connections(node) - exceptedCount, except, purpose, salt);
}
/**
 * Moves a peer to the active view. A free slot has `isLazy` false, which makes the new link part of the broadcast tree.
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

/** Like `findSlot` for the passive view, but faster: `slotOf` searches the view's memory four words at a time. */
function passiveSlot(node: Node, peer: Node | null): Slot | null {
  const lengthRoundedUpToFour: u32 = (settings.passive + 3) & ~3;
  // A passive slot is one word that holds the peer's id plus 1, or 0 if it is free. As a u32, null + 1 wraps to 0.
  const wantedWord: u32 = (peer as u32) + 1;
  const index = slotOf(node.passive as u32, lengthRoundedUpToFour, wantedWord);
  // A larger index means no match, or a match in the words past the end of the view.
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
