/** Recognises samples of mostly equal values, whose t interval holds the mean too seldom (bench/intervals.ts). */

export interface TiedSample {
  readonly count: number;
  readonly mean: number | null;
  readonly stddev: number | null;
  readonly min: number | null;
  readonly p50: number | null;
  readonly max: number | null;
  readonly ci95: readonly (number | null)[];
}

/** From this many equal values on, the chance that another differs is below 5 %, with 95 % confidence. */
const EQUAL_COUNT_MIN = 59;
/** Exceptions are too few for an interval if there are at most this many, and they are at most this share. */
const FEW = { count: 3, share: 0.1 };

/** Whether the interval has no width, although another value may well differ. */
export function isUnanimous({ count, ci95: [low, high] }: TiedSample): boolean {
  return count >= 2 && count < EQUAL_COUNT_MIN && low === high;
}

/** Whether most values equal the least or the largest, and the interval comes from a few exceptions. */
export function restsOnFew({ count, mean, stddev, min, p50, max }: TiedSample): boolean {
  if (mean === null || stddev === null || p50 === null) return false;
  if (min === max || (p50 !== min && p50 !== max)) return false;
  // With d as a value's distance from the median, (Σd)² / Σd² counts equal exceptions, and discounts small ones.
  const sum = count * (mean - p50);
  const squares = (count - 1) * stddev ** 2 + sum ** 2 / count;
  return Math.round(sum ** 2 / squares) <= Math.min(FEW.count, FEW.share * count);
}

/** Whether a note on ties is needless: `diedOut` has an exact interval, and an hourly rate of zero an upper bound. */
export function hasOwnBound(
  { name, unit }: { readonly name: string; readonly unit: string | undefined },
  sample: TiedSample,
): boolean {
  return name === "diedOut" || (unit === "per hour" && sample.max === 0);
}
