/**
 * Random numbers that depend only on the seed and their arguments. Every shard computes the same ones.
 */
import { FIRST_KEY, SECOND_KEY, firstKey, getU32, mixed, mixedBelow, secondKey } from "../../../../assembly/internal";
import { Node, c, nodes, seeded } from "./plain.model";

/** A random u32 that is constant during a trial. For one purpose, different numbers get different words. */
export function fixedWord(number: u32, purpose: u32): u32 {
  return mixed(getU32(c, FIRST_KEY), getU32(c, SECOND_KEY), number, purpose);
}
export function fixedBelow(number: u32, purpose: u32, bound: u32): u32 {
  return mixedBelow(getU32(c, FIRST_KEY), getU32(c, SECOND_KEY), number, purpose, bound);
}
/** A random number below `bound` that is drawn afresh in each tick. */
export function freshBelow(number: u32, purpose: u32, bound: u32): u32 {
  return mixedBelow(firstKey(c), secondKey(c), number, purpose, bound);
}
export function seededNode(purpose: u32, first: u32, second: u32): Node {
  return seeded.below(purpose, first, second, nodes.length) as Node;
}
