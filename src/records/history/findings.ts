/**
 * Extracts what the history's index stores about a timing record, its "findings": a summary (the "entry"), a "point"
 * per timed row, and a "figure" per exact row. A record compares two commits, `base` and `head`, one row per benchmark.
 */
import { rowName, type TimingRecord } from "../timing/record.js";

/** A record as the history lists it. */
export interface HistoryEntry {
  /** First 16 hex digits of the SHA-256 of its text. */
  readonly key: string;
  readonly id: string;
  readonly createdAt: string;
  readonly purpose: string;
  readonly base: string | null;
  readonly head: string | null;
  /** Class of its environment. */
  readonly class: string;
  /** The number of rows, not counting canaries, which only test the measurement itself. */
  readonly rows: number;
}

/** The result of one timed row of one record. */
export interface HistoryPoint {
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

/** One exact row of one record: a count of a protocol, or the size of a built file. */
export interface HistoryFigure {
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

export function findingsOf(key: string, { header, rows }: TimingRecord): Findings {
  const { id, createdAt, purpose, commits, environment } = header;
  const count = rows.filter(({ scope }) => scope !== "canary").length;
  return {
    entry: { key, id, createdAt, purpose, ...commits, class: environment.class, rows: count },
    points: rows.flatMap((row, position) => {
      const { delta, ci95, floor } = row.verdict;
      if (row.exact !== null || row.kind === "count" || delta === null || ci95 === null) return [];
      return [{ key, position, row: rowName(row), delta, low: ci95[0], high: ci95[1], floor }];
    }),
    figures: rows.flatMap(({ id, metric, unit, exact }, position) =>
      exact === null
        ? []
        : [{ key, position, id, metric, unit, base: exact.base, head: exact.head }],
    ),
  };
}
