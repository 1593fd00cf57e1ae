/**
 * Random numbers for the protocol's own use. A draw keeps no state: it is a hash of the trial's seed, the node, the
 * time and a stream. The time (drawTick) is the round on a round clock, and the tick on an event clock. `number` is the
 * number of the stream, from 0 to 255. A node needs a different one for each independent draw at one time.
 */
import { getU32, mul32, mulHigh, setU32, toF64 } from "../../memory";
import { drawBelow, threefry, threefryOfNodes } from "../../kernels/random";
import { SEED } from "../layout/context";
import { drawTick } from "../access";
import { mixed, seedKey } from "./short-random";

/** Added to a protocol's stream numbers, to keep them apart from the engine's. */
const PROTOCOL_STREAMS: u32 = 0x80000000;
/** 2^32, the number of values of a u32. */
const U32_VALUES: f64 = 4294967296.0;

/** Returns a random number between 0 and 1, both excluded. */
export function draw(c: u32, number: u32, node: u32): f64 {
  return (toF64(threefry(getU32(c, SEED), PROTOCOL_STREAMS | number, drawTick(c), node)) + 0.5) / U32_VALUES;
}
/**
 * Whether `index`, such as a node's id, belongs to a random subset that stays the same during the whole trial.
 * @param subsetId different ids select independent subsets
 * @param share the probability that an index is in the subset
 */
export function isChosen(c: u32, index: u32, subsetId: u32, share: f64): bool {
  // `mixed` hashes two keys and two inputs. The subset's id serves as the second of each.
  const hash: u32 = mixed(seedKey(c), subsetId, index, subsetId) >>> 0;
  return toF64(hash) < share * U32_VALUES;
}
/** Returns a random whole number from 0 to `bound` - 1. */
export function drawWhole(c: u32, number: u32, node: u32, bound: u32): u32 {
  return drawBelow(getU32(c, SEED), PROTOCOL_STREAMS | number, drawTick(c), node, bound);
}
/** drawWhole for each of `count` listed nodes. The list, `out` and `spare` have room for a multiple of 4. */
export function drawWholes(c: u32, number: u32, nodes: u32, count: u32, bound: u32, out: u32, spare: u32): void {
  threefryOfNodes(out, spare, nodes, (count + 3) & ~3, getU32(c, SEED), PROTOCOL_STREAMS | number, drawTick(c));
  for (let i: u32 = 0; i < count; i++) {
    const word = getU32(out, i);
    const mayBeBiased = mul32(word, bound) < bound;
    setU32(out, i, mayBeBiased ? drawWhole(c, number, getU32(nodes, i), bound) : mulHigh(word, bound));
  }
}
