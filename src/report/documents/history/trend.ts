/**
 * The trend of each benchmark (`row`): its time relative to a pinned reference build, commit by commit. Each record in
 * the history timed a commit (`head`) against a reference (`base`) in one session, so the ratio stays valid when the
 * CI runner changes.
 *
 * The reference can be replaced. An "anchor" record times the new reference against the old one, and so links the two.
 * If R2 takes 1.1 times as long as R1, a commit that takes 1.2 times as long as R2 appears in the trend as 1.32.
 */
import type {
  HistoryEntry,
  HistoryFigure,
  HistoryPoint,
} from "../../../records/history/findings.js";
import { shortCommit, type Format } from "../../format.js";
import { inOrder, withEnds, type OrderOf } from "./commit-order.js";
import { figureTrends, type FigureSeries } from "./figures.js";
import { levelsOf, type SeriesLevels, type TrendPoint } from "./levels.js";

/** What a history holds. */
export interface Findings {
  /** One per record, oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** One timing per record and benchmark. Its `key` is that of the record. */
  readonly points: readonly HistoryPoint[];
  /** The results without noise, such as file sizes. */
  readonly figures: readonly HistoryFigure[];
}

export interface TrendSeries extends SeriesLevels {
  readonly row: string;
  /** The machine class. Each class has its own series. */
  readonly class: string;
  /** The reference at which this series restarts because it could not be linked to the previous reference. */
  readonly restartsAt?: string;
  readonly points: readonly TrendPoint[];
  /** Whether the series is no longer measured, or has restarted. The headline then leaves it out. */
  readonly hasEnded: boolean;
  /** The time itself at the value 0, as the latest records measured it. Rows of memory have bytes instead. */
  readonly scale?: { readonly atZero: number; readonly format: Format };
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
  /** Present if points were left out, because their commits are not ancestors of `ref`. */
  readonly leftOut?: { readonly points: number; readonly ref: string };
  readonly inputChanges?: readonly InputChange[];
}

/** A step of a row between two commits, at which the benchmark's own helpers or input `files` changed. */
export interface InputChange {
  readonly row: string;
  readonly from: string;
  readonly to: string;
  readonly files: readonly string[];
}

/** The files that changed at a row's step, for a table. */
export function inputText(all: readonly InputChange[], name: string, commit: string): string {
  return all.find(({ row, to }) => row === name && to === commit)?.files.join(", ") ?? "";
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

/**
 * The chain of pinned references. It starts with the base of the first record that was measured against a reference
 * (purpose "history" or "anchor"). Each anchor whose base is the last reference adds its head.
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

/** The branch that a trend follows. */
export interface Branch {
  /** As the user named it. */
  readonly ref: string;
  /** The commits that the repository has, but not among the ancestors of `ref`. */
  readonly foreign: ReadonlySet<string>;
}

/** @param orderOf gives a commit's position in the repository's history */
export function trendOf(
  { entries, points, figures }: Findings,
  orderOf: OrderOf,
  branch?: Branch,
): Trend {
  let leftOut = 0;
  // Points are dropped last, because a reference on another branch still links the others.
  const onBranch = <Point extends { commit: string }>(all: readonly Point[]): Point[] => {
    const kept = all.filter(({ commit }) => branch?.foreign.has(commit) !== true);
    leftOut += all.length - kept.length;
    return kept;
  };
  const references = referencesOf(entries);
  const referenceCommits = references.map(({ commit }) => commit);
  // A "calibrate" record only tests the measurement itself.
  const used = entries.filter(
    ({ purpose, base }) =>
      purpose !== "calibrate" && base !== null && referenceCommits.includes(base),
  );
  const timingsByRecord = Map.groupBy(points, ({ key }) => key);
  const drafts: Drafts = new Map();
  for (const entry of used) {
    for (const timing of timingsByRecord.get(entry.key) ?? [])
      addTiming(drafts, entry, timing, referenceCommits);
  }
  const all = [...drafts.values()].flatMap((ofPair) =>
    ofPair
      .map((draft) => ({ ...draft, points: onBranch(draft.points) }))
      .filter((draft) => draft.points.length > 0)
      .map((draft, at, kept) => ({
        ...finishSeries(draft, orderOf),
        isLatest: at === kept.length - 1,
      })),
  );
  const series = withEnds(all, orderOf)
    .map(({ isLatest, ...each }) => ({ ...each, hasEnded: each.hasEnded || !isLatest }))
    .sort((a, b) => a.row.localeCompare(b.row) || a.class.localeCompare(b.class));
  return {
    references,
    series,
    figures: figureTrends(used, figures, orderOf, onBranch),
    others: entries.length - used.length,
    ...(leftOut > 0 && { leftOut: { points: leftOut, ref: branch!.ref } }),
  };
}

/** A series under construction, oldest point first. */
interface SeriesDraft {
  readonly row: string;
  readonly class: string;
  readonly restartsAt?: string;
  readonly points: TrendPoint[];
  /** The references that the series is linked to, by commit. Each has ln(its time / time of the first reference). */
  readonly offsets: Map<string, number>;
  floor: number;
}

/**
 * The series of each pair of benchmark and machine class, oldest first. A pair has several if no anchor linked a new
 * reference for it, so that its series had to restart.
 */
type Drafts = Map<string, SeriesDraft[]>;

/**
 * Adds a timing to the series that is linked to its reference (`entry.base`). If there is none, it starts a new series.
 * @param referenceCommits oldest first
 */
function addTiming(
  drafts: Drafts,
  entry: HistoryEntry,
  timing: HistoryPoint,
  referenceCommits: readonly string[],
): void {
  const { base, head, key, createdAt, class: machineClass, purpose } = entry;
  if (base === null || head === null) return;
  const pair = JSON.stringify([timing.row, machineClass]);
  const existing = drafts.get(pair) ?? [];
  let draft = existing.findLast(({ offsets }) => offsets.has(base));
  if (draft === undefined) {
    if (isOutdated(base, existing, referenceCommits)) return;
    draft = {
      row: timing.row,
      class: machineClass,
      ...(existing.length > 0 && { restartsAt: base }),
      points: [],
      offsets: new Map([[base, 0]]),
      floor: 0,
    };
    drafts.set(pair, [...existing, draft]);
  }
  // `delta` is ln(head time / base time). Adding the offset makes it relative to the series' first reference.
  const offset = draft.offsets.get(base)!;
  const value = timing.delta + offset;
  const low = timing.low + offset;
  const high = timing.high + offset;
  if (purpose === "anchor") draft.offsets.set(head, value);
  draft.points.push({ commit: head, createdAt, key, value, low, high });
  // A timing gives the benchmark's threshold as a relative change, such as 0.02. A series needs the log ratio.
  draft.floor = Math.max(draft.floor, Math.log1p(timing.floor));
}

/** Whether a series has moved on to a newer reference. The caller has found none that is linked to this one. */
function isOutdated(
  reference: string,
  existing: readonly SeriesDraft[],
  referenceCommits: readonly string[],
): boolean {
  const sameOrNewer = referenceCommits.slice(referenceCommits.lastIndexOf(reference));
  return existing.some(({ offsets }) => sameOrNewer.some((commit) => offsets.has(commit)));
}

/** Sorts the points into commit order, and finds their levels. */
function finishSeries(
  { points, floor, offsets, ...identity }: SeriesDraft,
  orderOf: OrderOf,
): Omit<TrendSeries, "hasEnded"> {
  const ordered = inOrder(points, orderOf);
  const reference = [...offsets.keys()][0]!;
  // Past commits may have been measured against a later reference, which is then not their first level.
  const isReferenceLater = (orderOf(reference) ?? -1) > (orderOf(ordered[0]!.commit) ?? Infinity);
  const levels = levelsOf(ordered, floor, isReferenceLater ? undefined : reference);
  return { ...identity, points: ordered, ...levels };
}
