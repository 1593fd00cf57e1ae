/**
 * Probes of the SWIM family (Das, Gupta, Motivala 2002; memberlist's state.go).
 * - In each period a node pings one member.
 * - Without an ack after the timeout it asks helpers to ping the target. memberlist also pings over TCP.
 * - A helper passes the ack on. With Lifeguard it sends a nack when no ack comes.
 * - Without any ack by the deadline the node accuses the target. Bad local health moves the deadline by whole periods.
 *
 * The "asker" is the node that a helper pings for. The helper remembers the request in one of a few slots, a "relay",
 * if one is free. `isKept`, in the helper's ping and in the ack to it, says whether it did.
 *
 * Lifeguard is an extension of SWIM. Its "local health" (`probe.health`) is a penalty score, so 0 is healthy.
 *
 * Pings, acks and ping requests also carry membership updates: `pack` selects them and returns the message's size,
 * `attach` copies them into the sent message, and `hearPacket` applies them at the receiver.
 *
 * To save memory, nodes keep beliefs only about a sample of "tracked" members, so only those can be accused. A node
 * that is not `busy` believes that all are alive, and that flag is cheaper to read than its beliefs.
 */
import { orderedPeersOf, permute } from "../../../../assembly/kernels/permutation";
import {
  ATTEMPTS, SEED, TIMER_KIND, drawnMember, getU32, isListed, isUpAnywhere, threefry, threefrySecond,
} from "../../../../assembly/internal";
import { accuse, beliefOf, worsenHealth } from "./swim-news";
import { attach, hearPacket, pack, packSuspicion } from "./swim-packets";
import { trackedOfNode } from "./swim-tracked";
import {
  Ack, Cap, Nack, NoAck, Node, Ping, PingRequest, Relay, RelayEnds, Status, TcpAck, TcpPing, TurnBatch, c, count, countOverflow,
  nodes, now, period, scratch, settings, sizes,
} from "./swim.model";

/** Ids of independent random streams. */
const TARGETS = 0xed000000;
const HELPERS = 0xe9000000;
const ORDER = 0xd0000000;
/** Ids for the packets that a node sends in one tick, so that `pack` draws separate random numbers for each. */
const PING_PACKET = 0;
const FIRST_REQUEST_PACKET = 1;
const ACK_PACKET = 9;
const RELAYED_ACK_PACKET = 10;
const RELAYED_PING_PACKET = 11;
/** The bits of the asker's id that a relay stores. */
const ASKER_MASK = 0xffffff;
/** A free relay has this value in both of its fields, `asker` and `sequence`. */
export const FREE = 0;
/** The engine's TIMER_KIND if each node's period always begins at the same offset. */
const PERIODIC_TIMERS = 0;

/**
 * Starts the node's probe of this period, unless the previous one still has time.
 * @param first the first candidate for the target, which firstTargets has chosen
 */
export function probeNext(node: Node, first: Node): void {
  if (node.isProbing) {
    if (now < node.probe.deadline) return;
    failProbe(node);
  }
  const target = nextTarget(node, first);
  if (target != null) startProbe(node, target);
}

function startProbe(node: Node, target: Node): void {
  const probe = node.probe;
  // `probe.count` counts the node's candidate targets so far. The sequence number is 1 to 255, so it is never FREE.
  const sequence = (probe.count % 255) + 1;
  count.probes++;
  probe.target = target;
  probe.deadline = now + period * (probe.health + 1);
  probe.sequence = sequence;
  // `nacksDue` is the number of nacks to expect from helpers. null means that none have been asked yet.
  probe.nacksDue = null;
  probe.nacks = 0;
  node.isProbing = true;
  // Lifeguard's "buddy system": a ping to a suspect tells it of the suspicion.
  const sendsSuspicion = node.busy && sizes.hasBuddy == 1 && beliefOf(node, target) == Status.suspect;
  const bytes = sendsSuspicion ? packSuspicion(node, sizes.pingBytes, trackedOfNode(target)!) : pack(node, sizes.pingBytes, PING_PACKET);
  // A direct ping has no asker and no relay.
  attach(node.send.ping(target, { asker: null, sequence, isKept: false }, { bytes }));
  if (!timesOutByPhase()) node.inTicks.noAck(sizes.timeout, { sequence });
}

export function onPing(node: Node, m: Ping): void {
  hearPacket(node, m.packet);
  const bytes = pack(node, sizes.ackBytes, ACK_PACKET);
  attach(node.send.ack(m.from, { asker: m.asker, sequence: m.sequence, isKept: m.isKept }, { bytes }));
}
/**
 * Ends the node's own probe, or passes the ack on to the asker. A helper that kept a relay frees it, and drops the ack
 * if the relay has already timed out. A helper that had no free relay always passes the ack on.
 */
export function onAck(node: Node, m: Ack): void {
  hearPacket(node, m.packet);
  const asker = m.asker;
  if (asker == null) acceptAck(node, m.sequence);
  else if (!m.isKept || freeRelay(node, asker, m.sequence)) {
    const bytes = pack(node, sizes.ackBytes, RELAYED_ACK_PACKET);
    attach(node.send.ack(asker, { asker: null, sequence: m.sequence, isKept: false }, { bytes }));
  }
}
function acceptAck(node: Node, sequence: u32): void {
  const probe = node.probe;
  if (sequence != probe.sequence || !node.isProbing || now > probe.deadline) return;
  node.isProbing = false;
  if (probe.health > 0) probe.health--;
}

/** Ends an unanswered probe and accuses the target. Each missing nack also worsens the node's own health. */
function failProbe(node: Node): void {
  const probe = node.probe;
  // Usually this does nothing, as helpers were asked at the timeout. A node that was paused then asks now, too late.
  probeIndirectly(node);
  node.isProbing = false;
  count.failedProbes++;
  if (isUpAnywhere(c, probe.target) == 1) count.falseSuspicions++;
  const expectedNacks = probe.nacksDue!;
  if (expectedNacks == 0) worsenHealth(node, 1);
  else if (probe.nacks < expectedNacks) worsenHealth(node, expectedNacks - probe.nacks);
  const s = trackedOfNode(probe.target);
  if (s != null) accuse(node, s);
}

// --- After the timeout

/**
 * Whether each ping times out at a fixed offset in its sender's period. If so, a ping needs no `noAck` timer, because
 * `eachTick` in swim-run.ts calls probeIndirectly at that offset.
 */
export function timesOutByPhase(): bool {
  return getU32(c, TIMER_KIND) == PERIODIC_TIMERS && sizes.timeout < period;
}
export function onNoAck(node: Node, m: NoAck): void {
  if (node.isProbing && node.probe.sequence == m.sequence) probeIndirectly(node);
}

/** Asks helpers to ping the target, at most once per probe. */
export function probeIndirectly(node: Node): void {
  const probe = node.probe;
  const hasAskedHelpers = probe.nacksDue != null;
  if (hasAskedHelpers) return;
  const helperCount = chooseHelpers(node, probe.target);
  for (let i = 0; i < helperCount; i++) {
    const bytes = pack(node, sizes.requestBytes, FIRST_REQUEST_PACKET + i);
    attach(node.send.pingRequest(scratch.peers[i], { target: probe.target, sequence: probe.sequence }, { bytes }));
  }
  probe.nacksDue = sizes.hasNacks == 1 ? helperCount : 0;
  if (sizes.hasTcpPings == 1) node.send.tcpPing(probe.target, { sequence: probe.sequence }, { bytes: sizes.pingBytes });
}
/**
 * Lists distinct members that the node believes to be alive in `scratch.peers`.
 * @returns how many
 */
function chooseHelpers(node: Node, target: Node): u32 {
  let chosen = 0;
  for (let attempt = 0; attempt < ATTEMPTS && chosen < settings.indirectChecks; attempt++) {
    const peer = drawnMember(c, HELPERS, node, attempt) as Node;
    if (peer == target || isListed(scratch.peers, chosen, peer) || beliefOf(node, peer) != Status.alive) continue;
    scratch.peers[chosen] = peer;
    chosen++;
  }
  return chosen;
}

export function onTcpPing(node: Node, m: TcpPing): void {
  node.send.tcpAck(m.from, { sequence: m.sequence }, { bytes: sizes.ackBytes });
}
export function onTcpAck(node: Node, m: TcpAck): void {
  acceptAck(node, m.sequence);
}
export function onNack(node: Node, m: Nack): void {
  if (m.sequence == node.probe.sequence) node.probe.nacks++;
}

// --- A helper

/**
 * Pings the target on the sender's behalf. If no relay slot is free, the helper still forwards an ack but cannot send a
 * nack.
 */
export function onPingRequest(node: Node, m: PingRequest): void {
  hearPacket(node, m.packet);
  const relay = findRelay(node, FREE, FREE);
  if (relay != null) {
    node.busy = true;
    relay.asker = m.from & ASKER_MASK;
    relay.sequence = m.sequence;
    node.inTicks.relayEnds(sizes.timeout, { asker: m.from, sequence: m.sequence });
  } else if (sizes.hasNacks == 1) countOverflow(Cap.relays);
  const bytes = pack(node, sizes.pingBytes, RELAYED_PING_PACKET);
  attach(node.send.ping(m.target, { asker: m.from, sequence: m.sequence, isKept: relay != null }, { bytes }));
}
/** The helper's wait for the target's ack has timed out. If no ack has freed the relay, it may send a nack. */
export function onRelayEnds(node: Node, m: RelayEnds): void {
  if (freeRelay(node, m.asker, m.sequence) && sizes.hasNacks == 1) node.send.nack(m.asker, { sequence: m.sequence });
}
/** @returns false if an ack or the timeout has already freed the relay */
function freeRelay(node: Node, asker: Node, sequence: u32): bool {
  const relay = findRelay(node, asker & ASKER_MASK, sequence);
  if (relay != null) relay.clear();
  return relay != null;
}
function findRelay(node: Node, asker: u32, sequence: u32): Relay | null {
  for (const relay of node.relays) if (relay.asker == asker && relay.sequence == sequence) return relay;
  for (const relay of node.spareRelays) if (relay.asker == asker && relay.sequence == sequence) return relay;
  return null;
}

// --- Targets

/** The next member that the node does not believe to be dead. */
function nextTarget(node: Node, first: Node): Node | null {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const peer = attempt == 0 ? first : targetOf(node, attempt);
    node.probe.count++;
    if (!node.busy || beliefOf(node, peer) != Status.dead) return peer;
  }
  return null;
}
/**
 * A candidate target. In round-robin mode, a node passes through all others in a random order, which changes after each
 * pass. Otherwise it draws a random member.
 */
function targetOf(node: Node, attempt: u32): Node {
  if (sizes.isRoundRobin == 0) return drawnMember(c, TARGETS, node, attempt) as Node;
  const others = nodes.length - 1;
  const pass = Math.floor(node.probe.count / others);
  const placeInPass: u32 = node.probe.count - pass * others;
  // The generator yields two random words, which select this pass's permutation. threefrySecond returns the second.
  const key = threefry(getU32(c, SEED), ORDER, pass, node);
  const rank = permute(placeInPass, others, key, threefrySecond());
  // `rank` counts only the other nodes, so skip the node's own id.
  return (rank >= node ? rank + 1 : rank) as Node;
}
/**
 * For a batch of nodes whose period begins, writes each one's first candidate target to `scratch.targets`.
 * In round-robin mode this takes two steps. The loop fills the list with each node's `probe.count`, cast to the list's
 * type. Then `orderedPeersOf`, the batch form of targetOf, replaces each count with the target.
 */
export function firstTargets(batch: TurnBatch): void {
  const length = batch.length;
  for (let i = 0; i < length; i++) {
    scratch.targets[i] = sizes.isRoundRobin == 1 ? (batch[i].probe.count as Node) : targetOf(batch[i], 0);
  }
  if (sizes.isRoundRobin == 1) orderedPeersOf(scratch.targets, batch, length, nodes.length - 1, getU32(c, SEED));
}
