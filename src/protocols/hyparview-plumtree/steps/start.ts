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
const KNOWN: u32 = 0x80000002;
const ORDER: u32 = 0x80000003;

export function openViews(node: Node): void {
  for (let link = 0; link < settings.active; link++) {
    const peer = firstPeer(node, link);
    if (peer != node) connect(node, peer);
  }
  for (let i = 0; i < settings.passive; i++) remember(node, seededNode(KNOWN, i, node) as Node);
}
/**
 * The peer of one initial link. Links 2i and 2i + 1 go to the successor and the predecessor in cycle i, a random permutation
 * of the nodes. With an odd degree, the last link pairs adjacent positions instead.
 * @returns the node itself when it has no such peer
 */
function firstPeer(node: Node, link: u32): Node {
  const firstKey = seeded.word(ORDER, link >>> 1, 0);
  const secondKey = threefrySecond();
  const position = permuteInverse(node, nodes.length, firstKey, secondKey);
  const isForward = (link & 1) == 0;
  const isMatching = isForward && link + 1 == settings.active;
  const peerPosition = isMatching ? position ^ 1 : (position + (isForward ? 1 : nodes.length - 1)) % nodes.length;
  return peerPosition < nodes.length ? (permute(peerPosition, nodes.length, firstKey, secondKey) as Node) : node;
}
