/** Gives files relative names, so that they match between the folders of base and head. */
import { existsSync, realpathSync } from "node:fs";
import { isAbsolute, join, relative, resolve, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { foldersUpFrom } from "../../shared/paths.js";

/** The start of every path in a side (see sides/copies/mirror.ts). */
const MIRROR = /^.*[\\/]hearsay-copies-\d+[\\/]run-[\w-]+[\\/]0(?=[\\/])/;
/** The temporary folder of one process (see tasks/processes/confinement.ts). */
const OWN_FOLDER = /hearsay-own-\w{6}/g;

export class SideFolder {
  /** The top folder of the repository. */
  readonly top: string;
  /** `top`, with and without resolved symbolic links. */
  readonly #tops: readonly string[];

  /** @param root a side's folder, which may be one part of a workspace */
  constructor(root: string, top = topOf(root) ?? resolve(root)) {
    this.top = top;
    this.#tops = [realpathSync(this.top), this.top];
  }

  /**
   * @returns the path relative to the repository, or from "node_modules/" on. Null for any other file, since base and
   * head share those.
   */
  nameOf(file: string): string | null {
    for (const top of this.#tops) {
      const place = below(top, file);
      if (place !== null) return place.replaceAll(sep, "/");
    }
    return /(?<=\/)node_modules\/.*/.exec(resolve(file).replaceAll(sep, "/"))?.[0] ?? null;
  }

  /** Removes this side's path from a text. */
  neutral(text: string): string {
    // Data and scripts behind a link lie in the mirror, but outside the repository.
    const folders = [...this.#tops, ...(MIRROR.exec(this.top) ?? [])];
    const paths = folders.flatMap((top) => [pathToFileURL(top).pathname, top]);
    return paths.reduce((rest, path) => rest.replaceAll(path, ""), text.replace(OWN_FOLDER, ""));
  }
}

/** @returns null if the URL is not a file */
export function fileOf(url: string): string | null {
  if (url.startsWith("file:")) return fileURLToPath(url);
  return isAbsolute(url) ? url : null;
}

/** The nearest folder at or above this one that has a `.git`, or null if there is none. */
export function topOf(start: string): string | null {
  return foldersUpFrom(resolve(start)).find((folder) => existsSync(join(folder, ".git"))) ?? null;
}

/** The path from `folder` to `path`, or null if `path` lies outside the folder. */
export function below(folder: string, path: string): string | null {
  const place = relative(folder, path);
  return place.split(sep)[0] === ".." || isAbsolute(place) ? null : place;
}
