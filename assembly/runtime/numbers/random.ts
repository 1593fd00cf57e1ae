/**
 * Random numbers for the protocol's own use. The protocol numbers its streams from 0 to 255, and the engine uses none
 * of them. The same node, number and round always give the same value.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, toF64 } from "../../memory";
import { drawBelow, threefry } from "../../kernels/random";
import { SEED } from "../layout/context";
import { drawTick } from "../access";
import { mixed } from "./short-random";

const OWN: u32 = 0x80000000;

/** Returns a random number between 0 and 1, both excluded. */
export function draw(c: u32, number: u32, node: u32): f64 {
  return (toF64(threefry(getU32(c, SEED), OWN | number, drawTick(c), node)) + 0.5) / 4294967296.0;
}
/**
 * true for a share of the nodes, or of other numbered things. The choice is the same during the whole trial.
 * @param what an id for this choice; different ids select independent subsets
 */
export function isChosen(c: u32, index: u32, what: u32, share: f64): bool {
  return toF64(mixed(getU32(c, SEED), what, index, what) >>> 0) < share * 4294967296.0;
}
/** Returns a random whole number from 0 to `bound` - 1. */
export function drawWhole(c: u32, number: u32, node: u32, bound: u32): u32 {
  return drawBelow(getU32(c, SEED), OWN | number, drawTick(c), node, bound);
}
