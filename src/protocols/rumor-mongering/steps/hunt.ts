/** Hunting: after a refusal a node calls another peer. */
import { GRAPH, drawTick, getU32 } from "../../../../assembly/internal";
import { Node, c, nodes, seeded } from "../model";

/** Random stream for the choice of a peer. The low byte is the attempt; bits 8..17 belong to rejection sampling. */
const HUNT = 0x3b000000;

/**
 * Returns a uniformly random peer other than `refused`, or null if there is none.
 * @param attempt 1, 2, … within one turn of the node
 */
export function otherPeer(node: Node, refused: Node, attempt: u32): Node | null {
  const isGraph = getU32(c, GRAPH) == 1;
  const peers = isGraph ? node.neighbours.length : nodes.length - 1;
  if (peers < 2) return null;
  let index = seeded.below(HUNT | attempt, drawTick(c), node, peers - 1);
  // Neighbours are distinct, so the last one can stand in for the one that refused.
  if (isGraph) return node.neighbours[node.neighbours[index] == refused ? peers - 1 : index];
  // Step over the node itself and the peer that refused.
  if (index >= Math.min(node, refused)) index++;
  if (index >= Math.max(node, refused)) index++;
  return nodes[index];
}
