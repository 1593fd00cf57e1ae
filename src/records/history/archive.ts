/**
 * The append-only archive of records: one JSON Lines file each, named by the hash of its content. Writers never share a
 * file, no file is ever changed, and a record that is added twice is stored once.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { sha256 } from "../../shared/sha256.js";
import { textOf } from "../../shared/text/decode.js";
import { InputError } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";
import { replaceWhole } from "../whole-file.js";

export interface Archive {
  /** Keys of all texts, in no particular order. */
  keys(): Promise<readonly string[]>;
  /** When it returns, the text is on the disk. An existing key already has the same text. */
  put(key: string, text: string): Promise<void>;
  get(key: string): Promise<string>;
}

/** The first 16 hex digits of the text's SHA-256. Every store uses it as the text's name. */
export function keyOf(text: string): string {
  return sha256(text, 16);
}

const FILE = /^([0-9a-f]{16})\.jsonl$/;

/** @param folder is created with the first record */
export function folderArchive(folder: string): Archive {
  const fileOf = (key: string): string => join(folder, `${key}.jsonl`);
  return {
    keys: () => {
      const names = existsSync(folder) ? withInputErrors(folder, () => readdirSync(folder)) : [];
      return Promise.resolve(names.flatMap((name) => FILE.exec(name)?.[1] ?? []));
    },
    put: (key, text) => {
      if (!existsSync(fileOf(key))) replaceWhole(fileOf(key), text);
      return Promise.resolve();
    },
    get: (key) => {
      const file = fileOf(key);
      // `textOf` turns CRLF back into LF, so the hash still matches after Git for Windows has checked the file out.
      const text = textOf(
        withInputErrors(file, () => readFileSync(file)),
        pathLabel(file),
      );
      return Promise.resolve(checkedText(pathLabel(file), key, text));
    },
  };
}

/** @throws InputError when the text is not the one that the key names */
export function checkedText(name: string, key: string, text: string): string {
  if (keyOf(text) === key) return text;
  throw new InputError(`${name} is damaged: its content does not match its name`);
}

function withInputErrors<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new InputError(`${pathLabel(path)} cannot be read (${code})`);
  }
}
