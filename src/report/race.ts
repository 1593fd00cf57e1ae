/**
 * The "race" chart: each ratio is a large bar with its confidence interval, above a bar for the baseline. Bars are
 * SVG elements, because the page's Content Security Policy forbids style attributes.
 */
import type { DotsModel } from "./chart.js";
import { escape } from "./escape.js";
import { isSure } from "./ratio-words.js";
import { intervalText, speedupText } from "./speedups.js";

/** Intervals are clipped at this multiple of the longest bar, so that the bars stay large. */
const REACH_MAX = 1.35;
/** The width of one label character as a share of the axis, on a narrow screen. */
const LETTER_SHARE = 0.042;

export function raceMarkup({ rows, series, reference }: DotsModel): string {
  const { label, values } = series[0]!;
  const { at: baseline = 1, label: baselineLabel = "" } = reference ?? {};
  const known = values.filter((value) => value !== null);
  const longest = Math.max(baseline, ...known.map(([ratio]) => ratio));
  const axisEnd = Math.min(
    REACH_MAX * longest,
    Math.max(longest, ...known.map(([, , high]) => high)),
  );
  const percentOfAxis = (value: number): string =>
    `${Math.min(100, (100 * value) / axisEnd).toFixed(1)}%`;
  /** @param labelEnd the value at which the error bar starts, which limits the room for the label */
  const bar = (look: string, name: string, value: number, labelEnd = value): string => {
    const isInside = labelEnd / axisEnd >= name.length * LETTER_SHARE;
    // A label that does not fit follows the baseline's bar. On a ratio's bar it is omitted: the error bar is there.
    const text = `<text ${isInside ? 'x="8"' : 'x="100%" dx="6"'} y="50%">${escape(name)}</text>`;
    return `<svg class="${look}" width="${percentOfAxis(value)}">${isInside || look === "race-other" ? text : ""}</svg>`;
  };
  const errorBar = (low: number, high: number): string => {
    const caps = (high > axisEnd ? [low] : [low, high]).map(
      (value) =>
        `<line x1="${percentOfAxis(value)}" x2="${percentOfAxis(value)}" y1="0" y2="100%"/>`,
    );
    return `<svg class="race-interval" width="100%"><line x1="${percentOfAxis(low)}" x2="${percentOfAxis(high)}" y1="50%" y2="50%"/>${caps.join("")}</svg>`;
  };
  const items = values.flatMap((value, row) => {
    if (value === null) return [];
    const [ratio, low, high] = value;
    const ci95 = low < high ? ([low, high] as const) : ([null, null] as const);
    const doubt = isSure({ ci95 }) ? "" : " <em>may be chance</em>";
    const bars = [
      bar("race-own", label, ratio, low),
      low < high ? errorBar(low, high) : "",
      bar("race-other", baselineLabel, baseline),
    ];
    return `<li><span>${escape(rows[row]!)}${doubt}</span> <div aria-hidden="true">${bars.join("")}</div> <b>${speedupText({ ratio })} <small>${low < high ? intervalText({ ci95 }) : "no interval"}</small></b></li>`;
  });
  return `<ul class="race">${items.join("\n")}</ul>`;
}
