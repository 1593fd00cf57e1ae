/**
 * Builds the commit-by-commit series of the history's exact "figures": protocol results with a fixed seed, sizes of
 * built files, and step counts. They have no noise, so every difference counts.
 */
import { rowName } from "../../../records/timing/record.js";
import { WORK_UNIT } from "../../../records/timing/work.js";
import type { HistoryEntry, HistoryFigure } from "../../../records/history/findings.js";
import { inOrder, type OrderOf } from "./commit-order.js";
import { isPartOfFile } from "../timing/listings.js";

export interface FigureSeries {
  /** The figure's name, such as "size/dist/hearsay.wasm raw". */
  readonly row: string;
  readonly unit: string;
  /** One point per commit. */
  readonly points: readonly FigurePoint[];
  /** Indices of points that differ from the one before. */
  readonly changes: readonly number[];
}

export interface FigurePoint {
  readonly commit: string;
  /** The date of the first record that has this point, in ISO 8601. */
  readonly createdAt: string;
  readonly value: number;
}

interface SeriesDraft {
  readonly row: string;
  readonly unit: string;
  readonly points: Map<string, FigurePoint>;
}

/** @param entries oldest first; each must have both a base and a head commit */
export function figureTrends(
  entries: readonly HistoryEntry[],
  figures: readonly HistoryFigure[],
  orderOf: OrderOf,
): readonly FigureSeries[] {
  // Section and function sizes are recorded only when they change, so they cannot form a series.
  const wholeFigures = figures.filter((figure) => !isPartOfFile(figure));
  const byKey = Map.groupBy(wholeFigures, ({ key }) => key);
  const drafts = new Map<string, SeriesDraft>();
  for (const entry of entries) {
    for (const figure of byKey.get(entry.key) ?? []) {
      const { unit } = figure;
      const row = rowName(figure);
      // Values with different units, such as two kinds of digest, form different series.
      const seriesKey = JSON.stringify([row, unit]);
      const draft: SeriesDraft = drafts.get(seriesKey) ?? { row, unit, points: new Map() };
      drafts.set(seriesKey, draft);
      // The base is the pinned reference build. A new Node version or an edited benchmark changes its step count, so
      // keep its earlier count and scale the head's to match. Other figures have no `earlierBase`, and are not scaled.
      const earlierBase = unit === WORK_UNIT ? draft.points.get(entry.base!)?.value : undefined;
      const scale = earlierBase === undefined || figure.base === 0 ? 1 : earlierBase / figure.base;
      storePoint(draft.points, entry.base!, entry.createdAt, earlierBase ?? figure.base);
      // Equal counts skip the multiplication, whose rounding error would look like a change.
      const head = figure.head === figure.base ? (earlierBase ?? figure.head) : scale * figure.head;
      storePoint(draft.points, entry.head!, entry.createdAt, head);
    }
  }
  return [...drafts.values()]
    .map(({ row, unit, points }) => ({ row, unit, ...changesOf([...points.values()], orderOf) }))
    .sort((a, b) => a.row.localeCompare(b.row));
}

/** Stores a commit's value. A later measurement, which differs only after a package or Node update, wins. */
function storePoint(
  points: Map<string, FigurePoint>,
  commit: string,
  createdAt: string,
  value: number,
): void {
  points.set(commit, { commit, createdAt: points.get(commit)?.createdAt ?? createdAt, value });
}

function changesOf(
  unordered: readonly FigurePoint[],
  orderOf: OrderOf,
): Pick<FigureSeries, "points" | "changes"> {
  const points = inOrder(unordered, orderOf);
  const changes = points.flatMap(({ value }, index) =>
    index > 0 && value !== points[index - 1]!.value ? [index] : [],
  );
  return { points, changes };
}
