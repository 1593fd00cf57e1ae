/** Decides what a row does next, as long as no test has found a change in it. All ways to end early are here. */
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import {
  pBelow,
  pWithin,
  trimmedEstimate,
  type MeanEstimate,
} from "../../shared/statistics/margin.js";

/** The default gate passes a row once a change of this size is ruled out. */
export const TOLERANCE = 0.05;
/** That test runs after each round from `roundsMin` on, at this one-sided level. */
export const TOLERANCE_TEST = { roundsMin: 3, level: 0.025 } as const;
/** An early look "settles" a row as equivalent if `pEquivalent` is at most this. */
export const SETTLED_P = 0.01;
/** A look is full if it has at least this many rounds, or is the last one. Other looks are early. */
export const FULL_LOOK_ROUNDS_MIN = 8;

export interface Progress {
  /** ln(head / base) of each round, in time order. */
  readonly rounds: readonly number[];
  /** The smallest change that counts: 0.02 is 2 %. */
  readonly floor: number;
  /** Whether the row ran no edited code, and its rounds agree with its equal counts. */
  readonly agreesWithCounts?: boolean;
  /** ln(head / base) of its counted steps. A row that has grown by more than the tolerance gets none. */
  readonly workGrowth?: number;
}

export interface StoppingRule {
  /** Numbers of rounds after which the rows are judged, ascending. */
  readonly looks: readonly number[];
  /** Without it, an edited row passes only once its change is proven to be within the floor. */
  readonly tolerance?: number | undefined;
}

export type Step =
  | "pass-unedited"
  | "pass-within-floor"
  | "pass-within-tolerance"
  | "give-up"
  | "measure";

export function nextStep(row: Progress, { looks, tolerance = 0 }: StoppingRule): Step {
  const count = row.rounds.length;
  const hasFixedLength = looks.length === 1;
  if (hasFixedLength) return "measure";
  if (row.agreesWithCounts === true) return "pass-unedited";
  if (count < 2) return "measure";

  const estimate = trimmedEstimate(row.rounds);
  const floor = Math.log1p(row.floor);
  const isLook = looks.includes(count);
  const isEarly = count < FULL_LOOK_ROUNDS_MIN;
  if (isLook && isEarly && pWithin(estimate, floor) <= SETTLED_P) return "pass-within-floor";

  const hasGrown = (row.workGrowth ?? 0) > Math.log1p(tolerance);
  const isTolerant = tolerance > row.floor && !hasGrown;
  const bound = isTolerant ? Math.log1p(tolerance) : floor;
  const { roundsMin, level } = TOLERANCE_TEST;
  // Before the first full look, an estimate just below the floor may still become a regression.
  const doubt = isEarly ? estimate.standardError : 0;
  const seemsEqual = -floor <= estimate.mean && estimate.mean + doubt <= floor;
  if (isTolerant && count >= roundsMin && seemsEqual && pWithin(estimate, bound) <= level)
    return "pass-within-tolerance";

  // Only a rule with an early look aims at quick verdicts. Other rules never give up.
  if (!isLook || isEarly || looks[0]! >= FULL_LOOK_ROUNDS_MIN) return "measure";
  const cannotFail = isTolerant && pBelow(estimate, 0) <= level;
  return cannotFail || isTooNoisy(estimate, looks.at(-1)! / count, { floor, bound })
    ? "give-up"
    : "measure";
}

/** Whether even `growth` times the rounds would decide nothing, for any mean within one standard error. */
function isTooNoisy(
  { mean, standardError, count }: MeanEstimate,
  growth: number,
  { floor, bound }: Record<"floor" | "bound", number>,
): boolean {
  // Predict the one-sided 95 % interval. The standard error falls with the square root of the rounds.
  const halfWidth =
    (studentTQuantile(0.95, count * growth - 1) * standardError) / Math.sqrt(growth);
  const smallestChange = Math.max(0, Math.abs(mean) - standardError);
  const largestChange = Math.abs(mean) + standardError;
  return smallestChange + halfWidth > bound && largestChange - halfWidth < floor;
}
