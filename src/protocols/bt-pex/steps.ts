/**
 * The exchange of peers in a BitTorrent swarm (BEP 11).
 * - A newcomer gets addresses from the tracker (steps/swarm.ts), and dials them (steps/dialling.ts).
 * - Once a minute a peer reports on each connection which other connections it has gained and lost (steps/exchange.ts).
 * So a peer needs only one address to find the swarm, and the swarm survives without its tracker.
 */
import { MORTAL, getU32, nextTurn } from "../../../assembly/internal";
import { msOf } from "../shared/steps/milliseconds";
import { hasChurn, isAway, nextReturn, stageUntil } from "../shared/steps/presence";
import { Comes, Node, addTallies, c, cells, now, period, shard } from "./model";
import { enter, takeTurn } from "./steps/exchange";
import { isConnected } from "./steps/peers";
import { comingTick, nameOf } from "./steps/swarm";

export { onAccept, onClose, onDial } from "./steps/dialling";
export { onDialDue, onPex, onPex as onKeepAlive } from "./steps/exchange";

/** Dead connections are sampled: each step inspects one in this many nodes. */
const SAMPLED: u32 = 32;

export function onTurn(node: Node): void {
  if (node.isMember) takeTurn(node);
  else if (now > comingTick(node)) enter(node);
}

function comeAt(node: Node, tick: u32): void {
  node.inTicks.comes(stageUntil(tick), { tick });
}
export function onComes(node: Node, m: Comes): void {
  if (m.tick > now) {
    comeAt(node, m.tick);
    return;
  }
  if (node.isUp) enter(node);
  if (hasChurn()) comeAt(node, nextReturn(node));
}

// --- Engine hooks and measures

export function start(): void {
  cells.elapsedMs = 0;
}

export function beforeMessages(): void {
  if (now == 0) for (const node of shard.nodes) comeAt(node, comingTick(node));
}

export function nextWork(): u32 {
  return nextTurn(c, 0);
}

export function measure(): void {
  const step = Math.floor((now * 10) / period);
  const isMortal = getU32(c, MORTAL) != 0;
  for (const node of shard.upNodes) {
    cells.observers++;
    if (!node.isMember) continue;
    cells.members++;
    cells.connections += node.connected;
    cells.known += node.known;
    if (node.connected == 0) cells.alone++;
    else if (node.leader == nameOf(node)) cells.leaders++;
    if (isMortal && (node + step) % SAMPLED == 0) countGone(node);
  }
  addTallies();
  cells.elapsedMs = msOf(now);
}
function countGone(node: Node): void {
  for (const slot of node.slots) {
    if (!isConnected(slot)) continue;
    cells.looked++;
    if (isAway(slot.peer!)) cells.gone++;
  }
}
