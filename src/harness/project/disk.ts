/** File operations for working copies. A benchmark may leave links to anywhere in its copy, so `remove` follows none. */
import fs, { type Stats } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { foldersUpFrom } from "../../shared/paths.js";
import { below } from "./folder.js";

export const isIn = (folder: string, path: string): boolean => below(folder, path) !== null;

/** All folders above a path, from the root of the file system down. */
export const parentsOf = (path: string): string[] => foldersUpFrom(path).slice(1).reverse();

/** Describes a link itself, not its target. Undefined if the entry is missing or cannot be reached. */
export function statsOf(path: string | Buffer): Stats | undefined {
  try {
    return fs.lstatSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** A folder that cannot be listed counts as empty, since the benchmark cannot list it either. */
export function namesIn(folder: string): string[] {
  try {
    return fs.readdirSync(folder);
  } catch {
    return [];
  }
}

/** Like `rm -rf`, and also for read-only folders. Paths are bytes, because a name need not be valid UTF-8. */
export function remove(path: string | Buffer): void {
  const stats = statsOf(path);
  if (stats === undefined) return;
  if (!stats.isDirectory()) return fs.unlinkSync(path);
  if ((stats.mode & 0o700) !== 0o700) fs.chmodSync(path, 0o700);
  const prefix = Buffer.concat([Buffer.from(path), Buffer.from(sep)]);
  for (const name of fs.readdirSync(path, "buffer")) remove(Buffer.concat([prefix, name]));
  fs.rmdirSync(path);
}

export function freeBytesIn(folder: string): number {
  const { bavail, blocks, bsize } = fs.statfsSync(folder);
  // Some virtual file systems report no size at all.
  return blocks === 0 ? Infinity : bavail * bsize;
}

/** Resolves the symbolic links in a path whose last parts may not exist yet. */
export function realPath(path: string): string {
  try {
    return fs.realpathSync.native(path);
  } catch {
    return dirname(path) === path ? path : realPathExceptLastPart(path);
  }
}

/** Resolves the symbolic links in a path, except in its last part. */
export function realPathExceptLastPart(path: string): string {
  return join(realPath(dirname(path)), basename(path));
}
