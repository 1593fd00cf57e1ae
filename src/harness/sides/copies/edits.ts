/**
 * Warns of originals that change during a run. A program can reach them by an absolute path, or by one that leaves the
 * project. The user may just as well have saved the file, so this is no failure.
 */
import { fstatSync } from "node:fs";
import { basename, join } from "node:path";
import { namesIn, statsOf } from "../../project/disk.js";
import { labelsOf, warn } from "./notices.js";
import { isSystemFolder } from "./projects.js";
import { COPIED_ENTRIES_MAX, FOLDER_OF_COPIES, isPackageCache } from "./tree.js";

/** Editors make hidden files, a log may receive the output of this very command, and hearsay writes its record. */
const EXPECTED_NEW_FILE = /^\.|\.log$|-[0-9a-f]{8}\.jsonl$/;

export class Edits {
  readonly #files = new Map<string, { readonly size: number; readonly mtimeMs: number }>();
  readonly #folders = new Map<string, ReadonlySet<string>>();
  /** The inodes of the files that this command prints to. */
  readonly #outputs = [1, 2].map((descriptor) => fstatSync(descriptor).ino);

  /** Starts to watch a file or folder of the project. */
  add(top: string, isSkipped: (path: string) => boolean): void {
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
        if (paths.length < COPIED_ENTRIES_MAX && !isScratch(child) && !isSkipped(child))
          paths.push(child);
      }
    }
  }

  changed(): string[] {
    return [...this.#changedFiles(), ...this.#addedFiles()];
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

function isScratch(path: string): boolean {
  const name = basename(path);
  return isPackageCache(path) || name === ".git" || FOLDER_OF_COPIES.test(name);
}
