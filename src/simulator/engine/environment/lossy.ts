/**
 * Temporary loss and duplication faults. They affect all links, so they only change the thresholds
 * in a worker's context. A threshold, named `…Below`, is a probability times 2^32: the event occurs if a random u32 is
 * below it.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import type { Network } from "../../network/network.js";
import type { PlannedOutage } from "./planned-faults.js";

const U32_RANGE = 2 ** 32;
/** Caps the combined ratio of overlapping faults, so that its u32 threshold cannot overflow. */
const RATIO_MAX = 0.999;
/** The payload of one TCP segment. */
const SEGMENT_BYTES = 1460;
/** The window, in bytes per round trip, of a connection that has no limit. */
const WINDOW_MAX = 2 ** 30;
/** At a loss rate of p, TCP sends MATHIS / sqrt(p) segments per round trip (Mathis et al. 1997). */
const MATHIS = 1.22;

/** The chance of at least one of several independent events. */
const chanceOfAny = (first: number, others: readonly number[]): number =>
  others.reduce((chance, ratio) => Math.min(RATIO_MAX, chance + ratio - chance * ratio), first);

/** The loss or duplication ratio if all faults are active at once. Used to size the memory. */
export function highestRatio(
  { lossRatio, environment }: Pick<Network, "lossRatio" | "environment">,
  effect: "lossy" | "duplicate",
): number {
  const { outages = [], duplicateRatio = 0 } = environment ?? {};
  const ratios = outages.flatMap((outage) => (outage.effect === effect ? outage.ratio! : []));
  return chanceOfAny(effect === "lossy" ? lossRatio : duplicateRatio, ratios);
}

/**
 * The bytes that a connection sends in a round trip under this loss.
 * @param windowBytes 0 = no limit
 */
export function lossWindowOf(lossRatio: number, windowBytes: number): number {
  const allowed = Math.round((SEGMENT_BYTES * MATHIS) / Math.sqrt(lossRatio));
  return Math.min(allowed, windowBytes || WINDOW_MAX);
}

/** The threshold for the loss of a segment or of its acknowledgement. */
export function unackedBelow(lossBelow: number): number {
  // At a loss ratio of p, the chance that either is lost is 1 - (1 - p)^2 = p * (2 - p).
  return Math.min(Math.round(lossBelow * (2 - lossBelow / U32_RANGE)), U32_RANGE - 1);
}

/** The part of a trial's plan that applies while no such fault is active. */
interface BaselinePlan {
  readonly lossBelow: number;
  readonly environment: {
    readonly duplicateBelow: number;
    readonly connections?: { readonly windowBytes: number } | undefined;
  };
}

/** A fault that is active, and the tick at which it ends. */
type ActiveFault = readonly [PlannedOutage, until: number];

/**
 * Writes the loss and duplication thresholds for the current tick.
 * @param words a worker's context
 */
export function writeRatios(
  { lossBelow, environment }: BaselinePlan,
  words: Uint32Array,
  active: readonly ActiveFault[],
): void {
  const lossFaults = active.filter(([fault]) => fault.effect === "lossy");
  const duplicationFaults = active.filter(([fault]) => fault.effect === "duplicate");
  const loss = combinedThreshold(lossBelow, lossFaults);
  words[CONTEXT.DUPLICATE_BELOW] = combinedThreshold(environment.duplicateBelow, duplicationFaults);
  words[CONTEXT.LOSS_BELOW] = loss;
  words[CONTEXT.UNACKED_BELOW] = unackedBelow(loss);
  // The tick at which the last loss fault ends, and the baseline thresholds that apply from then on.
  words[CONTEXT.LOSS_UNTIL] = Math.max(0, ...lossFaults.map(([, until]) => until));
  words[CONTEXT.LATER_LOSS_BELOW] = lossBelow;
  words[CONTEXT.LATER_UNACKED_BELOW] = unackedBelow(lossBelow);
  // The runtime caches ln(1 - loss ratio) in the f64 at LOG_KEPT. Zeroing its two words makes the runtime recompute it.
  words.fill(0, 2 * CONTEXT.LOG_KEPT, 2 * CONTEXT.LOG_KEPT + 2);
  const { connections } = environment;
  if (connections !== undefined)
    words[CONTEXT.LOSS_WINDOW] = lossWindowOf(loss / U32_RANGE, connections.windowBytes);
}

/** The threshold for an event that the baseline or any of the faults may cause. */
function combinedThreshold(baseline: number, faults: readonly ActiveFault[]): number {
  // The `amount` of a loss or duplication fault is its own threshold.
  const ratios = faults.map(([fault]) => fault.amount! / U32_RANGE);
  return Math.round(U32_RANGE * chanceOfAny(baseline / U32_RANGE, ratios));
}
