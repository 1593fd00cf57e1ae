/** Path tests that never throw. An invalid or inaccessible path counts as missing; the code that reads it reports why. */
import { lstatSync, statSync, type Stats } from "node:fs";
import { relative } from "node:path";

function statsOf(path: string, stat = statSync): Stats | undefined {
  try {
    return stat(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** isFile and isFolder follow symlinks, so both return false for a broken link. */
export const isFile = (path: string): boolean => statsOf(path)?.isFile() === true;
export const isFolder = (path: string): boolean => statsOf(path)?.isDirectory() === true;

/** Also true for a broken link, such as one to a disk that is not mounted. */
export const isThere = (path: string): boolean => statsOf(path, lstatSync) !== undefined;

/** A relative path with forward slashes on every platform. `from` may be "" for the working directory. */
export const relativePath = (from: string, to: string): string =>
  relative(from, to).replaceAll("\\", "/");
