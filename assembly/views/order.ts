/**
 * The order in which nodes act: a random permutation of 0 .. nodes - 1 that is new in each round. It is never stored:
 * `permute` computes the node at any position from a random key, which is the two words at ORDER in the context.
 * `c` is the address of the service's context (context.ts).
 */
import { getU32, setU32 } from "../memory";
import { permute, permuteRun } from "../kernels/permutation";
import { threefry, threefrySecond } from "../kernels/random";
import { NODES, ORDER, ORDER_KEY, ROUND, SEED } from "./context";

/**
 * Draws the key of this round's order from the random stream ORDER_KEY. The generator `threefry` yields two words: it
 * returns the first, and `threefrySecond` then returns the other.
 */
export function shuffleOrder(c: u32): void {
  setU32(c, ORDER, threefry(getU32(c, SEED), ORDER_KEY, getU32(c, ROUND), 0));
  setU32(c, ORDER + 1, threefrySecond());
}

/**
 * Writes the nodes at positions first .. first + count - 1 of this round's order to `list`.
 * @param list u32[count rounded up to 4]
 */
export function listInOrder(c: u32, list: u32, first: u32, count: u32): void {
  permuteRun(list, first, count, getU32(c, NODES), getU32(c, ORDER), getU32(c, ORDER + 1));
}

/** Node at `position` of this round's order. */
export function nodeInOrder(c: u32, position: u32): u32 {
  return permute(position, getU32(c, NODES), getU32(c, ORDER), getU32(c, ORDER + 1));
}
