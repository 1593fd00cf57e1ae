/**
 * A hash ring in a gossiped key-value store, as dskit keeps it for Loki, Mimir and Tempo.
 * - An instance rewrites its entry at each heartbeat. One that leaves marks it as left.
 * - A node that receives a newer entry passes it on in its next packets. Periodically it exchanges the whole ring.
 * - Received entries wait in a queue, which drops them when it is full.
 * - An instance whose heartbeat is older than the timeout is unhealthy.
 *
 * Each node runs one instance, but only a sample of `settings.subjects` instances is tracked. Each of these represents
 * `weight()` instances on average: its entry takes the bytes and the work of all of them.
 *
 * `node.entries[s]` is what a node knows of tracked instance `s`. Its `beats` is the number of the newest known
 * heartbeat, or 0 if the instance is unknown. Its `transmits` says how many more times the node will send it.
 *
 * Only one instance ever leaves: `leaver()`, at the time `settings.leaveAt`. An entry with `hasLeft` is a tombstone.
 */
import { REDUNDANT, acquit, convict, countArrived, hasTurn, trackedIndex, trackedWeight } from "../../../assembly/internal";
import { coin } from "../shared/steps/coin";
import { wireSize } from "../shared/steps/wire-bytes";
import { Entries, Entry, Node, c, count, nodes, now, scratch, settings, shard, sizes } from "./model";
import { beatTick, beatTicks, beatsByNow, leaver, leaverHasLeft, ticksOf, weight } from "./steps/times";
import { enqueue } from "./steps/queue";
import { measureRing } from "./steps/measure";
import { hasForgotten, memberToRejoin, rediscover, watchPartitions } from "./steps/partitions";

/**
 * Random streams: whether an entry fits into a packet, and whether it fits into the queue. `coin` draws a number from 0
 * to 1 that is fixed by the stream, the node and the tick. To get a draw of its own, an entry puts its index into the
 * stream's id from bit 1 on, and a packet from bit 8 on. Bit 0 tells the two streams apart.
 */
const PACKET_STREAM = 0xfc100000;
const QUEUE_STREAM = 0xfc100001;

/** One gossip interval. */
export function onTurn(node: Node): void {
  const ownIndex = trackedIndex(c, settings.subjects, node);
  const isTracked = ownIndex < settings.subjects;
  if (isTracked) heartbeat(node, ownIndex);
  let pendingCount = expireAndCountPending(node, ownIndex);
  // In a long partition a node forgets the other side. It then contacts that side only in periodic attempts to rejoin.
  watchPartitions(node);
  const forgotten = memberToRejoin(node);
  if (forgotten != null) exchange(node, forgotten);
  const isExchangeDue = hasTurn(c, node, sizes.exchangeMs / settings.gossipInterval);
  if (pendingCount == 0 && !isExchangeDue) return;
  const peers = node.choosePeers();
  if (isExchangeDue && peers.length > 0 && !hasForgotten(node, peers[0])) exchange(node, peers[0]);
  // The packet to each peer uses up one transmit, as in GetBroadcasts of memberlist's queue.go.
  for (let i = 0; i < peers.length && pendingCount > 0; i++) {
    if (hasForgotten(node, peers[i])) continue;
    sendEntries(node, peers[i], i, pendingCount);
    pendingCount = useTransmit(node);
  }
}

/** Updates a tracked node's own entry: with a tombstone if it has left, or else with a heartbeat if one is due. */
function heartbeat(node: Node, ownIndex: u32): void {
  const entry = node.entries[ownIndex];
  if (ownIndex == leaver() && leaverHasLeft()) {
    if (entry.beats != 0 && !entry.hasLeft) rewrite(node, entry, entry.beats, true);
  } else if (beatsByNow(ownIndex) > entry.beats) rewrite(node, entry, beatsByNow(ownIndex), false);
}
/** Gives an entry new content, and schedules it to be gossiped. */
function rewrite(node: Node, entry: Entry, beats: u32, hasLeft: bool): void {
  node.healthyBeatSum = 0;
  entry.beats = beats;
  entry.transmits = sizes.transmits;
  entry.hasLeft = hasLeft;
  entry.isUnhealthy = false;
}

/**
 * Removes expired tombstones, and marks the instances that have been silent for too long as unhealthy.
 * @returns the number of pending entries: those with transmits left
 */
function expireAndCountPending(node: Node, ownIndex: u32): u32 {
  const timeout = ticksOf(settings.heartbeatTimeout);
  const isTombstoneOver = now > ticksOf(settings.leaveAt + settings.tombstone);
  // Heartbeats from `oldestSafeBeat` on cannot have timed out, so the loop skips the costly `beatTick` for them.
  // Measured in intervals of beatTicks(), heartbeat n is sent between n - 2 and n - 1. It is safe if n - 2 is after the
  // cutoff, `now - timeout`. That gives floor(cutoff) + 3. The cases 2 and 1 are for a cutoff up to 0 and up to -1,
  // which unsigned ticks cannot express.
  const oldestSafeBeat = now > timeout
    ? Math.floor((now - timeout) / beatTicks()) + 3
    : now + beatTicks() > timeout ? 2 : 1;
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
    node.healthyBeatSum = 0;
    // Tell the engine's failure detector measures that this node now believes the instance to be down.
    convict(c, subjects, node, s);
  }
  return pendingCount;
}

/**
 * Sends the pending entries in one packet. If they do not all fit, each is included at random.
 * @param packetIndex the index of the packet in this turn
 */
function sendEntries(node: Node, peer: Node, packetIndex: u32, pendingCount: u32): void {
  const meanWeight = weight();
  const entriesPerPacket = settings.packetBytes / sizes.entryBytes;
  // An entry competes for room with all instances that the other pending entries represent. The instances that it
  // represents itself count as 1, because they would send their heartbeats at different times.
  const candidates = 1.0 + (pendingCount - 1) * meanWeight;
  const fitProbability = entriesPerPacket / candidates;
  const entries = node.entries;
  const subjects = settings.subjects;
  const beats = scratch.beats;
  let packed = 0.0;
  for (let s = 0; s < subjects; s++) {
    beats[s] = 0;
    if (entries[s].transmits == 0) continue;
    if (fitProbability < 1.0 && coin(c, PACKET_STREAM | (packetIndex << 8) | (s << 1), node) >= fitProbability) {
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
function useTransmit(node: Node): u32 {
  let pendingCount = 0;
  for (const entry of node.entries) {
    if (entry.transmits == 0) continue;
    entry.transmits--;
    if (entry.transmits > 0) pendingCount++;
  }
  return pendingCount;
}

/** A gossip packet arrives. Its entries must get through the receive queue before they are merged. */
export function onEntries(node: Node, m: Entries): void {
  const meanWeight = weight();
  const subjects = settings.subjects;
  let trackedEntries = 0;
  let representedEntries = 0.0;
  for (let s = 0; s < subjects; s++) {
    if (m.beats[s] == 0) continue;
    trackedEntries++;
    representedEntries += instancesOf(s, meanWeight);
  }
  const survivalProbability = enqueue(node, trackedEntries, representedEntries);
  const hadNews = merge(node, m, survivalProbability);
  if (!hadNews) countArrived(c, REDUNDANT);
}
/**
 * The number of instances that tracked instance `s` represents. It can differ from the mean: for example, an instance
 * that is tracked because it alone will fail represents only itself.
 */
function instancesOf(s: u32, meanWeight: f64): f64 {
  return meanWeight * trackedWeight(c, s);
}

/** Starts an exchange: the node sends its whole ring, and the peer answers with its own. Both bypass the queue. */
function exchange(node: Node, peer: Node): void {
  writeRing(node, node.send.exchange(peer, { leaverHasLeft: node.entries[leaver()].hasLeft }, { bytes: ringBytes() }));
}
export function onExchange(node: Node, m: Entries): void {
  merge(node, m, 1.0);
  writeRing(node, m.reply.exchangeAnswer({ leaverHasLeft: node.entries[leaver()].hasLeft }, { bytes: ringBytes() }));
}
export function onExchangeAnswer(node: Node, m: Entries): void {
  merge(node, m, 1.0);
}
/** Writes the node's whole ring into the message that a send has just returned. A send that fails returns null. */
function writeRing(node: Node, m: Entries | null): void {
  if (m != null) for (let s = 0; s < settings.subjects; s++) m.beats[s] = node.entries[s].beats;
}
function ringBytes(): u32 {
  return wireSize(c, 1.0 * nodes.length * sizes.entryBytes);
}

/**
 * Merges newer entries into the node's ring. On equal heartbeats, a tombstone wins.
 * @param survivalProbability the probability that an entry survives the receive queue
 * @returns whether any entry was newer
 */
function merge(node: Node, m: Entries, survivalProbability: f64): bool {
  // A message from a forgotten side of a partition makes that side known again.
  rediscover(node, m.from);
  const entries = node.entries;
  const subjects = settings.subjects;
  const ownIndex = trackedIndex(c, subjects, node);
  let hasNewerEntry = false;
  for (let s = 0; s < subjects; s++) {
    const beats = m.beats[s];
    if (beats == 0) continue;
    if (survivalProbability < 1.0 && coin(c, QUEUE_STREAM | (s << 1), node) >= survivalProbability) continue;
    const entry = entries[s];
    const hasLeft = m.leaverHasLeft && s == leaver();
    // Skip the node's own entry, and any that brings neither a newer heartbeat nor a new tombstone.
    if (s == ownIndex || !(beats > entry.beats || (hasLeft && !entry.hasLeft))) continue;
    // A node that has removed a tombstone does not take it again.
    if (hasLeft && entry.beats == 0) continue;
    hasNewerEntry = true;
    // Tell the measures that this node no longer believes the instance to be down.
    if (entry.isUnhealthy) acquit(c, subjects, s);
    rewrite(node, entry, beats, hasLeft);
  }
  return hasNewerEntry;
}

// --- Engine hooks and measures

/** At the start every node knows a first heartbeat of every instance. */
export function start(): void {
  for (const node of shard.nodes) for (const entry of node.entries) entry.beats = 1;
}

export function measure(): void {
  measureRing();
}
