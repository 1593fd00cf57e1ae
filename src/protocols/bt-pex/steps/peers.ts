/**
 * A peer's connection slots, and its candidates: the addresses that it has stored to dial later.
 *
 * Both are searched with the SIMD kernel `slotOf(address, length, word)`, which finds a word in any list of u32. It
 * returns the word's index, or `length` if the word is missing. The length must be a multiple of 4.
 */
import { slotOf } from "../../../../assembly/kernels/view-rows";
import { FIRST_KEY, SECOND_KEY, getU32, mixed } from "../../../../assembly/internal";
import { Node, Slot, c, now, seeded, settings, ticks } from "../model";

const RANK_STREAM: u32 = 0x71000000;
const CANDIDATE_STREAM: u32 = 0x80000000;
/** min_reconnect_time and max_failcount of libtorrent. */
const RECONNECT_MS: u32 = 60_000;
const FAILURES_MAX: u32 = 3;

// --- Slots
//
// A slot is free, or holds an unanswered dial (`isAwaited`), or holds a connection. Two lists are parallel to
// `node.slots`:
// - `node.linked[i]` is a copy of the slot's peer, for `slotOf`.
// - `node.weakness[i]` is a score that is highest for the connection to close first, and 0 without a connection.

/** The priority of a connection (BEP 40): a seeded hash of both ids, so that both ends compute the same rank. */
export function rankOf(node: Node, peer: Node): u32 {
  return mixed(getU32(c, FIRST_KEY) ^ RANK_STREAM, getU32(c, SECOND_KEY), Math.min(node, peer), Math.max(node, peer));
}
export function isConnected(slot: Slot): bool {
  return slot.peer != null && !slot.isAwaited;
}
export function freeSlotCount(node: Node): u32 {
  return settings.connections - node.connected - node.awaited;
}
/**
 * The index of a peer's slot, or at least `settings.connections` if it has none.
 * @param peer null finds a free slot
 */
function indexOf(node: Node, peer: Node | null): u32 {
  // In memory, a nullable node is its id plus 1, and null is 0. The cast makes null 2^32 - 1, so the sum wraps to 0.
  const storedPeer: u32 = (peer as u32) + 1;
  return slotOf(node.linked as u32, node.linked.length, storedPeer);
}
/** A slot is an address, so its index is its offset divided by the size of a slot. */
function indexOfSlot(node: Node, slot: Slot): u32 {
  return Math.floor((slot - node.slots[0]) / (node.slots[1] - node.slots[0]));
}
export function slotWith(node: Node, peer: Node): Slot | null {
  const index = indexOf(node, peer);
  return index < settings.connections ? node.slots[index] : null;
}
/** Gives a slot to a peer. A slot must be free. */
export function takeSlot(node: Node, peer: Node, isAwaited: bool, failures: u32 = 0): void {
  const index = indexOf(node, null);
  const slot = node.slots[index];
  node.linked[index] = peer;
  slot.peer = peer;
  slot.isAwaited = isAwaited;
  slot.made = now;
  slot.heard = now;
  slot.failures = failures;
  slot.accepted = 0;
  if (isAwaited) node.awaited++;
  else countConnection(node, index);
}
function countConnection(node: Node, index: u32): void {
  node.connected++;
  // The complement reverses the order: the lowest rank, or without ranking the oldest connection, scores highest.
  node.weakness[index] = ~(settings.ranking ? rankOf(node, node.linked[index]!) : now);
}
/** A dialled peer has answered. */
export function confirm(node: Node, slot: Slot): void {
  slot.isAwaited = false;
  slot.failures = 0;
  slot.made = now;
  slot.heard = now;
  node.awaited--;
  countConnection(node, indexOfSlot(node, slot));
}
/**
 * Frees a slot, and makes its peer a candidate that may be dialled again after a backoff. If the node's last peer
 * exchange report already included the connection, the peer joins `node.lost`, which the next report lists as dropped.
 */
export function freeSlot(node: Node, slot: Slot): void {
  const peer = slot.peer!;
  if (slot.isAwaited) node.awaited--;
  else node.connected--;
  if (!slot.isAwaited && slot.made <= node.reportedAt && node.lostCount < node.lost.length) {
    node.lost[node.lostCount] = peer;
    node.lostCount++;
  }
  startBackoff(node, peer, slot.failures);
  const index = indexOfSlot(node, slot);
  node.linked[index] = null;
  node.weakness[index] = 0;
  slot.peer = null;
  slot.isAwaited = false;
  slot.hasList = false;
}

// --- Candidates
//
// A candidate is "known" (ready to dial) or "resting" (backing off). `node.known` and `node.resting` count them:
//
//     node.candidates:  [ known ... | resting ... | unused ... ]
//
// `node.retries[i]` has the failed dials of candidate i, and the tick at which its backoff ends.

function findCandidate(node: Node, peer: Node): u32 | null {
  const used = node.known + node.resting;
  // The length is rounded up to a multiple of 4, so a match may lie among the unused entries. That does not count.
  const searchLength: u32 = (used + 3) & ~3;
  const index = slotOf(node.candidates as u32, searchLength, peer);
  return index < used ? index : null;
}
function setCandidate(node: Node, index: u32, peer: Node, failures: u32, dueAt: u32): void {
  node.candidates[index] = peer;
  node.retries[index].failures = failures;
  node.retries[index].dueAt = dueAt;
}
function moveCandidate(node: Node, to: u32, from: u32): void {
  setCandidate(node, to, node.candidates[from], node.retries[from].failures, node.retries[from].dueAt);
}
/** Makes a resting candidate a known one. */
function endBackoff(node: Node, index: u32): void {
  const peer = node.candidates[index];
  const failures = node.retries[index].failures;
  // Swaps it with the first resting candidate, then moves the boundary past it.
  moveCandidate(node, index, node.known);
  setCandidate(node, node.known, peer, failures, 0);
  node.known++;
  node.resting--;
}
export function removeCandidate(node: Node, index: u32): void {
  const last = node.known + node.resting - 1;
  if (index < node.known) {
    // The last known candidate fills the gap, and the last resting one fills the gap that this leaves.
    node.known--;
    moveCandidate(node, index, node.known);
    moveCandidate(node, node.known, last);
  } else {
    node.resting--;
    moveCandidate(node, index, last);
  }
}

/**
 * Adds an unconnected peer as a candidate, replacing a resting candidate if the list is full. If the tracker names an
 * existing candidate, one of its failures is forgiven.
 */
export function addCandidate(node: Node, peer: Node, isFromTracker: bool): void {
  if (peer == node || node.known == settings.candidates) return;
  const index = findCandidate(node, peer);
  if (index != null) {
    if (isFromTracker && node.retries[index].failures > 0) node.retries[index].failures--;
    return;
  }
  // The peer enters as the last resting candidate (overwriting it in a full list), and becomes known at once.
  if (node.known + node.resting < settings.candidates) node.resting++;
  const last = node.known + node.resting - 1;
  setCandidate(node, last, peer, 0, 0);
  endBackoff(node, last);
}
/** Starts a peer's backoff: one minute, plus one minute per failure. */
function startBackoff(node: Node, peer: Node, failures: u32): void {
  const index = findCandidate(node, peer);
  if (index != null) removeCandidate(node, index);
  if (node.known + node.resting == settings.candidates) return;
  setCandidate(node, node.known + node.resting, peer, failures, now + ticks((failures + 1) * RECONNECT_MS));
  node.resting++;
}
/** Ends the backoffs that are due. A candidate with FAILURES_MAX failures stays resting. */
export function wakeCandidates(node: Node): void {
  const end = node.known + node.resting;
  for (let i = node.known; i < end; i++) {
    if (node.retries[i].failures < FAILURES_MAX && now >= node.retries[i].dueAt) endBackoff(node, i);
  }
}
/**
 * The index of a random candidate that is ready to dial.
 * @param drawIndex distinguishes the draws within one tick
 */
export function pickCandidate(node: Node, drawIndex: u32): u32 {
  // `seeded.below` hashes its arguments. The key combines the tick (low bits) with the draw's index (high bits).
  const drawKey: u32 = now ^ (drawIndex << 25);
  return seeded.below(CANDIDATE_STREAM, drawKey, node, node.known);
}
