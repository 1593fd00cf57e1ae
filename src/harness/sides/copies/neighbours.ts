/**
 * Finds the data that benchmark files name by a path such as "../fixtures/a.db", so that it is copied even if it lies
 * beside the project. A path that this misses stays linked, guarded and watched.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, resolve, sep } from "node:path";
import { isFolder } from "../../../shared/paths.js";
import { importedFiles } from "../../project/imports.js";
import { PACKAGES } from "../../project/manifests.js";
import { realPath } from "../../project/disk.js";
import { isProject } from "./projects.js";

/** A string that begins with "../", except in an import. */
const UPWARD_PATH = /(?<!\b(?:from|import|require)[\s(]*)["'`](\.\.\/[^"'`\n]+)/g;

export interface Neighbours {
  /** Real paths of files and folders. */
  readonly data: readonly string[];
  /** The folders that hold them, or in which they would be created. */
  readonly folders: readonly string[];
}

export function namedNeighbours(cwd: string, files: readonly string[]): Neighbours {
  const paths = files.flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(UPWARD_PATH)].flatMap(([, text]) => {
      const readings = [dirname(file), cwd].map((folder) => resolve(folder, text!));
      return readings.find(existsSync) ?? readings;
    }),
  );
  const outsidePackages = paths.filter((path) => !path.split(sep).includes(PACKAGES));
  const data = outsidePackages.map(realPath).filter((path) => !isProject(path));
  return {
    data: data.flatMap(withLog).filter(existsSync),
    folders: outsidePackages.map(dirname).filter(isFolder).map(realPath),
  };
}

/** Node and TypeScript look for these in the folders above a module. */
const LOOKED_UP = /^(package|[jt]sconfig(\..+)?)\.json$/;

/** Makes a test of whether loading these benchmark files needs a file. It reads their imports only if it is used. */
export function neededToLoad(benches: readonly string[]): (file: string) => boolean {
  let modules: Set<string> | undefined;
  return (file) => {
    if (modules === undefined) {
      modules = new Set(benches);
      // The loop also visits the files that it adds.
      for (const each of modules)
        for (const imported of importedFiles(each, "possible")) modules.add(imported);
    }
    return LOOKED_UP.test(basename(file)) || modules.has(file);
  };
}

/** SQLite keeps its latest rows in further files, and refuses links to them. */
export const withLog = (path: string): string[] =>
  ["", "-wal", "-shm", "-journal"].map((ending) => path + ending);
