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

/** A ratio with its confidence interval. Without an interval, `low` and `high` are equal. */
type Dot = readonly [ratio: number, low: number, high: number];

/** A list with one item per row: the row's name, the two bars, and the ratio as text. */
export function raceMarkup({ rows, series, reference }: DotsModel): string {
  const { label, values } = series[0]!;
  const { at: baseline = 1, label: baselineLabel = "" } = reference ?? {};
  const axisEnd = axisEndOf(
    values.filter((dot) => dot !== null),
    baseline,
  );
  const items = values.flatMap((dot, row) => {
    if (dot === null) return [];
    const [ratio, low, high] = dot;
    const hasInterval = low < high;
    const ci95 = hasInterval ? ([low, high] as const) : ([null, null] as const);
    const doubt = isSure({ ci95 }) ? "" : " <em>may be chance</em>";
    const bars = [
      ratioBar(label, dot, axisEnd),
      hasInterval ? intervalLine(low, high, axisEnd) : "",
      baselineBar(baselineLabel, baseline, axisEnd),
    ];
    const interval = hasInterval ? intervalText({ ci95 }) : "no interval";
    const figures = `<b>${speedupText({ ratio })} <small>${interval}</small></b>`;
    return `<li><span>${escape(rows[row]!)}${doubt}</span> <div aria-hidden="true">${bars.join("")}</div> ${figures}</li>`;
  });
  return `<ul class="race">${items.join("\n")}</ul>`;
}

/** The ratio at the right end of the axis, which starts at 0. */
function axisEndOf(dots: readonly Dot[], baseline: number): number {
  const longestBar = Math.max(baseline, ...dots.map(([ratio]) => ratio));
  const highestBound = Math.max(longestBar, ...dots.map(([, , high]) => high));
  return Math.min(REACH_MAX * longestBar, highestBound);
}

/** The label is shown only if it fits to the left of the interval, which is drawn over the bar. */
function ratioBar(label: string, [ratio, low]: Dot, axisEnd: number): string {
  const text = labelFits(label, low / axisEnd) ? labelMarkup(label, "inside") : "";
  return `<svg class="race-own" width="${percentOfAxis(ratio, axisEnd)}">${text}</svg>`;
}

function baselineBar(label: string, baseline: number, axisEnd: number): string {
  const text = labelMarkup(label, labelFits(label, baseline / axisEnd) ? "inside" : "after");
  return `<svg class="race-other" width="${percentOfAxis(baseline, axisEnd)}">${text}</svg>`;
}

/** A horizontal line with a vertical cap at each end. An end that is clipped gets no cap. */
function intervalLine(low: number, high: number, axisEnd: number): string {
  const lowX = percentOfAxis(low, axisEnd);
  const highX = percentOfAxis(high, axisEnd);
  const capAt = (x: string): string => `<line x1="${x}" x2="${x}" y1="0" y2="100%"/>`;
  const caps = high > axisEnd ? capAt(lowX) : capAt(lowX) + capAt(highX);
  return `<svg class="race-interval" width="100%"><line x1="${lowX}" x2="${highX}" y1="50%" y2="50%"/>${caps}</svg>`;
}

function labelFits(label: string, shareOfAxis: number): boolean {
  return shareOfAxis >= label.length * LETTER_SHARE;
}

function labelMarkup(label: string, place: "inside" | "after"): string {
  const position = place === "inside" ? 'x="8"' : 'x="100%" dx="6"';
  return `<text ${position} y="50%">${escape(label)}</text>`;
}

function percentOfAxis(value: number, axisEnd: number): string {
  return `${Math.min(100, (100 * value) / axisEnd).toFixed(1)}%`;
}
