/** Packs the files that a trial needs into a "parcel" for the queue, and unpacks them on the runner. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { cacheFolder } from "../../../shared/cache-folder.js";
import { InputError } from "../../../shared/errors.js";
import { sha256 } from "../../../shared/sha256.js";
import { formatBytes } from "../../../shared/units.js";
import { sum } from "../../../shared/statistics/sum.js";

export interface Parcel {
  /** The hash of the content, 64 hex digits. */
  readonly id: string;
  /** The gzipped, Base64-encoded contents, by file name. */
  readonly files: Readonly<Record<string, string>>;
}

/** Stays within PostgreSQL's size limit for a single value. */
const PARCEL_BYTES_MAX = 200 * 2 ** 20;

/** @throws InputError when the packed files are too large for the queue */
export function packFiles(
  files: readonly string[],
  read: (file: string) => Buffer | string = readFileSync,
): Parcel {
  const packed = Object.fromEntries(
    files.map((file) => [basename(file), gzipSync(read(file)).toString("base64")]),
  );
  const bytes = sum(Object.values(packed), ({ length }) => length);
  if (bytes > PARCEL_BYTES_MAX) {
    throw new InputError(
      `${files[0]} must have a compressed size of at most ${formatBytes(PARCEL_BYTES_MAX)} to be sent through the queue, got ${formatBytes(bytes)}`,
    );
  }
  return { id: hashOf(packed), files: packed };
}

export function packFolder(folder: string): Parcel {
  return packFiles(readdirSync(folder).map((name) => join(folder, name)));
}

/**
 * Unpacks a parcel into the cache, unless it is there already.
 * @returns the folder with the files
 * @throws InputError when the content does not match its id
 */
export function unpack({ id, files }: Parcel): string {
  const folder = cacheFolder("queue", id);
  if (existsSync(folder)) return folder;
  if (hashOf(files) !== id) throw new InputError(`a run's files in the queue are corrupt (${id})`);
  // Write to a temporary folder and rename it, so that no process sees an incomplete folder.
  const temporary = `${folder}.${process.pid}`;
  mkdirSync(temporary, { recursive: true });
  try {
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(temporary, basename(name)), gunzipSync(Buffer.from(text, "base64")));
    }
    renameSync(temporary, folder);
  } catch (error) {
    // Another runner may have written the same files in the meantime.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
  return folder;
}

function hashOf(files: Parcel["files"]): string {
  const entries = Object.entries(files).sort(([a], [b]) => (a < b ? -1 : 1));
  return sha256(JSON.stringify(entries));
}
