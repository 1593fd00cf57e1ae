/**
 * The next receiver of a committee member. The committee is the first nodes. Each member has its own order, which
 * contains every other member once.
 */
import { permute } from "../../../../assembly/kernels/permutation";
import { FIRST_KEY, SECOND_KEY, div32, getU32, mul32 } from "../../../../assembly/internal";

/** The node at a place of `node`'s order; behind the last place another order begins. */
export function inOrder(c: u32, node: u32, place: u32, size: u32): u32 {
  const others = size - 1;
  const pass = div32(place, others);
  const key = getU32(c, FIRST_KEY) ^ mul32(node + 1, 0x9e3779b1);
  const other = permute(place - mul32(pass, others), others, key, getU32(c, SECOND_KEY) + pass);
  return other >= node ? other + 1 : other;
}
