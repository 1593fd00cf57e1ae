/**
 * The trend of each benchmark (`row`): its time relative to a pinned reference build, commit by commit. A ratio
 * to the same build within one session stays valid when the CI runner changes; a new reference is
 * linked to the old one by the session that measured both.
 */
import type {
  HistoryEntry,
  HistoryFigure,
  HistoryPoint,
} from "../../../records/history/findings.js";
import { changePoints } from "../../../shared/statistics/change-points.js";
import { shortCommit } from "../../format.js";
import { inOrder, type OrderOf } from "./commit-order.js";
import { figureTrends, type FigureSeries } from "./figures.js";

/** What a history holds. */
export interface Findings {
  /** Oldest first. */
  readonly entries: readonly HistoryEntry[];
  readonly points: readonly HistoryPoint[];
  readonly figures: readonly HistoryFigure[];
}

export interface TrendPoint {
  /** Commit that was measured. */
  readonly commit: string;
  readonly createdAt: string;
  /** The key of the record. */
  readonly key: string;
  /** ln(time / time of the first reference) and its 95 % interval. */
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** A step change in a benchmark's time. */
export interface TrendBreak {
  /** First point of the new level. */
  readonly index: number;
  /** ln(new level / old level). */
  readonly size: number;
  /** The p-value of Welch's test. */
  readonly p: number;
  /** The commits just before and just after the change, named as in a bisection even for a speed-up. */
  readonly lastGood: string;
  readonly firstBad: string;
}

export interface TrendSeries {
  readonly row: string;
  /** The machine class. Each class has its own series. */
  readonly class: string;
  /** The reference at which this series restarts because it could not be linked to the previous reference. */
  readonly restartsAt?: string;
  readonly points: readonly TrendPoint[];
  /** The smallest step change to report, as a log ratio: the benchmark's threshold, raised for a noisy series. */
  readonly floor: number;
  readonly breaks: readonly TrendBreak[];
}

export interface Reference {
  readonly commit: string;
  /** The date of the first record that was measured against it, in ISO 8601. */
  readonly since: string;
}

export interface Trend {
  /** Oldest first; the last is the one in use. */
  readonly references: readonly Reference[];
  readonly series: readonly TrendSeries[];
  readonly figures: readonly FigureSeries[];
  /**
   * The number of records that were not measured against a reference. They are listed, but not part
   * of a trend.
   */
  readonly others: number;
}

export interface NamedSeries {
  /** The benchmark's name, plus the machine class if it ran on several. */
  readonly name: string;
  readonly series: TrendSeries;
}

export function namedSeries(all: readonly TrendSeries[]): readonly NamedSeries[] {
  const byRow = Map.groupBy(all, ({ row }) => row);
  return all.map((series) => {
    const hasOneClass = byRow.get(series.row)!.every((other) => other.class === series.class);
    const name = hasOneClass ? series.row : `${series.row} · ${series.class}`;
    const since =
      series.restartsAt === undefined ? "" : ` · since ${shortCommit(series.restartsAt)}`;
    return { series, name: name + since };
  });
}

/** Breaks smaller than this many standard deviations of the noise come up by chance in long series. */
const NOISE_FLOOR = 1.5;

/**
 * The chain of pinned references. Each "anchor" record, which times a new reference against the last, extends it.
 * @param entries oldest first
 */
export function referencesOf(entries: readonly HistoryEntry[]): readonly Reference[] {
  const chain: Reference[] = [];
  for (const { purpose, base, head, createdAt } of entries) {
    if (base === null || head === null) continue;
    if (purpose !== "history" && purpose !== "anchor") continue;
    if (chain.length === 0) chain.push({ commit: base, since: createdAt });
    const isNext = purpose === "anchor" && chain.at(-1)!.commit === base && head !== base;
    if (isNext) chain.push({ commit: head, since: createdAt });
  }
  return chain;
}

export function trendOf({ entries, points, figures }: Findings, orderOf: OrderOf): Trend {
  const references = referencesOf(entries);
  const pinned = references.map(({ commit }) => commit);
  const used = entries.filter(
    ({ purpose, base }) => purpose !== "calibrate" && base !== null && pinned.includes(base),
  );
  const byKey = Map.groupBy(points, ({ key }) => key);
  const draftsByName = new Map<string, SeriesDraft[]>();
  for (const entry of used) {
    for (const point of byKey.get(entry.key) ?? []) addPoint(draftsByName, entry, point, pinned);
  }
  const series = [...draftsByName.values()]
    .flat()
    .map((one) => finishSeries(one, orderOf))
    .sort((a, b) => a.row.localeCompare(b.row) || a.class.localeCompare(b.class));
  return {
    references,
    series,
    figures: figureTrends(used, figures, orderOf),
    others: entries.length - used.length,
  };
}

/** A series under construction, oldest point first. */
interface SeriesDraft {
  readonly row: string;
  readonly class: string;
  readonly restartsAt?: string;
  readonly points: TrendPoint[];
  /** ln(reference time / first reference time), for each reference that has been linked on this machine class. */
  readonly offsets: Map<string, number>;
  floor: number;
}

/**
 * Adds a point to the series that is linked to its reference (`entry.base`). An "anchor" also links its head.
 * @param pinned the references, oldest first
 */
function addPoint(
  draftsByName: Map<string, SeriesDraft[]>,
  entry: HistoryEntry,
  point: HistoryPoint,
  pinned: readonly string[],
): void {
  const { base, head, key, createdAt, class: environmentClass, purpose } = entry;
  if (base === null || head === null) return;
  const name = JSON.stringify([point.row, environmentClass]);
  const earlier = draftsByName.get(name) ?? [];
  let draft = earlier.findLast(({ offsets }) => offsets.has(base));
  if (draft === undefined) {
    // No series is linked to this reference. If one is linked to a newer reference, the point is outdated: drop it.
    const sameOrNewer = pinned.slice(pinned.lastIndexOf(base));
    if (earlier.some(({ offsets }) => sameOrNewer.some((commit) => offsets.has(commit)))) return;
    // Otherwise start a new series at this reference.
    draft = {
      row: point.row,
      class: environmentClass,
      ...(earlier.length > 0 && { restartsAt: base }),
      points: [],
      offsets: new Map([[base, 0]]),
      floor: 0,
    };
    draftsByName.set(name, [...earlier, draft]);
  }
  const offset = draft.offsets.get(base)!;
  const [value, low, high] = [point.delta, point.low, point.high].map((each) => each + offset) as [
    number,
    number,
    number,
  ];
  if (purpose === "anchor") draft.offsets.set(head, value);
  draft.points.push({ commit: head, createdAt, key, value, low, high });
  draft.floor = Math.max(draft.floor, Math.log1p(point.floor));
}

function finishSeries(
  { points, floor, offsets: _, ...identity }: SeriesDraft,
  orderOf: OrderOf,
): TrendSeries {
  const ordered = inOrder(points, orderOf);
  // `changePoints` ignores changes below this size, and gives points with narrow intervals more weight.
  const raisedFloor = Math.max(floor, NOISE_FLOOR * noiseOf(ordered.map(({ value }) => value)));
  const weighted = ordered.map(({ value, low, high }) => ({
    value,
    weight: 1 / Math.max(high - low, 1e-6),
  }));
  const breaks = changePoints(weighted, raisedFloor).map(({ index, size, p }) => ({
    index,
    size,
    p,
    lastGood: ordered[index - 1]!.commit,
    firstBad: ordered[index]!.commit,
  }));
  return { ...identity, points: ordered, floor: raisedFloor, breaks };
}

/**
 * Estimates the noise's standard deviation from the median difference between neighbours, which is robust to step
 * changes.
 */
function noiseOf(values: readonly number[]): number {
  if (values.length < 3) return 0;
  const differences = values
    .slice(1)
    .map((value, index) => Math.abs(value - values[index]!))
    .sort((a, b) => a - b);
  const middle = differences[(differences.length - 1) >> 1]!;
  // 1.4826 turns a median absolute deviation into a standard deviation.
  // A difference of two points has √2 times the noise.
  return (1.4826 * middle) / Math.SQRT2;
}
