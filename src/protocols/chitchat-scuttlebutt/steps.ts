/**
 * Scuttlebutt reconciliation as in chitchat.
 * - Every node writes only its own keys, so one version for each writer describes the data of a node.
 * - A node sends its digest (SYN). The peer answers with its own digest and the entries that the caller lacks (SYN-ACK),
 *   and gets those that it lacks itself (ACK).
 * - Packets have a limited size.
 * Only the writers are tracked by the failure detector. `own` is a node's index among them, or null if it is no writer.
 *
 * steps/heartbeats.ts has the failure detector, and steps/tombstones.ts the deleted keys.
 */
import { writeDigest } from "../../../assembly/kernels/version-gaps";
import { writeVersions } from "../../../assembly/kernels/versions";
import { CONTROL, KIND_WITHOUT_ROW, setU32 } from "../../../assembly/internal";
import { asTracked, nodeOf } from "../shared/steps/arrivals";
import { coin, pick } from "../shared/steps/coin";
import { isSeed, seedNode } from "../shared/steps/seeds";
import { Ack, Kind, Node, Syn, SynAck, c, count, countRedundant, nodes, now, scratch, settings, sizes } from "./model";
import { chooseEntries, deltaBytes } from "./steps/delta";
import { countBeat, detectFailures, hearBeats } from "./steps/heartbeats";
import { hasTombstones, missDeletions, writtenBy } from "./steps/tombstones";

export { measure } from "./steps/measure";

/** Random streams: whether to call a dead node, and a seed. The id plus 1 chooses which one. */
const DEAD_STREAM = 0xf3000000;
const SEED_STREAM = 0xf3000002;

/** server.rs, select_nodes_for_gossip: live peers, perhaps a dead node, and perhaps a seed. */
export function onTurn(node: Node): void {
  const own = asTracked(node);
  if (own != null) node.versions[own] = Math.max(node.versions[own], writtenBy(now));
  countBeat(node, own);
  detectFailures(node, own);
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
  let index = pick(c, DEAD_STREAM | 1, node, deadCount);
  for (const writer of node.downs) {
    if (index == 0) sendSyn(node, nodeOf(writer) as Node);
    index--;
  }
}

function callSeed(node: Node, liveCount: u32): void {
  if (liveCount > 0 && coin(c, SEED_STREAM, node) > settings.seeds / (nodes.length - 1)) return;
  const seed = seedNode(settings.seeds, pick(c, SEED_STREAM | 1, node, settings.seeds)) as Node;
  if (seed != node) sendSyn(node, seed);
}

function sendSyn(node: Node, peer: Node): void {
  const syn = node.send.syn(peer, { entries: 0 }, { bytes: sizes.digestBytes });
  if (syn != null) addDigest(syn, node);
}

export function onSyn(node: Node, m: Syn): void {
  const own = asTracked(node);
  countBeat(node, own);
  hearBeats(node, own, m);
  const entries = chooseEntries(node, m, sizes.entriesBesideDigest);
  const bytes = sizes.digestBytes + deltaBytes(m, entries);
  const synAck = m.reply.synAck({ entries }, { bytes, isCopy: entries > 0 });
  if (synAck == null) return;
  if (entries > 0) synAck.delta.copy(scratch.delta);
  addDigest(synAck, node);
}

export function onSynAck(node: Node, m: SynAck): void {
  const own = asTracked(node);
  countBeat(node, own);
  hearBeats(node, own, m);
  applyDelta(node, m);
  const entries = chooseEntries(node, m, sizes.entriesAlone);
  const ack = m.reply.ack({ entries }, { bytes: deltaBytes(m, entries), isCopy: entries > 0 });
  if (ack != null && entries > 0) ack.delta.copy(scratch.delta);
}

export function onAck(node: Node, m: Ack): void {
  countBeat(node, asTracked(node));
  applyDelta(node, m);
}

function addDigest(m: Syn, node: Node): void {
  writeDigest(m.versions, node.versions, sizes.subjects);
  writeVersions(m.beats, node.heard, sizes.subjects);
}

/** Applies a writer's entries only if they continue from the node's version. Skipping a gap would lose the entries in it. */
function applyDelta(node: Node, m: Syn): void {
  if (m.entries == 0) return;
  const versions = node.versions;
  const delta = m.delta;
  const hasDeletions = hasTombstones();
  let news = 0;
  let wasted = 0;
  // Branch-free, because version comparisons are unpredictable.
  for (let writer = 0; writer < versions.length; writer++) {
    // The delta holds the writer's versions after `deltaStart`, up to `last`.
    const last = delta[writer].last;
    const deltaStart = last - delta[writer].count;
    const ownVersion = versions[writer];
    const overlapEnd = Math.min(ownVersion, last);
    const isContiguous = deltaStart <= ownVersion ? 1 : 0;
    const gained = isContiguous * (last - overlapEnd);
    wasted += isContiguous * (overlapEnd - deltaStart);
    if (hasDeletions && gained > 0) missDeletions(node, writer, ownVersion, last);
    versions[writer] = ownVersion + gained;
    news += gained;
  }
  count.wasted += wasted;
  if (news == 0) countRedundant();
}

// --- Engine hooks and measures

/**
 * For speed: an ACK without entries needs no versions of its receiver, so the engine need not prefetch them. Such an
 * ACK is sent with `isCopy: false`, which adds the flag CONTROL to its kind.
 */
export function start(): void {
  setU32(c, KIND_WITHOUT_ROW, Kind.ack | CONTROL);
}
