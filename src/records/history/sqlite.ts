/** Opens the history's index, a database file, with Node's built-in SQLite. A commit is on disk before it returns. */
import { existsSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { InputError } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";
import type { Database, SqlRow, SqlValue } from "./database.js";

/** How long a writer waits for another. A transaction here takes milliseconds. */
export const BUSY_MS = 10_000;

/** The file is not a database, or is damaged. */
export class DamagedIndex extends InputError {}

/**
 * @param mode "read" creates and changes no file. It locks the database only if a write-ahead log (FILE-wal) exists.
 *   Otherwise the caller must check that the file has not changed while it was read.
 * @throws InputError, one line, when the file cannot be opened
 */
export function openSqlite(file: string, mode: "read" | "write"): Database {
  // Even a read-only connection creates a log, and leaves it behind. An immutable one does not.
  const isImmutable = mode === "read" && !existsSync(`${file}-wal`);
  const path = isImmutable ? `${pathToFileURL(file).href}?immutable=1` : file;
  const options = { readOnly: mode === "read", timeout: BUSY_MS };
  const database = withInputErrors(file, () => new DatabaseSync(path, options));
  const statementsBySql = new Map<string, ReturnType<DatabaseSync["prepare"]>>();
  const statement = (sql: string): ReturnType<DatabaseSync["prepare"]> => {
    return statementsBySql.getOrInsertComputed(sql, () => database.prepare(sql));
  };
  const run = (sql: string, values: readonly SqlValue[] = []): void => {
    withInputErrors(file, () => statement(sql).run(...values));
  };
  return {
    all: async (sql, values = []) =>
      Promise.resolve(withInputErrors(file, () => statement(sql).all(...values) as SqlRow[])),
    run: async (sql, values) => Promise.resolve(run(sql, values)),
    transaction: async (work) => {
      run("BEGIN IMMEDIATE");
      try {
        await work();
        run("COMMIT");
      } catch (error) {
        // A full disk has aborted the transaction already.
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

/** Turns SQLite's errors about a file, a full disk or a read-only folder into one line. */
function withInputErrors<T>(file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "ERR_SQLITE_ERROR") throw error;
    const text = `the index ${pathLabel(file)} cannot be used: ${message}`;
    if (!/not a database|malformed/.test(message)) throw new InputError(text);
    throw new DamagedIndex(`${text} (recreate it with hearsay history rebuild)`);
  }
}
