/** The range and the ticks of a figure's axis. */
import { isDoubling, LINEAR_FACTOR_MAX, roundLog } from "../chart-axes.js";

export interface Scale {
  readonly isLog: boolean;
  /** Maps a value to its position along the axis, from 0 to 1. */
  readonly share: (value: number) => number;
  readonly ticks: readonly number[];
  /** Ticks without a label. */
  readonly minor: readonly number[];
}

const TICKS_MAX = 6;
/** The limit when every data value gets its own tick. With more, four-digit labels would overlap. */
const OWN_TICKS_MAX = 10;

/**
 * @param values the data, which decides between a linear and a log scale
 * @param ends interval bounds to include; a log scale ignores those that are not positive
 * @param hasZero whether a linear axis must include 0, as for a measure but not for a setting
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
  // Sizes such as 2, 4, … 256 lie between the usual ticks of a log scale.
  const arePowersOfTwo = values.every((value) => Number.isInteger(Math.log2(value)));
  const canTickEachValue = !isWide || (arePowersOfTwo && new Set(values).size <= OWN_TICKS_MAX);
  // A setting that roughly doubles at each step gets a log scale with a tick at each of its values.
  if (!hasZero && canTickEachValue && scale !== "linear" && isDoubling(values)) {
    const share = (value: number): number => Math.log(value / least) / Math.log(most / least);
    return { isLog: true, share, ticks: [...new Set(values)].sort((a, b) => a - b), minor: [] };
  }
  if (scale === undefined ? isWide : scale === "log")
    return logScale(...extremes(all.filter((value) => value > 0)));
  return linearScale(hasZero ? [0, ...all] : all, all.every(Number.isInteger));
}

function extremes(values: readonly number[]): [number, number] {
  return [values.reduce((a, b) => Math.min(a, b)), values.reduce((a, b) => Math.max(a, b))];
}

const withoutFloatNoise = (value: number): number => Number(value.toPrecision(12));

function linearScale(values: readonly number[], isInteger: boolean): Scale {
  const [least, most] = extremes(values);
  const span = most - least || Math.abs(most) || 1;
  // The step is the next 1, 2 or 5 times a power of ten, and at least 1 for integers. 0.999 absorbs rounding errors.
  const stepMin = Math.max(span / (TICKS_MAX - 1), isInteger ? 1 : 0);
  const power = 10 ** Math.floor(Math.log10(stepMin));
  const step = power * [1, 2, 5, 10].find((each) => each * power >= stepMin * 0.999)!;
  const first = Math.floor(withoutFloatNoise(least / step));
  const count = Math.max(1, Math.ceil(withoutFloatNoise(most / step)) - first);
  const ticks = Array.from({ length: count + 1 }, (_, index) =>
    withoutFloatNoise((first + index) * step),
  );
  return { isLog: false, share: (value) => (value / step - first) / count, ticks, minor: [] };
}

function logScale(least: number, most: number): Scale {
  const min = roundLog(withoutFloatNoise(least), "down");
  const max = roundLog(withoutFloatNoise(Math.max(most, 2 * min)), "up");
  const first = Math.floor(Math.log10(min));
  const powers = Array.from(
    { length: Math.ceil(Math.log10(max)) - first + 1 },
    (_, at) => first + at,
  );
  const ticksAtMultiples = (factors: readonly number[]): number[] =>
    powers
      .flatMap((power) => factors.map((factor) => withoutFloatNoise(factor * 10 ** power)))
      .filter((tick) => tick >= min && tick <= max);
  const decades = ticksAtMultiples([1]);
  // On a wide axis, only every `stride`-th power of ten gets a label.
  const stride = Math.ceil(decades.length / (TICKS_MAX + 1));
  return {
    isLog: true,
    share: (value) => (value > min ? Math.log(value / min) / Math.log(max / min) : 0),
    ticks:
      decades.length < 3
        ? ticksAtMultiples([1, 2, 5])
        : decades.filter((_, at) => at % stride === 0),
    minor: stride > 1 ? decades : ticksAtMultiples([2, 3, 4, 5, 6, 7, 8, 9]),
  };
}
