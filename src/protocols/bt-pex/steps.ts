/**
 * The exchange of peers in a BitTorrent swarm (BEP 11).
 * - A newcomer gets addresses from the tracker (steps/swarm.ts), and dials them (steps/dialling.ts).
 * - Once a minute a peer reports on each connection which other connections it has gained and lost (steps/exchange.ts).
 * So a peer needs only one address to find the swarm, and the swarm survives without its tracker.
 */
import { MORTAL, getU32, nextTurn } from "../../../assembly/internal";
import { msOf } from "../shared/steps/milliseconds";
import { hasChurn, isAway, nextReturn, timerDelayUntil } from "../shared/steps/presence";
import { Comes, Node, addTallies, c, cells, now, period, shard } from "./model";
import { joinSwarm, takeTurn } from "./steps/exchange";
import { isConnected } from "./steps/peers";
import { electionIdOf, firstJoinTick } from "./steps/swarm";

export { onAccept, onClose, onDial } from "./steps/dialling";
export { onDialDue, onPex, onPex as onKeepAlive } from "./steps/exchange";

/** Dead connections are sampled: each step inspects one in this many nodes. */
const SAMPLE_EVERY: u32 = 32;

export function onTurn(node: Node): void {
  if (node.isMember) takeTurn(node);
  // Not a member after its join time: the peer was down then, or has lost its state since.
  else if (now > firstJoinTick(node)) joinSwarm(node);
}

function scheduleJoin(node: Node, tick: u32): void {
  node.inTicks.comes(timerDelayUntil(tick), { tick });
}
/**
 * Handles the timer `comes`: the peer joins the swarm at `m.tick`. A timer's delay is limited, so it may fire before
 * that tick, and is then set again.
 */
export function onComes(node: Node, m: Comes): void {
  if (m.tick > now) {
    scheduleJoin(node, m.tick);
    return;
  }
  if (node.isUp) joinSwarm(node);
  if (hasChurn()) scheduleJoin(node, nextReturn(node));
}

// --- Engine hooks and measures

export function start(): void {
  cells.elapsedMs = 0;
}

export function beforeMessages(): void {
  if (now == 0) for (const node of shard.nodes) scheduleJoin(node, firstJoinTick(node));
}

/** Tells the engine the next tick at which a node has its periodic turn, so that it does not skip that tick. */
export function nextWork(): u32 {
  // `c` is the worker's context, which the engine's functions take. 0 asks for the turn itself, with no lag after it.
  return nextTurn(c, 0);
}

/** Adds this shard's peers to `cells`, the counters of the current measuring step. protocol.ts lists them. */
export function measure(): void {
  // A period has ten measuring steps.
  const step = Math.floor((now * 10) / period);
  // The context's word MORTAL is 1 if nodes can be down in this trial.
  const canFail = getU32(c, MORTAL) != 0;
  for (const node of shard.upNodes) {
    cells.observers++;
    if (!node.isMember) continue;
    cells.members++;
    cells.connections += node.connected;
    cells.known += node.known;
    // Peers with connections elect one leader per connected component (steps/exchange.ts). So counting those that have
    // elected themselves counts the components.
    if (node.connected == 0) cells.alone++;
    else if (node.leader == electionIdOf(node)) cells.leaders++;
    if (canFail && (node + step) % SAMPLE_EVERY == 0) countDeadConnections(node);
  }
  addTallies();
  cells.elapsedMs = msOf(now);
}
/** Counts the connections of a peer (`looked`), and those whose other end is down (`gone`). */
function countDeadConnections(node: Node): void {
  for (const slot of node.slots) {
    if (!isConnected(slot)) continue;
    cells.looked++;
    if (isAway(slot.peer!)) cells.gone++;
  }
}
