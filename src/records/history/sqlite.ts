/** SQLite as it comes with Node: one file, write-ahead log, every commit on the disk before it returns. */
import { DatabaseSync } from "node:sqlite";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Database, SqlRow, SqlValue } from "./database.js";

/** A writer waits so long for another: a transaction here takes milliseconds. */
const BUSY_MS = 10_000;

/** @throws InputError, one line, when the file cannot be opened or is no database */
export function openSqlite(file: string): Database {
  const database = told(file, () => opened(file));
  const prepared = new Map<string, ReturnType<DatabaseSync["prepare"]>>();
  const statement = (sql: string): ReturnType<DatabaseSync["prepare"]> => {
    const known = prepared.get(sql) ?? database.prepare(sql);
    prepared.set(sql, known);
    return known;
  };
  const run = (sql: string, values: readonly SqlValue[] = []): void => {
    told(file, () => statement(sql).run(...values));
  };
  return {
    floatType: "REAL",
    all: async (sql, values = []) =>
      Promise.resolve(told(file, () => statement(sql).all(...values) as SqlRow[])),
    run: async (sql, values) => Promise.resolve(run(sql, values)),
    transaction: async (work) => {
      run("BEGIN IMMEDIATE");
      try {
        await work();
        run("COMMIT");
      } catch (error) {
        // A full disk has ended it already.
        if (database.isTransaction) run("ROLLBACK");
        throw error;
      }
    },
    close: () => {
      database.close();
      return Promise.resolve();
    },
  };
}

function opened(file: string): DatabaseSync {
  const database = new DatabaseSync(file, { timeout: BUSY_MS });
  database.exec("PRAGMA journal_mode = WAL");
  database.exec("PRAGMA synchronous = FULL");
  return database;
}

/** What SQLite says of a file, a full disk or a folder that cannot be written, as one line. */
function told<T>(file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "ERR_SQLITE_ERROR") throw error;
    const isDamaged = /not a database|malformed/.test(message);
    const hint = isDamaged ? " (hearsay history rebuild makes it anew)" : "";
    throw new InputError(`the index ${shown(file)} cannot be used: ${message}${hint}`);
  }
}
