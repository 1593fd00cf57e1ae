/**
 * Chart.js axis options for all charts. An axis may have a "gutter": an extra, labelled position for points that its
 * scale cannot show. Missing values get a gutter above the largest value, and zeros one at the low end of a log axis.
 */
import type { Scale, ScaleOptions, Tick } from "chart.js";
import { axisTitleOf, type ChangeAxis } from "../report/chart-axes.js";
import type { Axis } from "../report/chart.js";
import { formatValue } from "../report/format.js";
import type { Theme } from "./theme.js";

type Position = "x" | "y";

const BYTE_TICKS_MAX = 6;

/** Options of a value axis. The y title is above the plot (see labels.ts), not sideways. */
export function valueAxis(
  axis: Axis,
  position: Position,
  theme: Theme,
): ScaleOptions<"linear" | "logarithmic"> {
  const isLog = axis.scale === "log";
  return {
    type: isLog ? "logarithmic" : "linear",
    ...(axis.min === undefined ? {} : { min: axis.min }),
    ...(axis.max === undefined ? {} : { max: axis.max }),
    border: { display: position === "x", color: theme.rule },
    grid: { color: theme.rule, lineWidth: 0.5, drawTicks: false },
    ticks: {
      color: theme.muted,
      font: { family: theme.font, size: 11 },
      padding: 6,
      // A bound gets a tick only if it is a round number.
      includeBounds: false,
      ...(axis.format === "count" ? { precision: 0 } : {}),
      maxRotation: 0,
      // The gutter's tick is a major tick, so auto-skipping never drops it.
      major: { enabled: axis.gutter !== undefined },
      autoSkipPadding: 14,
      maxTicksLimit: position === "x" ? 9 : 6,
      // Returning null hides a tick.
      callback: (value: string | number) =>
        isLog && axis.format !== "bytes" && !axis.ticks && !isRoundTick(Number(value), axis)
          ? null
          : (axis.commits?.[Number(value) - 1]?.slice(0, 7) ?? tickText(Number(value), axis)),
    },
    title: {
      display: position === "x",
      text: axisTitleOf(axis),
      align: "end",
      color: theme.muted,
      font: { family: theme.font, size: 11 },
      padding: { top: 2 },
    },
    ...customTicks(axis),
  };
}

/** Options that replace the ticks that Chart.js builds, on axes where its decimal steps would be hard to read. */
function customTicks(axis: Axis): object {
  const { scale, format, gutter, ticks } = axis;
  if (ticks !== undefined) return replaceTicks(() => ticks.map((value) => ({ value })));
  if (gutter !== undefined) return replaceTicks((built) => ticksWithGutter(built, axis, gutter.at));
  if (scale === "log") {
    if (format === "bytes") return replaceTicks((built) => byteLogTicks(built.min, built.max));
    const preferredEnd = format === "count" ? axis.max : undefined;
    return replaceTicks((built) => logTicks(built.min, built.max, preferredEnd));
  }
  if (format === "bytes") return replaceTicks((built) => byteTicks(built.min, built.max));
  // Chart.js may round an open end to below −100 %, which no change can reach.
  if (format === "change" && axis.min === undefined)
    return replaceTicks((built) => built.ticks.filter(({ value }) => value >= -1));
  return {};
}

/** @param ticksOf receives the axis as Chart.js has built it, with its actual bounds and default ticks */
function replaceTicks(ticksOf: (built: Scale) => Tick[]): object {
  return {
    afterBuildTicks(built: Scale): void {
      built.ticks = ticksOf(built);
    },
  };
}

/** The gutter's tick, and the ordinary ticks that are far enough from it for their labels not to touch. */
function ticksWithGutter(built: Scale, { scale, min, max }: Axis, gutterAt: number): Tick[] {
  const ordinaryTicks = scale === "log" ? logTicks(built.min, built.max) : built.ticks;
  // The middle of a log axis is the geometric mean of its bounds.
  const isGutterAtLowEnd =
    scale === "log" && min !== undefined && max !== undefined && gutterAt ** 2 < min * max;
  const distantTicks = isGutterAtLowEnd
    ? ordinaryTicks.filter(({ value }) => value > gutterAt * 2)
    : ordinaryTicks.filter(({ value }) => value < gutterAt * 0.94);
  return [...distantTicks, { value: gutterAt, major: true }];
}

/** Ticks in power-of-two steps, so that labels read "2 KiB" rather than "1.95 KiB". */
function byteTicks(min: number, max: number): { value: number }[] {
  const step = 2 ** Math.ceil(Math.log2(Math.max(1, (max - min) / BYTE_TICKS_MAX)));
  const first = Math.ceil(min / step);
  return Array.from({ length: Math.floor(max / step) + 1 - first }, (_, index) => ({
    value: (first + index) * step,
  }));
}

/** A few ticks at powers of two: 1 KiB, 8 KiB, 64 KiB. */
function byteLogTicks(min: number, max: number): { value: number }[] {
  const lowestPower = Math.ceil(Math.log2(min));
  const highestPower = Math.floor(Math.log2(max));
  const stride = Math.ceil((highestPower - lowestPower + 1) / BYTE_TICKS_MAX);
  const start = Math.ceil(lowestPower / stride) * stride;
  const ticks: { value: number }[] = [];
  for (let power = start; power <= highestPower; power += stride) ticks.push({ value: 2 ** power });
  return ticks;
}

/**
 * Ticks at powers of ten, with intermediate ticks if the axis spans three decades or fewer.
 * @param preferredEnd a value such as 16 that gets a tick although it is not round, if the axis ends there and has room
 */
function logTicks(min: number, max: number, preferredEnd?: number): { value: number }[] {
  const ticks: { value: number }[] = [];
  const decades = Math.log10(max / min);
  const mantissas = decades > 3 ? [1] : decades > 2.2 ? [1, 3] : [1, 2, 5];
  for (let power = Math.floor(Math.log10(min)); 10 ** power <= max; power++) {
    for (const mantissa of mantissas) {
      const value = Number((mantissa * 10 ** power).toPrecision(3));
      // The margins keep a tick that misses a bound only by a rounding error.
      if (value >= min * 0.999 && value <= max * 1.001) ticks.push({ value });
    }
  }
  const lastTick = ticks.at(-1)?.value ?? Infinity;
  // A label needs about a seventh of the length of the axis.
  const hasRoomAtEnd = Math.log10(max / lastTick) > decades / 7;
  if (max === preferredEnd && hasRoomAtEnd) ticks.push({ value: max });
  // Close sizes, such as 3,000 and 4,096, have no round number between them.
  return ticks.length > 0 ? ticks : [{ value: min }, { value: max }];
}

/** Whether a tick on a log axis gets a label: the gutter, a bound, or 1, 2, 3 or 5 times a power of ten. */
function isRoundTick(value: number, { gutter, min, max }: Axis): boolean {
  if (gutter?.at === value || value === min || value === max) return true;
  const mantissa = value / 10 ** Math.floor(Math.log10(value) + 1e-9);
  return [1, 2, 3, 5].some((step) => Math.abs(mantissa - step) < 1e-6);
}

export function tickText(value: number, axis: ChangeAxis): string {
  if (axis.gutter?.at === value) return axis.gutter.label;
  // On an axis of named categories, the positions count from 1.
  if (axis.names !== undefined) return axis.names[value - 1] ?? "";
  if (axis.format === "duration") {
    if (value === 0) return "0";
    // Use seconds, because a round number of seconds is rarely a round number of minutes.
    if (value >= 60_000) return `${formatValue(value / 1000, "count")} s`;
  }
  const text = formatValue(value, axis.format);
  if (axis.absolute !== undefined)
    return `${formatValue(axis.absolute.atZero * (1 + value), axis.absolute.format)} · ${text}`;
  return axis.format === "percent" ? text.replace("\u00a0%", "%") : text;
}

/**
 * Options for a hidden axis that positions the rows: row 0 on top, with about half a row of margin at each end.
 * labels.ts draws the row names.
 * @param below free space under the last row, in rows
 */
export function rowAxis(rows: number, below = 0): ScaleOptions<"linear"> {
  return {
    type: "linear",
    min: -0.6,
    max: rows - 0.55 + below,
    reverse: true,
    display: false,
  };
}
