/**
 * The SWIM protocol period and the engine hooks. The rules are in swim-probe.ts, swim-news.ts, swim-packets.ts and
 * swim-gossip.ts. `node.busy` marks a node that may have updates, timers, relays or bad health. Most nodes have none,
 * and skipping them saves reading their memory (their "row").
 */
import {
  MORTAL, NONE, bitsNext, countBeliever, field, forgetBelievers, getU32, isDue, measureBeliefs, nextTurn,
} from "../../../../assembly/internal";
import { SwimField } from "../../../../assembly/runtime/names";
import {
  exchangeWithLiveMember, onExchange, onExchangeAnswer, onGossip, onGossipBeat, reconnect, setGossipTimer,
} from "./swim-gossip";
import { announceLeaving, onSuspicionEnds, watchSuspects } from "./swim-news";
import {
  firstTargets, onAck, onNack, onNoAck, onPing, onPingRequest, onRelayEnds, onTcpAck, onTcpPing, probeIndirectly,
  probeNext, timesOutByPhase,
} from "./swim-probe";
import { hasOutages, notePartition } from "./swim-tracked";
import {
  Gossip, Kind, Message, Node, TurnBatch, addTallies, c, cells, deliver, now, period, scratch, settings, shard, sizes,
} from "./swim.model";

/** Random streams that stagger state exchanges and reconnects. */
const EXCHANGE_PHASE = 1;
const RECONNECT_PHASE = 3;

/** @param target the member whose turn it is to be probed */
function onPeriod(node: Node, target: Node): void {
  if (node.busy) resumeTimers(node);
  if (hasOutages()) announceLeaving(node);
  // Only a node that has lost its state has made no probe after two periods.
  const hasRestarted = node.probe.count == 0 && now >= 2 * period;
  if (hasRestarted || isDue(c, node, sizes.exchangePeriods, EXCHANGE_PHASE)) exchangeWithLiveMember(node);
  if (node.busy && isDue(c, node, sizes.reconnectPeriods, RECONNECT_PHASE)) reconnect(node);
  probeNext(node, target);
  if (node.busy) setGossipTimer(node);
}
/**
 * Discards timers that expired while the node was down, and clears `busy` if the node is healthy and has nothing
 * pending.
 */
function resumeTimers(node: Node): void {
  if (node.gossipDue < now) node.gossipDue = 0;
  if (node.suspicionDue < now) node.suspicionDue = 0;
  watchSuspects(node);
  const hasTimers = node.gossipDue != 0 || node.suspicionDue != 0;
  const hasNews = !node.queued.isEmpty() || !node.dead.isEmpty() || !node.suspects.isEmpty();
  node.busy = hasNews || hasTimers || node.probe.health > 0 || node.relays.some((relay) => relay.sequence != 0);
}

/**
 * Any message may bring news, so the gossip timer is set afterwards. onGossip does that itself, and only if there was
 * news, which saves reading the node's row for redundant gossip.
 */
export function onMessage(node: Node, m: Message): void {
  if (m.kind == Kind.gossip) {
    onGossip(node, m as Gossip);
    return;
  }
  deliver(node, m);
  if (node.busy) setGossipTimer(node);
}

// --- Hooks

export function beforeMessages(): void {
  notePartition();
}

/** A ping times out at a fixed phase of its sender's period, so it needs no timer. */
export function eachTick(): void {
  for (const node of shard.nodesAtPhase(sizes.timeout)) if (node.isProbing) probeIndirectly(node);
}

/** Picks the targets of a whole batch first, so that their cache misses overlap. */
export function handleTurns(batch: TurnBatch): void {
  firstTargets(batch);
  batch.forEach((node, i) => onPeriod(node, scratch.targets[i]));
}

/** The next tick at which a period begins, or a ping may time out. */
export function swimNextWork(): u32 {
  const turn = nextTurn(c, 0);
  if (!timesOutByPhase() || nextWith(SwimField.isProbing, shard.first) == null) return turn;
  return Math.min(turn, nextTurn(c, sizes.timeout));
}

/** Only busy nodes are read: the others are healthy, and have no dead members or queued updates. */
export function swimMeasure(): void {
  // A node that crashes does not retract its verdicts, so they are counted again.
  const mayCrash = getU32(c, MORTAL) == 1;
  if (mayCrash) forgetBelievers(c, settings.subjects);
  for (let node = nextWith(SwimField.busy, shard.first); node != null; node = nextWith(SwimField.busy, node + 1)) {
    if (!node.isUp) continue;
    cells.healthScores += node.probe.health;
    if (node.probe.health > 0) cells.unhealthyNodes++;
    if (!node.queued.isEmpty()) cells.spreaders++;
    if (mayCrash) for (const s of node.dead) countBeliever(c, settings.subjects, s);
  }
  measureBeliefs(c, settings.subjects);
  addTallies();
}

/** The next node of the shard, from `from` on, whose bit is set in a field. */
function nextWith(bitField: u32, from: u32): Node | null {
  // The last argument is the number of 32-bit words up to the end of the shard.
  const node = bitsNext(field(c, bitField), from, (shard.end + 31) >>> 5);
  return node == NONE ? null : (node as Node);
}
