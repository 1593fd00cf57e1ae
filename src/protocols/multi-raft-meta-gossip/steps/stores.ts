/** Where the stores are. A store's "place" is its position in a range's group. All stores are in the first shard. */
import { DC_SIZE, getU32 } from "../../../../assembly/internal";
import { dealtMember, isDealt } from "../../shared/steps/committee";
import { Node, c, nodes, sizes } from "../model";

/** The stores of a group are spread over all stores. At the start, neighbouring stores lead neighbouring ranges. */
export function storeOf(range: u32, place: u32): Node {
  const stride = Math.floor(sizes.storeCount / sizes.places);
  if (!isDealt() || getU32(c, DC_SIZE) >= nodes.length) return nodes[(range + place * stride) % sizes.storeCount];
  // The stores were dealt to the data centres in turn. A step of one more than a whole number of turns leads to the
  // next data centre, also when it wraps around at the end of the last whole turn.
  const dcs = Math.floor((nodes.length - 1) / getU32(c, DC_SIZE)) + 1;
  const inWholeTurns = sizes.storeCount - (sizes.storeCount % dcs);
  const stores = inWholeTurns >= sizes.places ? inWholeTurns : sizes.storeCount;
  const turns = Math.floor((Math.floor(stores / sizes.places) - 1) / dcs);
  return dealtMember((range + place * (turns * dcs + 1)) % stores) as Node;
}
export function isMajority(stores: u32): bool {
  return 2 * stores > sizes.places;
}
