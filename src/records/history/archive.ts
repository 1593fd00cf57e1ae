/**
 * The records themselves, append-only: one JSON Lines file each, named by what it holds. No two writers meet in
 * a file, nothing is ever changed, and the same record added twice is there once.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { replaceWhole } from "../whole-file.js";

export interface Archive {
  /** Keys of all texts, in no particular order. */
  keys(): Promise<readonly string[]>;
  /** When it returns, the text is on the disk. A key that is there already stands for the same text. */
  put(key: string, text: string): Promise<void>;
  get(key: string): Promise<string>;
}

/** First 16 hex digits of SHA-256: the text's name wherever it is kept. */
export function keyOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

const FILE = /^([0-9a-f]{16})\.jsonl$/;

/** @param folder is made with the first record */
export function folderArchive(folder: string): Archive {
  const fileOf = (key: string): string => join(folder, `${key}.jsonl`);
  return {
    keys: () =>
      Promise.resolve(
        existsSync(folder) ? readdirSync(folder).flatMap((name) => FILE.exec(name)?.[1] ?? []) : [],
      ),
    put: (key, text) => {
      if (!existsSync(fileOf(key))) replaceWhole(fileOf(key), text);
      return Promise.resolve();
    },
    get: (key) => {
      const text = readFileSync(fileOf(key), "utf8");
      if (keyOf(text) !== key) {
        throw new InputError(
          `${shown(fileOf(key))} is damaged: its content does not match its name`,
        );
      }
      return Promise.resolve(text);
    },
  };
}
