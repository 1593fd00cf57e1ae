/** Presents WASM's speed-up over TypeScript: the charts, the labels of backends and kernels, and the text of a ratio. */
import { capitalised } from "../shared/capital.js";
import { isTooWide } from "../shared/statistics/interval.js";
import { zeroAxis } from "./chart-axes.js";
import { withTable } from "./chart-table.js";
import type { DotsModel } from "./chart.js";
import { formatValue } from "./format.js";
import {
  dotOf,
  quotable,
  ratioDots,
  TOO_WIDE,
  type NamedRatio,
  type Ratio,
} from "./ratio-words.js";
import { NO_VALUE, tableOf, type ColumnDefinition, type Table } from "./table.js";
import { INTERVAL } from "./legend.js";

export const BACKENDS = ["wasm", "ts"] as const;

/** Each backend's label and chart style, so that it looks the same on every page. */
export const BACKEND_LOOKS = {
  wasm: { label: "WASM", style: 0 },
  ts: { label: "TypeScript", style: 1 },
} as const;

/** On a page that shows both backends, other series have the styles from this one on. */
export const FIRST_FREE_STYLE = 2;

/** The names of the three kernels, for use in a sentence. */
export const KERNEL_NAMES = {
  sampling: "peer sampling",
  dedup: "Bloom dedup",
  merkleDiff: "Merkle diffing",
} as const;

/** Two digits; more would claim a precision that timings do not have. */
function twoDigits(ratio: number): string {
  return ratio >= 10 ? ratio.toFixed(0) : ratio.toPrecision(2);
}

/** "2.4 to 3.1"; "–" without an interval. */
export function intervalText({ ci95: [low, high] }: Pick<NamedRatio, "ci95">, to = " to "): string {
  if (isTooWide([low, high])) return TOO_WIDE;
  return low === null || high === null ? "–" : `${twoDigits(low)}${to}${twoDigits(high)}`;
}

export function speedupText({ ratio }: Pick<NamedRatio, "ratio">): string {
  return `${twoDigits(ratio)}×`;
}

/** For a headline: "2.4×", "2.1× to 3.5×" for several speed-ups, and the same for one whose interval is wide. */
export function speedupRangeText(speedups: readonly Ratio[]): string {
  const ratios = speedups.flatMap(quotable);
  const ends = [Math.min(...ratios), Math.max(...ratios)].map((ratio) => speedupText({ ratio }));
  return [...new Set(ends)].join(" to ");
}

/** "2.8× (2.7–2.9)". It is short, so that two such columns fit into a terminal. */
export function speedupCell(
  ratio: (Ratio & { readonly rounds?: number }) | null | undefined,
): string {
  if (ratio === null || ratio === undefined) return NO_VALUE;
  const interval = intervalText(ratio, "–");
  if (interval !== NO_VALUE) return `${speedupText(ratio)} (${interval})`;
  return speedupText(ratio) + ((ratio.rounds ?? 1) > 1 ? ` (${TOO_WIDE})` : "");
}

export const SPEEDUP_AXIS = "TypeScript time ÷ WASM time";

/** Work that both backends did. It has no speed-up if it was too short for the clock. */
export interface TimedWork {
  readonly name: string;
  readonly ns: Readonly<Record<(typeof BACKENDS)[number], number>>;
  readonly speedup: Ratio | undefined;
}

type ChartTexts = Pick<DotsModel, "id" | "title" | "summary">;

interface SpeedChart {
  readonly model: DotsModel;
  readonly table: Table;
}

/**
 * Two large bars of time for each row, with the speed-up beside them.
 * @param rowTitle the title of the table's first column
 */
export function raceChart(
  work: readonly TimedWork[],
  texts: ChartTexts,
  rowTitle: string,
): SpeedChart {
  const model: DotsModel = {
    ...texts,
    kind: "dots",
    range: INTERVAL,
    x: zeroAxis("time", "nanoseconds"),
    rows: work.map(({ name }) => capitalised(name)),
    series: BACKENDS.map((backend) => ({
      ...BACKEND_LOOKS[backend],
      values: work.map(({ ns: { [backend]: time } }) => [time, time, time]),
    })),
    speedups: work.map(({ speedup }) => speedup ?? null),
  };
  const table = tableOf(`${texts.title}: times, and speed-ups with 95 % intervals`, work, [
    [rowTitle, ({ name }) => capitalised(name)],
    ...BACKENDS.map((backend): ColumnDefinition<TimedWork> => [
      BACKEND_LOOKS[backend].label,
      ({ ns }) => formatValue(ns[backend], "nanoseconds"),
    ]),
    ["Speed-up", ({ speedup }) => speedupCell(speedup), "deciding"],
  ]);
  return { model, table };
}

/** A race has at most this many rows, and times within this factor, so that its shortest bar is still visible. */
const BARS_MAX = 6;
const BAR_FACTOR_MAX = 200;

/** A race where the times suit one, and otherwise a dot for each speed-up. */
export function speedupsChart(
  work: readonly TimedWork[],
  texts: ChartTexts,
  rowTitle: string,
): SpeedChart {
  const times = work.flatMap(({ ns }) => Object.values(ns));
  const suitsBars = Math.max(...times) <= BAR_FACTOR_MAX * Math.min(...times);
  // A single speed-up needs no chart, and `charts` leaves out a single dot.
  if (work.length > 1 && work.length <= BARS_MAX && suitsBars)
    return raceChart(work, texts, rowTitle);
  const rows = work.map(({ name }) => capitalised(name));
  const series = [{ ...BACKEND_LOOKS.wasm, values: work.map(({ speedup }) => dotOf(speedup)) }];
  const dots = ratioDots({ ...texts, rows, series }, SPEEDUP_AXIS, BACKEND_LOOKS.ts.label);
  return withTable(dots, rowTitle);
}
