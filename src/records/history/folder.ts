/**
 * A benchmark history in a folder. The records are files in records/. The index, index.sqlite, is a cache of each
 * record's results (its `Findings`), and can be rebuilt from the records.
 */
import { existsSync, renameSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { InputError } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";
import { safeName } from "../safe-name.js";
import { makeFolder, writing } from "../whole-file.js";
import { folderArchive } from "./archive.js";
import type { Database } from "./database.js";
import type { Findings } from "./findings.js";
import {
  checkVersion,
  FIRST_TABLES,
  INDEX_TABLES,
  INDEX_VERSION,
  IndexTables,
} from "./index-tables.js";
import { BUSY_MS, DamagedIndex, openSqlite } from "./sqlite.js";
import type { HistoryStorage } from "./store.js";

const INDEX = "index.sqlite";

/** The CREATE statements exactly as SQLite stores them. A table counts as hearsay's only if its statement matches. */
const STATEMENTS = new Map(
  Object.entries(INDEX_TABLES).map(([table, columns]) => [
    table,
    `CREATE TABLE ${table} (${columns}) STRICT`,
  ]),
);

export function folderStorage(folder: string): HistoryStorage {
  const name = pathLabel(folder);
  const file = join(folder, INDEX);
  let database: Database | undefined;
  return {
    name,
    archive: folderArchive(join(folder, "records")),
    indexed: () => readIndex(name, file),
    prepare: async () => {
      writing(folder, () => makeFolder(resolve(folder)));
      return createIndex(name, file, (database ??= openSqlite(file, "write")));
    },
    close: async () => database?.close(),
  };
}

/**
 * Renames an unusable index, so that a new one can be made. Nothing proves that a damaged file is hearsay's, so it is
 * not deleted, and it is moved only when records are beside it.
 */
export async function setDamagedIndexAside(folder: string): Promise<void> {
  const file = join(folder, INDEX);
  if (!existsSync(file) || !(await isDamaged(file))) return;
  if ((await folderArchive(join(folder, "records")).keys()).length === 0)
    throw foreignFileError(file);
  const aside = safeName(`${file}.damaged`);
  // SQLite keeps its write-ahead log in two more files, which must move with the database.
  for (const suffix of ["-wal", "-shm", ""])
    if (existsSync(file + suffix)) writing(file, () => renameSync(file + suffix, aside + suffix));
}

async function isDamaged(file: string): Promise<boolean> {
  const database = openSqlite(file, "write");
  try {
    const [first] = await database.all("PRAGMA quick_check");
    return first?.["quick_check"] !== "ok";
  } catch (error) {
    if (error instanceof DamagedIndex) return true;
    throw error;
  } finally {
    await database.close();
  }
}

/**
 * Returns nothing if the index is missing, outdated, unreadable or changed during the read.
 * @throws InputError if a newer hearsay wrote it
 */
async function readIndex(name: string, file: string): Promise<readonly Findings[]> {
  const content = await tryReadIndex(file);
  if (content === undefined) return [];
  checkVersion(name, content.version);
  return content.findings;
}

/** Returns undefined if there is no readable index. `findings` is empty unless the rows can be trusted. */
async function tryReadIndex(
  file: string,
): Promise<{ version: number; findings: readonly Findings[] } | undefined> {
  const changedAt = (): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs;
  let database: Database | undefined;
  try {
    const before = changedAt();
    if (before === undefined) return undefined;
    database = openSqlite(file, "read");
    if (!(await hearsayTables(database)).includes("versions")) return undefined;
    const index = new IndexTables(database);
    const version = await index.version();
    if (version > INDEX_VERSION) return { version, findings: [] };
    const isCurrentIndex = version === INDEX_VERSION && (await isUsableAsIndex(database));
    const findings = isCurrentIndex ? await index.all() : [];
    // A reader may hold no lock, so a writer can have changed the file meanwhile.
    const isUnchanged = changedAt() === before;
    return { version, findings: isUnchanged ? findings : [] };
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  } finally {
    await database?.close();
  }
}

async function createIndex(name: string, file: string, database: Database): Promise<IndexTables> {
  const index = new IndexTables(database);
  if ((await hearsayTables(database)).includes("versions"))
    checkVersion(name, await index.version());
  if (!(await isUsableAsIndex(database))) throw foreignFileError(file);
  await enableWriteAheadLog(database);
  await database.transaction(async () => {
    const existing = await hearsayTables(database);
    for (const [table, statement] of STATEMENTS) {
      if (!existing.includes(table)) await database.run(statement);
    }
    await index.upgrade();
  });
  return index;
}

/** Switches to write-ahead logging. It retries, because SQLite does not wait for other processes during this switch. */
async function enableWriteAheadLog(database: Database): Promise<void> {
  const stepMs = 50;
  for (let waitedMs = 0; ; waitedMs += stepMs) {
    try {
      await database.all("PRAGMA journal_mode = WAL");
      return await database.run("PRAGMA synchronous = FULL");
    } catch (error) {
      if (waitedMs >= BUSY_MS || !(error as Error).message.includes("locked")) throw error;
      await delay(stepMs);
    }
  }
}

/** The tables and views of a database, and whether hearsay made each. */
async function listTables(
  database: Database,
): Promise<{ table: string; isMadeByHearsay: boolean }[]> {
  const rows = await database.all(
    "SELECT name, sql FROM sqlite_schema WHERE type IN ('table', 'view')",
  );
  return rows.map(({ name, sql }) => ({
    table: String(name).toLowerCase(),
    isMadeByHearsay: STATEMENTS.get(String(name)) === sql,
  }));
}

async function hearsayTables(database: Database): Promise<string[]> {
  return (await listTables(database)).flatMap(({ table, isMadeByHearsay }) =>
    isMadeByHearsay ? [table] : [],
  );
}

/** True for a database that has only tables of hearsay, and for a complete index to which a user has added tables. */
async function isUsableAsIndex(database: Database): Promise<boolean> {
  const tables = await listTables(database);
  const others = tables.filter(({ isMadeByHearsay }) => !isMadeByHearsay);
  if (others.length === 0) return true;
  // FIRST_TABLES are the tables that every version of the index has.
  const isComplete = FIRST_TABLES.every((name) => tables.some(({ table }) => table === name));
  const hasNameClash = others.some(({ table }) => STATEMENTS.has(table));
  return isComplete && !hasNameClash;
}

function foreignFileError(file: string): InputError {
  return new InputError(
    `${pathLabel(file)} is not a hearsay index: choose another folder for --store`,
  );
}
