/**
 * Changes over memberlist. A node sends each new change in a limited number of packets. Periodically two nodes exchange
 * their full state, over TCP.
 */
import { MORTAL, getU32, isDownNow, isDue, trackedNode } from "../../../../assembly/internal";
import { coin } from "../../shared/steps/coin";
import { countingDown, lower, setCountdown } from "../../shared/steps/countdown";
import { wireSize } from "../../shared/steps/wire-bytes";
import { Changes, Exchange, Mode, Node, c, lowestBit, nodes, now, period, settings, shard, sizes } from "../model";
import { listBytes, recordBytes } from "./bytes";
import { deathOf, goneFor, isEndpoint, returnOf } from "./truth";

const EXCHANGE_PHASE = 42;
/** Nodes that are asked to report a dead one, and the step from one to the next. */
const REPORTERS = 64;
const REPORTER_STEP = 7919;
/** Purpose of the random number that gives one of many records a place in a packet; its low bits number the change. */
const PLACES = 0xf6300000;

/**
 * A node learns of a change. With gossip it queues the change for its packets.
 * @returns whether it is new
 */
export function learn(node: Node, change: u32): bool {
  if (node.heard.has(change)) return false;
  node.heard.add(change);
  if (settings.mode == Mode.gossip) {
    setCountdown(node.transmits[change >>> 5], sizes.digits, 1 << (change & 31), sizes.transmits);
  }
  return true;
}
/**
 * Removes what the node knows from `changes`, and learns the rest.
 * @returns whether there was any
 */
export function learnAll(node: Node, changes: Changes): bool {
  changes.deleteAll(node.heard);
  if (changes.isEmpty()) return false;
  for (const change of changes) learn(node, change);
  return true;
}

/** When memberlist has found a dead node, a live node reports it. A node that returns reports itself. */
export function announceNodes(): void {
  if (getU32(c, MORTAL) == 0) return;
  for (let s = 0; s < settings.subjects; s++) {
    const isGone = goneFor(s) > 0;
    const isNews = isGone ? goneFor(s) > shard.detectTicks || shard.gone[s].isDrained : shard.happened.has(returnOf(s));
    if (!isNews) continue;
    let reporter = nodes[trackedNode(c, settings.subjects, s)];
    for (let next = 0; next < REPORTERS && isDownNow(c, reporter) == 1; next++) {
      reporter = nodes[(reporter + REPORTER_STEP) % nodes.length];
    }
    if (shard.has(reporter) && reporter.isAwake) learn(reporter, isGone ? deathOf(s) : returnOf(s));
  }
}

/** memberlist's queue.go, GetBroadcasts: the packet to each peer is one transmit, lost or not. */
export function gossip(node: Node): void {
  const exchanges = isDue(c, node, shard.exchangePeriods, EXCHANGE_PHASE);
  let bytes = fillPacket(node);
  if (bytes == 0 && !exchanges) return;
  const peers = node.choosePeers();
  if (peers.length > 0 && exchanges) exchange(node, peers[0]);
  for (let i = 0; i < peers.length && bytes > 0; i++) {
    node.send.packet(peers[i], { changes: node.packet as u32 as Changes }, { bytes: Math.floor(bytes) });
    for (let word = 0; word < sizes.words; word++) lower(node.transmits[word], sizes.digits, node.packet.words[word]);
    if (i + 1 < peers.length) bytes = fillPacket(node);
  }
}

/**
 * Chooses the changes of the next packet, starting at a word that moves with each interval. When more nodes are gone
 * than fit, a random number decides whether the news of the tracked node is included.
 * @returns bytes; 0 for no packet
 */
function fillPacket(node: Node): f64 {
  const limit = settings.packetBytes;
  const first = (node + Math.floor(now / period)) % sizes.words;
  let bytes = 0.0;
  for (let step = 0; step < sizes.words; step++) {
    const word = (first + step) % sizes.words;
    node.packet.words[word] = 0;
    for (let queued = countingDown(node.transmits[word], sizes.digits); queued != 0; queued &= queued - 1) {
      const change = 32 * word + lowestBit(queued);
      const size = recordBytes(change);
      // One endpoint is always sent, however large. Of the nodes that a tracked node represents, as many are sent as
      // fit.
      const fitting = isEndpoint(change) ? size : Math.min(size, limit);
      if (bytes + fitting > limit && bytes > 0) continue;
      bytes += fitting;
      if (fitting == size || coin(c, PLACES | change, node) < fitting / size) node.packet.add(change);
    }
  }
  return bytes;
}

export function exchange(node: Node, peer: Node): void {
  node.send.exchange(peer, { changes: node.heard }, { bytes: wireSize(c, listBytes()) });
}
export function answerExchange(node: Node, m: Exchange): void {
  node.send.exchangeAnswer(m.from, { changes: node.heard }, { bytes: wireSize(c, listBytes()) });
}
