/** The tables of the history's index, and all SQL statements on them. Both are the same in SQLite and PostgreSQL. */
import { InputError } from "../../shared/errors.js";
import type { Database, SqlValue } from "./database.js";
import type { Findings, HistoryEntry, HistoryFigure, HistoryPoint, Placed } from "./findings.js";

/** Increment this when the tables change, so that older indexes are rebuilt. Version 1 lacks the `figures` table. */
export const INDEX_VERSION = 2;

/**
 * The columns of each table. The index caches the results (`Findings`) of timing records, which compare two commits,
 * `base` and `head`, in one row per benchmark. `key` is a record's hash, and `position` is a row's place in the record.
 * - versions: each INDEX_VERSION that has written to this index.
 * - records: a summary of each record (its `entry`).
 * - points: for each timed benchmark, the change `delta`, its confidence interval, and the smallest change that counts.
 * - figures: for each exact benchmark, such as a file size, the value at both commits.
 *
 * hearsay recognises its tables by this text, so a change needs a migration. In PostgreSQL, REAL becomes DOUBLE
 * PRECISION.
 */
export const INDEX_TABLES = {
  versions: "version INTEGER PRIMARY KEY NOT NULL",
  records:
    "key TEXT PRIMARY KEY NOT NULL, id TEXT NOT NULL, created_at TEXT NOT NULL, purpose TEXT NOT NULL, " +
    "base TEXT, head TEXT, class TEXT NOT NULL, row_count INTEGER NOT NULL",
  points:
    "key TEXT NOT NULL, position INTEGER NOT NULL, row_id TEXT NOT NULL, delta REAL NOT NULL, " +
    "low REAL NOT NULL, high REAL NOT NULL, floor REAL NOT NULL, PRIMARY KEY (key, position)",
  figures:
    "key TEXT NOT NULL, position INTEGER NOT NULL, row_id TEXT NOT NULL, metric TEXT NOT NULL, " +
    "unit TEXT NOT NULL, base REAL NOT NULL, head REAL NOT NULL, PRIMARY KEY (key, position)",
} as const;

/** The tables that every version of the index has. */
export const FIRST_TABLES = ["versions", "records", "points"] as const;

/**
 * @param name the name of the store
 * @throws InputError for the index of a later version
 */
export function checkVersion(name: string, version: number): void {
  if (version <= INDEX_VERSION) return;
  throw new InputError(`${name} was written by a newer version of hearsay: update hearsay`);
}

/** A column of text holds neither NUL nor a lone surrogate. */
function isStorable(row: object): boolean {
  return Object.values(row).every((value) => !/[\0\p{Cs}]/u.test(String(value)));
}

/** Reads and writes the index. The caller must first check that the tables are hearsay's own. */
export class IndexTables {
  readonly #database: Database;
  readonly #tablePrefix: string;

  /** @param prefix the prefix of each table's name: a quoted schema and a dot, or nothing */
  constructor(database: Database, prefix = "") {
    this.#database = database;
    this.#tablePrefix = prefix;
  }

  /** Returns 0 for an index whose creation did not complete. */
  async version(): Promise<number> {
    const [row] = await this.#database.all(
      `SELECT max(version) AS top FROM ${this.#tablePrefix}versions`,
    );
    // The maximum of an empty table is NULL, and Number(null) is 0.
    return Number(row?.["top"]);
  }

  /** Empties an older index. Call it within a transaction, when all tables exist. */
  async upgrade(): Promise<void> {
    if ((await this.version()) === INDEX_VERSION) return;
    await this.#clear();
    await this.#insert("versions", [INDEX_VERSION]);
  }

  async keys(): Promise<string[]> {
    return (await this.#select<{ key: string }>("key", "records")).map(({ key }) => key);
  }

  async all(): Promise<Findings[]> {
    // Read the entries first. Each was added in one transaction with its rows, so the later queries find all of these,
    // even if another process is writing.
    const entries = await this.#select<HistoryEntry>(
      'key, id, created_at AS "createdAt", purpose, base, head, class, row_count AS "rows"',
      "records",
    );
    const points = await this.#selectByRecord<HistoryPoint>(
      'key, row_id AS "row", delta, low, high, floor',
      "points",
    );
    const figures = await this.#selectByRecord<HistoryFigure>(
      "key, row_id AS id, metric, unit, base, head",
      "figures",
    );
    return entries.map((entry) => ({
      entry: { ...entry },
      // SQLite's rows are hash tables. A million points need a fraction of the memory as literals.
      points: (points.get(entry.key) ?? []).map(({ position, row, delta, low, high, floor }) => ({
        key: entry.key,
        position,
        row,
        delta,
        low,
        high,
        floor,
      })),
      figures: figures.get(entry.key) ?? [],
    }));
  }

  /** Adds a record completely or not at all. Adding it again changes nothing. */
  add(findings: Findings): Promise<void> {
    return this.#database.transaction(() => this.#add(findings));
  }

  replace(all: readonly Findings[]): Promise<void> {
    return this.#database.transaction(async () => {
      await this.#clear();
      for (const findings of all) await this.#add(findings);
    });
  }

  async #add({ entry, points, figures }: Findings): Promise<void> {
    // What the index lacks is read from its record, which has such characters as JSON escapes.
    if (![entry, ...points, ...figures].every(isStorable)) return;
    const { key, id, createdAt, purpose, base, head, rows } = entry;
    await this.#insert("records", [key, id, createdAt, purpose, base, head, entry.class, rows]);
    for (const { position, row, delta, low, high, floor } of points) {
      await this.#insert("points", [key, position, row, delta, low, high, floor]);
    }
    for (const { position, ...each } of figures) {
      await this.#insert("figures", [
        key,
        position,
        each.id,
        each.metric,
        each.unit,
        each.base,
        each.head,
      ]);
    }
  }

  #insert(table: string, values: readonly SqlValue[]): Promise<void> {
    const marks = values.map(() => "?").join(", ");
    const sql = `INSERT INTO ${this.#tablePrefix}${table} VALUES (${marks}) ON CONFLICT DO NOTHING`;
    return this.#database.run(sql, values);
  }

  async #clear(): Promise<void> {
    for (const table of ["points", "figures", "records"]) {
      await this.#database.run(`DELETE FROM ${this.#tablePrefix}${table}`);
    }
  }

  /** Groups the rows of a table by their record's key. Each group is ordered by position. */
  async #selectByRecord<Row extends { key: string }>(
    columns: string,
    table: string,
  ): Promise<Map<string, Placed<Row>[]>> {
    const rows = await this.#select<Placed<Row>>(
      `position, ${columns}`,
      `${table} ORDER BY key, position`,
    );
    return Map.groupBy(rows, ({ key }) => key);
  }

  /** The caller must select columns whose names and types match the fields of `Row`; this is not checked. */
  async #select<Row>(columns: string, from: string): Promise<Row[]> {
    return (await this.#database.all(
      `SELECT ${columns} FROM ${this.#tablePrefix}${from}`,
    )) as Row[];
  }
}
