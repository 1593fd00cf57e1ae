/**
 * Weave's mesh (weaveworks/mesh): peers know the links of all others.
 * - A peer that gains or loses a link raises the version of its record. A second later it sends the record to its neighbours.
 * - Every 30 s a peer sends the whole topology to its neighbours.
 * - The highest version wins. A peer passes a new record on as soon as it has computed its routes.
 *
 * A "record" is a peer's list of links. In a trial, only a few "flapping" links go down and up, so the model stores
 * only the records of their ends. Link i has the records 2 i and 2 i + 1, and `world.ends[record]` is the peer at that
 * end. `node.versions[record]` is the version that a node knows. It counts the link's changes, so odd means down.
 *
 * There are three messages:
 *     update   a broadcast change
 *     all      the periodic whole topology
 *     news     records that were new in an `all` or `news` message, passed on
 */
import { LAST_TICK, MORTAL, countLatest, getU32, noteValue } from "../../../assembly/internal";
import { isAway } from "../shared/steps/presence";
import { wireSize } from "../shared/steps/wire-bytes";
import {
  Kind, Node, Records, RoutesReady, Update, Versions, Words, addTallies, c, cells, count, countRedundant, nodes, now,
  period, scratch, seeded, settings, shard, sizes, world,
} from "./model";

/** Bytes of a record and of each link in it, as Go's gob writes them; see the protocol's README. */
const RECORD_BYTES: f64 = 50.0;
const LINK_BYTES: f64 = 29.0;

/** Random streams: which link of a peer flaps, when a peer gossips, with which neighbour it begins. */
const LINK_STREAM: u32 = 0xf7000000;
const TURN_STREAM: u32 = 0xf7100000;
const NEIGHBOUR_STREAM: u32 = 0xf7200000;

/** The index of the histogram of the times from a link change until a peer learns of it. */
const LEARN_TIMES: u32 = 0;

/** A peer has a turn each second. In one of every `gossipPeriods` turns, its `phase`, it sends its whole topology. */
export function onTurn(node: Node): void {
  const phase = seeded.below(TURN_STREAM, 0, node, sizes.gossipPeriods);
  if (Math.floor(now / period) % sizes.gossipPeriods != phase) return;
  scratch.records.clear();
  for (let record: u32 = 0; record < sizes.records; record++) scratch.records.add(record);
  passOn(node, Kind.all, scratch.records, null);
}

export function onUpdate(node: Node, m: Update): void {
  mergeNewer(node, m, Kind.update);
}
export function onNews(node: Node, m: Update): void {
  mergeNewer(node, m, Kind.news);
}
export function onAll(node: Node, m: Update): void {
  onNews(node, m);
}

/** Stores the message's records that are newer than the node's, and passes only those on, in a message of `kind`. */
function mergeNewer(node: Node, m: Update, kind: Kind): void {
  const known = node.versions;
  const news = scratch.records;
  news.clear();
  for (let record: u32 = 0; record < sizes.records; record++) {
    if (m.versions[record] <= known[record]) continue;
    known[record] = m.versions[record];
    news.add(record);
    scheduleRoutes(node);
    countLearned(node, record, kind);
  }
  if (news.isEmpty()) countRedundant();
  else passOn(node, kind, news, m.from);
}

/** Schedules a route computation, unless one is pending. `node.routes` is the tick at which it finishes. */
function scheduleRoutes(node: Node): void {
  if (node.routes <= now) node.routes = now + sizes.routesTicks;
}

/**
 * Sends records as soon as the routes are up to date.
 * @param source the neighbour that they came from
 */
function passOn(node: Node, kind: Kind, records: Records, source: Node | null): void {
  if (node.routes <= now) gossip(node, kind, records, source);
  else node.inTicks.routesReady(node.routes - now, { sendAs: kind, source, records });
}
export function onRoutesReady(node: Node, m: RoutesReady): void {
  gossip(node, m.sendAs as Kind, m.records, m.source);
}

/** Sends records to `gossipPeers` neighbours in a row, from a random one on. Skips `source` and links that are down. */
function gossip(node: Node, kind: Kind, records: Records, source: Node | null): void {
  const degree = node.neighbours.length;
  if (degree == 0) return;
  const versions = scratch.versions;
  versions.clear();
  for (const record of records) versions[record] = node.versions[record];
  // The whole topology also has the records that never change.
  const bytes = kind == Kind.all ? RECORD_BYTES * nodes.length + LINK_BYTES * sizes.edges : bytesOf(records);
  const first = seeded.below(NEIGHBOUR_STREAM, now, node, degree);
  const lostRecords = scratch.lost;
  const hasLostLink = findLostLinks(node, lostRecords);
  let remaining = sizes.gossipPeers;
  for (let i: u32 = 0; i < degree && remaining > 0; i++) {
    const neighbour = node.neighbours[(first + i) % degree];
    if (neighbour == source || (hasLostLink && leadsTo(lostRecords, neighbour))) continue;
    remaining--;
    send(node, neighbour, kind, versions, bytes);
  }
}

function send(node: Node, peer: Node, kind: Kind, versions: Versions, size: f64): void {
  // wireSize caps the size at what a message's u32 can hold, and counts any excess separately.
  const bytes = wireSize(c, size);
  if (kind == Kind.update) node.send.update(peer, { versions }, { bytes });
  else if (kind == Kind.news) node.send.news(peer, { versions }, { bytes });
  else node.send.all(peer, { versions }, { bytes });
  if (kind == Kind.update) count.broadcastBytes += size;
  else count.gossipBytes += size;
}

function bytesOf(records: Records): f64 {
  let bytes = 0.0;
  for (const record of records) bytes += RECORD_BYTES + LINK_BYTES * world.ends[record].neighbours.length;
  return bytes;
}

// --- Link changes
//
// Changes are numbered from 0, and rotate over the flapping links. `atOnce` of them happen at the end of each interval
// of `changeTicks`. With 3 links and `atOnce` = 2:
//
//     change        0  1  2  3  4  5
//     link          0  1  2  0  1  2
//     new version   1  1  1  2  2  2
//     interval      1  1  2  2  3  3

/**
 * Fills `lost` with the node's own records whose links are down.
 * @returns whether there is one
 */
function findLostLinks(node: Node, lost: Records): bool {
  lost.clear();
  for (let record: u32 = 0; record < sizes.records; record++) {
    if (world.ends[record] == node && node.versions[record] % 2 == 1) lost.add(record);
  }
  return !lost.isEmpty();
}
/** Whether the link of one of the records ends at `peer`. */
function leadsTo(records: Records, peer: Node): bool {
  // record ^ 1 is the record of the link's other end.
  for (const record of records) if (world.ends[record ^ 1] == peer) return true;
  return false;
}

/** The tick of the change that gave a record this version. */
function changeTick(record: u32, version: u32): u32 {
  const link = record >>> 1;
  const change = (version - 1) * settings.links + link;
  return (Math.floor(change / settings.atOnce) + 1) * sizes.changeTicks;
}

// --- Measures

function countLearned(node: Node, record: u32, kind: Kind): void {
  // The engine stores the last tick at which any node learned something plus 1, so that 0 means never.
  countLatest(c, LAST_TICK, now + 1);
  const version = node.versions[record];
  // To learn a version again after a restart is no delivery.
  if (getU32(c, MORTAL) == 1) {
    if (version <= world.delivered[node][record]) return;
    world.delivered[node][record] = version;
  }
  if (kind == Kind.update) count.byBroadcast++;
  else count.byGossip++;
  const changedAt = changeTick(record, version);
  // The node's routes stay outdated until their computation finishes, at the tick `node.routes`.
  count.outdatedMs += msOf(node.routes - changedAt);
  noteValue(c, LEARN_TIMES, msOf(now - changedAt));
}
/** A period is one second. */
function msOf(ticks: u32): f64 {
  return (ticks * 1000.0) / period;
}

// --- Engine hooks

/** The first shard chooses the flapping links: a random link of each of some evenly spaced peers. */
export function start(): void {
  if (!shard.isFirst) return;
  const stride = Math.max(1, Math.floor(nodes.length / settings.links));
  for (let link: u32 = 0; link < settings.links; link++) {
    const peer = nodes[(link * stride) % nodes.length];
    const degree = peer.neighbours.length;
    world.ends[2 * link] = peer;
    // A peer without links has no link that could change, so it sends nothing.
    world.ends[2 * link + 1] = degree == 0 ? peer : peer.neighbours[seeded.below(LINK_STREAM, 0, link, degree)];
  }
}

export function eachTick(): void {
  changeLinks();
}
/**
 * The ends of a link notice that it went up or down. A peer that was down notices when it is back.
 * `shard.pending[record]` is the tick at which the change is to be broadcast, or null if no broadcast is waiting.
 */
function changeLinks(): void {
  const changes = changesUntil(now);
  for (let record: u32 = 0; record < sizes.records; record++) {
    const node = world.ends[record];
    if (!shard.has(node) || !node.isUp) continue;
    const version = versionAfter(record, changes);
    if (node.versions[record] != version) {
      node.versions[record] = version;
      scheduleRoutes(node);
      if (settings.broadcast && shard.pending[record] == null) shard.pending[record] = now + sizes.updateTicks;
    }
    const due = shard.pending[record];
    if (due != null && due <= now) broadcast(node);
  }
}
/** Sends all changes of a peer since its last broadcast. */
function broadcast(node: Node): void {
  scratch.records.clear();
  for (let record: u32 = 0; record < sizes.records; record++) {
    if (world.ends[record] != node || shard.pending[record] == null) continue;
    shard.pending[record] = null;
    scratch.records.add(record);
  }
  passOn(node, Kind.update, scratch.records, null);
}
/** The number of link changes up to and including `tick`. The first occur one interval after the start. */
function changesUntil(tick: u32): u32 {
  return Math.min(Math.floor(tick / sizes.changeTicks) * settings.atOnce, settings.changes);
}
/** A record's version after the first `changes` changes: how many of them hit its link. See the table above. */
function versionAfter(record: u32, changes: u32): u32 {
  const link = record >>> 1;
  return changes <= link ? 0 : Math.floor((changes - link - 1) / settings.links) + 1;
}

/**
 * Counts the nodes that do not know the current records of all live peers (`outdated`), and after the trial's last
 * change those that do (`final`). A peer that is down reports nothing, so nobody waits for its record.
 */
export function measure(): void {
  const changes = changesUntil(now);
  scratch.liveMask.clear();
  for (let record: u32 = 0; record < sizes.records; record++) {
    scratch.versions[record] = versionAfter(record, changes);
    if (!isAway(world.ends[record])) scratch.liveMask[record] = 0xff;
  }
  for (const node of shard.upNodes) {
    if (!isSame(node.versions, scratch.versions, scratch.liveMask)) cells.outdated++;
    else if (changes == settings.changes) cells.final++;
  }
  cells.seconds = Math.max(cells.seconds, now / period);
  addTallies();
}
/** Compares the versions in `mask`. A version is one byte, so the casts to 32-bit words compare four at a time. */
function isSame(a: Versions, b: Versions, mask: Versions): bool {
  for (let i: u32 = 0; i < sizes.rowWords; i++) {
    const difference = (a as u32 as Words)[i] ^ (b as u32 as Words)[i];
    if ((difference & (mask as u32 as Words)[i]) != 0) return false;
  }
  return true;
}
