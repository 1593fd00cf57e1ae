/** Presents WASM's speed-up over TypeScript: the charts, the labels of backends and kernels, and the text of a ratio. */
import { capitalised } from "../shared/capital.js";
import { withTable } from "./chart-table.js";
import type { DotsModel } from "./chart.js";
import { dotOf, quotable, ratioDots, type NamedRatio, type Ratio } from "./ratio-words.js";

export const BACKENDS = ["wasm", "ts"] as const;

/** Each backend's label and chart style, so that it looks the same on every page. */
export const BACKEND_LOOKS = {
  wasm: { label: "WASM", style: 0 },
  ts: { label: "TypeScript", style: 1 },
} as const;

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

/** @param method describes what was timed */
export function speedupsChart(
  ratios: readonly NamedRatio[],
  method: string,
  title = "WASM speed-up over TypeScript",
) {
  const summary = `${method} White lines are 95\u00a0% intervals.`;
  return withTable(speedupDots(ratios, { id: "kernel-speedups", title, summary }), "Work");
}

export const SPEEDUP_AXIS = "TypeScript time ÷ WASM time";

/** Up to this many rows get the look "race": large bars beside TypeScript's bar. More rows get thin marks. */
const BARS_MAX = 6;

/** A row for each ratio of TypeScript to WASM. */
export function speedupDots(
  ratios: readonly NamedRatio[],
  texts: Pick<DotsModel, "id" | "title" | "summary">,
): DotsModel {
  const rows = ratios.map(({ name }) => capitalised(name));
  const series = [{ ...BACKEND_LOOKS.wasm, values: ratios.map(dotOf) }];
  const look = ratios.length <= BARS_MAX ? ({ look: "race" } as const) : {};
  return ratioDots({ ...texts, ...look, rows, series }, SPEEDUP_AXIS, BACKEND_LOOKS.ts.label);
}
