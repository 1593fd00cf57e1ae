/**
 * What memberlist and Serf add to SWIM to spread news (state.go: gossip, pushPull; serf.go: reconnect).
 * - A node with news sends it to some members in each gossip interval.
 * - Now and then it exchanges its full state with one live member, over TCP.
 * - Serf also tries this with a failed member. Nothing else joins the sides of a long partition again.
 *
 * To save memory, nodes keep beliefs only about a sample of `settings.subjects` "tracked" members. `s` is an index into
 * that sample, and `node.members[s]` is the node's belief. "News" is the changed beliefs that are in `node.queued`.
 */
import { ATTEMPTS, EXCHANGE, PARTNERS, drawnMember, isListed, phaseWord } from "../../../../assembly/internal";
import { coin } from "./coin";
import { NO_TIMER, applyUpdate, beliefOf, hasLeft } from "./swim-news";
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
/** Each packet that a node sends in one tick has an id for its random draws. Probes use the ids below this one. */
const FIRST_GOSSIP_PACKET = 16;
const MIB = 1048576.0;

/**
 * The layout of `States`, the beliefs in a state exchange. Each 32-bit word has the states of three tracked members,
 * the first in the lowest bits. A state is an 8-bit incarnation (the member's version number) above a 2-bit status.
 */
const STATES_PER_WORD = 3;
const STATE_BITS = 10;
const STATUS_BITS = 2;
const STATUS_MASK = 3;
const INCARNATION_MASK = 255;

/** Sets the timer for the node's next gossip interval, if it has news and no timer is set. */
export function setGossipTimer(node: Node): void {
  // A node that is not `busy` has no news, and that flag is cheaper to read. An interval of 0 turns gossip off.
  if (!node.busy || node.queued.isEmpty() || node.gossipDue != NO_TIMER || sizes.gossipTicks == 0) return;
  // Each node has a fixed random phase, and gossips in the ticks where `now + phase` is a multiple of the interval.
  const phase = phaseWord(c, GOSSIP_PHASE, node) % sizes.gossipTicks;
  const wait = sizes.gossipTicks - ((now + phase) % sizes.gossipTicks);
  node.gossipDue = now + wait;
  node.inTicks.gossipBeat(wait, { due: now + wait });
}

/** The gossip timer has fired: the node sends its news to a few members. */
export function onGossipBeat(node: Node, m: GossipBeat): void {
  // Ignore a timer that was discarded or replaced.
  if (node.gossipDue != m.due) return;
  node.gossipDue = NO_TIMER;
  if (!node.isUp) return;
  const partnerCount = choosePartners(node);
  for (let i = 0; i < partnerCount; i++) {
    // packQueue writes news to `scratch.packet`, and `attach` copies it into the sent message. The 0 is the size of the
    // message without news.
    const bytes = packQueue(node, 0, FIRST_GOSSIP_PACKET + i);
    if (bytes == 0) return;
    attach(node.send.gossip(scratch.peers[i], {}, { bytes }));
  }
}
/**
 * Draws distinct random members to gossip to, and lists them in `scratch.peers`.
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
  // hearPacket applies the packet's updates, and returns whether any of them was new to the node.
  if (hearPacket(node, m.packet)) setGossipTimer(node);
  else countRedundant();
}

// --- Exchanges of full state
// If the cluster's state exceeds the size limit, every exchange is refused, and `sizes.refusedMiB` is that limit.
// So `sizes.refusedMiB == 0` means that exchanges work.

export function exchangeWithLiveMember(node: Node): void {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const peer = drawnMember(c, PARTNERS | EXCHANGE, node, attempt) as Node;
    if (beliefOf(node, peer) != Status.alive) continue;
    join(node, peer);
    return;
  }
}

/** Begins an exchange with a random failed member, with the probability (failed members) / (live members). */
export function reconnect(node: Node): void {
  // Both sums weigh each tracked member by how many members it represents.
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
  // `coin` is uniform between 0 and 1.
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
/** Answers with the node's own state, unless exchanges are refused. Then treats the sender's state like an answer. */
export function onExchange(node: Node, m: Exchange): void {
  if (sizes.refusedMiB == 0) writeStates(node, node.send.exchangeAnswer(m.from, {}, { bytes: stateSize() }));
  onExchangeAnswer(node, m);
}
/** Merges the peer's state, or counts the refusal. A message that is refused or has nothing new is redundant. */
export function onExchangeAnswer(node: Node, m: Exchange): void {
  if (sizes.refusedMiB > 0) count.exchangesRefused++;
  if (sizes.refusedMiB > 0 || !mergeStates(node, m.states)) countRedundant();
}
/** The bytes of a full state exchange. A refused one counts only up to the limit, where the receiver disconnects. */
function stateSize(): u32 {
  // `1.0 *` makes the product a float, which cannot overflow.
  return wireSize(c, sizes.refusedMiB > 0 ? sizes.refusedMiB * MIB : 1.0 * nodes.length * sizes.memberBytes);
}

/** Packs the node's beliefs into a message that was just sent, unless the send returned null. */
function writeStates(node: Node, m: Exchange | null): void {
  if (m == null) return;
  m.states.clear();
  for (let s = 0; s < settings.subjects; s++) {
    const member = node.members[s];
    const status = hasLeft(node, s) ? Status.left : member.status;
    const state = status | (member.incarnation << STATUS_BITS);
    const shift: u32 = (s % STATES_PER_WORD) * STATE_BITS;
    m.states[Math.floor(s / STATES_PER_WORD)] |= state << shift;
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
    const shift: u32 = (s % STATES_PER_WORD) * STATE_BITS;
    const state = states[Math.floor(s / STATES_PER_WORD)] >>> shift;
    const peerStatus = (state & STATUS_MASK) as Status;
    const incarnation = (state >>> STATUS_BITS) & INCARNATION_MASK;
    // left -> dead, with the member as its own accuser (how a node stores "left"); alive -> alive; others -> suspect.
    const status = peerStatus == Status.left ? Status.dead : peerStatus == Status.alive ? Status.alive : Status.suspect;
    const accuser = peerStatus == Status.left ? nodeOfTracked(s) : node;
    if (applyUpdate(node, s, status, incarnation, accuser)) isNew = true;
  }
  return isNew;
}
