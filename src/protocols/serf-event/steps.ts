/**
 * User events of Serf over memberlist's gossip, as Consul runs them.
 * - An event gets the time of its member's Lamport clock, and goes into that member's queue (steps/events.ts).
 * - In each gossip interval a member sends packets from its queue to some members, which queue the events that are new.
 * - Pings and acks carry the events that fit.
 * - An exchange of full state carries the clock and the event buffer. Its events are delivered, but not passed on.
 *
 * The model tracks recent events in a ring of slots. `shard.born` counts the events created so far, and `shard.over`
 * those that have lost their slot. Messages carry `over`, so that the receiver can map slots back to events.
 */
import { ATTEMPTS, EXCHANGE, PARTNERS, drawnMember, dueBits, isListed } from "../../../assembly/internal";
import { wireSize } from "../shared/steps/wire-bytes";
import {
  Exchange, Gossip, Node, TurnBatch, c, count, countRedundant, lowestBit, nodes, now, period, scratch, settings, shard, sizes,
  stayActive,
} from "./model";
import { bufferedEvents, giveBirth, retire, takeCopies, witness } from "./steps/events";
import { followLeaves } from "./steps/leaves";
import { depthOf, takePacket } from "./steps/queue";
import { readBusy } from "./steps/read-ahead";
import { bornBefore, bornUntil, measureEvents, overBy } from "./steps/spread";

export { previewMessages } from "./steps/read-ahead";

/** Random stream for the target of a ping. */
const TARGETS = 0xed000000;
/** These select independent random phases for a member's ping timer and its exchange timer. */
const PROBE_PHASE = 0;
const EXCHANGE_PHASE = 1;
const MIB = 1048576.0;

/** One gossip interval of a member. */
function takeTurn(node: Node, isProbeDue: bool, isExchangeDue: bool): void {
  if (depthOf(node) > 0) gossip(node);
  if (isProbeDue) {
    const bytes = sizes.pingBytes + pack(node, sizes.pingCapacity);
    node.send.ping(drawnMember(c, TARGETS, node, 0) as Node, { over: shard.over, events: scratch.packet }, { bytes });
  }
  // A member that starts later than the others fetches the state of the group.
  const isLate = !node.hasJoined && now >= 2 * period;
  if (!node.hasJoined) node.hasJoined = true;
  if (!isLate && !isExchangeDue) return;
  const peer = drawnMember(c, PARTNERS | EXCHANGE, node, 0) as Node;
  const bytes = packState(node);
  node.send.exchange(peer, { over: shard.over, latestTime: node.latestTime, events: scratch.packet }, { bytes });
}

function gossip(node: Node): void {
  let chosen = 0;
  for (let attempt = 0; attempt < ATTEMPTS && chosen < settings.gossipNodes; attempt++) {
    const peer = drawnMember(c, PARTNERS, node, attempt) as Node;
    if (isListed(scratch.peers, chosen, peer)) continue;
    scratch.peers[chosen] = peer;
    chosen++;
  }
  for (let i = 0; i < chosen && node.depth > 0 && sizes.gossipCapacity > 0; i++) {
    const bytes = settings.membershipBytes + pack(node, sizes.gossipCapacity);
    node.send.gossip(scratch.peers[i], { over: shard.over, events: scratch.packet }, { bytes });
  }
}

export function onGossip(node: Node, m: Gossip): void {
  if (!takeCopies(node, m.over, m.events, false)) countRedundant();
}
export function onPing(node: Node, m: Gossip): void {
  takeCopies(node, m.over, m.events, false);
  const bytes = sizes.ackBytes + pack(node, sizes.ackCapacity);
  node.send.ack(m.from, { over: shard.over, events: scratch.packet }, { bytes });
}
export function onAck(node: Node, m: Gossip): void {
  takeCopies(node, m.over, m.events, false);
}

/**
 * Takes up to `capacity` events from the queue into `scratch.packet`.
 * @returns their bytes
 */
function pack(node: Node, capacity: u32): u32 {
  const depth = depthOf(node);
  if (depth == 0) {
    scratch.packet.clear();
    return 0;
  }
  takePacket(node, capacity);
  if (depth > capacity) count.crowdedOut += depth - capacity;
  // One event alone goes without the frame of a compound message.
  const taken = Math.min(depth, capacity);
  return taken <= 1 ? taken * sizes.singleBytes : sizes.compoundBytes + taken * sizes.partBytes;
}

// --- Exchanges of full state

/** `sizes.refusedMiB` is 0 unless the state is too large for memberlist. It is then the limit, and exchanges fail. */
export function onExchange(node: Node, m: Exchange): void {
  if (sizes.refusedMiB == 0) {
    const bytes = packState(node);
    node.send.exchangeAnswer(m.from, { over: shard.over, latestTime: node.latestTime, events: scratch.packet }, { bytes });
  }
  onExchangeAnswer(node, m);
}
export function onExchangeAnswer(node: Node, m: Exchange): void {
  if (sizes.refusedMiB > 0) {
    count.exchangesRefused++;
    return;
  }
  witness(node, m.latestTime);
  takeCopies(node, m.over, m.events, true);
}
/**
 * Puts the event buffer into `scratch.packet`.
 * @returns its bytes and those of all members, or the limit at which the receiver refuses them
 */
function packState(node: Node): u32 {
  bufferedEvents(node, scratch.packet);
  const members = sizes.refusedMiB > 0 ? sizes.refusedMiB * MIB : 1.0 * nodes.length * sizes.memberBytes;
  return wireSize(c, members + scratch.packet.count() * settings.eventBytes);
}

// --- Hooks

export function beforeMessages(): void {
  const over = overBy(now);
  const before = shard.over;
  shard.over = over;
  shard.born = bornUntil(now);
  for (let event = before; event < over; event++) retire(event);
}

export function eachTick(): void {
  for (let event = bornBefore(now); event < shard.born; event++) giveBirth(event);
  if (mustContinue()) stayActive();
}
/**
 * Whether the trial must continue: for queued events, unfinished leaves, future events, or gaps that state exchanges
 * can still repair.
 */
function mustContinue(): bool {
  if (count.queued > 0.0 || shard.openLeaves > 0) return true;
  const canRepair = sizes.exchangePeriods > 0 && sizes.refusedMiB == 0 && settings.eventNames == 0;
  return shard.isFirst && (shard.born < settings.events || (shard.isIncomplete && canRepair));
}

/** Skips idle members, which are the majority. Bit i of each mask refers to member i of the batch. */
export function handleTurns(batch: TurnBatch): void {
  const probes = dueBits(c, batch, batch.length, sizes.probePeriods, PROBE_PHASE);
  const exchanges = dueBits(c, batch, batch.length, sizes.exchangePeriods, EXCHANGE_PHASE);
  for (let left = readBusy(batch) | probes | exchanges; left != 0; left &= left - 1) {
    const i = lowestBit(left);
    takeTurn(batch[i], ((probes >>> i) & 1) == 1, ((exchanges >>> i) & 1) == 1);
  }
}

export function measure(): void {
  if (settings.leaves) followLeaves();
  measureEvents();
}
