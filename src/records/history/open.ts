/** Opens the history that --store names: a folder, or a PostgreSQL database. */
import { existsSync } from "node:fs";
import { InputError } from "../../shared/errors.js";
import { isFolder } from "../../shared/paths.js";
import { isAddress, isServer } from "../../shared/postgres/address.js";
import { pathLabel } from "../../shared/text/file.js";
import { HistoryStore, type HistoryStorage } from "./store.js";

/**
 * - read: nothing is written until a record is added.
 * - write: the store is created or migrated at once. In the other modes, a folder must already exist.
 * - rebuild: the store is migrated, and its index is rebuilt from the records.
 */
type Mode = "read" | "write" | "rebuild";

const ALLOWED = "--store must be a folder or postgres://USER@HOST/DATABASE";

/**
 * @param where a folder, or an address of PostgreSQL
 * @throws InputError with a one-line message, after closing whatever was opened
 */
export async function openStore(where: string, mode: Mode): Promise<HistoryStore> {
  const history = new HistoryStore(await openStorage(where, mode));
  try {
    if (mode === "write") await history.prepare();
    if (mode === "rebuild") await history.rebuild();
    return history;
  } catch (error) {
    await history.close();
    throw error;
  }
}

async function openStorage(where: string, mode: Mode): Promise<HistoryStorage> {
  if (isAddress(where)) return (await import("./postgres.js")).postgresStorage(where);
  // Any other text that looks like a server's address is not a folder. It may hold a password, so it is not printed.
  if (isServer(where)) throw new InputError(`${ALLOWED}, got an unsupported address`);
  if (where === "") throw new InputError(`${ALLOWED}, got ""`);
  const exists = existsSync(where);
  if (exists && !isFolder(where))
    throw new InputError(`${ALLOWED}, got the file ${pathLabel(where)}`);
  if (!exists && mode !== "write") {
    throw new InputError(
      `there is no history in ${pathLabel(where)}: create one with hearsay history measure --reference REF`,
    );
  }
  const { folderStorage, setDamagedIndexAside } = await import("./folder.js");
  if (mode === "rebuild") await setDamagedIndexAside(where);
  return folderStorage(where);
}
