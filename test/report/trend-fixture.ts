/** The page of a generated history. */
import type {
  HistoryEntry,
  HistoryFigure,
  HistoryPoint,
} from "../../src/records/history/findings.js";
import { trendContent, type TrendOptions } from "../../src/report/documents/history/document.js";
import { trendOf } from "../../src/report/documents/history/trend.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { lcg } from "./fixture.js";

/** @param rows the rows' names; the first becomes slower by `step`, from commit number `stepAt` on */
export function trendPage(
  rows: readonly string[],
  commits: number,
  options: TrendOptions = {},
  step = 0.06,
  stepAt = commits / 2,
): string {
  const random = lcg(7);
  const entries: HistoryEntry[] = [];
  const points: HistoryPoint[] = [];
  const figures: HistoryFigure[] = [];
  for (let index = 0; index < commits; index++) {
    const key = String(index).padStart(16, "0");
    const head = (index + 4096).toString(16).padStart(40, "a");
    entries.push({
      key,
      id: `r${index}`,
      createdAt: new Date(Date.UTC(2026, 0, 1 + index)).toISOString(),
      purpose: "history",
      base: "f".repeat(40),
      head,
      class: "one",
      rows: rows.length,
    });
    const bytes = index < commits / 2 ? 190_000 : 231_100;
    for (const id of rows) {
      figures.push({ key, id, metric: "raw", unit: "bytes", base: 190_000, head: bytes });
    }
    for (const [at, row] of rows.entries()) {
      const slow = at === 0 && index >= stepAt ? step : 0;
      const delta = slow + (random() - 0.5) / 100;
      points.push({ key, row, delta, low: delta - 0.008, high: delta + 0.008, floor: 0.02 });
    }
  }
  const trend = trendOf({ entries, points, figures }, () => undefined);
  return renderPage(trendContent(trend, entries, options), "2026-03-14T09:20:00.000Z");
}
