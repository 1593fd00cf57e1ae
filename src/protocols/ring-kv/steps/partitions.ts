/**
 * The sides of a long partition forget each other, because memberlist declares the other side dead. A node knows that
 * side again when a message comes from there. It sends one itself only to rejoin (dskit's rejoin_interval).
 */
import { CUT_END, CUT_FIRST, SEED, drawBelow, getU32, isDue } from "../../../../assembly/steps";
import { Node, c, nodes, now, settings, sizes } from "../model";

const REJOIN_PHASE = 2;
/** Purpose of the random choice of a member. */
const REJOIN = 0xfc110000;
/** dskit's memberlist: a probe at the worst local health, the shortest suspicion of up to 10 members, gossip to the dead. */
const PROBE_MS = 40000.0;
const SUSPICION_MS = 20000.0;
const GOSSIP_TO_DEAD_MS = 30000.0;
const LN_10 = 2.302585092994046;

export function watchPartition(node: Node): void {
  const first = getU32(c, CUT_FIRST);
  const end = getU32(c, CUT_END);
  node.turnsApart = first == end ? 0 : node.turnsApart + 1;
  if (first == end || 1.0 * node.turnsApart * settings.gossipInterval <= forgetMs(end - first)) return;
  node.splitFirst = first;
  node.splitEnd = end;
}
/**
 * The time until the smaller side has declared all others dead, and sends them no more gossip. Fitted to swim-lifeguard; see
 * the README.
 */
function forgetMs(cutOff: u32): f64 {
  const side = Math.min(cutOff, nodes.length - cutOff);
  const suspicionMs = SUSPICION_MS * Math.max(Math.log(nodes.length) / LN_10, 1.0);
  if (nodes.length < 4) return 15000.0 + suspicionMs + GOSSIP_TO_DEAD_MS;
  const probesMs = (PROBE_MS * (nodes.length - side)) / side;
  // A lone node gets no confirmations, so its suspicions last six times as long. Several nodes probe some members twice.
  return GOSSIP_TO_DEAD_MS + (side == 1 ? probesMs + 6.0 * suspicionMs : 1.4 * probesMs + suspicionMs);
}

export function hasForgotten(node: Node, peer: Node): bool {
  return node.splitEnd != 0 && isInside(node, node) != isInside(node, peer);
}
function isInside(node: Node, member: Node): bool {
  return member >= node.splitFirst && member < node.splitEnd;
}
export function meet(node: Node, sender: Node): void {
  if (hasForgotten(node, sender)) node.splitEnd = 0;
}

/** A random member of the forgotten side, once in a rejoin interval. */
export function memberToRejoin(node: Node): Node | null {
  if (node.splitEnd == 0 || !isDue(c, node, sizes.rejoinPeriods, REJOIN_PHASE)) return null;
  const inside = node.splitEnd - node.splitFirst;
  const first = isInside(node, node) ? node.splitEnd : node.splitFirst;
  const others = isInside(node, node) ? nodes.length - inside : inside;
  return nodes[(first + drawBelow(getU32(c, SEED), REJOIN, now, node, others)) % nodes.length];
}
