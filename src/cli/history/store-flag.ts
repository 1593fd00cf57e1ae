/** The flag --store, which names a history. */
import { resolve } from "node:path";
import type { Command } from "commander";
import { HIDDEN_ADDRESS, isServer } from "../../shared/postgres/address.js";
import { shownPath } from "../terminal/files.js";

const DEFAULT_STORE = "reports/history";

export function storeFlag(command: Command): Command {
  const help = "history folder, or postgres://user@host/database";
  return command.option("--store <where>", help, DEFAULT_STORE);
}

/** The store as a printed command names it, or undefined for the default. An address is never printed. */
export function shownStore(store: string): string | undefined {
  if (isServer(store)) return HIDDEN_ADDRESS;
  return resolve(store) === resolve(DEFAULT_STORE) ? undefined : shownPath(store);
}
