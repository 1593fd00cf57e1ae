/**
 * The history: an archive of records and an index of their findings. The index is made from the records alone, can be
 * thrown away, and takes in what it lacks whenever the store is opened; so a process killed between the two writes
 * of an append leaves nothing to mend.
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import {
  parseMeasureRecord,
  renderMeasureRecord,
  rowName,
  type MeasureRecord,
} from "../timing/record.js";
import { keyOf, type Archive } from "./archive.js";
import type { Database } from "./database.js";

/** Raised when the tables change: an older index is made anew. */
const INDEX_VERSION = 2;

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
  /** Without canaries. */
  readonly rows: number;
}

/** One row of one record, with a finding. */
export interface HistoryPoint {
  readonly key: string;
  /** Of the row: "random/raw-words/wasm". */
  readonly row: string;
  /** ln(head / base) and its 95 % interval. */
  readonly delta: number;
  readonly low: number;
  readonly high: number;
  /** Smallest change that counts, as a ratio above 1. */
  readonly floor: number;
}

/** One exact row of one record: what a protocol did, or how large a built file was. */
export interface HistoryFigure {
  readonly key: string;
  /** Of the row: "size/dist/hearsay.wasm". */
  readonly id: string;
  /** Of the row: "raw". */
  readonly metric: string;
  readonly unit: string;
  readonly base: number;
  readonly head: number;
}

export interface HistoryStore {
  /** @returns its entry, and whether it was there before. @throws InputError for a partial record or a shard */
  add(record: MeasureRecord): Promise<{ readonly entry: HistoryEntry; readonly isNew: boolean }>;
  /** Oldest first. */
  entries(): Promise<readonly HistoryEntry[]>;
  /** The record whose key or id begins so. @throws InputError when none or several do */
  find(prefix: string): Promise<HistoryEntry>;
  read(key: string): Promise<MeasureRecord>;
  points(): Promise<readonly HistoryPoint[]>;
  figures(): Promise<readonly HistoryFigure[]>;
  /** Makes the index anew from the records. @returns how many there are */
  rebuild(): Promise<number>;
  close(): Promise<void>;
}

/** @param name of the store, for messages */
export async function openHistory(
  name: string,
  archive: Archive,
  database: Database,
): Promise<HistoryStore> {
  const index = new Index(name, archive, database);
  await index.prepare();
  return {
    add: (record) => index.add(record),
    entries: () => index.entries(),
    find: (prefix) => index.find(prefix),
    read: async (key) =>
      parseMeasureRecord(`${shown(name)}, record ${key}`, await archive.get(key)),
    points: () => index.points(),
    figures: () => index.figures(),
    rebuild: () => index.rebuild(),
    close: () => database.close(),
  };
}

class Index {
  readonly #name: string;
  readonly #archive: Archive;
  readonly #database: Database;

  constructor(name: string, archive: Archive, database: Database) {
    this.#name = name;
    this.#archive = archive;
    this.#database = database;
  }

  async prepare(): Promise<void> {
    const { floatType } = this.#database;
    const strict = floatType === "REAL" ? " STRICT" : "";
    // PostgreSQL's "if not exists" may still collide with another session's; then it exists.
    const create = (table: string): Promise<void> =>
      this.#database.run(`CREATE TABLE IF NOT EXISTS ${table}${strict}`);
    await create("versions (version INTEGER PRIMARY KEY NOT NULL)");
    const versions = await this.#database.all("SELECT version FROM versions");
    if (versions.some(({ version }) => Number(version) > INDEX_VERSION)) {
      throw new InputError(
        `${shown(this.#name)} was written by a newer version of hearsay: update hearsay`,
      );
    }
    await create(
      "records (key TEXT PRIMARY KEY NOT NULL, id TEXT NOT NULL, created_at TEXT NOT NULL, purpose TEXT NOT NULL, " +
        "base TEXT, head TEXT, class TEXT NOT NULL, row_count INTEGER NOT NULL)",
    );
    await create(
      `points (key TEXT NOT NULL, position INTEGER NOT NULL, row_id TEXT NOT NULL, delta ${floatType} NOT NULL, ` +
        `low ${floatType} NOT NULL, high ${floatType} NOT NULL, floor ${floatType} NOT NULL, ` +
        "PRIMARY KEY (key, position))",
    );
    await create(
      "figures (key TEXT NOT NULL, position INTEGER NOT NULL, row_id TEXT NOT NULL, metric TEXT NOT NULL, " +
        `unit TEXT NOT NULL, base ${floatType} NOT NULL, head ${floatType} NOT NULL, PRIMARY KEY (key, position))`,
    );
    if (versions.every(({ version }) => Number(version) < INDEX_VERSION)) await this.#clear();
    await this.#database.run("INSERT INTO versions (version) VALUES (?) ON CONFLICT DO NOTHING", [
      INDEX_VERSION,
    ]);
    await this.#catchUp();
  }

  async add(record: MeasureRecord): Promise<{ entry: HistoryEntry; isNew: boolean }> {
    const { header } = record;
    if (header.status === "partial") {
      throw new InputError(
        `the record ${shown(header.id)} is partial: a history stores complete records only`,
      );
    }
    if (header.shard.count > 1) {
      const { index, count } = header.shard;
      throw new InputError(
        `the record ${shown(header.id)} is shard ${index} of ${count}: merge the shards first`,
      );
    }
    const text = renderMeasureRecord(record);
    const key = keyOf(text);
    const isNew = !(await this.#archive.keys()).includes(key);
    // The record first: an index without it would promise what is not there.
    await this.#archive.put(key, text);
    await this.#index(key, record);
    return { entry: entryOf(key, record), isNew };
  }

  entries(): Promise<readonly HistoryEntry[]> {
    return this.#select<HistoryEntry>(
      'SELECT key, id, created_at AS "createdAt", purpose, base, head, class, row_count AS "rows" ' +
        "FROM records ORDER BY created_at, key",
    );
  }

  async find(prefix: string): Promise<HistoryEntry> {
    const found = (await this.entries()).filter(
      ({ key, id }) => key.startsWith(prefix) || id.startsWith(prefix),
    );
    if (found.length === 1) return found[0]!;
    const count = found.length === 0 ? "no record" : `${found.length} records`;
    throw new InputError(`${shown(prefix)} means ${count} of ${shown(this.#name)}`);
  }

  points(): Promise<readonly HistoryPoint[]> {
    return this.#select<HistoryPoint>(
      'SELECT key, row_id AS "row", delta, low, high, floor FROM points ORDER BY key, position',
    );
  }

  figures(): Promise<readonly HistoryFigure[]> {
    return this.#select<HistoryFigure>(
      "SELECT key, row_id AS id, metric, unit, base, head FROM figures ORDER BY key, position",
    );
  }

  /** Columns have the names and types of the fields, as both engines give them. */
  async #select<Row>(sql: string): Promise<readonly Row[]> {
    return (await this.#database.all(sql)).map((row) => ({ ...row }) as Row);
  }

  async rebuild(): Promise<number> {
    await this.#clear();
    await this.#catchUp();
    return (await this.entries()).length;
  }

  async #clear(): Promise<void> {
    await this.#database.transaction(async () => {
      for (const table of ["points", "figures", "records"]) {
        await this.#database.run(`DELETE FROM ${table}`);
      }
    });
  }

  /** Records that the index lacks: of a killed append, of another machine's files, of a rebuild. */
  async #catchUp(): Promise<void> {
    const known = new Set(
      (await this.#database.all("SELECT key FROM records")).map(({ key }) => key),
    );
    for (const key of (await this.#archive.keys()).toSorted()) {
      if (known.has(key)) continue;
      const name = `${shown(this.#name)}, record ${key}`;
      await this.#index(key, parseMeasureRecord(name, await this.#archive.get(key)));
    }
  }

  /** A record and its points, or nothing; again is the same as once. */
  async #index(key: string, record: MeasureRecord): Promise<void> {
    const {
      id,
      createdAt,
      purpose,
      base,
      head,
      class: environmentClass,
      rows,
    } = entryOf(key, record);
    await this.#database.transaction(async () => {
      await this.#database.run(
        "INSERT INTO records (key, id, created_at, purpose, base, head, class, row_count) " +
          "VALUES (?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        [key, id, createdAt, purpose, base, head, environmentClass, rows],
      );
      for (const [position, row] of record.rows.entries()) {
        const { verdict, exact, id: rowId, metric, unit } = row;
        if (exact !== null) {
          await this.#database.run(
            "INSERT INTO figures (key, position, row_id, metric, unit, base, head) " +
              "VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
            [key, position, rowId, metric, unit, exact.base, exact.head],
          );
        }
        if (exact !== null || verdict.delta === null || verdict.ci95 === null) continue;
        await this.#database.run(
          "INSERT INTO points (key, position, row_id, delta, low, high, floor) " +
            "VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
          [key, position, rowName(row), verdict.delta, ...verdict.ci95, verdict.floor],
        );
      }
    });
  }
}

function entryOf(key: string, { header, rows }: MeasureRecord): HistoryEntry {
  const { id, createdAt, purpose, commits, environment } = header;
  const count = rows.filter(({ scope }) => scope !== "canary").length;
  return { key, id, createdAt, purpose, ...commits, class: environment.class, rows: count };
}
