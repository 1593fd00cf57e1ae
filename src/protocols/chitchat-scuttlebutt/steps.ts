/**
 * Scuttlebutt reconciliation as in chitchat.
 * - Every node writes only its own keys, so one version for each writer describes the data of a node.
 * - A node sends its digest (SYN). The peer answers with its own digest and the entries that the caller lacks (SYN-ACK),
 *   and gets those that it lacks itself (ACK).
 * - Packets have a limited size.
 *
 * An entry is one write, and raises its writer's version by 1. A message has the number of its entries in `entries`.
 * Its `delta` says which they are: for each writer, `count` consecutive versions that end at `last`.
 *
 * Only the writers are tracked by the failure detector, which calls them "subjects". `own` is a node's index among
 * them, or null if it is no writer. `node.downs` has the writers that a node believes dead.
 *
 * steps/heartbeats.ts has the failure detector, and steps/tombstones.ts the deleted keys.
 */
import { writeDigest } from "../../../assembly/kernels/version-gaps";
import { writeVersions } from "../../../assembly/kernels/versions";
import { CONTROL, KIND_WITHOUT_ROW, setU32 } from "../../../assembly/internal";
import { asTracked, isPast, nodeOf } from "../shared/steps/arrivals";
import { coin, pick } from "../shared/steps/coin";
import { isSeed, seedNode } from "../shared/steps/seeds";
import { isPastOver, startWarm } from "../shared/steps/warm-windows";
import { Ack, Kind, Node, Syn, SynAck, c, count, countRedundant, nodes, now, scratch, settings, sizes } from "./model";
import { chooseEntries, deltaBytes } from "./steps/delta";
import { raiseOwnHeartbeat, detectFailures, hearBeats } from "./steps/heartbeats";
import { hasTombstones, missDeletions, writtenBy } from "./steps/tombstones";

export { measure } from "./steps/measure";

/** Ids of the random streams that decide whether to call a dead node, and whether to call a seed. */
const DEAD_STREAM = 0xf3000000;
const SEED_STREAM = 0xf3000002;
/** With this bit, a stream's id names a second stream, which chooses the node to call. */
const CHOICE_BIT = 1;

/**
 * One gossip round. A writer makes its writes and raises its heartbeat. Each node checks for failures, and then calls
 * live peers, perhaps a dead node, and perhaps a seed (server.rs, select_nodes_for_gossip).
 */
export function onTurn(node: Node): void {
  if (isPastOver()) return;
  const own = asTracked(node);
  if (own != null && !isPast()) node.versions[own] = Math.max(node.versions[own], writtenBy(now));
  raiseOwnHeartbeat(node, own);
  if (!isPast()) detectFailures(node, own);
  let hasMetSeed = false;
  for (const peer of node.choosePeers()) {
    const writer = asTracked(peer);
    if (writer != null && node.downs.has(writer)) continue;
    if (isSeed(settings.seeds, peer)) hasMetSeed = true;
    sendSyn(node, peer);
  }
  const deadCount = node.downs.count();
  const liveCount = nodes.length - 1 - deadCount;
  if (deadCount > 0 && deadCount / (liveCount + 1) > coin(c, DEAD_STREAM, node)) callDead(node, deadCount);
  if (settings.seeds > 0 && (!hasMetSeed || liveCount < settings.seeds)) callSeed(node, liveCount);
}

/** Calls a random writer that the node believes dead. This reconnects two sides that believe each other dead. */
function callDead(node: Node, deadCount: u32): void {
  let writersToSkip = pick(c, DEAD_STREAM | CHOICE_BIT, node, deadCount);
  for (const writer of node.downs) {
    if (writersToSkip == 0) sendSyn(node, nodeOf(writer) as Node);
    writersToSkip--;
  }
}

/** Calls a random seed: always if no node is believed live, and otherwise with probability seeds / other nodes. */
function callSeed(node: Node, liveCount: u32): void {
  if (liveCount > 0 && coin(c, SEED_STREAM, node) > settings.seeds / (nodes.length - 1)) return;
  const seed = seedNode(settings.seeds, pick(c, SEED_STREAM | CHOICE_BIT, node, settings.seeds)) as Node;
  if (seed != node) sendSyn(node, seed);
}

function sendSyn(node: Node, peer: Node): void {
  const syn = node.send.syn(peer, { entries: 0 }, { bytes: sizes.digestBytes });
  // A send returns the message, which is then filled in place, or null if the message is lost.
  if (syn != null) addDigest(syn, node);
}

export function onSyn(node: Node, m: Syn): void {
  const own = asTracked(node);
  raiseOwnHeartbeat(node, own);
  hearBeats(node, own, m);
  // `chooseEntries` leaves the delta in `scratch.delta`. `isCopy` makes the measures count a message as carrying data.
  const entries = chooseEntries(node, m, sizes.entriesBesideDigest);
  const bytes = sizes.digestBytes + deltaBytes(m, entries);
  const synAck = m.reply.synAck({ entries }, { bytes, isCopy: entries > 0 });
  if (synAck == null) return;
  if (entries > 0) synAck.delta.copy(scratch.delta);
  addDigest(synAck, node);
}

export function onSynAck(node: Node, m: SynAck): void {
  const own = asTracked(node);
  raiseOwnHeartbeat(node, own);
  hearBeats(node, own, m);
  applyDelta(node, m);
  const entries = chooseEntries(node, m, sizes.entriesAlone);
  const ack = m.reply.ack({ entries }, { bytes: deltaBytes(m, entries), isCopy: entries > 0 });
  if (ack != null && entries > 0) ack.delta.copy(scratch.delta);
}

export function onAck(node: Node, m: Ack): void {
  raiseOwnHeartbeat(node, asTracked(node));
  applyDelta(node, m);
}

/** Writes the node's digest into a message: the version and the heartbeat that it knows of each writer. */
function addDigest(m: Syn, node: Node): void {
  writeDigest(m.versions, node.versions, sizes.subjects);
  writeVersions(m.beats, node.heard, sizes.subjects);
}

/**
 * Applies each writer's entries, but only if they continue from the node's version, because skipping versions would
 * lose their entries. For a node at version 5:
 *
 *     delta 4..8    gains 6..8, and 4..5 are wasted
 *     delta 7..8    is ignored
 */
function applyDelta(node: Node, m: Syn): void {
  if (m.entries == 0) return;
  const versions = node.versions;
  const delta = m.delta;
  const hasDeletions = hasTombstones();
  let news = 0;
  let wasted = 0;
  // `isContiguous` is a factor of 0 or 1 instead of an `if`, because the processor could not predict that branch.
  for (let writer = 0; writer < versions.length; writer++) {
    // The delta holds the writer's versions after `deltaStart`, up to `last`.
    const last = delta[writer].last;
    const deltaStart = last - delta[writer].count;
    const ownVersion = versions[writer];
    const overlapEnd = Math.min(ownVersion, last);
    const isContiguous = deltaStart <= ownVersion ? 1 : 0;
    const gained = isContiguous * (last - overlapEnd);
    wasted += isContiguous * (overlapEnd - deltaStart);
    // The gained versions may include deletions that the sender has already garbage-collected.
    if (hasDeletions && gained > 0) missDeletions(node, writer, ownVersion, last);
    versions[writer] = ownVersion + gained;
    news += gained;
  }
  count.wasted += wasted;
  if (news == 0) countRedundant();
}

// --- Engine hooks and measures

/**
 * The engine prefetches the state ("row") of each message's receiver, except for one kind of message: KIND_WITHOUT_ROW.
 * An ACK without entries does not need the receiver's versions, so it is made that kind. Such an ACK is sent with
 * `isCopy: false`, which adds the flag CONTROL to its kind.
 */
export function start(): void {
  setU32(c, KIND_WITHOUT_ROW, Kind.ack | CONTROL);
  if (!isPast()) startWarm();
}
