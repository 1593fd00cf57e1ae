/** Streams the single file in a zip archive. This module is loaded on demand. */
import type { Readable } from "node:stream";
import yauzl, { type Entry } from "yauzl";
import { InputError } from "../../../shared/errors.js";
import { expandsTooFar, unpackedBytesMax } from "../../../shared/text/packed.js";

/**
 * Opens the file in the archive. Folders and files that macOS adds are ignored.
 * @param fd stays open
 * @throws InputError unless the archive contains exactly one file
 */
export async function openZipped(fd: number, label: string): Promise<Readable> {
  const files: Entry[] = [];
  try {
    const archive = await yauzl.fromFdPromise(fd, { autoClose: false, lazyEntries: true });
    for await (const entry of archive.eachEntry()) {
      const { fileName } = entry;
      if (!fileName.endsWith("/") && !/(^|\/)(__MACOSX\/|\.)/.test(fileName)) files.push(entry);
    }
    const [only] = files;
    if (only !== undefined && files.length === 1) {
      // yauzl ends the stream with an error when the file is larger than its entry declares.
      if (only.uncompressedSize > unpackedBytesMax(only.compressedSize)) throw expandsTooFar(label);
      return await archive.openReadStreamPromise(only);
    }
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${label} is not a valid zip file: ${(error as Error).message}`);
  }
  const names = files.map(({ fileName }) => fileName.replace(/\p{C}/gu, "?"));
  if (names.includes("[Content_Types].xml")) {
    throw new InputError(`${label} is a workbook; save its sheet as CSV`);
  }
  const list = names.length > 3 ? `${names.slice(0, 3).join(", ")}, ...` : names.join(", ");
  throw new InputError(
    `${label} must contain one file, got ${names.length === 0 ? "none" : `${names.length}: ${list}`}; unpack it first`,
  );
}
