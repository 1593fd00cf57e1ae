/** Random draws that depend only on the seed, the purpose, the tick and the node. */
import { NODES, SEED, TICK, drawBelow, getU32, threefry, toF64 } from "../../../../assembly/internal";

/**
 * Uniform from 0 to below 1.
 * @param purpose separates the random numbers of one node and tick; see docs/contributing/engine.md
 */
export function coin(c: u32, purpose: u32, node: u32): f64 {
  return toF64(threefry(getU32(c, SEED), purpose, getU32(c, TICK), node)) / 4294967296.0;
}

/** A whole number from 0 to `bound` - 1. */
export function pick(c: u32, purpose: u32, node: u32, bound: u32): u32 {
  return drawBelow(getU32(c, SEED), purpose, getU32(c, TICK), node, bound);
}

/** One of the other nodes. */
export function pickOther(c: u32, purpose: u32, node: u32): u32 {
  const other = pick(c, purpose, node, getU32(c, NODES) - 1);
  return other >= node ? other + 1 : other;
}
