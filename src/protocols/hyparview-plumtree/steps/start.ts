/**
 * Builds the initial overlay, a random regular graph. It is a union of random cycles through all nodes, plus a matching
 * if the degree is odd, so each node can compute its peers independently.
 */
import { threefrySecond } from "../../../../assembly/internal";
import { permute, permuteInverse } from "../../../../assembly/kernels/permutation";
import { seededNode } from "../../shared/steps/keyed-random";
import { Node, nodes, seeded, settings } from "../model";
import { connect, remember } from "./views";

/** Random streams: the initial passive view, and the order of the nodes in each cycle. */
const PASSIVE_STREAM: u32 = 0x80000002;
const ORDER_STREAM: u32 = 0x80000003;

/** Fills a node's active view with its connections in that graph, and its passive view with random backup peers. */
export function openViews(node: Node): void {
  for (let link = 0; link < settings.active; link++) {
    const peer = initialPeer(node, link);
    if (peer != node) connect(node, peer);
  }
  for (let i = 0; i < settings.passive; i++) remember(node, seededNode(PASSIVE_STREAM, i, node) as Node);
}
/**
 * The peer of one initial link. Each pair of links has its own random order of all nodes. With five links:
 *
 *     links 0 and 1   the next and the previous node in order 0, which wraps around to form a cycle
 *     links 2 and 3   the next and the previous node in order 1
 *     link 4          the node's partner in order 2, where positions 0 and 1 are partners, then 2 and 3, and so on
 *
 * @returns the node itself if it has no partner, because it is the last of an odd number of nodes
 */
function initialPeer(node: Node, link: u32): Node {
  const orderIndex = link >>> 1;
  // Two keys define an order. One draw makes both: it returns the first, and `threefrySecond` fetches the second.
  const firstKey = seeded.word(ORDER_STREAM, orderIndex, 0);
  const secondKey = threefrySecond();
  // `permuteInverse` maps a node to its position in the order, and `permute` maps a position to its node.
  const position = permuteInverse(node, nodes.length, firstKey, secondKey);
  const isForward = (link & 1) == 0;
  const isMatching = isForward && link + 1 == settings.active;
  // `position ^ 1` is the partner's position. Modulo the length, adding `nodes.length - 1` is one step back.
  const peerPosition = isMatching ? position ^ 1 : (position + (isForward ? 1 : nodes.length - 1)) % nodes.length;
  return peerPosition < nodes.length ? (permute(peerPosition, nodes.length, firstKey, secondKey) as Node) : node;
}
