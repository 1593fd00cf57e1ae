/**
 * A hash ring in a gossiped key-value store, as dskit keeps it for Loki, Mimir and Tempo.
 * - An instance rewrites its entry at each heartbeat. One that leaves marks it as left.
 * - A node that receives a newer entry passes it on in its next packets. Periodically it exchanges the whole ring.
 * - Received entries wait in a queue, which drops them when it is full.
 * - An instance whose heartbeat is older than the timeout is unhealthy.
 * Only `settings.subjects` instances are tracked, with the index `s`. Each represents `weight()` instances on average:
 * its entry takes the bytes and the work of all of them. `entry.beats` is the number of its newest known heartbeat.
 */
import { REDUNDANT, acquit, convict, countArrived, hasTurn, trackedIndex, trackedWeight } from "../../../assembly/internal";
import { coin } from "../shared/steps/coin";
import { wireSize } from "../shared/steps/wire-bytes";
import { Entries, Entry, Node, c, count, nodes, now, scratch, settings, shard, sizes } from "./model";
import { beatTick, beatTicks, beatsByNow, leaver, leaverHasLeft, ticksOf, weight } from "./steps/times";
import { enqueue } from "./steps/queue";
import { measureRing } from "./steps/measure";
import { hasForgotten, memberToRejoin, rediscover, watchPartitions } from "./steps/partitions";

/** Random streams: whether an entry fits into a packet, and whether it fits into the queue. */
const PACKET_PLACE = 0xfc100000;
const QUEUE_PLACE = 0xfc100001;

/** One gossip interval. */
export function onTurn(node: Node): void {
  const ownIndex = trackedIndex(c, settings.subjects, node);
  if (ownIndex < settings.subjects) heartbeat(node, ownIndex);
  let pendingCount = expireEntries(node, ownIndex);
  watchPartitions(node);
  const forgotten = memberToRejoin(node);
  if (forgotten != null) exchange(node, forgotten);
  const isExchangeDue = hasTurn(c, node, sizes.exchangeMs / settings.gossipInterval);
  if (pendingCount == 0 && !isExchangeDue) return;
  const peers = node.choosePeers();
  if (isExchangeDue && peers.length > 0 && !hasForgotten(node, peers[0])) exchange(node, peers[0]);
  // memberlist's queue.go, GetBroadcasts: the packet to each peer is one transmit.
  for (let i = 0; i < peers.length && pendingCount > 0; i++) {
    if (hasForgotten(node, peers[i])) continue;
    sendEntries(node, peers[i], i, pendingCount);
    pendingCount = countTransmit(node);
  }
}

/** Updates a tracked node's own entry: with a tombstone if it has left, or else with a heartbeat if one is due. */
function heartbeat(node: Node, ownIndex: u32): void {
  const entry = node.entries[ownIndex];
  if (ownIndex == leaver() && leaverHasLeft()) {
    if (entry.beats != 0 && !entry.hasLeft) rewrite(entry, entry.beats, true);
  } else if (beatsByNow(ownIndex) > entry.beats) rewrite(entry, beatsByNow(ownIndex), false);
}
function rewrite(entry: Entry, beats: u32, hasLeft: bool): void {
  entry.beats = beats;
  entry.transmits = sizes.transmits;
  entry.hasLeft = hasLeft;
  entry.isUnhealthy = false;
}

/**
 * Removes expired tombstones, and finds instances that have been silent for too long.
 * @returns the number of entries with transmits left
 */
function expireEntries(node: Node, ownIndex: u32): u32 {
  const timeout = ticksOf(settings.heartbeatTimeout);
  const isTombstoneOver = now > ticksOf(settings.leaveAt + settings.tombstone);
  // A shortcut: heartbeats from the number `oldestSafeBeat` on cannot have timed out, whatever their phase.
  // Heartbeat n is sent no earlier than n - 2 intervals after the start. There are three cases:
  // - After the first timeout, n - 2 must exceed the intervals until `now - timeout`: round these down, and add 1 + 2.
  // - Shortly before that, only heartbeat 1 can be too old, as it lies up to one interval before the start: 2.
  // - Earlier still, all heartbeats are safe: 1.
  const oldestSafeBeat = now > timeout ? Math.floor((now - timeout) / beatTicks()) + 3 : now + beatTicks() > timeout ? 2 : 1;
  const entries = node.entries;
  const subjects = settings.subjects;
  let pendingCount = 0;
  for (let s = 0; s < subjects; s++) {
    const entry = entries[s];
    if (isTombstoneOver && entry.hasLeft) entry.clear();
    if (entry.transmits > 0) pendingCount++;
    // Only a known instance other than the node's own can time out, and only if it is still in the ring and healthy.
    if (entry.beats >= oldestSafeBeat || entry.beats == 0 || s == ownIndex || entry.hasLeft || entry.isUnhealthy) continue;
    if (now - beatTick(s, entry.beats) <= timeout) continue;
    entry.isUnhealthy = true;
    convict(c, subjects, node, s);
  }
  return pendingCount;
}

/**
 * Sends the entries with transmits left, as many as fit into a packet.
 * @param packetIndex the index of the packet in this turn
 */
function sendEntries(node: Node, peer: Node, packetIndex: u32, pendingCount: u32): void {
  const meanWeight = weight();
  // Heartbeats are not simultaneous, so an entry competes with all entries that the other tracked instances represent.
  const fitProbability = settings.packetBytes / sizes.entryBytes / (1.0 + (pendingCount - 1) * meanWeight);
  const entries = node.entries;
  const subjects = settings.subjects;
  const beats = scratch.beats;
  let packed = 0.0;
  for (let s = 0; s < subjects; s++) {
    beats[s] = 0;
    if (entries[s].transmits == 0) continue;
    if (fitProbability < 1.0 && coin(c, PACKET_PLACE | (packetIndex << 8) | (s << 1), node) >= fitProbability) {
      count.leftOut += instancesOf(s, meanWeight);
    } else {
      beats[s] = entries[s].beats;
      packed += instancesOf(s, meanWeight);
    }
  }
  if (packed == 0) return;
  const bytes = wireSize(c, packed * sizes.entryBytes);
  node.send.entries(peer, { leaverHasLeft: entries[leaver()].hasLeft, beats }, { bytes });
}
/** Uses up one transmit of every entry, and returns the number of entries that have transmits left. */
function countTransmit(node: Node): u32 {
  let pendingCount = 0;
  for (const entry of node.entries) {
    if (entry.transmits == 0) continue;
    entry.transmits--;
    if (entry.transmits > 0) pendingCount++;
  }
  return pendingCount;
}

export function onEntries(node: Node, m: Entries): void {
  const meanWeight = weight();
  const subjects = settings.subjects;
  let tracked = 0;
  let arriving = 0.0;
  for (let s = 0; s < subjects; s++) {
    if (m.beats[s] == 0) continue;
    tracked++;
    arriving += instancesOf(s, meanWeight);
  }
  if (!merge(node, m, enqueue(node, tracked, arriving))) countArrived(c, REDUNDANT);
}
/** The number of instances that tracked instance `s` represents. An instance that fails alone represents only itself. */
function instancesOf(s: u32, meanWeight: f64): f64 {
  return meanWeight * trackedWeight(c, s);
}

function exchange(node: Node, peer: Node): void {
  writeRing(node, node.send.exchange(peer, { leaverHasLeft: node.entries[leaver()].hasLeft }, { bytes: ringSize() }));
}
export function onExchange(node: Node, m: Entries): void {
  merge(node, m, 1.0);
  writeRing(node, m.reply.exchangeAnswer({ leaverHasLeft: node.entries[leaver()].hasLeft }, { bytes: ringSize() }));
}
export function onExchangeAnswer(node: Node, m: Entries): void {
  merge(node, m, 1.0);
}
/** Fills an outgoing message with the node's whole ring. */
function writeRing(node: Node, m: Entries | null): void {
  if (m != null) for (let s = 0; s < settings.subjects; s++) m.beats[s] = node.entries[s].beats;
}
function ringSize(): u32 {
  return wireSize(c, 1.0 * nodes.length * sizes.entryBytes);
}

/**
 * Merges newer entries into the node's ring. On equal heartbeats, a tombstone wins.
 * @param survivalProbability the probability that an entry survives the receive queue
 * @returns whether any entry was newer
 */
function merge(node: Node, m: Entries, survivalProbability: f64): bool {
  rediscover(node, m.from);
  const entries = node.entries;
  const subjects = settings.subjects;
  const ownIndex = trackedIndex(c, subjects, node);
  let isNew = false;
  for (let s = 0; s < subjects; s++) {
    const beats = m.beats[s];
    if (beats == 0) continue;
    if (survivalProbability < 1.0 && coin(c, QUEUE_PLACE | (s << 1), node) >= survivalProbability) continue;
    const entry = entries[s];
    const hasLeft = m.leaverHasLeft && s == leaver();
    // Take only a newer heartbeat or a new tombstone, and never for the node's own entry.
    if (s == ownIndex || !(beats > entry.beats || (hasLeft && !entry.hasLeft))) continue;
    // A node that has removed a tombstone does not take it again.
    if (hasLeft && entry.beats == 0) continue;
    isNew = true;
    if (entry.isUnhealthy) acquit(c, subjects, s);
    rewrite(entry, beats, hasLeft);
  }
  return isNew;
}

// --- Engine hooks and measures

/** At the start every node knows a first heartbeat of every instance. */
export function start(): void {
  for (const node of shard.nodes) for (const entry of node.entries) entry.beats = 1;
}

export function measure(): void {
  measureRing();
}
