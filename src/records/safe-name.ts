/** Names that hearsay chooses for its files. An existing file is never replaced unless hearsay made it. */
import { closeSync, lstatSync, openSync, readSync } from "node:fs";
import { extname } from "node:path";

/** Every file that hearsay writes identifies itself within this many bytes, even an HTML page that starts with CSS. */
export const HEAD_BYTES = 65_536;

/**
 * The first of NAME.ext, NAME-2.ext, NAME-3.ext … that is free or may be replaced.
 * Links and folders are never replaced.
 * @param mayReplace gets the path of a regular file
 */
export function safeName(
  file: string,
  mayReplace: (file: string) => boolean = () => false,
): string {
  const extension = extname(file);
  const stem = file.slice(0, file.length - extension.length);
  for (let number = 1; ; number++) {
    const name = number === 1 ? file : `${stem}-${number}${extension}`;
    const found = lstatSync(name, { throwIfNoEntry: false });
    if (found === undefined || (found.isFile() && mayReplace(name))) return name;
  }
}

/** The beginning of a regular file. Empty for anything else, and for a file that is missing or cannot be read. */
export function readHead(file: string): string {
  let handle: number | undefined;
  try {
    if (!lstatSync(file).isFile()) return "";
    const bytes = Buffer.alloc(HEAD_BYTES);
    handle = openSync(file, "r");
    return bytes.toString("utf8", 0, readSync(handle, bytes, 0, HEAD_BYTES, 0));
  } catch {
    // An unreadable file then counts as somebody else's, and is not replaced.
    return "";
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}

/** Most records begin like `{ "schema": "hearsay.record/2"`. */
const RECORD_START = /^\{\s*"schema":\s*"hearsay\./;
/** A timing record has a number as its schema, and begins like `{ "schema": 1, "kind": "measure"`. */
const TIMING_RECORD_START = /^\{\s*"schema":\s*\d+,\s*"kind":\s*"measure"/;

/**
 * True for a file that begins with one record of hearsay. A list of records, as `report --json` writes it, is not one.
 */
export function isRecordFile(file: string): boolean {
  const head = readHead(file);
  return RECORD_START.test(head) || TIMING_RECORD_START.test(head);
}
