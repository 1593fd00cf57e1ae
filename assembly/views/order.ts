/**
 * The order in which nodes act: a random permutation of 0 .. nodes - 1 that is new in each round and never
 * stored.
 * `c` is the address of the service's context (context.ts).
 */
import { getU32, setU32 } from "../memory";
import { permute, permuteRun } from "../kernels/permutation";
import { threefry, threefrySecond } from "../kernels/random";
import { NODES, ORDER, ORDER_KEY, ROUND, SEED } from "./context";

/** Computes the random keys of this round's order. */
export function shuffleOrder(c: u32): void {
  setU32(c, ORDER, threefry(getU32(c, SEED), ORDER_KEY, getU32(c, ROUND), 0));
  setU32(c, ORDER + 1, threefrySecond());
}

/**
 * Nodes at positions first .. first + count - 1 of this round's order.
 * @param list u32[count rounded up to 4]
 */
export function listInOrder(c: u32, list: u32, first: u32, count: u32): void {
  permuteRun(list, first, count, getU32(c, NODES), getU32(c, ORDER), getU32(c, ORDER + 1));
}

/** Node at `position` of this round's order. */
export function nodeInOrder(c: u32, position: u32): u32 {
  return permute(position, getU32(c, NODES), getU32(c, ORDER), getU32(c, ORDER + 1));
}
