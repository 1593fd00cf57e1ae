/**
 * Extracts a timing record's "findings": the summary and the results that the history's index stores about it.
 * A record compares two commits, `base` and `head`, in one row per benchmark.
 */
import { classOf } from "../classes.js";
import { seriesName, type TimingRecord } from "../timing/record.js";

/** A record as the history lists it. */
export interface HistoryEntry {
  /** First 16 hex digits of the SHA-256 of its text. */
  readonly key: string;
  readonly id: string;
  readonly createdAt: string;
  /** Why it was measured, such as "gate" or "bisect". */
  readonly purpose: string;
  readonly base: string | null;
  readonly head: string | null;
  /** A hash of the CPU model, the Node and V8 versions and the flags. Times are comparable only within one class. */
  readonly class: string;
  /** The number of rows, not counting canaries, which only test the measurement itself. */
  readonly rows: number;
}

/** The result of a timed row: an estimate of how the time changed from base to head. */
export interface HistoryPoint {
  /** The key of the record. */
  readonly key: string;
  /** The id of the row: "random/raw-words/wasm". */
  readonly row: string;
  /** ln(head / base) and its 95 % interval. */
  readonly delta: number;
  readonly low: number;
  readonly high: number;
  /** The smallest relative change that counts: 0.02 is 2 %. */
  readonly floor: number;
}

/** The result of an exact row, which has one value per commit, such as the size of a built file. */
export interface HistoryFigure {
  /** The key of the record. */
  readonly key: string;
  /** The id of the row: "size/dist/hearsay.wasm". */
  readonly id: string;
  /** The metric of the row: "raw". */
  readonly metric: string;
  readonly unit: string;
  readonly base: number;
  readonly head: number;
}

/** A result with the position of its row in the record. */
export type Placed<Result> = Result & { readonly position: number };

export interface Findings {
  readonly entry: HistoryEntry;
  /** In the order of the rows. */
  readonly points: readonly Placed<HistoryPoint>[];
  readonly figures: readonly Placed<HistoryFigure>[];
}

export function findingsOf(key: string, record: TimingRecord): Findings {
  const { header, rows } = record;
  const { id, createdAt, purpose, commits } = header;
  const count = rows.filter(({ scope }) => scope !== "canary").length;
  return {
    entry: { key, id, createdAt, purpose, ...commits, class: classOf(record), rows: count },
    points: rows.flatMap((row, position) => {
      const { delta, ci95, floor } = row.verdict;
      // A "count" row counts the steps per call. It is timed only to check that count.
      const isTimedRow = row.exact === null && row.kind !== "count";
      if (!isTimedRow || delta === null || ci95 === null) return [];
      return [{ key, position, row: seriesName(row), delta, low: ci95[0], high: ci95[1], floor }];
    }),
    figures: rows.flatMap((row, position) => {
      const { id, unit, exact } = row;
      const metric = row.load === undefined ? row.metric : seriesName(row).slice(id.length + 1);
      return exact === null
        ? []
        : [{ key, position, id, metric, unit, base: exact.base, head: exact.head }];
    }),
  };
}
