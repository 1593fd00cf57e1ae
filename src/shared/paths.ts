/** Path tests that never throw. An invalid or inaccessible path counts as missing; the code that reads it reports why. */
import { lstatSync, statSync, type Stats } from "node:fs";
import { delimiter, dirname, join, relative, resolve } from "node:path";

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

/** A folder and all folders above it, the nearest first. A relative path ends at ".". */
export const foldersUpFrom = (folder: string): string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...foldersUpFrom(dirname(folder))];

/** The file of this name in a folder, or in the nearest folder above it. */
export const nearestFile = (folder: string, name: string): string | undefined =>
  foldersUpFrom(folder)
    .map((each) => join(each, name))
    .find(isFile);

/**
 * The path of the first of these programs that is installed.
 * @param searchPath folders in the form of the variable PATH
 */
export function findProgram(
  names: readonly string[],
  searchPath = process.env["PATH"] ?? "",
): string | undefined {
  const folders = searchPath.split(delimiter).filter((folder) => folder !== "");
  return names.flatMap((name) => folders.map((folder) => resolve(folder, name))).find(isFile);
}
