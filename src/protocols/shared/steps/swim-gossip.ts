/**
 * What memberlist and Serf add to SWIM to spread news (state.go: gossip, pushPull; serf.go: reconnect).
 * - A node with news sends it to some members in each gossip interval.
 * - Now and then it exchanges its full state with one live member, over TCP.
 * - Serf also tries this with a failed member. Nothing else joins the sides of a long partition again.
 * `s` is the index of a tracked node: one of the sample about which nodes keep beliefs.
 */
import { ATTEMPTS, EXCHANGE, PARTNERS, drawnMember, isListed, phaseWord } from "../../../../assembly/internal";
import { coin } from "./coin";
import { applyUpdate, beliefOf, hasLeft } from "./swim-news";
import { attach, hearPacket, packQueue } from "./swim-packets";
import { memberWeight, nodeOfTracked, trackedOfNode } from "./swim-tracked";
import {
  Exchange, Gossip, GossipBeat, Node, States, Status, c, count, countRedundant, nodes, now, scratch, settings, sizes,
} from "./swim.model";
import { wireSize } from "./wire-bytes";

/** Ids of independent random streams. */
const RECONNECT_COIN = 0xe9000001;
const RECONNECT_PEER = 0xe9000002;
const GOSSIP_PHASE = 0;
const FIRST_GOSSIP_PACKET = 16;
const MIB = 1048576.0;
/** `States` packs three members per word, each with a 2-bit status and an 8-bit incarnation. */
const STATE_BITS = 10;

/** Schedules the node's next gossip interval, if it has queued updates and none is scheduled. */
export function setGossipTimer(node: Node): void {
  if (!node.busy || node.queued.isEmpty() || node.gossipDue != 0 || sizes.gossipTicks == 0) return;
  const phase = phaseWord(c, GOSSIP_PHASE, node) % sizes.gossipTicks;
  const wait = sizes.gossipTicks - ((now + phase) % sizes.gossipTicks);
  node.gossipDue = now + wait;
  node.inTicks.gossipBeat(wait, { due: now + wait });
}

export function onGossipBeat(node: Node, m: GossipBeat): void {
  // Ignore a timer that was discarded or replaced.
  if (node.gossipDue != m.due) return;
  node.gossipDue = 0;
  if (!node.isUp) return;
  const partners = choosePartners(node);
  for (let i = 0; i < partners; i++) {
    // A gossip packet holds only updates, so its own size is 0.
    const bytes = packQueue(node, 0, FIRST_GOSSIP_PACKET + i);
    if (scratch.packet.count == 0) return;
    attach(node.send.gossip(scratch.peers[i], {}, { bytes }));
  }
}
/**
 * Lists distinct members in `scratch.peers`.
 * @returns how many
 */
function choosePartners(node: Node): u32 {
  let chosen = 0;
  for (let attempt = 0; attempt < ATTEMPTS && chosen < sizes.gossipNodes; attempt++) {
    const peer = drawnMember(c, PARTNERS, node, attempt) as Node;
    if (isListed(scratch.peers, chosen, peer) || !getsGossip(node, peer)) continue;
    scratch.peers[chosen] = peer;
    chosen++;
  }
  return chosen;
}
/**
 * Whether to gossip to a peer. Members recently declared dead are included so that they can refute it, unless they left
 * voluntarily.
 */
function getsGossip(node: Node, peer: Node): bool {
  if (beliefOf(node, peer) != Status.dead) return true;
  const s = trackedOfNode(peer);
  return s != null && !hasLeft(node, s) && now - node.members[s].since <= sizes.gossipToDeadTicks;
}

export function onGossip(node: Node, m: Gossip): void {
  // Most gossip is known already. Then the node's row is not read.
  if (hearPacket(node, m.packet)) setGossipTimer(node);
  else countRedundant();
}

// --- Exchanges of full state

export function exchangeWithLiveMember(node: Node): void {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const peer = drawnMember(c, PARTNERS | EXCHANGE, node, attempt) as Node;
    if (beliefOf(node, peer) != Status.alive) continue;
    join(node, peer);
    return;
  }
}

/** Calls a random failed member, with the probability failed / alive. */
export function reconnect(node: Node): void {
  let failed = 0.0;
  let alive = 0.0;
  let chosen = node;
  for (let s = 0; s < settings.subjects; s++) {
    if (!node.dead.has(s)) alive += memberWeight(s);
    else if (!hasLeft(node, s)) {
      failed += memberWeight(s);
      chosen = nodeOfTracked(s);
    }
  }
  if (coin(c, RECONNECT_COIN, node) * alive >= failed) return;
  // If few members have failed, every attempt may miss them. The last failed tracked node is then the fallback.
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const peer = drawnMember(c, RECONNECT_PEER, node, attempt) as Node;
    const s = trackedOfNode(peer);
    if (beliefOf(node, peer) != Status.dead || (s != null && hasLeft(node, s))) continue;
    chosen = peer;
    break;
  }
  join(node, chosen);
}

/** Begins an exchange, whatever the node believes of the peer. */
export function join(node: Node, peer: Node): void {
  writeStates(node, node.send.exchange(peer, {}, { bytes: stateSize() }));
}
/** Answers with the node's own state, then merges. `refusedMiB` is above 0 if exchanges are refused as too large. */
export function onExchange(node: Node, m: Exchange): void {
  if (sizes.refusedMiB == 0) writeStates(node, node.send.exchangeAnswer(m.from, {}, { bytes: stateSize() }));
  onExchangeAnswer(node, m);
}
export function onExchangeAnswer(node: Node, m: Exchange): void {
  if (sizes.refusedMiB > 0) count.exchangesRefused++;
  if (sizes.refusedMiB > 0 || !mergeStates(node, m.states)) countRedundant();
}
/** The bytes of a full state exchange. A refused one counts only up to the limit, where the receiver disconnects. */
function stateSize(): u32 {
  return wireSize(c, sizes.refusedMiB > 0 ? sizes.refusedMiB * MIB : 1.0 * nodes.length * sizes.memberBytes);
}

/** Packs the node's beliefs into the message: three members per word, each with its incarnation above 2 status bits. */
function writeStates(node: Node, m: Exchange | null): void {
  if (m == null) return;
  m.states.clear();
  for (let s = 0; s < settings.subjects; s++) {
    const member = node.members[s];
    const status = hasLeft(node, s) ? Status.left : member.status;
    m.states[Math.floor(s / 3)] |= (status | (member.incarnation << 2)) << ((s % 3) * STATE_BITS);
  }
}
/**
 * Applies a peer's full state. Members that it lists as suspected or dead only become suspects, so that they can
 * refute. A member that has left keeps that status.
 * @returns whether anything was new
 */
function mergeStates(node: Node, states: States): bool {
  let isNew = false;
  for (let s = 0; s < settings.subjects; s++) {
    // A word holds three members. After the shift, the status is in the low 2 bits and the incarnation in the next 8.
    const state = states[Math.floor(s / 3)] >>> ((s % 3) * STATE_BITS);
    const peerStatus = (state & 3) as Status;
    // Left becomes dead, alive stays alive, and both suspect and dead become suspect.
    const status = peerStatus == Status.left ? Status.dead : peerStatus == Status.alive ? Status.alive : Status.suspect;
    // The last argument is the accuser. "Left" is stored as dead, with the member as its own accuser.
    if (applyUpdate(node, s, status, (state >>> 2) & 255, peerStatus == Status.left ? nodeOfTracked(s) : node)) isNew = true;
  }
  return isNew;
}
