/**
 * Pings and pongs on the cluster bus. Each carries the sender's slot claim and a gossip section, which lists random
 * nodes with their last pong time, plus all suspected (PFAIL) nodes. A master's entry about a failing node counts as a
 * failure report. This message body is called a "beat". A "column" is a node's table entry about one peer; a "reduced"
 * table has columns for only some peers (table.ts). Times are in tenths of a second, and stored as wrapping "stamps".
 */
import { firstKey, mixed, mulHigh, rejectBelow, secondKey } from "../../../../assembly/internal";
import { Beat, Node, Ping, Pong, Update, c, count, nodes, scratch, settings, sizes } from "../model";
import { addReport, reportsOf, withdrawReport } from "./reports";
import { memberOf } from "./seats";
import {
  adopt, ageOf, areStampsOrdered, clearFail, columnOf, isMaster, isReduced, markFail,
  slotsColumn, stampOf, tenths,
} from "./table";

/** Sizes from cluster_legacy.h: one gossip entry, and the name, epoch and slots of an UPDATE. */
const ENTRY_BYTES = 104;
const UPDATE_BYTES = 2096;
/** Random nodes that are tried for each entry. */
const TRIES = 3;
/** Tenths per second. Redis gossips pong times in whole seconds, so receivers round down to a multiple of this. */
const TENTHS_OF_SECOND = 10;
/** Random stream that chooses the entries of a gossip section. */
const SECTION = 0xfd000000;

export function ping(node: Node, peer: Node): void {
  const m = node.send.ping(peer, { epoch: node.currentEpoch }, { bytes: sectionBytes(node) });
  if (m != null) writeBeat(m.beat, node, peer);
}
export function pong(node: Node, peer: Node): void {
  const m = node.send.pong(peer, { epoch: node.currentEpoch }, { bytes: sectionBytes(node) });
  if (m != null) writeBeat(m.beat, node, peer);
}

export function onPing(node: Node, m: Ping): void {
  pong(node, m.from);
  readBeat(node, m.from, m.beat, tenths());
}

export function onPong(node: Node, m: Pong): void {
  const time = tenths();
  const column = columnOf(m.from);
  if (column != null) {
    node.pongs[column] = stampOf(time);
    node.awaited.delete(column);
    node.pfails.delete(column);
    if (node.fails.has(column)) {
      // A master that still has its slots stays FAIL for two timeouts, so that a replica can take them.
      const age = ageOf(stampOf(time), node.failTimes[column]);
      if (!isMaster(node, m.from) || age > 2 * sizes.timeout) clearFail(node, column);
    }
  }
  readBeat(node, m.from, m.beat, time);
}

/**
 * Any message from a peer restarts the timeout of an unanswered ping to it. After half a timeout of silence Redis has
 * closed the link, so the ping is then sent again.
 */
export function hearFrom(node: Node, peer: Node): void {
  const column = columnOf(peer);
  if (column == null || !node.awaited.has(column)) return;
  const stamp = stampOf(tenths());
  const silence = ageOf(stamp, node.pings[column]);
  node.pings[column] = stamp;
  if (silence > sizes.halfTimeout) ping(node, peer);
}

/** Handles the three parts of a ping or pong: a master's slot claim, its PFAIL reports, and the gossip entries. */
function readBeat(node: Node, sender: Node, beat: Beat, time: u32): void {
  if (beat.isMaster) hearClaim(node, sender, beat.configEpoch);
  if (beat.isMaster && beat.hasPfails) {
    const ownColumn = columnOf(node);
    for (const column of beat.pfails) {
      if (column == ownColumn) continue;
      count.mentions++;
      hearReport(node, column, sender, time);
    }
  }
  count.mentions += beat.length;
  // The fast `takePongs` handles neither failure reports nor stamps that have wrapped.
  if (beat.hasFails || !node.reported.isEmpty() || !areStampsOrdered(time)) readEntries(node, sender, beat, time);
  else if (settings.trustPongs) takePongs(node, beat, time);
}

/** The higher epoch owns the slots. A master that claims slots which another one has won gets an UPDATE. */
function hearClaim(node: Node, master: Node, configEpoch: u32): void {
  const ownerColumn = slotsColumn(master);
  if (ownerColumn == null) return;
  const owner = node.owners[ownerColumn];
  if (configEpoch > owner.epoch) adopt(owner, configEpoch, memberOf(master));
  else if (configEpoch < owner.epoch && owner.member != memberOf(master)) {
    const member = owner.member;
    node.send.update(master, { epoch: 0, slots: ownerColumn, configEpoch: owner.epoch, member }, { bytes: UPDATE_BYTES });
  }
}
export function onUpdate(node: Node, m: Update): void {
  adopt(node.owners[m.slots], m.configEpoch, m.member);
}

function hearReport(node: Node, column: u32, master: Node, time: u32): void {
  addReport(node, column, master, time);
  node.reported.add(column);
  failIfMajority(node, column, time);
}

/** PFAIL becomes FAIL when a majority of masters reports it. Then all nodes are informed. */
export function failIfMajority(node: Node, column: u32, time: u32): void {
  if (!node.pfails.has(column)) return;
  if (reportsOf(node, column, time) + (isMaster(node, node) ? 1 : 0) < sizes.quorum) return;
  markFail(node, column, time);
  node.unannounced.add(column);
}

/**
 * Processes a gossip section. The node adopts a newer pong time, unless it has a pending ping or a valid failure report
 * for that peer.
 */
function readEntries(node: Node, sender: Node, beat: Beat, time: u32): void {
  const stamp = stampOf(time);
  for (let i = 0; i < beat.length; i++) {
    const entry = beat.entries[i];
    const column = entry.column;
    if (entry.isFail) {
      if (beat.isMaster) hearReport(node, column, sender, time);
      continue;
    }
    if (node.reported.has(column)) {
      if (beat.isMaster) withdrawReport(node, column, sender);
      if (reportsOf(node, column, time) > 0) continue;
      node.reported.delete(column);
    }
    if (!settings.trustPongs || node.awaited.has(column) || entry.pong == 0) continue;
    const exactAge = ageOf(stamp, entry.pong);
    const ownAge = ageOf(stamp, node.pongs[column]);
    if (exactAge >= ownAge) continue;
    // Round the reported time down to a whole second.
    const age = exactAge + ((time - exactAge) % TENTHS_OF_SECOND);
    if (age < ownAge) node.pongs[column] = stampOf(time - age);
  }
}

/** A branch-free readEntries for sections without failures, because which pong is later is unpredictable. */
function takePongs(node: Node, beat: Beat, time: u32): void {
  const entries = beat.entries;
  const length = beat.length;
  const pongs = node.pongs;
  const awaited = node.awaited.words;
  const stampOrigin = time - stampOf(time);
  for (let i = 0; i < length; i++) {
    const column = entries[i].wellColumn;
    const known = pongs[column];
    const stamp = entries[i].pong;
    // Round the reported time down to a whole second.
    const reported = stamp - ((stampOrigin + stamp) % TENTHS_OF_SECOND);
    // Both flags are 1 or 0, and the second is the sign bit of a difference. The reported time is taken if both are 1.
    const hasNoOpenPing = (~awaited[column >>> 5] >>> (column & 31)) & 1;
    const isLater = (known - reported) >>> 31;
    pongs[column] = known + (reported - known) * (isLater & hasNoOpenPing);
  }
}

/** In a reduced table each column that is PFAIL represents several nodes. */
function sectionBytes(node: Node): u32 {
  if (node.pfails.isEmpty()) return ENTRY_BYTES * sizes.entries;
  return Math.floor(ENTRY_BYTES * (sizes.entries + node.pfails.count() * (nodes.length / sizes.columns)));
}

function writeBeat(beat: Beat, node: Node, peer: Node): void {
  const ownerColumn = slotsColumn(node);
  const hasPfails = !node.pfails.isEmpty();
  const hasFails = !node.fails.isEmpty();
  beat.isMaster = memberOf(node) == (ownerColumn == null ? 0 : node.owners[ownerColumn].member);
  beat.configEpoch = ownerColumn == null ? 0 : node.owners[ownerColumn].epoch;
  beat.hasPfails = hasPfails;
  beat.hasFails = hasFails;
  if (hasPfails) beat.pfails.copy(node.pfails);
  const length = sizes.entries == 0 ? 0 : writeEntries(beat, node, peer);
  beat.length = length;
  if (!hasFails) return;
  for (let i = 0; i < length; i++) beat.entries[i].isFail = node.fails.has(beat.entries[i].column);
}

/**
 * Fills a gossip section with distinct random columns, excluding the sender, the receiver and PFAIL nodes. Attempts are
 * limited, as in Redis. In a reduced table the entry count is scaled by columns / nodes and rounded stochastically.
 * @returns the number of entries
 */
function writeEntries(beat: Beat, node: Node, peer: Node): u32 {
  const columns = sizes.columns;
  const mean = isReduced() ? ((sizes.entries as f64) * columns) / (nodes.length - 2) : sizes.entries;
  const key = mixed(firstKey(c) ^ SECTION, secondKey(c), node, peer);
  // A hash divided by 2^32 is a random fraction below 1, so `wanted` equals `mean` on average.
  const wanted = Math.floor(mean + lowbias32(key) / 4294967296.0);
  const taken = scratch.taken;
  taken.copy(node.pfails);
  const ownColumn = columnOf(node);
  const peerColumn = columnOf(peer);
  if (ownColumn != null) taken.add(ownColumn);
  if (peerColumn != null) taken.add(peerColumn);
  const entries = beat.entries;
  const pongs = node.pongs;
  const rejectionThreshold = rejectBelow(columns);
  let length = 0;
  for (let attempt = 1; attempt <= TRIES * wanted && length < wanted; attempt++) {
    // Each attempt hashes another key (0x9e3779b9 is 2^32 / the golden ratio), and scales the hash to a column.
    const word = lowbias32(key + attempt * 0x9e3779b9);
    const column = mulHigh(word, columns);
    // The second test is Lemire's rejection step, which keeps the choice uniform.
    if (taken.has(column) || word * columns < rejectionThreshold) continue;
    taken.add(column);
    const entry = entries[length];
    entry.pong = pongs[column];
    // `wellColumn` overlays `column` and `isFail`, so this also clears `isFail`.
    entry.wellColumn = column;
    length++;
  }
  return length;
}
/** A 32-bit integer hash (Wellons 2018, Hash Prospector). */
function lowbias32(word: u32): u32 {
  let hash = (word ^ (word >>> 16)) * 0x7feb352d;
  hash = (hash ^ (hash >>> 15)) * 0x846ca68b;
  return hash ^ (hash >>> 16);
}
