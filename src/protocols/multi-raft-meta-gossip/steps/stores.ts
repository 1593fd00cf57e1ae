/** Where stores and clients are. A store's "place" is its position in a range's group. All stores are in the first shard. */
import { Node, nodes, sizes } from "../model";

/** The stores of a group are spread over all stores. At the start, neighbouring stores lead neighbouring ranges. */
export function storeOf(range: u32, place: u32): Node {
  return nodes[(range + place * Math.floor(sizes.storeCount / sizes.places)) % sizes.storeCount];
}
/** A multiplicative hash spreads the writes over the nodes. */
export function clientOf(write: u32): Node {
  return nodes[((write + 1) * 0x9e3779b1) % nodes.length];
}
export function isMajority(stores: u32): bool {
  return 2 * stores > sizes.places;
}
