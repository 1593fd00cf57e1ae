/**
 * The trend of each benchmark (`row`): its time relative to a pinned reference build, commit by commit. Each record in
 * the history timed a commit (`head`) against a reference (`base`) in one session, so the ratio stays valid when the
 * CI runner changes. An "anchor" record moves the reference, and links.ts joins the points across such moves.
 */
import type {
  HistoryEntry,
  HistoryFigure,
  HistoryPoint,
} from "../../../records/history/findings.js";
import type { Format } from "../../format.js";
import { inOrder, withEnds, type Dated, type OrderOf } from "./commit-order.js";
import { figureTrends, type FigureSeries } from "./figures.js";
import { briefCommit } from "./gap.js";
import type { SeriesLevels, TrendPoint } from "./levels.js";
import { joined, linkedGroups, type Stretch } from "./links.js";

/** What a history holds. */
export interface Findings {
  /** One per record, oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** One timing per record and benchmark. Its `key` is that of the record. */
  readonly points: readonly HistoryPoint[];
  /** The results without noise, such as file sizes. */
  readonly figures: readonly HistoryFigure[];
  /** The CPU model of each class of machine. */
  readonly cpus?: ReadonlyMap<string, string>;
}

export interface TrendSeries extends SeriesLevels {
  readonly row: string;
  /** The class of the machine that measured the latest record. */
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
  /** Set if git cannot place all commits: the clone is shallow, or there is no repository that has any of them. */
  readonly lacksCommits?: "shallow" | "all";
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
  /** The benchmark's name, plus the commit at which a later series takes over. */
  readonly name: string;
  readonly series: TrendSeries;
}

/** @param all the series of one benchmark follow each other, oldest first */
export function namedSeries(all: readonly TrendSeries[]): readonly NamedSeries[] {
  return all.map((series, at) => {
    const end = all[at + 1]?.restartsAt;
    return { series, name: series.row + (end ? ` · before ${briefCommit(end)}` : "") };
  });
}

/**
 * The references. The first is the base of the first record that was measured against one (purpose "history" or
 * "anchor"). Each anchor adds its commits, also if a concurrent job has just moved the reference elsewhere.
 * @param entries oldest first
 */
export function referencesOf(entries: readonly HistoryEntry[]): readonly Reference[] {
  const chain: Reference[] = [];
  for (const { purpose, base, head, createdAt } of entries) {
    if (base === null || head === null) continue;
    const isFirst = purpose === "history" && chain.length === 0;
    if (purpose !== "anchor" && !isFirst) continue;
    if (chain.every(({ commit }) => commit !== base))
      chain.push({ commit: base, since: createdAt });
    if (!isFirst && chain.at(-1)!.commit !== head) chain.push({ commit: head, since: createdAt });
  }
  return chain;
}

/** The branch that a trend follows. */
export interface Branch {
  /** As the user named it. */
  readonly ref: string;
  /** The commits that are not among the ancestors of `ref`. */
  readonly foreign: ReadonlySet<string>;
  /**
   * Those of them that a shallow clone lacks, and that were measured before any that it has. Their times stay, in that
   * order. Their exact figures do not, because one misplaced point would be a step.
   */
  readonly earlier?: ReadonlySet<string>;
  /** When each commit was made, in ISO 8601. */
  readonly dates?: ReadonlyMap<string, string>;
}

function dated<Point extends Dated>(point: Point, branch: Branch | undefined): Point {
  const committedAt = branch?.dates?.get(point.commit);
  return committedAt === undefined ? point : { ...point, committedAt };
}

/** @param orderOf gives a commit's position in the repository's history */
export function trendOf(
  { entries, points, figures, cpus }: Findings,
  orderOf: OrderOf,
  branch?: Branch,
): Trend {
  const isOnBranch = ({ commit }: { commit: string }): boolean =>
    !branch?.foreign.has(commit) || branch.earlier?.has(commit) === true;
  const references = referencesOf(entries);
  const referenceCommits = new Set(references.map(({ commit }) => commit));
  // A "calibrate" record only tests the measurement itself.
  const used = entries.filter(
    ({ purpose, base, head }) =>
      purpose !== "calibrate" && head !== null && referenceCommits.has(base ?? ""),
  );
  const timingsByRecord = Map.groupBy(points, ({ key }) => key);
  const timings = used.flatMap((entry) =>
    (timingsByRecord.get(entry.key) ?? []).map((timing) => ({ timing, entry })),
  );
  const pointOf = ({ entry, timing }: (typeof timings)[number]) => {
    const { key, delta: value, low, high } = timing;
    const { head, createdAt, class: name } = entry;
    const machine = cpus?.get(name) ?? name;
    return dated({ commit: head!, createdAt, key, value, low, high, machine }, branch);
  };
  const all = [...Map.groupBy(timings, ({ timing }) => timing.row)].flatMap(([row, ofRow]) => {
    const byBase = Map.groupBy(ofRow, ({ entry }) => entry.base);
    const stretches = [...referenceCommits].flatMap((reference): Stretch[] => {
      const ordered = inOrder(byBase.get(reference)?.map(pointOf) ?? [], orderOf);
      if (ordered.length === 0) return [];
      // Past commits may have been measured against a later reference.
      const first = ordered.find(isOnBranch)?.commit ?? "";
      const isLater = (orderOf(reference) ?? -1) > (orderOf(first) ?? Infinity);
      const isFirstLevel = !isLater && isOnBranch({ commit: reference });
      return [{ reference, isFirstLevel, points: ordered }];
    });
    return linkedGroups(stretches)
      .flatMap((group) => {
        const own = group.flatMap(({ reference }) => byBase.get(reference)!);
        // A timing gives its threshold as a relative change, such as 0.02. A series needs the log ratio.
        const threshold = Math.log1p(
          own.reduce((most, { timing }) => Math.max(most, timing.floor), 0),
        );
        const series = joined(group, threshold, orderOf, isOnBranch);
        const start = group[0]!.reference;
        return series ? [{ start, class: own.at(-1)!.entry.class, ...series }] : [];
      })
      .map(({ start, ...series }, at, { length }) => ({
        row,
        ...(at > 0 && { restartsAt: start }),
        ...series,
        hasEnded: at < length - 1,
      }));
  });
  let leftOut = timings.filter(({ entry }) => !isOnBranch({ commit: entry.head! })).length;
  const figureSeries = figureTrends(used, figures, orderOf, (some) => {
    const kept = some.filter(({ commit }) => !branch?.foreign.has(commit));
    leftOut += some.length - kept.length;
    return kept.map((point) => dated(point, branch));
  });
  return {
    references,
    series: withEnds(all, orderOf).sort((a, b) =>
      a.row.localeCompare(b.row, "en", { numeric: true }),
    ),
    figures: figureSeries,
    others: entries.length - used.length,
    ...(leftOut > 0 && { leftOut: { points: leftOut, ref: branch!.ref } }),
  };
}
