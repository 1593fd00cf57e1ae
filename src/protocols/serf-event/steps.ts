/**
 * User events of Serf over memberlist's gossip, as Consul runs them.
 * - An event gets the time of its member's Lamport clock, and goes into that member's queue (steps/events.ts).
 * - In each gossip interval a member sends packets from its queue to some members, which queue the events that are new.
 * - Pings and acks carry the events that fit.
 * - An exchange of full state carries the clock and the event buffer. Its events are delivered, but not passed on.
 *
 * Events are numbered from 0, and `shard.born` counts those created so far. The model tracks only the recent ones, each
 * in a slot of a ring. An event is "retired" when a newer one takes its slot. `shard.over` is the number of retired
 * events, and so the oldest tracked one: with 64 slots and 70 events born, it is 6, and the slots hold events 6 to 69.
 *
 * A message lists its events as a set of slots, which is built in `scratch.packet`. It also carries the sender's
 * `over`, which tells the receiver what events the slots held at that time.
 */
import { ATTEMPTS, EXCHANGE, PARTNERS, drawnMember, dueBits, isListed } from "../../../assembly/internal";
import { wireSize } from "../shared/steps/wire-bytes";
import {
  Exchange, Gossip, Node, TurnBatch, c, count, countRedundant, lowestBit, nodes, now, period, scratch, settings, shard, sizes,
  stayActive,
} from "./model";
import { bufferedEvents, giveBirth, retire, receiveEvents, witness } from "./steps/events";
import { followLeaves } from "./steps/leaves";
import { depthOf, takePacket } from "./steps/queue";
import { readBusy } from "./steps/read-ahead";
import { bornBefore, bornUntil, measureEvents, overBy } from "./steps/spread";

export { previewMessages } from "./steps/read-ahead";

/**
 * `drawnMember(c, stream, node, attempt)` draws a random other member. This is its stream for the target of a ping.
 * Gossip uses the stream PARTNERS, and exchanges use PARTNERS | EXCHANGE.
 */
const PING_TARGETS = 0xed000000;
/** These select independent random phases for a member's ping timer and its exchange timer. */
const PROBE_PHASE = 0;
const EXCHANGE_PHASE = 1;
const MIB = 1048576.0;

/** One gossip interval of a member. */
function takeTurn(node: Node, isProbeDue: bool, isExchangeDue: bool): void {
  if (depthOf(node) > 0) gossip(node);
  if (isProbeDue) {
    const bytes = sizes.pingBytes + pack(node, sizes.pingCapacity);
    node.send.ping(drawnMember(c, PING_TARGETS, node, 0) as Node, { over: shard.over, events: scratch.packet }, { bytes });
  }
  // `hasJoined` is false until a member's first turn. If that comes two periods or more into the trial, the member has
  // started late, and fetches the state of the group at once.
  const isLate = !node.hasJoined && now >= 2 * period;
  if (!node.hasJoined) node.hasJoined = true;
  if (!isLate && !isExchangeDue) return;
  const peer = drawnMember(c, PARTNERS | EXCHANGE, node, 0) as Node;
  const bytes = packState(node);
  node.send.exchange(peer, { over: shard.over, latestTime: node.latestTime, events: scratch.packet }, { bytes });
}

/** Chooses up to `gossipNodes` distinct peers, and sends each a packet for as long as the queue has events. */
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
  const hadNewEvent = receiveEvents(node, m.over, m.events, /* isExchange */ false);
  if (!hadNewEvent) countRedundant();
}
export function onPing(node: Node, m: Gossip): void {
  receiveEvents(node, m.over, m.events, /* isExchange */ false);
  const bytes = sizes.ackBytes + pack(node, sizes.ackCapacity);
  node.send.ack(m.from, { over: shard.over, events: scratch.packet }, { bytes });
}
export function onAck(node: Node, m: Gossip): void {
  receiveEvents(node, m.over, m.events, /* isExchange */ false);
}

/**
 * Fills `scratch.packet` with up to `capacity` queued events. Each stays queued until it has been sent often enough.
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
  const taken = Math.min(depth, capacity);
  // memberlist frames several events as the parts of a "compound message". One event alone needs no such frame.
  return taken <= 1 ? taken * sizes.singleBytes : sizes.compoundBytes + taken * sizes.partBytes;
}

// --- Exchanges of full state
// In a very large cluster the state exceeds memberlist's limit, and every exchange is refused. `sizes.refusedMiB` is
// then that limit. Otherwise it is 0.

/** Answers with the member's own state, unless the exchange is refused. The rest is the same as for an answer. */
export function onExchange(node: Node, m: Exchange): void {
  const isAccepted = sizes.refusedMiB == 0;
  if (isAccepted) {
    const bytes = packState(node);
    node.send.exchangeAnswer(m.from, { over: shard.over, latestTime: node.latestTime, events: scratch.packet }, { bytes });
  }
  onExchangeAnswer(node, m);
}
/** Merges the received state, or counts the exchange as refused. */
export function onExchangeAnswer(node: Node, m: Exchange): void {
  if (sizes.refusedMiB > 0) {
    count.exchangesRefused++;
    return;
  }
  // Advance the Lamport clock to the sender's.
  witness(node, m.latestTime);
  receiveEvents(node, m.over, m.events, /* isExchange */ true);
}
/**
 * Puts the member's event buffer (the recent events that it has) into `scratch.packet`.
 * @returns the bytes of the exchange: these events, plus the member list or as much of it as the limit lets through
 */
function packState(node: Node): u32 {
  bufferedEvents(node, scratch.packet);
  const memberListBytes = sizes.refusedMiB > 0 ? sizes.refusedMiB * MIB : 1.0 * nodes.length * sizes.memberBytes;
  return wireSize(c, memberListBytes + scratch.packet.count() * settings.eventBytes);
}

// --- Hooks

/** Brings the numbers of retired and born events up to this tick, and retires the events that lose their slots. */
export function beforeMessages(): void {
  const retiredByNow = overBy(now);
  const firstToRetire = shard.over;
  shard.over = retiredByNow;
  shard.born = bornUntil(now);
  for (let event = firstToRetire; event < retiredByNow; event++) retire(event);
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
  // With a limited number of event names, members drop some events as duplicates of others, so gaps can stay for ever.
  const canRepair = sizes.exchangePeriods > 0 && sizes.refusedMiB == 0 && settings.eventNames == 0;
  // Future events and gaps concern the whole cluster, so only the first shard (group of members) checks for them.
  return shard.isFirst && (shard.born < settings.events || (shard.isIncomplete && canRepair));
}

/**
 * Runs the turns of a batch of members, but skips the idle ones, which are the majority. Bit i of each mask refers to
 * member i of the batch. A member is busy if it may have queued events, or has not had its first turn.
 */
export function handleTurns(batch: TurnBatch): void {
  const probes = dueBits(c, batch, batch.length, sizes.probePeriods, PROBE_PHASE);
  const exchanges = dueBits(c, batch, batch.length, sizes.exchangePeriods, EXCHANGE_PHASE);
  const busy = readBusy(batch);
  for (let remaining = busy | probes | exchanges; remaining != 0; remaining &= remaining - 1) {
    const i = lowestBit(remaining);
    const isProbeDue = ((probes >>> i) & 1) == 1;
    const isExchangeDue = ((exchanges >>> i) & 1) == 1;
    takeTurn(batch[i], isProbeDue, isExchangeDue);
  }
}

export function measure(): void {
  // With the setting `leaves`, each event announces that its sender will leave. Advance these leaves.
  if (settings.leaves) followLeaves();
  measureEvents();
}
