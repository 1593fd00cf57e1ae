/**
 * A peer's connection slots, and its list of dial candidates. A candidate is "known" (ready to dial) or "resting"
 * (backing off).
 */
import { slotOf } from "../../../../assembly/kernels/view-rows";
import { FIRST_KEY, SECOND_KEY, getU32, mixed } from "../../../../assembly/internal";
import { Node, Slot, c, now, seeded, settings, ticks } from "../model";

const RANK_STREAM: u32 = 0x71000000;
const CANDIDATE_STREAM: u32 = 0x80000000;
/** min_reconnect_time and max_failcount of libtorrent. */
const RECONNECT_MS: u32 = 60_000;
const FAILURES_MAX: u32 = 3;

// --- Slots. `linked` duplicates their peer ids, so that a kernel can compare four at a time. `weakness` holds the
// bitwise complement of each connection's rank (or start time, without ranking), and 0 for other slots.

/** BEP 40: both ends of a connection give it the same rank. */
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
 * The index of a peer's slot, or at least `settings.connections` if it has none. The kernel `slotOf` searches an array
 * for a word. `linked` stores each id plus 1, and null as 0.
 * @param peer null finds a free slot
 */
function indexOf(node: Node, peer: Node | null): u32 {
  return slotOf(node.linked as u32, node.linked.length, (peer as u32) + 1);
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
 * Frees a slot, and makes its peer a resting candidate. If the connection was already reported, the next report lists
 * it as dropped.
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

// --- Candidates. The `known` ones come first, then the `resting` ones. `retries` has the same order.

function findCandidate(node: Node, peer: Node): u32 | null {
  const used = node.known + node.resting;
  // The kernel compares four words at a time, so it may read up to three past the end.
  const index = slotOf(node.candidates as u32, (used + 3) & ~3, peer);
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
 * @param number distinguishes the draws within one tick
 */
export function pickCandidate(node: Node, number: u32): u32 {
  return seeded.below(CANDIDATE_STREAM, now ^ (number << 25), node, node.known);
}
