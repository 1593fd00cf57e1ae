/**
 * Builds the commit-by-commit series of the history's exact "figures": protocol results with a fixed seed, sizes of
 * built files, and step counts (how many instructions a benchmark executes). They have no noise, so every difference
 * counts.
 *
 * A history entry describes one record, which measured two commits: `base`, the pinned reference build, and `head`.
 * A `HistoryFigure` holds one figure's values at both commits, and the `key` of that record.
 */
import { rowName, scenarioIdIn, SIZE_PREFIX } from "../../../records/timing/record.js";
import { WORK_UNIT } from "../../../records/timing/work.js";
import type { HistoryEntry, HistoryFigure } from "../../../records/history/findings.js";
import { inOrder, withEnds, type Dated, type OrderOf } from "./commit-order.js";
import type { Search } from "./find.js";
import type { Gap, GapContents } from "./gap.js";
import { isPartOfFile } from "../timing/listings.js";

/** The outcome of a scenario is a mean over seeds, which any edit may move a little by chance. */
const OUTCOME_FLOOR = 0.05;

export function isOutcomeSeries({ row }: Pick<FigureSeries, "row">): boolean {
  return scenarioIdIn(row) !== undefined;
}

export interface FigureSeries {
  /** The figure's name, such as "size/dist/hearsay.wasm raw". */
  readonly row: string;
  readonly unit: string;
  /** One point per commit. */
  readonly points: readonly FigurePoint[];
  /** Indices of points that differ from the one before. */
  readonly changes: readonly number[];
  /** Whether the figure is no longer measured. The headline then leaves it out. */
  readonly hasEnded?: boolean;
}

/** A point at a change also has the contents of the gap since the point before. */
export interface FigurePoint extends GapContents, Dated {
  readonly value: number;
  /** The key of the record that gave the value. */
  readonly key: string;
}

export function gapBetween(before: FigurePoint, { commit, commits, isMerge }: FigurePoint): Gap {
  return { from: before.commit, to: commit, commits, isMerge };
}

/** Undefined if the figure never changed. Only of a size is it known which direction is worse. */
export function lastChangeSearch({ row, points, changes }: FigureSeries): Search | undefined {
  const index = changes.at(-1);
  if (index === undefined) return undefined;
  const after = points[index]!;
  const before = points[index - 1]!;
  const search = { gap: gapBetween(before, after), benchmark: row, key: after.key };
  const hasGrown = row.startsWith(SIZE_PREFIX) && after.value > before.value;
  return hasGrown ? { ...search, isWorse: true, isCounted: false } : { ...search, isWorse: false };
}

interface SeriesDraft {
  readonly row: string;
  readonly unit: string;
  readonly pointsByCommit: Map<string, FigurePoint>;
}

/**
 * @param entries oldest first; each must have both a base and a head commit
 * @param orderOf gives a commit's position in the repository's history
 * @param select drops the points of other branches
 */
export function figureTrends(
  entries: readonly HistoryEntry[],
  figures: readonly HistoryFigure[],
  orderOf: OrderOf,
  select = (points: readonly FigurePoint[]): readonly FigurePoint[] => points,
): readonly FigureSeries[] {
  // The sizes of a file's sections and functions are recorded only when they change, so they cannot form a series.
  const wholeFigures = figures.filter((figure) => !isPartOfFile(figure));
  const figuresByRecord = Map.groupBy(wholeFigures, ({ key }) => key);
  const drafts = new Map<string, SeriesDraft[]>();
  for (const entry of entries) {
    for (const figure of figuresByRecord.get(entry.key) ?? []) {
      const { unit } = figure;
      const row = rowName(figure);
      // Values with different units, such as two kinds of digest, form different series.
      const seriesKey = JSON.stringify([row, unit]);
      const earlier = drafts.get(seriesKey) ?? [];
      // Counts are comparable only through a commit that both sides have, so a reference without a count restarts them.
      const isLinked = ({ pointsByCommit }: SeriesDraft): boolean =>
        unit !== WORK_UNIT || pointsByCommit.has(entry.base!);
      const draft = earlier.findLast(isLinked) ?? { row, unit, pointsByCommit: new Map() };
      if (!earlier.includes(draft)) drafts.set(seriesKey, [...earlier, draft]);
      addBaseAndHead(draft, entry, figure);
    }
  }
  const all = [...drafts.values()].flatMap((ofFigure) =>
    ofFigure
      .map((draft) => finishSeries(draft, select([...draft.pointsByCommit.values()]), orderOf))
      .filter(({ points }) => points.length > 0)
      .map((series, at, { length }) => ({ ...series, hasEnded: at < length - 1 })),
  );
  // Work may be counted for other commits than those whose sizes were measured.
  return [...Map.groupBy(all, ({ unit }) => unit === WORK_UNIT).values()]
    .flatMap((ofKind) => withEnds(ofKind, orderOf))
    .sort((a, b) => a.row.localeCompare(b.row, "en", { numeric: true }));
}

function addBaseAndHead(draft: SeriesDraft, entry: HistoryEntry, figure: HistoryFigure): void {
  const isStepCount = figure.unit === WORK_UNIT;
  const earlierBase = draft.pointsByCommit.get(entry.base!);
  const values =
    isStepCount && earlierBase !== undefined ? rescaled(figure, earlierBase.value) : figure;
  // An edited scenario also changes the outcome of the reference, but the earlier points were measured without the edit.
  if (earlierBase === undefined || !isOutcomeSeries(draft))
    storePoint(draft, entry.base!, entry, values.base);
  storePoint(draft, entry.head!, entry, values.head);
}

/**
 * Rescales step counts so that the base keeps its earlier count. A new Node version or an edited benchmark changes even
 * the count of the base. If the base counted 100 earlier, then base 200 and head 220 become 100 and 110.
 */
function rescaled(
  { base, head }: HistoryFigure,
  earlierBase: number,
): { base: number; head: number } {
  // Scaling an unchanged count could add a rounding error, which would look like a change.
  if (head === base) return { base: earlierBase, head: earlierBase };
  const scale = base === 0 ? 1 : earlierBase / base;
  return { base: earlierBase, head: scale * head };
}

/** Stores a commit's value. A later measurement, which differs only after a package or Node update, wins. */
function storePoint(
  { pointsByCommit }: SeriesDraft,
  commit: string,
  { key, createdAt }: HistoryEntry,
  value: number,
): void {
  const firstCreatedAt = pointsByCommit.get(commit)?.createdAt ?? createdAt;
  pointsByCommit.set(commit, { commit, createdAt: firstCreatedAt, value, key });
}

/** Sorts the points into commit order, and finds those that changed. */
function finishSeries(
  { row, unit }: SeriesDraft,
  selected: readonly FigurePoint[],
  orderOf: OrderOf,
): FigureSeries {
  const points = inOrder(selected, orderOf);
  const floor = isOutcomeSeries({ row }) ? OUTCOME_FLOOR : 0;
  const changes: number[] = [];
  for (const [index, { value }] of points.entries()) {
    const level = points[changes.at(-1) ?? 0]!.value;
    if (Math.abs(value - level) > floor * Math.abs(level)) changes.push(index);
  }
  return { row, unit, points, changes };
}
