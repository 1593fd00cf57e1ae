/**
 * HyParView's membership protocol. A node's active view holds its few open connections, which are symmetric. Its
 * passive view holds backup peers.
 * - It replaces a broken connection by one to a node of its passive view (NEIGHBOR).
 * - A newcomer gets its connections at the ends of random walks (JOIN, FORWARDJOIN).
 * - Nodes refresh their passive views by exchanging entries with the end of a random walk (SHUFFLE).
 *
 * The views `node.active` and `node.passive` are arrays of slots, and `settings` has their lengths under the same
 * names. A free slot's peer is null. `connect` and `disconnect` change the active view, and `remember` and `forget` the
 * passive one.
 */
import { seededNode } from "../../shared/steps/keyed-random";
import {
  Accept, Disconnect, Entries, ForwardJoin, Join, Neighbor, Node, Shuffle, Shuffled, View, now, settings,
} from "../model";
import {
  activeSlot, connect, connections, disconnect, forget, isBroken, passiveCount, randomActive, randomBelow, randomPassive,
  reaches, remember,
} from "./views";

/** The size of a message without headers, view entries or payload: room for a broadcast's number. */
export const MESSAGE_BYTES: u32 = 8;
/** The size of a view entry: an address with a port. */
const ENTRY_BYTES: u32 = 6;
/** ka and kp of the paper: entries of each view in a shuffle. */
const SHUFFLED_ACTIVE: u32 = 3;
const SHUFFLED_PASSIVE: u32 = 4;
/** Attempts to get a connection between two turns. */
const ATTEMPTS_MAX: u32 = 8;
/** Random draws to find a reachable member to join. */
const MEMBER_TRIES: u32 = 16;

/**
 * Ids of independent random streams. The `random…` functions take a stream and a "salt", which can be any number. Two
 * draws of one node in one tick are equal unless their streams or their salts differ.
 */
const MEMBER_STREAM: u32 = 0x80000001;
const EVICTION_STREAM: u32 = 1;
const CANDIDATE_STREAM: u32 = 2;
const WALK_STREAM: u32 = 3;
const SHUFFLE_STREAM: u32 = 4;
/** Separates the draws of a shuffle's entries from the draw of its receiver, which has salt 0 in the same stream. */
const ENTRIES_SALT: u32 = 6;

function bytesWith(entries: u32): u32 {
  return MESSAGE_BYTES + entries * ENTRY_BYTES;
}

/** A node's turn: drops broken connections, replaces them, and starts a shuffle. */
export function tendViews(node: Node): void {
  // Stop counting on unanswered NEIGHBOR requests, and allow new attempts.
  node.waiting = 0;
  node.attempts = 0;
  for (const slot of node.active) {
    const peer = slot.peer;
    if (peer != null && isBroken(node, peer)) disconnect(slot);
  }
  repair(node);
  if (connections(node) > 0) shuffle(node);
}

// --- Repairs

/** Asks nodes of the passive view for the missing connections. A node that cannot be reached is forgotten. */
export function repair(node: Node): void {
  const connected = connections(node);
  while (connected + node.waiting < settings.active && node.attempts < ATTEMPTS_MAX) {
    // Packs both counters into one number, so that each attempt draws anew.
    const salt = (node.attempts << 16) | node.waiting;
    const peer = randomPassive(node, CANDIDATE_STREAM, salt);
    if (peer == null) {
      if (connected == 0) join(node);
      return;
    }
    node.attempts++;
    if (reaches(node, peer)) {
      node.waiting++;
      node.send.neighbor(peer, { isUrgent: connected == 0 }, { bytes: MESSAGE_BYTES });
    } else forget(node, peer);
  }
}
/** Connects to a peer. If the active view is full, a random peer is moved to the passive view first. */
function connectAnyway(node: Node, peer: Node): void {
  if (connect(node, peer)) return;
  const slot = node.active[randomBelow(node, EVICTION_STREAM, peer, settings.active)];
  const evicted = slot.peer!;
  disconnect(slot);
  remember(node, evicted);
  node.send.disconnect(evicted, { bytes: MESSAGE_BYTES });
  connect(node, peer);
}
export function onNeighbor(node: Node, m: Neighbor): void {
  // A request is urgent if its sender has no connection. It is granted even if the active view is full.
  if (m.isUrgent) connectAnyway(node, m.from);
  // `connect` succeeds if the view has room, or already holds the peer, as it does after an urgent request.
  const isConnected = connect(node, m.from);
  if (isConnected) node.send.accept(m.from, { bytes: MESSAGE_BYTES });
  else node.send.refuse(m.from, { bytes: MESSAGE_BYTES });
}
export function onAccept(node: Node, m: Accept): void {
  if (node.waiting > 0) node.waiting--;
  if (!connect(node, m.from)) node.send.disconnect(m.from, { bytes: MESSAGE_BYTES });
}
export function onRefuse(node: Node): void {
  if (node.waiting > 0) node.waiting--;
  repair(node);
}
export function onDisconnect(node: Node, m: Disconnect): void {
  const slot = activeSlot(node, m.from);
  if (slot == null) return;
  disconnect(slot);
  remember(node, m.from);
  repair(node);
}
/**
 * Answers a peer that uses a connection which this node no longer has with DISCONNECT, like a TCP reset. The peer may
 * have been unreachable when the node dropped the connection.
 */
export function resetUnknown(node: Node, peer: Node): void {
  if (activeSlot(node, peer) == null) node.send.disconnect(peer, { bytes: MESSAGE_BYTES });
}

// --- Joins

/** A node that knows no other node asks a random member, like a new node. */
function join(node: Node): void {
  node.attempts++;
  for (let attempt = 0; attempt < MEMBER_TRIES; attempt++) {
    // Mixes the attempt into the high bits of the tick, so that each attempt draws anew.
    const salt = now ^ (attempt << 26);
    const member = seededNode(MEMBER_STREAM, salt, node) as Node;
    if (member == node || !reaches(node, member)) continue;
    node.send.join(member, { bytes: MESSAGE_BYTES });
    return;
  }
}
export function onJoin(node: Node, m: Join): void {
  for (const slot of node.active) {
    const peer = slot.peer;
    if (peer == null || peer == m.from) continue;
    node.send.forwardJoin(peer, { steps: settings.activeWalk, newcomer: m.from }, { bytes: bytesWith(1) });
  }
  admit(node, m.from);
}
/** Passes the request to a random peer other than its sender. The node where the walk ends connects to the newcomer. */
export function onForwardJoin(node: Node, m: ForwardJoin): void {
  if (m.newcomer == node) return;
  const next = m.steps == 0 ? null : randomActive(node, m.from, WALK_STREAM, m.newcomer);
  if (next == null || next == m.newcomer) {
    admit(node, m.newcomer);
    return;
  }
  if (m.steps == settings.passiveWalk) remember(node, m.newcomer);
  node.send.forwardJoin(next, { steps: m.steps - 1, newcomer: m.newcomer }, { bytes: bytesWith(1) });
}
function admit(node: Node, newcomer: Node): void {
  connectAnyway(node, newcomer);
  node.send.accept(newcomer, { bytes: MESSAGE_BYTES });
}

// --- Shuffles

/**
 * Sends a sample of both views on a random walk. The active entries leave out the receiver. The node itself travels as
 * `owner`, and adds one entry to the wire size.
 */
function shuffle(node: Node): void {
  const to = randomActive(node, null, SHUFFLE_STREAM, 0)!;
  const activeEntries = Math.min(connections(node) - 1, SHUFFLED_ACTIVE);
  const size = activeEntries + Math.min(passiveCount(node), SHUFFLED_PASSIVE);
  // A send returns the message, whose entries are then written in place, or null if the message is lost.
  const out = node.send.shuffle(to, { size, steps: settings.activeWalk, owner: node }, { bytes: bytesWith(size + 1) });
  if (out == null) return;
  // The casts turn an array of a fixed length into a `View`, which may have any length.
  fillEntries(node, node.active as u32 as View, settings.active, to, out.entries, 0, activeEntries);
  fillEntries(node, node.passive as u32 as View, settings.passive, null, out.entries, activeEntries, size);
}
/**
 * Copies peers of a view into `entries`, from index `first` up to but excluding `end`. It reads the view's `slots`
 * slots in a circle from a random one, and skips the peer `except`. The view must hold enough peers.
 */
function fillEntries(node: Node, view: View, slots: u32, except: Node | null, entries: Entries, first: u32, end: u32): void {
  if (first == end) return;
  let filled = first;
  const startSlot = randomBelow(node, SHUFFLE_STREAM, ENTRIES_SALT + first, slots);
  for (let i = startSlot; filled < end; i = i + 1 == slots ? 0 : i + 1) {
    const peer = view[i].peer;
    if (peer == null || peer == except) continue;
    entries[filled] = peer;
    filled++;
  }
}
/** Forwards the shuffle. At the end of the walk, the node answers with passive entries, and keeps those that it got. */
export function onShuffle(node: Node, m: Shuffle): void {
  resetUnknown(node, m.from);
  const next = m.steps <= 1 ? null : randomActive(node, m.from, WALK_STREAM, m.owner);
  if (next != null) {
    const bytes = bytesWith(m.size + 1);
    node.send.shuffle(next, { size: m.size, steps: m.steps - 1, owner: m.owner, entries: m.entries }, { bytes });
    return;
  }
  if (m.owner == node) return;
  const size = Math.min(passiveCount(node), m.size + 1);
  const out = node.send.shuffled(m.owner, { size }, { bytes: bytesWith(size) });
  if (out != null) fillEntries(node, node.passive as u32 as View, settings.passive, null, out.entries, 0, size);
  remember(node, m.owner);
  for (let i = 0; i < m.size; i++) remember(node, m.entries[i]);
}
export function onShuffled(node: Node, m: Shuffled): void {
  for (let i = 0; i < m.size; i++) remember(node, m.entries[i]);
}
