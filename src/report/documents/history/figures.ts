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

/**
 * Each entry gives a figure two points: one for its base, which is the pinned reference build, and one for its head.
 *
 * Step counts are rescaled, because a new Node version or an edited benchmark changes even the count of the base.
 * If the base counted 100 steps earlier, and an entry now has base 200 and head 220, the points are 100 and 110.
 * @param entries oldest first; each must have both a base and a head commit
 */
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
      // The step count that the series already has for the base. Without one, both values are stored as measured.
      const earlierSteps = unit === WORK_UNIT ? draft.points.get(entry.base!)?.value : undefined;
      const scale =
        earlierSteps === undefined || figure.base === 0 ? 1 : earlierSteps / figure.base;
      storePoint(draft.points, entry.base!, entry.createdAt, earlierSteps ?? figure.base);
      // A head that equals its base gets the base's stored value. Scaling could add a rounding error, a false change.
      const head =
        figure.head === figure.base ? (earlierSteps ?? figure.head) : scale * figure.head;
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
