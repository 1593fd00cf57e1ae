/**
 * Uniform random choices for SWIM-based protocols, where every member knows all others: gossip partners, state-exchange
 * partners and exchange times.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { div32, getU32, mul32, mulHigh, setU32, toF64, toU32 } from "../../memory";
import { drawBelow } from "../../kernels/random";
import { FIRST_KEY, NODES, PERIOD, SECOND_KEY, SEED, TICK, TURNS } from "../layout/context";
import { TURN_DUE, TURN_PERIODS, TURN_TICK, TURN_WORDS } from "../layout/nodes";
import { mixed } from "../numbers/short-random";

/**
 * Random streams: partners of gossip and exchanges, and the phases of events that are less frequent than a period.
 */
export const PARTNERS: u32 = 0xea000000;
const PHASES: u32 = 0xec000000;
/** Separates the phases of hasTurn from others. */
const TURN_PHASE: u32 = 255;
/** Slot of the partner of an exchange. */
export const EXCHANGE: u32 = 200;
/** Most attempts to find a suitable peer. */
export const ATTEMPTS: u32 = 24;

/** Returns a random other node. Each `attempt` in a tick is an independent choice. */
export function drawnMember(c: u32, purpose: u32, node: u32, attempt: u32): u32 {
  const key = purpose | (attempt << 18);
  const peer = drawBelow(getU32(c, SEED), key, getU32(c, TICK), node, getU32(c, NODES) - 1);
  // The draw is among NODES - 1 values, so skip the node's own id.
  return peer >= node ? peer + 1 : peer;
}

/**
 * true once in `periods` periods, at the node's own phase.
 * @param eventKind gives each kind of event its own phase
 */
export function isDue(c: u32, node: u32, periods: u32, eventKind: u32): bool {
  if (periods <= 1) return periods == 1;
  return mulHigh(phaseWord(c, eventKind, node), periods) == duePhase(c, periods, eventKind);
}
/**
 * Returns a bit for each node of a list: 1 when isDue is true.
 * @param count 1 .. 32
 */
export function dueBits(c: u32, list: u32, count: u32, periods: u32, eventKind: u32): u32 {
  if (periods <= 1) return periods == 0 ? 0 : 0xffffffff >>> (32 - count);
  const phase = duePhase(c, periods, eventKind);
  const firstKey = getU32(c, FIRST_KEY) ^ PHASES;
  const secondKey = getU32(c, SECOND_KEY);
  let bits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const isDue: u32 = mulHigh(mixed(firstKey, secondKey, getU32(list, i), eventKind) >>> 0, periods) == phase ? 1 : 0;
    bits = bits | (isDue << i);
  }
  return bits >>> 0;
}
/** The phase that is due now. All nodes that act in a tick need it, so it is cached. */
function duePhase(c: u32, periods: u32, eventKind: u32): u32 {
  // Four caches are shared by the kinds of events.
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

/** true in one of `ratio` periods (rounded down), at a random phase of the node. */
export function hasTurn(c: u32, node: u32, ratio: f64): bool {
  return isDue(c, node, ratio < 1.0 ? 1 : toU32(ratio), TURN_PHASE);
}
/** Ticks per millisecond, where a period is `periodMs` long. */
export function ticksPerMs(c: u32, periodMs: f64): f64 {
  return toF64(getU32(c, PERIOD)) / periodMs;
}

/** pushPullScale of memberlist's util.go: 1 up to 32 nodes, plus 1 for each doubling above that, rounded up. */
export function pushPullFactor(nodes: u32): u32 {
  let factor: u32 = 1;
  for (let nodesCovered: f64 = 32.0; nodesCovered < toF64(nodes); nodesCovered = nodesCovered * 2.0) factor++;
  return factor;
}

/** memberlist's util.go, retransmitLimit: multiplier * ceil(log10(n + 1)), the digits of n. */
export function retransmitLimit(multiplier: u32, nodes: u32): u32 {
  let digits: u32 = 0;
  for (let nodesCovered: f64 = 1.0; nodesCovered < toF64(nodes) + 1.0; nodesCovered = nodesCovered * 10.0) digits++;
  return mul32(multiplier, digits);
}
