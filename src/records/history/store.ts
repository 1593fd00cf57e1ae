/**
 * The benchmark history: an archive of timing records, plus an index of each record's "findings", which are its
 * summary (`entry`) and its results. A record's key is the hash of its text.
 *
 * The index is only a cache: whatever it lacks is read from the records. So readers never write, and a writer that is
 * killed midway leaves nothing to repair.
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { announceWarnings } from "../../shared/step-findings.js";
import { withoutPages } from "../classes.js";
import { NewerRecord } from "../json-text.js";
import { parseTimingRecord, renderTimingRecord, type TimingRecord } from "../timing/record.js";
import { keyOf, type Archive } from "./archive.js";
import {
  findingsOf,
  type Findings,
  type HistoryEntry,
  type HistoryFigure,
  type HistoryPoint,
  type Placed,
} from "./findings.js";
import type { IndexTables } from "./index-tables.js";

/** Where a history is kept: a folder, or PostgreSQL. */
export interface HistoryStorage {
  /** The name for messages. */
  readonly name: string;
  /** `put` needs `prepare` first. */
  readonly archive: Archive;
  /** The content of the index; empty when it is missing or has an older version. Writes nothing. */
  indexed(): Promise<readonly Findings[]>;
  /**
   * Creates or migrates the tables.
   * @throws InputError when that would change what hearsay did not make
   */
  prepare(): Promise<IndexTables>;
  close(): Promise<void>;
}

export class HistoryStore {
  /** The name for messages. It contains no address. */
  readonly name: string;
  readonly #storage: HistoryStorage;
  /** A cache of each record's findings, by key. `add` clears it. */
  #findings: Map<string, Findings> | undefined;
  /** Set once the storage is ready for writing. */
  #index: IndexTables | undefined;

  constructor(storage: HistoryStorage) {
    this.name = storage.name;
    this.#storage = storage;
  }

  /** Makes the storage ready for writing, and adds missing records to the index. */
  async prepare(): Promise<IndexTables> {
    if (this.#index !== undefined) return this.#index;
    const index = await this.#storage.prepare();
    const known = new Set(await index.keys());
    for (const key of await this.#storage.archive.keys()) {
      const findings = known.has(key) ? undefined : await this.#findingsOf(key);
      if (findings !== undefined) await index.add(findings);
    }
    this.#index = index;
    return index;
  }

  /** @throws InputError for a partial record or a shard */
  async add(record: TimingRecord): Promise<{ entry: HistoryEntry; isNew: boolean }> {
    checkWhole(record);
    const index = await this.prepare();
    const text = renderTimingRecord(record);
    const findings = findingsOf(keyOf(text), record);
    const { entry } = findings;
    const isNew = !(await this.#storage.archive.keys()).includes(entry.key);
    await this.#storage.archive.put(entry.key, text);
    await index.add(findings);
    this.#findings = undefined;
    return { entry, isNew };
  }

  /** Oldest first. */
  async entries(): Promise<readonly HistoryEntry[]> {
    const entries = (await this.#all()).map(({ entry }) => entry);
    return entries.sort(
      (a, b) => Number(a.createdAt > b.createdAt) - Number(a.createdAt < b.createdAt),
    );
  }

  /**
   * The record whose key or id has this prefix.
   * @throws InputError when none or several do
   */
  async find(prefix: string): Promise<HistoryEntry> {
    const found = (await this.entries()).filter(
      ({ key, id }) => key.startsWith(prefix) || id.startsWith(prefix),
    );
    if (found.length === 1) return found[0]!;
    const count = found.length === 0 ? "no record" : `${found.length} records`;
    throw new InputError(`${shown(prefix)} matches ${count} in ${this.name}`);
  }

  async read(key: string): Promise<TimingRecord> {
    return parseTimingRecord(`${this.name}, record ${key}`, await this.#storage.archive.get(key));
  }

  /** A team may share a history. So a record of a newer hearsay gives a warning and undefined, instead of an error. */
  async readUnlessNewer(key: string): Promise<TimingRecord | undefined> {
    try {
      return await this.read(key);
    } catch (error) {
      if (!(error instanceof NewerRecord)) throw error;
      announceWarnings({ [key]: `skipped a record: ${error.message}` });
      return undefined;
    }
  }

  /** The results of the timed benchmarks of all records. */
  async points(): Promise<readonly HistoryPoint[]> {
    return (await this.#all()).flatMap(({ points }) =>
      points.map(({ key, row, delta, low, high, floor }) => ({
        key,
        row,
        delta,
        low,
        high,
        floor,
      })),
    );
  }

  /** The exact results of all records, such as counts and file sizes. */
  async figures(): Promise<readonly HistoryFigure[]> {
    return (await this.#all()).flatMap(({ figures }) => figures.map(withoutPosition));
  }

  /**
   * Rebuilds the index from the records.
   * @returns how many there are
   */
  async rebuild(): Promise<number> {
    this.#index ??= await this.#storage.prepare();
    const index = this.#index;
    const all = await this.#collect();
    await index.replace([...all.values()]);
    this.#findings = all;
    return all.size;
  }

  close(): Promise<void> {
    return this.#storage.close();
  }

  async #all(): Promise<Findings[]> {
    this.#findings ??= await this.#collect(await this.#storage.indexed());
    return [...this.#findings.values()];
  }

  /** The findings of every record in the archive, sorted by key. Only records that are not in `indexed` are read. */
  async #collect(indexed: readonly Findings[] = []): Promise<Map<string, Findings>> {
    const known = new Map(indexed.map((findings) => [findings.entry.key, findings]));
    const all = new Map<string, Findings>();
    for (const key of (await this.#storage.archive.keys()).toSorted()) {
      const findings = known.get(key) ?? (await this.#findingsOf(key));
      if (findings !== undefined) all.set(key, findings);
    }
    if (indexed.length > 0) await this.#correctClasses(all);
    return all;
  }

  async #findingsOf(key: string): Promise<Findings | undefined> {
    const record = await this.readUnlessNewer(key);
    return record && findingsOf(key, record);
  }

  /**
   * Version 1.4.0 indexed a user's benchmarks under a class that names the pages (see `classOf`), so the records of such
   * a class are read again. A new version of the index would lock that release out of a shared history.
   */
  async #correctClasses(all: Map<string, Findings>): Promise<void> {
    const byClass = Map.groupBy(all.values(), ({ entry }) => entry.class);
    if (byClass.size < 2) return;
    for (const members of byClass.values()) {
      for (const { entry } of members) {
        // The index still serves for a record that cannot be read.
        const record = await this.read(entry.key).catch(() => undefined);
        if (record === undefined) continue;
        if (withoutPages(record.header.environment).class === entry.class) break;
        all.set(entry.key, findingsOf(entry.key, record));
      }
    }
  }
}

/** Drops a result's position in its record, which the index needs only to keep the results in order. */
function withoutPosition<Result>({ position: _, ...result }: Placed<Result>): Result {
  return result as Result;
}

function checkWhole({ header }: TimingRecord): void {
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
}
