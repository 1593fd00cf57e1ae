/**
 * The "race" chart: each row has a bar for the time of each backend, and the speed-up beside them. All bars share one
 * scale. They are SVG elements, because the page's Content Security Policy forbids style attributes.
 */
import { isSure } from "../shared/statistics/interval.js";
import type { DotsModel } from "./chart.js";
import { escape } from "./escape.js";
import { formatValue } from "./format.js";
import type { Ratio } from "./ratio-words.js";
import { intervalText, speedupText } from "./speedups.js";
import { NO_VALUE } from "./table.js";

/** A key, and a list with one item per row: its name, its bars, and its speed-up. */
export function raceMarkup({ rows, series, x, speedups = [] }: DotsModel): string {
  const timeAt = ({ values }: DotsModel["series"][number], row: number) => values[row]?.[0] ?? 0;
  const longest = Math.max(...series.flatMap((each) => rows.map((_, row) => timeAt(each, row))));
  const items = rows.map((name, row) => {
    const bars = series.map((each) => {
      const time = timeAt(each, row);
      const width = ((100 * time) / longest || 0).toFixed(1);
      const text = `<text x="100%" dx="6" y="50%">${formatValue(time, x.format)}</text>`;
      const label = `${escape(each.label)}: ${formatValue(time, x.format)}`;
      return `<svg class="race-${each.style}" width="${width}%" role="img" aria-label="${label}">${text}</svg>`;
    });
    const speedup = speedups[row] ?? null;
    const doubt = speedup === null || isSure(speedup) ? "" : " <em>may be chance</em>";
    return `<li><span>${escape(name)}${doubt}</span> <div>${bars.join("")}</div> <b>${speedupMarkup(speedup)}</b></li>`;
  });
  const key = series.map(
    ({ label, style }) => `<span><i class="race-${style}"></i>${escape(label)}</span>`,
  );
  return `<p class="race-key">${key.join(" ")} <span>speed-up</span></p>
<ul class="race">${items.join("\n")}</ul>`;
}

function speedupMarkup(speedup: Ratio | null): string {
  if (speedup === null) return NO_VALUE;
  const interval = speedup.ci95.includes(null) ? "no interval" : intervalText(speedup);
  return `${speedupText(speedup)} <small>${interval}</small>`;
}
