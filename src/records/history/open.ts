/** Where a history is: a folder, which holds the records and an SQLite file, or a PostgreSQL database. */
import { existsSync, rmSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { shown, withoutPassword } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { cannotWrite, makeFolder } from "../whole-file.js";
import { folderArchive } from "./archive.js";
import { openHistory, type HistoryStore } from "./store.js";

/**
 * @param where a folder, or postgres://user@host/database
 * @param mode "read": a folder that is not there is an error and is not made; "rebuild": an index is not looked at,
 *   but made anew
 * @throws InputError, one line
 */
export async function openStore(
  where: string,
  mode: "read" | "write" | "rebuild",
): Promise<HistoryStore> {
  if (/^postgres(ql)?:\/\//.test(where)) {
    const { openPostgres, tableArchive } = await import("./postgres.js");
    const database = await openPostgres(where);
    const store = await openHistory(withoutPassword(where), await tableArchive(database), database);
    if (mode === "rebuild") await store.rebuild();
    return store;
  }
  if (/^\w{2,}:\/\//.test(where)) {
    throw new InputError(`--store must be a folder or postgres://…, got ${shown(where)}`);
  }
  if (!existsSync(where)) {
    if (mode !== "write") {
      throw new InputError(
        `there is no history in ${shown(where)}: hearsay history measure --reference REF makes one`,
      );
    }
    try {
      makeFolder(resolve(where));
    } catch (error) {
      throw cannotWrite(where, error);
    }
  } else if (!statSync(where).isDirectory()) {
    throw new InputError(`--store must be a folder or postgres://…, got the file ${shown(where)}`);
  }
  const { openSqlite } = await import("./sqlite.js");
  const file = join(where, "index.sqlite");
  // A damaged index cannot be opened: it goes, and the records fill a new one.
  if (mode === "rebuild")
    for (const end of ["", "-wal", "-shm"]) rmSync(file + end, { force: true });
  const database = openSqlite(file);
  return openHistory(where, folderArchive(join(where, "records")), database);
}
