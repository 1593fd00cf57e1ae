/**
 * Probes of the SWIM family (Das, Gupta, Motivala 2002; memberlist's state.go).
 * - In each period a node pings one member.
 * - Without an ack after the timeout it asks helpers to ping the target. memberlist also pings over TCP.
 * - A helper passes the ack on. With Lifeguard it sends a nack when no ack comes.
 * - Without any ack by the deadline the node accuses the target. Bad local health moves the deadline by whole periods.
 *
 * The "asker" is the node that a helper pings for, and is null in a direct probe. A "relay" is the slot in which the
 * helper remembers that request, and `isKept` says whether it had a free one.
 */
import { orderedPeersOf, permute } from "../../../../assembly/kernels/permutation";
import {
  ATTEMPTS, SEED, TIMER_KIND, drawnMember, getU32, isDownNow, isListed, threefry, threefrySecond,
} from "../../../../assembly/internal";
import { accuse, beliefOf, worsenHealth } from "./swim-news";
import { attach, hearPacket, pack, packSuspicion } from "./swim-packets";
import { trackedOfNode } from "./swim-tracked";
import {
  Ack, Nack, NoAck, Node, Ping, PingRequest, Relay, RelayEnds, Status, TcpAck, TcpPing, TurnBatch, c, count, nodes, now,
  period, scratch, settings, sizes,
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
/** A relay keeps these bits of the asker's id. */
const ASKER_MASK = 0xffffff;

/** @param first the member whose turn it is; see firstTargets */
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
  // 1 to 255, because 0 marks a free relay.
  const sequence = (probe.count % 255) + 1;
  count.probes++;
  probe.target = target;
  probe.deadline = now + period * (probe.health + 1);
  probe.sequence = sequence;
  probe.nacksDue = null;
  probe.nacks = 0;
  node.isProbing = true;
  const isSuspect = node.busy && sizes.hasBuddy == 1 && beliefOf(node, target) == Status.suspect;
  const bytes = isSuspect ? packSuspicion(node, sizes.pingBytes, trackedOfNode(target)!) : pack(node, sizes.pingBytes, PING_PACKET);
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
  if (asker == null) endProbe(node, m.sequence);
  else if (!m.isKept || freeRelay(node, asker, m.sequence)) {
    const bytes = pack(node, sizes.ackBytes, RELAYED_ACK_PACKET);
    attach(node.send.ack(asker, { asker: null, sequence: m.sequence, isKept: false }, { bytes }));
  }
}
function endProbe(node: Node, sequence: u32): void {
  const probe = node.probe;
  if (sequence != probe.sequence || !node.isProbing || now > probe.deadline) return;
  node.isProbing = false;
  if (probe.health > 0) probe.health--;
}

/** Ends an unanswered probe and accuses the target. Each missing nack also worsens the node's own health. */
function failProbe(node: Node): void {
  const probe = node.probe;
  // A node that was paused at the timeout asks now, too late for any answer.
  probeIndirectly(node);
  node.isProbing = false;
  count.failedProbes++;
  if (isDownNow(c, probe.target) == 0) count.falseSuspicions++;
  const expectedNacks = probe.nacksDue!;
  if (expectedNacks == 0) worsenHealth(node, 1);
  else if (probe.nacks < expectedNacks) worsenHealth(node, expectedNacks - probe.nacks);
  const s = trackedOfNode(probe.target);
  if (s != null) accuse(node, s);
}

// --- After the timeout

/** Whether each ping times out at a fixed offset in its sender's period. If so, `eachTick` replaces the timer. */
export function timesOutByPhase(): bool {
  return getU32(c, TIMER_KIND) == 0 && sizes.timeout < period;
}
export function onNoAck(node: Node, m: NoAck): void {
  if (node.isProbing && node.probe.sequence == m.sequence) probeIndirectly(node);
}

/** Asks helpers to ping the target, once per probe: `nacksDue`, the number of nacks to expect, is null until then. */
export function probeIndirectly(node: Node): void {
  const probe = node.probe;
  if (probe.nacksDue != null) return;
  const helpers = chooseHelpers(node, probe.target);
  for (let i = 0; i < helpers; i++) {
    const bytes = pack(node, sizes.requestBytes, FIRST_REQUEST_PACKET + i);
    attach(node.send.pingRequest(scratch.peers[i], { target: probe.target, sequence: probe.sequence }, { bytes }));
  }
  probe.nacksDue = sizes.hasNacks == 1 ? helpers : 0;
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
  endProbe(node, m.sequence);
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
  // Asker 0 and sequence 0 find a free relay.
  const relay = findRelay(node, 0, 0);
  if (relay != null) {
    node.busy = true;
    relay.asker = m.from & ASKER_MASK;
    relay.sequence = m.sequence;
    node.inTicks.relayEnds(sizes.timeout, { asker: m.from, sequence: m.sequence });
  }
  const bytes = pack(node, sizes.pingBytes, RELAYED_PING_PACKET);
  attach(node.send.ping(m.target, { asker: m.from, sequence: m.sequence, isKept: relay != null }, { bytes }));
}
export function onRelayEnds(node: Node, m: RelayEnds): void {
  if (freeRelay(node, m.asker, m.sequence) && sizes.hasNacks == 1) node.send.nack(m.asker, { sequence: m.sequence });
}
/** @returns false when the relay is over already */
function freeRelay(node: Node, asker: Node, sequence: u32): bool {
  const relay = findRelay(node, asker & ASKER_MASK, sequence);
  if (relay != null) relay.clear();
  return relay != null;
}
/** Finds the relay of a probe. A free relay has asker and sequence 0. */
function findRelay(node: Node, asker: u32, sequence: u32): Relay | null {
  for (const relay of node.relays) if (relay.asker == asker && relay.sequence == sequence) return relay;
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
/** Round-robin: all others in a random order, which changes after each pass. */
function targetOf(node: Node, attempt: u32): Node {
  if (sizes.isRoundRobin == 0) return drawnMember(c, TARGETS, node, attempt) as Node;
  const others = nodes.length - 1;
  const pass = Math.floor(node.probe.count / others);
  const key = threefry(getU32(c, SEED), ORDER, pass, node);
  const rank = permute(node.probe.count - pass * others, others, key, threefrySecond());
  return (rank >= node ? rank + 1 : rank) as Node;
}
/**
 * Writes each node's first probe target to `scratch.targets`. In round-robin mode, the list first holds the nodes'
 * probe counts (hence the cast), and the kernel `orderedPeersOf` replaces each with the member whose turn it is.
 */
export function firstTargets(batch: TurnBatch): void {
  const length = batch.length;
  for (let i = 0; i < length; i++) {
    scratch.targets[i] = sizes.isRoundRobin == 1 ? (batch[i].probe.count as Node) : targetOf(batch[i], 0);
  }
  if (sizes.isRoundRobin == 1) orderedPeersOf(scratch.targets, batch, length, nodes.length - 1, getU32(c, SEED));
}
