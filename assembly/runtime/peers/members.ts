/**
 * Helpers for protocols such as SWIM, in which every member knows all others. They choose random partners, schedule
 * events that happen only once in several periods, and scale settings with the size of the cluster.
 */
import { div32, getU32, mul32, mulHigh, setU32, toF64, toU32 } from "../../memory";
import { drawBelow } from "../../kernels/random";
import { FIRST_KEY, NODES, PERIOD, SECOND_KEY, SEED, TICK, TURNS } from "../layout/context";
import { TURN_DUE, TURN_PERIODS, TURN_TICK, TURN_WORDS } from "../layout/nodes";
import { RETRY_SHIFT } from "../layout/values";
import { mixed } from "../numbers/short-random";

/** The `purpose` for drawnMember when a node chooses partners for gossip. */
export const PARTNERS: u32 = 0xea000000;
/** `PARTNERS | EXCHANGE` is the `purpose` when a node chooses a partner with which to exchange its whole state. */
export const EXCHANGE: u32 = 200;
/** How often a protocol calls drawnMember before it gives up finding a suitable partner. */
export const ATTEMPTS: u32 = 24;
/** Keeps the random words of phaseWord apart from others. */
const PHASES: u32 = 0xec000000;
/** The `eventKind` that hasTurn passes to isDue. */
const HAS_TURN_EVENT: u32 = 255;

/** Returns a random other node. In one tick, each pair of `purpose` and `attempt` gives an independent choice. */
export function drawnMember(c: u32, purpose: u32, node: u32, attempt: u32): u32 {
  const key = purpose | (attempt << RETRY_SHIFT);
  const peer = drawBelow(getU32(c, SEED), key, getU32(c, TICK), node, getU32(c, NODES) - 1);
  // The draw is among NODES - 1 values, so skip the node's own id.
  return peer >= node ? peer + 1 : peer;
}

/**
 * Whether an event that a node repeats every `periods` periods is due in this period. It never is if `periods` is 0.
 *
 * To spread the load, each node has a fixed random "phase" from 0 to periods - 1, which mulHigh scales from a random
 * word. The event is due when (number of the current period + phase) % periods is 0.
 * @param eventKind any id of the event; a node has an independent phase for each
 */
export function isDue(c: u32, node: u32, periods: u32, eventKind: u32): bool {
  if (periods <= 1) return periods == 1;
  return mulHigh(phaseWord(c, eventKind, node), periods) == duePhase(c, periods, eventKind);
}
/**
 * Computes isDue for the `count` nodes at the address `list`. Bit i of the result belongs to the i-th node.
 * @param count 1 .. 32
 */
export function dueBits(c: u32, list: u32, count: u32, periods: u32, eventKind: u32): u32 {
  if (periods <= 1) return periods == 0 ? 0 : 0xffffffff >>> (32 - count);
  const phase = duePhase(c, periods, eventKind);
  const firstKey = getU32(c, FIRST_KEY) ^ PHASES;
  const secondKey = getU32(c, SECOND_KEY);
  let bits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    // This is phaseWord, with its keys read before the loop.
    const word: u32 = mixed(firstKey, secondKey, getU32(list, i), eventKind) >>> 0;
    const dueBit: u32 = mulHigh(word, periods) == phase ? 1 : 0;
    bits = bits | (dueBit << i);
  }
  return bits >>> 0;
}
/** The phase that is due now. All nodes that act in a tick need it, so it is cached. */
function duePhase(c: u32, periods: u32, eventKind: u32): u32 {
  // The cache says whose turn it is. It has four entries at TURNS in the context, and the low two bits of `eventKind`
  // select one. An entry maps a key (TURN_TICK, TURN_PERIODS) to the phase (TURN_DUE), so kinds can safely share it.
  const cache = TURNS + mul32(eventKind & 3, TURN_WORDS);
  // The tick plus 1, so that an empty cache does not match tick 0.
  const tickPlusOne = getU32(c, TICK) + 1;
  if (getU32(c, cache + TURN_TICK) != tickPlusOne || getU32(c, cache + TURN_PERIODS) != periods) {
    const periodInCycle = div32(tickPlusOne - 1, getU32(c, PERIOD)) % periods;
    setU32(c, cache + TURN_TICK, tickPlusOne);
    setU32(c, cache + TURN_PERIODS, periods);
    setU32(c, cache + TURN_DUE, periodInCycle == 0 ? 0 : periods - periodInCycle);
  }
  return getU32(c, cache + TURN_DUE);
}
/** The random word that sets a node's phase for one kind of event. It is the same in every period. */
export function phaseWord(c: u32, eventKind: u32, node: u32): u32 {
  return mixed(getU32(c, FIRST_KEY) ^ PHASES, getU32(c, SECOND_KEY), node, eventKind) >>> 0;
}

/** Like isDue, for an event that repeats every `ratio` periods. The ratio is rounded down, but to no less than 1. */
export function hasTurn(c: u32, node: u32, ratio: f64): bool {
  return isDue(c, node, ratio < 1.0 ? 1 : toU32(ratio), HAS_TURN_EVENT);
}
/** Ticks per millisecond, where a period is `periodMs` long. */
export function ticksPerMs(c: u32, periodMs: f64): f64 {
  return toF64(getU32(c, PERIOD)) / periodMs;
}

/**
 * The factor by which HashiCorp's memberlist lengthens the interval between state exchanges (pushPullScale in its
 * util.go): 1 for up to 32 nodes, 2 for up to 64, 3 for up to 128, and so on.
 */
export function pushPullFactor(nodes: u32): u32 {
  let factor: u32 = 1;
  for (let nodesCovered: f64 = 32.0; nodesCovered < toF64(nodes); nodesCovered = nodesCovered * 2.0) factor++;
  return factor;
}
