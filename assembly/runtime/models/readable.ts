/**
 * Helpers that the compiler (src/simulator/compile/lower) calls from the code that it generates for a protocol's steps:
 * sizes, `Math`, `seeded` and some node members.
 */
import { div32, getU32, setU32, toF64, toU32 } from "../../memory";
import { permute, permuteInverse } from "../../kernels/permutation";
import { threefry, threefrySecond } from "../../kernels/random";
import { EVENT_CLOCK, GRAPH, NODES, OFFSETS_AT, PERIOD, RANDOM_CALLS, ROUND, SEED, SHARD, SIZES, TARGETS_AT, TICK } from "../layout/context";
import { nextMessage, openInbox } from "../messages/mailbox";
import { exponential, naturalLog } from "../numbers/math";
import { chosenPeer } from "../peers/peers";
import { since } from "../rumor/infection";

/**
 * A random u32 is a hash (threefry) of the seed, a "purpose" and two more numbers. The purpose keeps unrelated uses
 * independent. This is the purpose of `node.random()`, to which the shard's number is added.
 */
const NODE_RANDOM_PURPOSE: u32 = 0x88000000;
const TWO_TO_32: f64 = 4294967296.0;

/**
 * A new random number between 0 and 1, both excluded. It is keyed by the shard's call count, which does not depend on
 * the number of workers.
 * @public Only users' translated steps call it.
 */
export function nextRandom(c: u32): f64 {
  const call = getU32(c, RANDOM_CALLS);
  setU32(c, RANDOM_CALLS, call + 1);
  const word: u32 = threefry(getU32(c, SEED), NODE_RANDOM_PURPOSE | getU32(c, SHARD), getU32(c, TICK), call);
  // Adding 0.5 keeps the fraction above 0.
  return (toF64(word) + 0.5) / TWO_TO_32;
}

/** An entry of the table of sizes that the host computes from a model. */
export function modelSize(c: u32, index: u32): u32 {
  return getU32(c, SIZES + index);
}
/**
 * Opens the shard's inbox, and returns the address of its first message, or 0.
 * @public Only users' translated steps call it.
 */
export function firstOfInbox(c: u32): u32 {
  openInbox(c);
  return nextMessage(c);
}
/** The peer at `index` among those that were just chosen. `count`, their number, is not read. */
export function chosenAmong(c: u32, count: u32, index: u32): u32 {
  return chosenPeer(c, index);
}

/**
 * A loop over a node's neighbours counts a "place" from firstNeighbourPlace up to endNeighbourPlace, and gets each id
 * from neighbourInPlace. A place is an index into the graph's adjacency list (TARGETS_AT), in which OFFSETS_AT gives
 * each node's start. The complete graph (GRAPH is 0) has no such list, so its places just number the other nodes.
 */
export function firstNeighbourPlace(c: u32, node: u32): u32 {
  return getU32(c, GRAPH) == 0 ? 0 : getU32(getU32(c, OFFSETS_AT), node);
}
export function endNeighbourPlace(c: u32, node: u32): u32 {
  return getU32(c, GRAPH) == 0 ? getU32(c, NODES) - 1 : getU32(getU32(c, OFFSETS_AT), node + 1);
}
export function neighbourInPlace(c: u32, node: u32, place: u32): u32 {
  if (getU32(c, GRAPH) != 0) return getU32(getU32(c, TARGETS_AT), place);
  // On the complete graph, the neighbours are all ids except the node's own.
  return place < node ? place : place + 1;
}

/** How many whole rounds or periods a node has known the rumor for. It is also 0 if the node does not know it. */
export function informedFor(c: u32, node: u32): u32 {
  const isEventClock = getU32(c, EVENT_CLOCK) == 1;
  // `since` is 0 if the node is not informed. Otherwise it is the tick after the node learned the rumor or, on a round
  // clock, the number of its first whole round with the rumor. That number is 1-based, while ROUND is 0-based.
  const informedAt = since(c, node);
  const time = isEventClock ? getU32(c, TICK) : getU32(c, ROUND) + 1;
  if (informedAt == 0 || informedAt >= time) return 0;
  return isEventClock ? div32(time - informedAt, getU32(c, PERIOD)) : time - informedAt;
}

// The `seeded` functions of steps, which give the same result for the same arguments throughout a trial.
// threefry computes two random words. It returns the first, and threefrySecond then returns the other.

/** An exponential variate with mean 1. It uses both words, so that the minimum of many samples is still precise. */
export function seededExponential(c: u32, purpose: u32, first: u32, second: u32): f64 {
  const word = threefry(getU32(c, SEED), purpose, first, second);
  const fraction: f64 = (toF64(threefrySecond()) + 0.5) / TWO_TO_32;
  const uniform: f64 = (toF64(word) + fraction) / TWO_TO_32;
  return 0.0 - naturalLog(uniform);
}
/** Maps `index` through a random permutation of 0 .. count - 1, which `purpose` and `number` select. */
export function seededPermute(c: u32, purpose: u32, number: u32, index: u32, count: u32): u32 {
  const key = threefry(getU32(c, SEED), purpose, number, 0);
  return permute(index, count, key, threefrySecond());
}
/** The inverse of seededPermute. */
export function seededUnpermute(c: u32, purpose: u32, number: u32, index: u32, count: u32): u32 {
  const key = threefry(getU32(c, SEED), purpose, number, 0);
  return permuteInverse(index, count, key, threefrySecond());
}

// The `Math` functions of steps. The suffix is the type of the arguments.
export function min_u32(a: u32, b: u32): u32 {
  return b < a ? b : a;
}
export function max_u32(a: u32, b: u32): u32 {
  return b > a ? b : a;
}
/** @public Only users' translated steps call it. */
export function min_i32(a: i32, b: i32): i32 {
  return b < a ? b : a;
}
/** @public Only users' translated steps call it. */
export function max_i32(a: i32, b: i32): i32 {
  return b > a ? b : a;
}
export function min_f64(a: f64, b: f64): f64 {
  return b < a ? b : a;
}
export function max_f64(a: f64, b: f64): f64 {
  return b > a ? b : a;
}
/**
 * Computes the power by squaring, so that both backends round alike.
 * @public Only users' translated steps call it.
 */
export function power_f64(base: f64, exponent: u32): f64 {
  let result: f64 = 1.0;
  let square = base;
  for (let rest = exponent; rest != 0; rest = rest >>> 1) {
    if ((rest & 1) != 0) result = result * square;
    square = square * square;
  }
  return result;
}
/** Rounds down and clamps to the u32 range, identically on both backends. */
export function floor_f64(x: f64): u32 {
  if (x >= 4294967295.0) return 0xffffffff;
  return x > 0.0 ? toU32(x) : 0;
}
export function log_f64(x: f64): f64 {
  if (x > 0.0 && x < Infinity) return naturalLog(x);
  // The special cases of Math.log. In the last one, x is Infinity or NaN, and is its own logarithm.
  return x == 0.0 ? -Infinity : x < 0.0 ? NaN : x;
}
export function exp_f64(x: f64): f64 {
  // `exponential` computes e^x only for x <= 0.
  return x > 0.0 ? 1.0 / exponential(0.0 - x) : exponential(x);
}
