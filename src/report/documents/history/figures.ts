/**
 * The behaviour of protocols and the sizes of built files, commit by commit. They are exact, so
 * every difference counts.
 */
import { rowName } from "../../../records/timing/record.js";
import { WORK_UNIT } from "../../../records/timing/work.js";
import type { HistoryEntry, HistoryFigure } from "../../../records/history/findings.js";
import { inOrder, type OrderOf } from "./commit-order.js";
import { isPartOfFile } from "../timing/listings.js";

export interface FigureSeries {
  /** "size/dist/hearsay.wasm raw". */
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
  const whole = figures.filter((figure) => !isPartOfFile(figure));
  const byKey = Map.groupBy(whole, ({ key }) => key);
  const found = new Map<string, SeriesDraft>();
  for (const entry of entries) {
    for (const figure of byKey.get(entry.key) ?? []) {
      const { unit } = figure;
      const row = rowName(figure);
      // Values with different units, such as two kinds of digest, form different series.
      const series = JSON.stringify([row, unit]);
      const growing: SeriesDraft = found.get(series) ?? { row, unit, points: new Map() };
      found.set(series, growing);
      // A new Node version or an edited benchmark changes the reference's count. Rescale to keep the series comparable.
      const first = unit === WORK_UNIT ? growing.points.get(entry.base!)?.value : undefined;
      const scale = first === undefined || figure.base === 0 ? 1 : first / figure.base;
      keep(growing.points, entry.base!, entry.createdAt, first ?? figure.base);
      const head = figure.head === figure.base ? (first ?? figure.head) : scale * figure.head;
      keep(growing.points, entry.head!, entry.createdAt, head);
    }
  }
  return [...found.values()]
    .map(({ row, unit, points }) => ({ row, unit, ...changesOf([...points.values()], orderOf) }))
    .sort((a, b) => a.row.localeCompare(b.row));
}

/** Stores a commit's value. A later measurement, which differs only after a package or Node update, wins. */
function keep(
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
