/**
 * How connections begin and end.
 * - Once a second a peer with free slots dials some candidates, and gives up those that have not answered in time.
 * - A newcomer makes its first 30 dials at once.
 * - A full peer accepts a caller only in place of a connection with a lower rank, a hash of both ends (BEP 40).
 *
 * A slot holds a connection, or a dial that is still unanswered (`isAwaited`; `node.awaited` counts these).
 * Candidates are the addresses that a peer has stored for later dials. `node.known` counts those that it may dial now.
 */
import { noteValue } from "../../../../assembly/internal";
import { msOf } from "../../shared/steps/milliseconds";
import { Message, Node, Slot, c, count, now, settings, ticks } from "../model";
import {
  confirm, freeSlot, freeSlotCount, pickCandidate, rankOf, removeCandidate, slotWith, takeSlot,
} from "./peers";
import { isReachable } from "./swarm";

/** The handshakes of BEP 3 and BEP 10. */
const HANDSHAKE_BYTES: u32 = 68 + 150;
const DIAL_MS: f64 = 1000;
const NEWCOMER_WAIT_HISTOGRAM: u32 = 0;

/** Starts the dial timer if a dial is unanswered, or if a new one is possible. */
export function dialSoon(node: Node): void {
  if (node.awaited > 0 || (node.known > 0 && freeSlotCount(node) > 0)) startTimer(node);
}
/** Starts the dial timer, unless it is already running (`node.isDialling`). */
function startTimer(node: Node): void {
  if (node.isDialling) return;
  node.isDialling = true;
  node.later.dialDue(DIAL_MS);
}
/** Gives up the dials that have timed out (`slot.made` is the tick of the dial), and makes new ones. */
export function expireAndDial(node: Node): void {
  const timeoutTicks = ticks(settings.timeoutMs);
  for (const slot of node.slots) {
    if (node.awaited == 0) break;
    if (!slot.isAwaited || now - slot.made < timeoutTicks) continue;
    slot.failures++;
    freeSlot(node, slot);
    count.failed++;
  }
  dialSome(node, settings.dials);
  dialSoon(node);
}
/** Makes a newcomer's first dials at once, without waiting for the timer (do_connect_boost of libtorrent). */
export function boost(node: Node): void {
  if (node.boostsLeft > 0) node.boostsLeft -= dialSome(node, node.boostsLeft);
}
/**
 * Dials up to `wanted` random candidates.
 * @returns the number of candidates used
 */
function dialSome(node: Node, wanted: u32): u32 {
  const dials = Math.min(Math.min(wanted, freeSlotCount(node)), node.known);
  for (let i = 0; i < dials; i++) {
    const index = pickCandidate(node, /* drawIndex */ i);
    const peer = node.candidates[index];
    const failures = node.retries[index].failures;
    removeCandidate(node, index);
    if (slotWith(node, peer) != null) continue;
    takeSlot(node, peer, /* isAwaited */ true, failures);
    count.dials++;
    node.send.dial(peer, { bytes: HANDSHAKE_BYTES });
  }
  return dials;
}

export function onDial(node: Node, m: Message): void {
  const caller = m.from;
  if (!node.isMember || !isReachable(node)) return;
  const slot = slotWith(node, caller);
  // If both peers dialled each other, this dial answers the node's own.
  if (slot != null && slot.isAwaited) confirm(node, slot);
  else {
    // A caller that is already connected has restarted, and has forgotten the connection.
    if (slot != null) freeSlot(node, slot);
    if (freeSlotCount(node) == 0 && settings.ranking) makeRoomFor(node, caller);
    if (freeSlotCount(node) == 0) {
      node.send.close(caller);
      return;
    }
    takeSlot(node, caller, /* isAwaited */ false);
  }
  noteConnection(node);
  node.send.accept(caller, { bytes: HANDSHAKE_BYTES });
}
/** Closes the lowest-ranked connection, if the caller ranks higher. */
function makeRoomFor(node: Node, caller: Node): void {
  const lowest = lowestSlot(node);
  if (lowest != null && rankOf(node, lowest.peer!) < rankOf(node, caller)) close(node, lowest);
}
/** The connection to close first: the one with the lowest rank, or the oldest one if `settings.ranking` is off. */
export function lowestSlot(node: Node): Slot | null {
  // Each slot has a `weakness`: the lower its rank (or the older it is), the greater. It is 0 without a connection.
  let greatestWeakness = 0;
  for (const slotWeakness of node.weakness) greatestWeakness = Math.max(greatestWeakness, slotWeakness);
  if (greatestWeakness == 0) return null;
  let index = 0;
  while (node.weakness[index] != greatestWeakness) index++;
  return node.slots[index];
}
export function close(node: Node, slot: Slot): void {
  node.send.close(slot.peer!);
  freeSlot(node, slot);
}
export function onClose(node: Node, m: Message): void {
  const peer = m.from;
  const slot = slotWith(node, peer);
  if (slot == null) return;
  if (slot.isAwaited) count.refused++;
  freeSlot(node, slot);
}
/**
 * Records that a message came from the peer. If the node was dialling it, the dial becomes a connection.
 * @returns the peer's slot, or null if it has none; the node then replies with a close
 */
export function noteAlive(node: Node, peer: Node): Slot | null {
  const slot = slotWith(node, peer);
  if (slot == null) {
    node.send.close(peer);
    return null;
  }
  if (slot.isAwaited) {
    confirm(node, slot);
    noteConnection(node);
  }
  slot.heard = now;
  return slot;
}
/** Called for each new connection. If it gives a newcomer enough connections, records how long that took. */
function noteConnection(node: Node): void {
  // The dial timer also sends the first peer exchange (PEX) message over new connections.
  const isPexOn = settings.added > 0;
  if (isPexOn) startTimer(node);
  // This is null unless the node is a measured newcomer that still waits for enough connections.
  const joinedAt = node.waitsSince;
  if (joinedAt == null || node.connected < settings.enough) return;
  noteValue(c, NEWCOMER_WAIT_HISTOGRAM, msOf(now - joinedAt));
  count.settled++;
  node.waitsSince = null;
}
export function onAccept(node: Node, m: Message): void {
  noteAlive(node, m.from);
}
