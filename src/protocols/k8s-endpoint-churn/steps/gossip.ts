/**
 * Spreads endpoint changes over memberlist. A node retransmits each new change a limited number of times, and
 * periodically exchanges its full state with a peer over TCP.
 *
 * Changes are numbered, and a set of changes has one bit for each, in 32-bit words. A change is "queued" while its
 * counter of remaining transmits is above 0. `node.transmits[w]` holds the counters for the 32 changes of word w. Each
 * counter has `sizes.digits` bits, and the countdown functions select counters by a bit mask.
 *
 * The death or return of a node is also a change. It is simulated only for a sample of "tracked" nodes, each of which
 * stands for many nodes. A "subject" is an index into that sample.
 */
import { MORTAL, getU32, isDownNow, isDue, trackedNode } from "../../../../assembly/internal";
import { coin } from "../../shared/steps/coin";
import { countingDown, decrement, setCountdown } from "../../shared/steps/countdown";
import { wireSize } from "../../shared/steps/wire-bytes";
import { Changes, Exchange, Mode, Node, c, lowestBit, nodes, now, period, settings, shard, sizes } from "../model";
import { listBytes, recordBytes } from "./bytes";
import { updateProxy } from "./proxy";
import { deathOf, goneFor, isEndpoint, returnOf } from "./truth";

/** Random stream that staggers the nodes' full state exchanges. */
const EXCHANGE_PHASE = 42;
/** The search for a live reporter tries this many nodes, a prime stride apart. */
const REPORTER_ATTEMPTS = 64;
const REPORTER_STRIDE = 7919;
/** Random stream that decides whether an oversized change gets into a packet. The low bits hold the change. */
const INCLUSION_DRAW = 0xf6300000;

/**
 * Records a change at a node, and passes it to the proxy.
 * @returns whether the change was new
 */
export function learn(node: Node, change: u32): bool {
  if (node.heard.has(change)) return false;
  hear(node, change);
  updateProxy(node);
  return true;
}
/** Records a change at a node and, in gossip mode, queues it for transmission. */
export function hear(node: Node, change: u32): void {
  if (node.heard.has(change)) return;
  node.heard.add(change);
  if (settings.mode == Mode.gossip) {
    const word = change >>> 5;
    const bitInWord: u32 = 1 << (change & 31);
    setCountdown(node.transmits[word], sizes.digits, bitInWord, sizes.transmits);
  }
}
/**
 * Removes what the node knows from `changes`, and learns the rest.
 * @returns whether any change was new
 */
export function learnAll(node: Node, changes: Changes): bool {
  changes.deleteAll(node.heard);
  if (changes.isEmpty()) return false;
  for (const change of changes) hear(node, change);
  updateProxy(node);
  return true;
}

/**
 * Starts the gossip about tracked nodes that have died or returned. A death is noticed after `detectTicks`, or at once
 * if the node is drained, which means that it announced its shutdown. `goneFor` gives the ticks for which a node's
 * endpoints have been gone, or 0. `shard.happened` has the changes that have occurred, whether or not a node knows.
 */
export function announceNodes(): void {
  // No node can fail in this trial.
  if (getU32(c, MORTAL) == 0) return;
  for (let subject = 0; subject < settings.subjects; subject++) {
    const isNodeGone = goneFor(subject) > 0;
    if (isNodeGone) {
      const isDetected = goneFor(subject) > shard.detectTicks || shard.gone[subject].isDrained;
      if (isDetected) announceChange(subject, deathOf(subject));
    } else if (shard.happened.has(returnOf(subject))) {
      announceChange(subject, returnOf(subject));
    }
  }
}

/** A tracked node reports its own change if it is up. Otherwise another live node reports it. */
function announceChange(subject: u32, change: u32): void {
  let reporter = nodes[trackedNode(c, settings.subjects, subject)];
  for (let attempt = 0; attempt < REPORTER_ATTEMPTS && isDownNow(c, reporter) == 1; attempt++) {
    reporter = nodes[(reporter + REPORTER_STRIDE) % nodes.length];
  }
  if (shard.has(reporter) && reporter.isAwake) learn(reporter, change);
}

/** One gossip interval of a node: a packet to each chosen peer, and a full state exchange if one is due. */
export function gossip(node: Node): void {
  const isExchangeDue = isDue(c, node, shard.exchangePeriods, EXCHANGE_PHASE);
  let bytes = fillPacket(node);
  if (bytes == 0 && !isExchangeDue) return;
  const peers = node.choosePeers();
  if (peers.length > 0 && isExchangeDue) exchange(node, peers[0]);
  for (let i = 0; i < peers.length && bytes > 0; i++) {
    // `packet` has its own type because it is empty in other modes. In gossip mode it has the layout of Changes.
    node.send.packet(peers[i], { changes: node.packet as u32 as Changes }, { bytes: Math.floor(bytes) });
    // Each packet uses up one transmit of its changes, even if it is lost (memberlist's queue.go, GetBroadcasts).
    for (let word = 0; word < sizes.words; word++) decrement(node.transmits[word], sizes.digits, node.packet.words[word]);
    if (i + 1 < peers.length) bytes = fillPacket(node);
  }
}

/**
 * Fills `node.packet` with queued changes. The queue holds 32 changes per word, and the scan starts at a different word
 * in each interval so that no word is starved.
 * @returns the packet's size in bytes; 0 if nothing is queued
 */
function fillPacket(node: Node): f64 {
  const limit = settings.packetBytes;
  const firstWord = (node + Math.floor(now / period)) % sizes.words;
  let bytes = 0.0;
  for (let step = 0; step < sizes.words; step++) {
    const word = (firstWord + step) % sizes.words;
    node.packet.words[word] = 0;
    // `queued` is the mask of the word's queued changes. Each pass handles its lowest bit, and then clears it.
    for (let queued = countingDown(node.transmits[word], sizes.digits); queued != 0; queued &= queued - 1) {
      const change = 32 * word + lowestBit(queued);
      const fullBytes = recordBytes(change);
      // A tracked node's change stands for many nodes, so it can be cut to the packet size. An endpoint is never cut.
      const sentBytes = isEndpoint(change) ? fullBytes : Math.min(fullBytes, limit);
      // The first change is always sent, however large.
      if (bytes + sentBytes > limit && bytes > 0) continue;
      bytes += sentBytes;
      // If only a share of the represented nodes fits, the tracked node is among them with that probability.
      if (sentBytes == fullBytes || coin(c, INCLUSION_DRAW | change, node) < sentBytes / fullBytes) {
        node.packet.add(change);
      }
    }
  }
  return bytes;
}

/** Starts a full state exchange. It carries only the set of changes, but costs as much as a list of all endpoints. */
export function exchange(node: Node, peer: Node): void {
  node.send.exchange(peer, { changes: node.heard }, { bytes: wireSize(c, listBytes()) });
}
export function answerExchange(node: Node, m: Exchange): void {
  node.send.exchangeAnswer(m.from, { changes: node.heard }, { bytes: wireSize(c, listBytes()) });
}
