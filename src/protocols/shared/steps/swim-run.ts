/**
 * The SWIM protocol period and the engine hooks. The rules are in swim-probe.ts, swim-news.ts, swim-packets.ts and
 * swim-gossip.ts. The engine gives each node one "turn" per period. `c` is the address of the engine's context.
 *
 * To save memory, nodes keep beliefs only about a sample of `settings.subjects` "tracked" members. `s` is an index into
 * that sample. A node whose `busy` flag is clear has nothing pending and believes that all members are alive. That is
 * true of most nodes, so testing the flag first saves reading the rest of their state.
 */
import {
  MORTAL, NONE, SwimCell, SwimField, bitsNext, countBeliever, field, forgetBelievers, getU32, isDue, measureWideBeliefs, nextTurn,
} from "../../../../assembly/internal";
import {
  exchangeWithLiveMember, onExchange, onExchangeAnswer, onGossip, onGossipBeat, reconnect, setGossipTimer,
} from "./swim-gossip";
import { NO_TIMER, announceLeaving, onSuspicionEnds, watchSuspects } from "./swim-news";
import {
  FREE, firstTargets, onAck, onNack, onNoAck, onPing, onPingRequest, onRelayEnds, onTcpAck, onTcpPing, probeIndirectly,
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
  // isDue is true once in the given number of periods.
  if (hasRestarted || isDue(c, node, sizes.exchangePeriods, EXCHANGE_PHASE)) exchangeWithLiveMember(node);
  if (node.busy && isDue(c, node, sizes.reconnectPeriods, RECONNECT_PHASE)) reconnect(node);
  probeNext(node, target);
  if (node.busy) setGossipTimer(node);
}
/**
 * Discards timers that expired while the node was down, and sets the timer for its suspects. Clears `busy` if the node
 * has nothing pending and is healthy. `probe.health` is a penalty score, so 0 is healthy.
 */
function resumeTimers(node: Node): void {
  if (node.gossipDue < now) node.gossipDue = NO_TIMER;
  if (node.suspicionDue < now) node.suspicionDue = NO_TIMER;
  watchSuspects(node);
  const hasTimers = node.gossipDue != NO_TIMER || node.suspicionDue != NO_TIMER;
  const hasUpdatesOrAccusations = !node.queued.isEmpty() || !node.dead.isEmpty() || !node.suspects.isEmpty();
  node.busy = hasUpdatesOrAccusations || hasTimers || node.probe.health > 0 || node.relays.some((relay) => relay.sequence != FREE);
}

/**
 * `deliver` calls the imported handler for the message's kind, such as onPing. Any message may bring updates to pass
 * on, so the gossip timer is set afterwards. onGossip does that itself, and only for a new update, which is faster.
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

/** A node that is still probing `sizes.timeout` ticks into its period asks helpers. This saves a timer per ping. */
export function eachTick(): void {
  for (const node of shard.nodesAtPhase(sizes.timeout)) if (node.isProbing) probeIndirectly(node);
}

/** Runs the turns of a batch of nodes. Their probe targets are picked first, so that the cache misses overlap. */
export function handleTurns(batch: TurnBatch): void {
  firstTargets(batch);
  batch.forEach((node, i) => onPeriod(node, scratch.targets[i]));
}

/** The next tick at which a period begins, or a ping may time out. */
export function swimNextWork(): u32 {
  // nextTurn(c, lag) is the next tick at which a node of this shard is `lag` ticks into its period.
  const turn = nextTurn(c, 0);
  if (!timesOutByPhase() || nextFlagged(SwimField.isProbing, shard.first) == null) return turn;
  return Math.min(turn, nextTurn(c, sizes.timeout));
}

/** Adds this shard's nodes to `cells`, the measured counters. Only busy nodes have anything to add. */
export function swimMeasure(): void {
  // The engine keeps a running count of each tracked member's "believers": the nodes that believe it dead. A believer
  // that crashes is not subtracted, so if nodes can crash, the counts are reset and rebuilt from the live nodes.
  const mayCrash = getU32(c, MORTAL) == 1;
  if (mayCrash) forgetBelievers(c, settings.subjects);
  for (let node = nextFlagged(SwimField.busy, shard.first); node != null; node = nextFlagged(SwimField.busy, node + 1)) {
    if (!node.isUp) continue;
    cells.healthScores += node.probe.health;
    if (node.probe.health > 0) cells.unhealthyNodes++;
    if (!node.queued.isEmpty()) cells.spreaders++;
    if (mayCrash) for (const s of node.dead) countBeliever(c, settings.subjects, s);
  }
  // The cells of the tracked nodes beyond 64 follow the family's last one.
  measureWideBeliefs(c, settings.subjects, SwimCell.spreaders + 1);
  addTallies();
}

/** The first node of the shard, from the id `from` on, that has a flag set. A flag is stored as one bit per node. */
function nextFlagged(flagField: u32, from: u32): Node | null {
  const wordsToShardEnd: u32 = (shard.end + 31) >>> 5;
  const node = bitsNext(field(c, flagField), from, wordsToShardEnd);
  return node == NONE ? null : (node as Node);
}
