/**
 * Peer exchange (BEP 11). Once per period, a peer reports the connections added and dropped since its last report. A
 * new connection receives the full list within a second. The receiver may dial the added peers. It does not forget the
 * dropped peers, because they may have closed only that one connection.
 *
 * A slot holds one of a node's connections. A candidate is an address that it has stored to dial later.
 */
import { Node, Pex, Slot, count, now, period, scratch, settings, ticks } from "../model";
import { boost, close, dialSoon, expireAndDial, lowestSlot, noteAlive } from "./dialling";
import { addCandidate, freeSlot, isConnected, slotWith, wakeCandidates } from "./peers";
import { pexBytes } from "./sizes";
import { askForPeers, electionIdOf } from "./swarm";

/** Most peers that libtorrent lists in one message. BEP 11 has no limit for the first message. */
const FIRST_MAX: u32 = 100;
/** Dials that a newcomer makes at once (`boost`), without the dial timer: torrent_connect_boost of libtorrent. */
const BOOSTS: u32 = 30;
const KEEP_ALIVE_BYTES: u32 = 4;
/**
 * Every fifth turn, a nearly full peer closes one connection in 25: peer_turnover_interval and peer_turnover of
 * libtorrent.
 */
const TURNOVER_TURNS: u32 = 5;
const TURNOVER_DIVISOR: u32 = 25;
/** Turns after which a peer with few connections may ask the tracker again (libtorrent: 5 min). */
const REANNOUNCE_TURNS: u32 = 5;

/** A peer joins or returns. It knows no other peer, and asks the tracker. */
export function joinSwarm(node: Node): void {
  // `isDialling` survives the reset, because the dial timer of the last session may still be running.
  const isDialling = node.isDialling;
  // These three hold the state of one stay in the swarm. `linked` and `weakness` are lookup tables for the slots.
  node.session.clear();
  node.linked.clear();
  node.weakness.clear();
  node.isDialling = isDialling;
  node.isMember = true;
  node.boostsLeft = BOOSTS;
  // The measures record how long a newcomer waits for enough connections, but only from `settings.after` on.
  // `count.came` is the number of these measured newcomers.
  if (now >= ticks(settings.after)) {
    node.waitsSince = now;
    count.came++;
  }
  askForPeers(node);
  boost(node);
  dialSoon(node);
}

/** Handles the one-second dial timer: sends the full list over new connections, then dials. */
export function onDialDue(node: Node): void {
  node.isDialling = false;
  if (!node.isUp) return;
  const isPexOn = settings.added > 0;
  if (isPexOn && node.connected > 1) {
    for (const slot of node.slots) if (isConnected(slot) && !slot.hasList) report(node, slot, /* gainedCount */ 0);
  }
  expireAndDial(node);
}

/** A peer's turn, once per period: closes silent and surplus connections, reports, and looks for new peers. */
export function takeTurn(node: Node): void {
  const silence = ticks(settings.silenceMs);
  for (const slot of node.slots) if (isConnected(slot) && now - slot.heard >= silence) freeSlot(node, slot);
  if (settings.turnover && Math.floor(now / period) % TURNOVER_TURNS == 0) closeLowestRanked(node);
  claimLeadership(node);
  const gainedCount = listGained(node);
  for (const slot of node.slots) if (isConnected(slot)) report(node, slot, gainedCount);
  node.lostCount = 0;
  node.reportedAt = now;
  askTrackerIfDue(node);
  wakeCandidates(node);
  dialSoon(node);
}
/** A peer that uses more than 90 % of its connection slots closes its lowest-ranked connections. */
function closeLowestRanked(node: Node): void {
  if (node.connected * 10 <= settings.connections * 9) return;
  for (let i = 0; i < Math.ceil(settings.connections / TURNOVER_DIVISOR); i++) close(node, lowestSlot(node)!);
}
/** Asks the tracker for peers again ("announces") at regular intervals, and sooner if the node has few connections. */
function askTrackerIfDue(node: Node): void {
  const since = now - node.announcedAt;
  const needsPeers = node.connected < settings.enough && since >= period * REANNOUNCE_TURNS;
  if (needsPeers || since >= ticks(settings.announceMs)) askForPeers(node);
}

// --- Reports

/**
 * Writes the peers that have connected since the last report to scratch.gained.
 * @returns how many
 */
function listGained(node: Node): u32 {
  let size = 0;
  for (const slot of node.slots) {
    if (!isConnected(slot) || slot.made <= node.reportedAt) continue;
    scratch.gained[size] = slot.peer!;
    size++;
  }
  return size;
}
/**
 * Writes all connections except one to scratch.all.
 * @returns how many
 */
function listAll(node: Node, except: Slot): u32 {
  let size = 0;
  for (const slot of node.slots) {
    if (slot == except || !isConnected(slot)) continue;
    scratch.all[size] = slot.peer!;
    size++;
  }
  return size;
}
/**
 * Sends a PEX message over one connection, or a keep-alive if it would list no peers.
 *
 *                        added peers          dropped peers
 *     PEX is off         none                 none
 *     first message      all other peers      none
 *     later messages     scratch.gained       node.lost
 *
 * @param gainedCount the number of peers in scratch.gained
 */
function report(node: Node, to: Slot, gainedCount: u32): void {
  const isFirst = !to.hasList;
  const isPexOff = settings.added == 0;
  // For a first message, `listAll` also fills scratch.all, from which the peers are copied below.
  const added = isPexOff ? 0 : isFirst ? Math.min(listAll(node, to), FIRST_MAX) : Math.min(gainedCount, settings.added);
  const dropped = isPexOff || isFirst ? 0 : node.lostCount;
  const leader = node.leader;
  const leaderAt = node.leaderAt;
  to.hasList = true;
  if (added + dropped == 0) {
    node.send.keepAlive(to.peer!, { added, dropped, isFirst, leader, leaderAt }, { bytes: KEEP_ALIVE_BYTES });
    return;
  }
  const out = node.send.pex(to.peer!, { added, dropped, isFirst, leader, leaderAt }, { bytes: pexBytes(added, dropped) });
  // A send returns the message in flight, so that its list can be filled in, or null if the message will not arrive.
  if (out == null) return;
  const list = isFirst ? scratch.all : scratch.gained;
  for (let i = 0; i < added; i++) out.peers[i] = list[i];
  for (let i = 0; i < dropped; i++) out.peers[added + i] = node.lost[i];
}
export function onPex(node: Node, m: Pex): void {
  const source = noteAlive(node, m.from);
  if (source == null) return;
  followLeader(node, m.leader, m.leaderAt);
  // A node accepts at most `settings.accepted` addresses from one connection, and `source.accepted` is the part of this
  // quota that is used. Each peer that the connection reports as dropped frees one place.
  source.accepted -= Math.min(source.accepted, m.dropped);
  const withinQuota = Math.min(m.added, settings.accepted - source.accepted);
  source.accepted += withinQuota;
  // The measure `clustering` is the share of the peers listed in first messages (`named`) that the receiver is already
  // connected to (`common`). So for a first message, the loop goes on beyond the quota.
  let common = 0;
  const end = m.isFirst ? m.added : withinQuota;
  for (let i = 0; i < end; i++) {
    const slot = slotWith(node, m.peers[i]);
    if (slot == null && i < withinQuota) addCandidate(node, m.peers[i], /* isFromTracker */ false);
    else if (slot != null && isConnected(slot)) common++;
  }
  if (m.isFirst) {
    count.named += m.added;
    count.common += common;
  }
  boost(node);
  dialSoon(node);
}

// --- Leaders
//
// The measures count the swarm's connected components by counting leaders. Each peer has a random election id, and the
// peer with the smallest one leads its component. Every report carries `leader`, the smallest id that its sender knows,
// and `leaderAt`, the tick at which that peer last claimed leadership. These fields cost no bytes, because
// BitTorrent does not have them.

/** The value of `leaderAt` while a peer knows no leader. */
const NO_LEADER_TICK: u32 = 0;
/** Turns without news after which a leader counts as gone. */
const LEADER_TURNS: u32 = 10;

/** A peer becomes its own leader, unless it has recently heard of one with a smaller id. */
function claimLeadership(node: Node): void {
  const isGone = node.leaderAt == NO_LEADER_TICK || now - node.leaderAt > period * LEADER_TURNS;
  if (!isGone && node.leader < electionIdOf(node)) return;
  node.leader = electionIdOf(node);
  node.leaderAt = now;
}
/** Adopts a leader with a smaller id, or newer news of the same leader. */
function followLeader(node: Node, leader: u32, leaderAt: u32): void {
  if (leaderAt == NO_LEADER_TICK) return;
  const hasLeader = node.leaderAt != NO_LEADER_TICK;
  if (hasLeader && (leader > node.leader || (leader == node.leader && leaderAt <= node.leaderAt))) return;
  node.leader = leader;
  node.leaderAt = leaderAt;
}
