/**
 * Warns of originals that change during a run. A program can reach them by an absolute path, or by one that leaves the
 * project. The user may just as well have saved the file, so this is no failure.
 */
import { fstatSync } from "node:fs";
import { basename, join } from "node:path";
import { PACKAGES } from "../../project/manifests.js";
import { isIn, namesIn, statsOf } from "../../project/disk.js";
import { labelsOf, warn } from "./notices.js";
import { isProject, isSystemFolder } from "./projects.js";
import { COPIED_ENTRIES_MAX, FOLDER_OF_COPIES, isPackageCache } from "./tree.js";

/** A project may lie beside any amount of unrelated files. Those in the fewest subfolders come first. */
const NEIGHBOURS_MAX = 10_000;
/** Editors make hidden files, a log may receive the output of this very command, and hearsay writes its record. */
const EXPECTED_NEW_FILE = /^\.|\.log$|-[0-9a-f]{8}\.jsonl$/;

export class Edits {
  readonly #files = new Map<string, { readonly size: number; readonly mtimeMs: number }>();
  readonly #folders = new Map<string, ReadonlySet<string>>();
  /** The inodes of the files that this command prints to. */
  readonly #outputs = [1, 2].map((descriptor) => fstatSync(descriptor).ino);

  /** The files and folders that belong to the project. */
  readonly #own = new Set<string>();

  /** Starts to watch a file or folder of the project. */
  add(top: string, isSkipped = (_path: string) => false): void {
    this.#own.add(top);
    this.#watch(top, isSkipped, COPIED_ENTRIES_MAX);
  }

  /** Starts to watch data elsewhere that a script names. */
  addNamed(path: string): void {
    this.#own.add(path);
    this.addNeighbours(path);
  }

  #watch(top: string, isSkipped: (path: string) => boolean, entriesMax: number): void {
    const paths = [top];
    const skipsSubfolders = isSystemFolder(top);
    // The loop also visits the paths that it adds.
    for (const path of paths) {
      if (this.#files.has(path) || this.#folders.has(path)) continue;
      const stats = statsOf(path);
      if (stats?.isFile() && !this.#outputs.includes(stats.ino))
        this.#files.set(path, { size: stats.size, mtimeMs: stats.mtimeMs });
      if (!stats?.isDirectory() || (path !== top && skipsSubfolders)) continue;
      const names = namesIn(path);
      this.#folders.set(path, new Set(names));
      for (const name of names) {
        const child = join(path, name);
        if (paths.length < entriesMax && !isScratch(child) && !isSkipped(child)) paths.push(child);
      }
    }
  }

  /** Starts to watch a folder around a project, without hidden files, packages and other projects. */
  addNeighbours(folder: string): void {
    const isSkipped = (path: string): boolean =>
      basename(path).startsWith(".") || basename(path) === PACKAGES || isProject(path);
    this.#watch(folder, isSkipped, NEIGHBOURS_MAX);
  }

  changed(): { own: string[]; beside: string[] } {
    const { own = [], beside = [] } = Object.groupBy(
      [...this.#changedFiles(), ...this.#addedFiles()],
      (path) => (this.#own.values().some((top) => isIn(top, path)) ? "own" : "beside"),
    );
    return { own, beside };
  }

  #changedFiles(): string[] {
    return [...this.#files].flatMap(([path, { size, mtimeMs }]) => {
      const stats = statsOf(path);
      if (stats === undefined) return path;
      // An empty file or a log is likely to receive the output of this very command.
      if (size === 0 || path.endsWith(".log")) return stats.size < size ? path : [];
      return stats.size !== size || stats.mtimeMs !== mtimeMs ? path : [];
    });
  }

  /** A new file can change old data, as SQLite's write-ahead log does. Folders do not count: `--profile` makes them. */
  #addedFiles(): string[] {
    return [...this.#folders].flatMap(([folder, names]) =>
      namesIn(folder)
        .filter((name) => !names.has(name) && !EXPECTED_NEW_FILE.test(name))
        .map((name) => join(folder, name))
        .filter((added) => statsOf(added)?.isFile()),
    );
  }
}

export function warnOfOriginals(paths: readonly string[]): void {
  if (paths.length === 0) return;
  warn(
    `your original files changed during the run: ${labelsOf(paths)}. Unless you changed them, the benchmark or its build has written to them, by an absolute path or one that leaves the project`,
  );
}

/** Any program may have written there, so this blames none. */
export function warnOfNeighbours(paths: readonly string[]): void {
  if (paths.length > 0) warn(`files beside the project changed during the run: ${labelsOf(paths)}`);
}

function isScratch(path: string): boolean {
  const name = basename(path);
  return isPackageCache(path) || name === ".git" || FOLDER_OF_COPIES.test(name);
}
