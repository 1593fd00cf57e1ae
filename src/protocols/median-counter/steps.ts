/**
 * Median-counter push-pull (Karp et al. 2000).
 * - A node passes the stages A (does not know), B-1 … B-(counterMax - 1), then C for `lastRounds` rounds, then D.
 * - In each round every node calls one peer, and both send their stage. Nodes in B and C also send the rumor.
 * - A node in B enters the next stage when most of its contacts are at its stage or a later one. When it hears a node
 *   in C, it enters C at once.
 */
import { type Call, type Node, settings, sizes, stayActive } from "./model.js";

/**
 * `node.stage` numbers the stages. `sizes.firstOfC` is the first stage of C. If it is 4 and `lastRounds` is 3:
 *
 *     A   B-1 B-2 B-3   C       D (silent)
 *     0   1   2   3     4 5 6   255
 */
const A = 0;
const B1 = 1;
const D = 255;

export function onTurn(node: Node): void {
  advance(node);
  // `isCopy` marks a message that carries the rumor. `stayActive` keeps the trial running while any node spreads it.
  const isCopy = spreads(node.stage);
  if (isCopy) stayActive();
  for (const peer of node.choosePeers()) node.send.call(peer, { hops: node.hops, stage: node.stage }, { isCopy });
}

/** A call has the same content as an answer, so the node handles it like one, and then replies. */
export function onCall(node: Node, m: Call): void {
  onAnswer(node, m);
  m.reply.answer({ hops: node.hops, stage: node.stage }, { isCopy: spreads(node.stage) });
}

/**
 * Learns the rumor, if the message carries it, and notes the stage of the sender (a "contact") for `advance`:
 * - `node.heard` says that some contact was in C.
 * - `node.balance` is above 0 if most contacts were at the node's stage or a later one.
 */
export function onAnswer(node: Node, m: Call): void {
  if (spreads(m.stage)) node.inform(m.hops);
  if (m.stage >= sizes.firstOfC && m.stage != D) node.heard = true;
  if (m.stage >= node.stage) node.balance++;
  else node.balance--;
}

function spreads(stage: u32): bool {
  return stage != A && stage != D;
}

/** Updates a node's stage from the contacts since its last turn. Called before the node acts. */
function advance(node: Node): void {
  const stage = node.stage;
  if (stage == D || !node.isInformed) return;
  if (stage >= sizes.firstOfC) node.stage = stage + 1 == sizes.firstOfC + settings.lastRounds ? D : stage + 1;
  else if (node.heard) node.stage = sizes.firstOfC;
  else if (stage == A) node.stage = B1;
  else if (node.balance > 0) node.stage = stage + 1;
  node.heard = false;
  node.balance = 0;
}
