/** The range and the ticks of a figure's axis. */
import { isDoubling, LINEAR_FACTOR_MAX, roundLog } from "../chart-axes.js";

export interface Scale {
  readonly isLog: boolean;
  /** Maps a value to its position along the axis, from 0 to 1. */
  readonly share: (value: number) => number;
  /** Ticks with a label. */
  readonly ticks: readonly number[];
  /** Ticks without a label. */
  readonly minor: readonly number[];
}

/** The number of labelled ticks to aim for. Rounding the ends of an axis may add one. */
const TICKS_MAX = 6;
/** The limit when every data value gets its own tick. With more, four-digit labels would overlap. */
const OWN_TICKS_MAX = 10;

/**
 * Chooses a linear scale, a log scale with round ticks, or a log scale with a tick at each value.
 * @param values the data, which decides the choice
 * @param ends the ends of error bars, which the axis covers too; a log scale ignores those that are not positive
 * @param hasZero whether a linear axis must include 0. It must for results, but not for an input such as the fanout.
 * @param scale overrides the automatic choice
 */
export function scaleOf(
  values: readonly number[],
  ends: readonly number[],
  hasZero: boolean,
  scale?: "log" | "linear",
): Scale {
  const [least, most] = extremes(values);
  const all = [...values, ...ends];
  const isWide = least > 0 && most / least > LINEAR_FACTOR_MAX;
  // An input that at least roughly doubles from value to value gets a tick at each value. Over a wide range, round
  // ticks are preferred, except for a few powers of two, all of which would fall between round ticks.
  const isDoublingInput = !hasZero && scale !== "linear" && isDoubling(values);
  if (isDoublingInput && (!isWide || areFewPowersOfTwo(values))) return tickPerValueScale(values);
  const isLog = scale === undefined ? isWide : scale === "log";
  if (isLog) return logScale(...extremes(all.filter((value) => value > 0)));
  return linearScale(hasZero ? [0, ...all] : all, all.every(Number.isInteger));
}

function areFewPowersOfTwo(values: readonly number[]): boolean {
  const isPowerOfTwo = (value: number): boolean => Number.isInteger(Math.log2(value));
  return values.every(isPowerOfTwo) && new Set(values).size <= OWN_TICKS_MAX;
}

/** A log scale from the least value to the greatest, with a tick at each value. */
function tickPerValueScale(values: readonly number[]): Scale {
  const [least, most] = extremes(values);
  const share = (value: number): number => Math.log(value / least) / Math.log(most / least);
  return { isLog: true, share, ticks: [...new Set(values)].sort((a, b) => a - b), minor: [] };
}

function extremes(values: readonly number[]): [number, number] {
  return [values.reduce((a, b) => Math.min(a, b)), values.reduce((a, b) => Math.max(a, b))];
}

const withoutFloatNoise = (value: number): number => Number(value.toPrecision(12));

/** Ticks at the multiples of a round step. Values from 13 to 58 get the step 10, and ticks from 10 to 60. */
function linearScale(values: readonly number[], isInteger: boolean): Scale {
  const [least, most] = extremes(values);
  // The axis needs a length even if all values are equal, or all are 0.
  const span = most - least || Math.abs(most) || 1;
  const step = roundStepUp(Math.max(span / (TICKS_MAX - 1), isInteger ? 1 : 0));
  const firstMultiple = Math.floor(withoutFloatNoise(least / step));
  const lastMultiple = Math.ceil(withoutFloatNoise(most / step));
  const stepCount = Math.max(1, lastMultiple - firstMultiple);
  const ticks = Array.from({ length: stepCount + 1 }, (_, index) =>
    withoutFloatNoise((firstMultiple + index) * step),
  );
  const share = (value: number): number => (value / step - firstMultiple) / stepCount;
  return { isLog: false, share, ticks, minor: [] };
}

/** Rounds up to 1, 2 or 5 times a power of ten. The factor 0.999 absorbs floating-point errors. */
function roundStepUp(step: number): number {
  const power = 10 ** Math.floor(Math.log10(step));
  return power * [1, 2, 5, 10].find((each) => each * power >= step * 0.999)!;
}

/** A log scale whose ends are 1, 2 or 5 times a power of ten, and at least a factor of 2 apart. */
function logScale(least: number, most: number): Scale {
  const min = roundLog(withoutFloatNoise(least), "down");
  const max = roundLog(withoutFloatNoise(Math.max(most, 2 * min)), "up");
  const firstExponent = Math.floor(Math.log10(min));
  const lastExponent = Math.ceil(Math.log10(max));
  const exponents = Array.from(
    { length: lastExponent - firstExponent + 1 },
    (_, index) => firstExponent + index,
  );
  // For example, the factors [1, 5] give those of … 1, 5, 10, 50, 100 … that lie on the axis.
  const ticksAtMultiples = (factors: readonly number[]): number[] =>
    exponents
      .flatMap((exponent) => factors.map((factor) => withoutFloatNoise(factor * 10 ** exponent)))
      .filter((tick) => tick >= min && tick <= max);
  const powersOfTen = ticksAtMultiples([1]);
  // The powers of ten get the labels. If there are too few, their doubles and fivefolds get labels too. If there are
  // too many, only every `stride`-th gets one, and the others become the minor ticks.
  const stride = Math.ceil(powersOfTen.length / (TICKS_MAX + 1));
  return {
    isLog: true,
    share: (value) => (value > min ? Math.log(value / min) / Math.log(max / min) : 0),
    ticks:
      powersOfTen.length < 3
        ? ticksAtMultiples([1, 2, 5])
        : powersOfTen.filter((_, index) => index % stride === 0),
    minor: stride > 1 ? powersOfTen : ticksAtMultiples([2, 3, 4, 5, 6, 7, 8, 9]),
  };
}
