/**
 * The order in which a committee member sends to the others. Each member has its own random permutation. The committee
 * consists of the nodes with the lowest ids.
 */
import { permute } from "../../../../assembly/kernels/permutation";
import { FIRST_KEY, SECOND_KEY, div32, getU32, mul32 } from "../../../../assembly/internal";

/** The member at index `place` of `node`'s order. Each full pass uses a new permutation. */
export function inOrder(c: u32, node: u32, place: u32, size: u32): u32 {
  const others = size - 1;
  const pass = div32(place, others);
  const key = getU32(c, FIRST_KEY) ^ mul32(node + 1, 0x9e3779b1);
  const other = permute(place - mul32(pass, others), others, key, getU32(c, SECOND_KEY) + pass);
  return other >= node ? other + 1 : other;
}
