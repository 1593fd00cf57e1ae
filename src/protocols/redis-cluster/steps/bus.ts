/**
 * Pings and pongs on the Redis Cluster bus. Both have the same body, a "beat":
 * - whether the sender is a master, and the epoch in which it won its hash slots;
 * - the peers that it suspects (PFAIL);
 * - gossip entries about random peers: the time of the last pong, and whether the peer is confirmed as failed (FAIL).
 * When a master says that a peer is PFAIL or FAIL, the receiver stores that as a "failure report".
 *
 * A node's entry about one peer is a "column" of its table. In a large cluster the table is "reduced": only a sample of
 * the peers have a column. A node keeps these sets of columns: `pfails`, `fails`, `awaited` (a ping is unanswered), and
 * `reported` (it may hold failure reports).
 *
 * Times are in tenths of a second. A "stamp" is a time cut to 16 bits, which wraps around; 0 means never.
 */
import { firstKey, mixed, mulHigh, rejectBelow, secondKey } from "../../../../assembly/internal";
import { Beat, Node, Ping, Pong, Update, c, count, nodes, scratch, settings, sizes } from "../model";
import { addReport, validReportCount, withdrawReport } from "./reports";
import { memberOf } from "./seats";
import {
  adopt, ageOf, areStampsOrdered, clearFail, columnOf, isMaster, isReduced, markFail,
  slotsColumn, stampOf, tenths,
} from "./table";

/** Sizes from cluster_legacy.h: one gossip entry, and the name, epoch and slots of an UPDATE. */
const ENTRY_BYTES = 104;
const UPDATE_BYTES = 2096;
/** A sender draws at most this many random peers per wanted gossip entry. */
const TRIES = 3;
/** Redis gossips pong times in whole seconds, so receivers round down to a multiple of this. */
const TENTHS_PER_SECOND = 10;
/** Random stream that chooses the gossip entries. */
const ENTRIES_STREAM = 0xfd000000;

// --- Pings and pongs. A beat is written in place, into the message that `send` returns.

export function ping(node: Node, peer: Node): void {
  const m = node.send.ping(peer, { epoch: node.currentEpoch }, { bytes: gossipBytes(node) });
  if (m != null) writeBeat(m.beat, node, peer);
}
export function pong(node: Node, peer: Node): void {
  const m = node.send.pong(peer, { epoch: node.currentEpoch }, { bytes: gossipBytes(node) });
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

// --- Reading a beat

/** Handles the three parts of a beat. `count.mentions` measures how many peers the beats tell about. */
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
  // The fast path can neither add nor withdraw failure reports, nor compare stamps once they have wrapped.
  const needsSlowPath = beat.hasFails || !node.reported.isEmpty() || !areStampsOrdered(time);
  if (needsSlowPath) readEntries(node, sender, beat, time);
  else if (settings.trustPongs) adoptPongTimes(node, beat, time);
}

/**
 * Handles a master's claim to the hash slots of its group, which is a master with its replicas. `owner` is the node's
 * belief about them: which `member` (position in the group) owns them, and since which epoch. A claim with a higher
 * epoch wins. A master whose claim is outdated gets an UPDATE message that names the real owner.
 */
function hearClaim(node: Node, master: Node, configEpoch: u32): void {
  const ownerColumn = slotsColumn(master);
  if (ownerColumn == null) return;
  const owner = node.owners[ownerColumn];
  if (configEpoch > owner.epoch) adopt(owner, configEpoch, memberOf(master));
  else if (configEpoch < owner.epoch && owner.member != memberOf(master)) {
    const member = owner.member;
    // Every message has an `epoch`, to which the receiver raises its `currentEpoch`. 0 leaves that unchanged.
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

/** Turns PFAIL into FAIL if a majority of masters reports it, and queues a broadcast of that in `unannounced`. */
export function failIfMajority(node: Node, column: u32, time: u32): void {
  if (!node.pfails.has(column)) return;
  const othersReports = validReportCount(node, column, time);
  // `isMaster(a, b)` says whether a believes that b is a master.
  const ownReport = isMaster(node, node) ? 1 : 0;
  if (othersReports + ownReport < sizes.quorum) return;
  markFail(node, column, time);
  node.unannounced.add(column);
}

/**
 * Processes the gossip entries. A master's entry adds its failure report if it says FAIL, and otherwise withdraws it.
 * The node adopts a newer pong time, unless it has an unanswered ping or a valid failure report for that peer.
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
      if (validReportCount(node, column, time) > 0) continue;
      node.reported.delete(column);
    }
    if (!settings.trustPongs || node.awaited.has(column) || entry.pong == 0) continue;
    const exactAge = ageOf(stamp, entry.pong);
    const ownAge = ageOf(stamp, node.pongs[column]);
    if (exactAge >= ownAge) continue;
    // Round the gossiped time down to a whole second, which makes it older.
    const tenthsPastSecond = (time - exactAge) % TENTHS_PER_SECOND;
    const roundedAge = exactAge + tenthsPastSecond;
    if (roundedAge < ownAge) node.pongs[column] = stampOf(time - roundedAge);
  }
}

/**
 * The fast path of readEntries, when no failure is involved. For each entry it does:
 *
 *     if (!awaited.has(column) && gossiped > known) pongs[column] = gossiped;
 *
 * The CPU cannot predict that condition, so the loop uses arithmetic instead of a branch.
 */
function adoptPongTimes(node: Node, beat: Beat, time: u32): void {
  const entries = beat.entries;
  const length = beat.length;
  const pongs = node.pongs;
  const awaitedWords = node.awaited.words;
  // Adding this to a stamp gives its time.
  const stampOrigin = time - stampOf(time);
  for (let i = 0; i < length; i++) {
    // `wellColumn` reads `column` together with the bit `isFail`. That bit is 0 here, so no masking is needed.
    const column = entries[i].wellColumn;
    const known = pongs[column];
    const stamp = entries[i].pong;
    const tenthsPastSecond = (stampOrigin + stamp) % TENTHS_PER_SECOND;
    const gossiped = stamp - tenthsPastSecond;
    // 1 if the column's bit in the set `awaited` is clear.
    const isNotAwaited = (~awaitedWords[column >>> 5] >>> (column & 31)) & 1;
    // 1 if the difference is negative.
    const isLater = (known - gossiped) >>> 31;
    pongs[column] = known + (gossiped - known) * (isLater & isNotAwaited);
  }
}

// --- Writing a beat

/**
 * The size of a real message's gossip: the random entries, and one entry per PFAIL node. In a reduced table, each PFAIL
 * column stands for nodes / columns of them.
 */
function gossipBytes(node: Node): u32 {
  if (node.pfails.isEmpty()) return ENTRY_BYTES * sizes.entries;
  return Math.floor(ENTRY_BYTES * (sizes.entries + node.pfails.count() * (nodes.length / sizes.columns)));
}

function writeBeat(beat: Beat, node: Node, peer: Node): void {
  const ownerColumn = slotsColumn(node);
  const hasPfails = !node.pfails.isEmpty();
  const hasFails = !node.fails.isEmpty();
  // If the sender's group has no column, it never fails over: its master stays member 0, with epoch 0.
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
 * Writes gossip entries about distinct random columns, other than those of the sender, the receiver and PFAIL nodes.
 * Attempts are limited, as in Redis.
 * @returns the number of entries
 */
function writeEntries(beat: Beat, node: Node, peer: Node): u32 {
  const columns = sizes.columns;
  // With a reduced table, write only the share of the entries that would fall on peers with a column.
  const mean = isReduced() ? ((sizes.entries as f64) * columns) / (nodes.length - 2) : sizes.entries;
  // All random choices below derive from this hash of the trial's seed, the tick, the sender and the receiver.
  const key = mixed(firstKey(c) ^ ENTRIES_STREAM, secondKey(c), node, peer);
  // Round `mean` up or down at random, by adding a hash divided by 2^32: 2.3 becomes 3 in 30 % of the messages.
  const wanted = Math.floor(mean + lowbias32(key) / 4294967296.0);
  const excluded = scratch.taken;
  excluded.copy(node.pfails);
  const ownColumn = columnOf(node);
  const peerColumn = columnOf(peer);
  if (ownColumn != null) excluded.add(ownColumn);
  if (peerColumn != null) excluded.add(peerColumn);
  const entries = beat.entries;
  const pongs = node.pongs;
  const rejectionThreshold = rejectBelow(columns);
  let length = 0;
  for (let attempt = 1; attempt <= TRIES * wanted && length < wanted; attempt++) {
    // Each attempt hashes another key (0x9e3779b9 is 2^32 / the golden ratio).
    const hash = lowbias32(key + attempt * 0x9e3779b9);
    // Lemire's method: the high 32 bits of hash * columns are a random column. It is exactly uniform if a draw is
    // rejected when the low 32 bits, which are all that `*` keeps here, are below the threshold.
    const column = mulHigh(hash, columns);
    if (excluded.has(column) || hash * columns < rejectionThreshold) continue;
    excluded.add(column);
    const entry = entries[length];
    entry.pong = pongs[column];
    // This sets `column` and clears `isFail` in one write.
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
