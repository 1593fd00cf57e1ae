/** Places the seed nodes: the ids are split into equal ranges, with one seed in the middle of each. */
import { Node, nodes } from "./plain.model";

/** The seed node with this index, out of `seeds` (at least 1). */
export function seedNode(seeds: u32, index: u32): Node {
  const stride = Math.floor(nodes.length / seeds);
  return nodes[index * stride + (stride >>> 1)];
}
export function isSeed(seeds: u32, node: Node): bool {
  if (seeds == 0) return false;
  const stride = Math.floor(nodes.length / seeds);
  return node % stride == stride >>> 1 && node < seeds * stride;
}
