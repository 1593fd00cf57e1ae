/** Streams the single file in a zip archive. This module is loaded on demand. */
import type { Readable } from "node:stream";
import yauzl, { type Entry } from "yauzl";
import { InputError } from "../../../shared/errors.js";
import { expandsTooFar, unpackedBytesMax } from "../../../shared/text/packed.js";

/** A path with a part that starts with a dot, or that is the folder __MACOSX, which macOS adds to archives. */
const HIDDEN_PATH = /(^|\/)(__MACOSX\/|\.)/;
/** An Excel workbook (.xlsx) is a zip archive that contains this file. */
const WORKBOOK_MARKER = "[Content_Types].xml";

/**
 * Opens the file in the archive. Folders and hidden files are ignored.
 * @param fd the archive's file descriptor, which stays open
 * @param label names the archive in messages
 * @throws InputError unless the archive contains exactly one file
 */
export async function openZipped(fd: number, label: string): Promise<Readable> {
  const files: Entry[] = [];
  try {
    const archive = await yauzl.fromFdPromise(fd, { autoClose: false, lazyEntries: true });
    for await (const entry of archive.eachEntry()) {
      const { fileName } = entry;
      const isFolder = fileName.endsWith("/");
      if (!isFolder && !HIDDEN_PATH.test(fileName)) files.push(entry);
    }
    const [only] = files;
    if (only !== undefined && files.length === 1) {
      // Reject a zip bomb. Checking the declared size is enough, because yauzl fails if the file exceeds it.
      if (only.uncompressedSize > unpackedBytesMax(only.compressedSize)) throw expandsTooFar(label);
      return await archive.openReadStreamPromise(only);
    }
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${label} is not a valid zip file: ${(error as Error).message}`);
  }
  throw notOneFileError(files, label);
}

function notOneFileError(files: readonly Entry[], label: string): InputError {
  // The names will be printed, so control characters are masked.
  const names = files.map(({ fileName }) => fileName.replace(/\p{C}/gu, "?"));
  if (names.includes(WORKBOOK_MARKER)) {
    return new InputError(`${label} is a spreadsheet workbook; save the sheet as CSV`);
  }
  const list = names.length > 3 ? `${names.slice(0, 3).join(", ")}, ...` : names.join(", ");
  const found = names.length === 0 ? "none" : `${names.length}: ${list}`;
  return new InputError(`${label} must contain exactly one file, got ${found}; unpack it first`);
}
