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
export function ownName(file: string, mayReplace: (file: string) => boolean = () => false): string {
  const extension = extname(file);
  for (let number = 1; ; number++) {
    const name =
      number === 1
        ? file
        : `${file.slice(0, file.length - extension.length)}-${number}${extension}`;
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

/**
 * True for a file that begins with one record of hearsay. A list of records, as `report --json` writes it, is not one.
 */
export function isRecordFile(file: string): boolean {
  return /^\{\s*("schema":\s*"hearsay\.|"schema":\s*\d+,\s*"kind":\s*"measure")/.test(
    readHead(file),
  );
}
