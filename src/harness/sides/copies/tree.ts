/**
 * Lists what a working copy must contain: the user's projects as they are on disk, including ignored files such as
 * builds and data, and whatever their symbolic links lead to. It only reads.
 */
import fs, { existsSync, type Stats } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { manifestIn, PACKAGES } from "../../project/manifests.js";
import { below } from "../../project/folder.js";
import { isIn, namesIn, realPath, statsOf } from "../../project/disk.js";
import { systemFolders } from "./projects.js";
import { stampOf, type Stamp } from "./receipts.js";

/** hearsay's own copies. They are inside the project if the system's temporary folder is. */
export const FOLDER_OF_COPIES = /^hearsay-(tree-\d+-|copies-\d+$)/;
/** Tools write to these folders of node_modules, so each copy starts without them. */
const PACKAGE_CACHE = /^\.(cache|vite|tmp)/;
/** A folder outside the projects is not listed if it has more entries, since even empty files would fill a copy. */
export const COPIED_ENTRIES_MAX = 2 ** 20;
const KERNEL_FOLDERS = ["/dev", "/proc", "/sys"];
/** The first bytes of a script, and of an ELF or Mach-O file, in hexadecimal. */
const PROGRAM_START = /^(2321|7f454c46|c[ef]faedfe|cafebabe)/;

/** In each kind of entry, `path` is that of the original, unless it has a `source` elsewhere. */
export type Entry = Folder | CopiedFile | Link;

export interface Folder {
  readonly kind: "folder";
  readonly path: string;
  readonly source?: string;
  readonly mode: number;
  readonly children: Map<string, Entry>;
}

export interface CopiedFile {
  readonly kind: "file";
  readonly path: string;
  readonly source?: string;
  readonly bytes: number;
  readonly mtimeMs: number;
  /** Changes whenever the file does. Null if the file is so new that its next change could leave the same times. */
  readonly stamp: Stamp | null;
}

export interface Link {
  readonly kind: "link";
  readonly path: string;
  /** An absolute path. If it equals `path`, the link stands in for an entry that is not copied. */
  readonly target: string;
  /** Whether the user's link holds a relative path. A copy or an archive of its folder depends on that. */
  readonly isRelative?: boolean;
}

export interface Listing {
  /**
   * The projects, and the targets of their links that lie outside them. None contains another. A link among them stands
   * in for a folder that is too large to list.
   */
  readonly tops: readonly Entry[];
  /** The installed packages that stay linked. */
  readonly packages: readonly Link[];
  /** Programs outside the projects that links lead to. They stay in place, because they look for files beside them. */
  readonly programs: readonly string[];
}

/** An entry that is not copied. */
export const linkTo = (path: string): Link => ({ kind: "link", path, target: path });

export const isPackageCache = (path: string): boolean =>
  PACKAGE_CACHE.test(basename(path)) && basename(dirname(path)) === PACKAGES;

export const isStandIn = (entry: Entry): boolean =>
  entry.kind === "link" && entry.target === entry.path;

/**
 * @param projects real paths, none inside another
 * @param named further data, which is treated like the target of a link
 */
export function listProjects(
  projects: readonly string[],
  named: readonly string[] = [],
  entriesMax?: number,
): Listing {
  const lister = new Lister(projects);
  for (const path of named) lister.targets.add(path);
  const tops = projects.flatMap((project) => lister.list(project) ?? []);
  return lister.complete(tops, entriesMax);
}

/** The mode alone does not tell: on drives of Windows and on many network shares, all files are executable. */
export function isProgram(file: string): boolean {
  const stats = statsOf(file);
  if (!stats?.isFile() || (stats.mode & 0o111) === 0) return false;
  try {
    const start = Buffer.alloc(4);
    const handle = fs.openSync(file, "r");
    fs.readSync(handle, start);
    fs.closeSync(handle);
    return PROGRAM_START.test(start.toString("hex"));
  } catch {
    // What cannot be read cannot be copied.
    return true;
  }
}

/** Stops as soon as the count is above `limit`. */
function countEntries(top: string, limit: number): number {
  let count = 0;
  const folders = [top];
  while (folders.length > 0 && count <= limit) {
    const folder = folders.pop()!;
    try {
      for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
        count++;
        if (entry.isDirectory()) folders.push(join(folder, entry.name));
      }
    } catch {
      // It is a file, or cannot be listed.
    }
  }
  return count;
}

export class Lister {
  /** Where the symbolic links outside node_modules lead. */
  readonly targets = new Set<string>();
  readonly #packages: Link[] = [];
  readonly #projects: readonly string[];
  readonly #startedAt = Date.now();
  #isWorkspace = false;

  constructor(projects: readonly string[]) {
    this.#projects = projects;
  }

  /** Adds to the listed entries what their links lead to. */
  complete(listed: readonly Entry[], entriesMax = COPIED_ENTRIES_MAX): Listing {
    const programs: string[] = [];
    const enclosed = [...this.#projects, ...systemFolders()];
    let tops = listed;
    // The loop also visits the targets that it adds.
    for (const target of this.targets) {
      const stats = statsOf(target);
      if (stats === undefined || this.#isInProject(target)) continue;
      if (tops.some(({ path }) => isIn(path, target))) continue;
      // A link to the project's parent, or to the home folder, is like `..`: it names no data of the project.
      if (enclosed.some((folder) => isIn(target, folder))) continue;
      if (KERNEL_FOLDERS.some((folder) => isIn(folder, target)) && !isIn("/dev/shm", target))
        continue;
      if (isProgram(target)) programs.push(target);
      else if (stats.isFile() || stats.isDirectory()) {
        const isTooLarge = countEntries(target, entriesMax) > entriesMax;
        const top = isTooLarge ? linkTo(target) : this.list(target);
        if (top !== null) tops = [...tops.filter(({ path }) => !isIn(target, path)), top];
      }
    }
    return { tops, packages: this.#packages, programs };
  }

  /** @param followsLink lists a link as if its target were in its place */
  list(top: string, followsLink = false): Entry | null {
    this.#isWorkspace =
      manifestIn(top).workspaces !== undefined || existsSync(join(top, "pnpm-workspace.yaml"));
    return this.#listOwn(top, basename(top), statsOf(followsLink ? realPath(top) : top));
  }

  /** An entry outside node_modules; null if it is left out. */
  #listOwn(path: string, name: string, stats = statsOf(path)): Entry | null {
    if (stats === undefined) return null;
    // A project's copy gets a .git of its own. One that is no folder would lead git to the original.
    if (name === ".git" && (!stats.isDirectory() || this.#projects.includes(dirname(path))))
      return null;
    if (stats.isFile()) return this.#file(path, stats);
    if (stats.isSymbolicLink()) {
      const target = targetOf(path);
      // A node_modules that leads elsewhere is treated like a real one, so that the copy gets its own.
      if (name === PACKAGES && !this.#isInProject(target)) return this.listPackages(path, stats);
      this.targets.add(target);
      return { kind: "link", path, target, isRelative: !isAbsolute(fs.readlinkSync(path)) };
    }
    if (FOLDER_OF_COPIES.test(name)) return null;
    if (!stats.isDirectory() || KERNEL_FOLDERS.includes(path)) return linkTo(path);
    if (name === PACKAGES) return this.listPackages(path, stats);
    return folderOf(path, stats, (child, childName) => this.#listOwn(child, childName));
  }

  /**
   * Each installed package normally stays linked as a whole. Such a package runs in the original, and would import the
   * original of a package that belongs to the project. So where those exist, the installed packages are copied too.
   */
  listPackages(
    folder: string,
    folderStats: Stats,
    isCopied = this.#isWorkspace || this.#hasOwnPackage(folder),
  ): Folder {
    const list = (path: string, name: string): Entry | null => {
      const stats = statsOf(path);
      if (stats === undefined || isPackageCache(path)) return null;
      if (stats.isFile()) return this.#file(path, stats);
      // A scope folder, such as @types, is not a package itself but contains packages.
      if (stats.isDirectory() && (isCopied || name.startsWith("@")))
        return folderOf(path, stats, list);
      const target = stats.isSymbolicLink() ? targetOf(path) : path;
      const link: Link = { kind: "link", path, target };
      if (target === path || !this.#isInProject(target)) this.#packages.push(link);
      return link;
    };
    return folderOf(folder, folderStats, list);
  }

  /** Whether a node_modules links to a project's own sources, as it does for a `file:` dependency. */
  #hasOwnPackage(folder: string): boolean {
    return namesIn(folder).some((name) => {
      const path = join(folder, name);
      const stats = statsOf(path);
      if (stats?.isDirectory() === true) return name.startsWith("@") && this.#hasOwnPackage(path);
      const target = stats?.isSymbolicLink() === true ? targetOf(path) : path;
      return this.#projects.some(
        (top) => below(top, target)?.split(sep).includes(PACKAGES) === false,
      );
    });
  }

  #isInProject(path: string): boolean {
    return this.#projects.some((project) => isIn(project, path));
  }

  #file(path: string, stats: Stats): CopiedFile {
    // File times advance in ticks: of a few milliseconds, or of up to two seconds where they have no fraction.
    const tickMs = stats.ctimeMs % 1000 === 0 ? 2000 : 20;
    const stamp = stats.ctimeMs > this.#startedAt - tickMs ? null : stampOf(stats);
    return { kind: "file", path, bytes: stats.size, mtimeMs: stats.mtimeMs, stamp };
  }
}

function folderOf(
  path: string,
  stats: Stats,
  list: (path: string, name: string) => Entry | null,
): Folder {
  const children = new Map<string, Entry>();
  const prefix = join(path, sep);
  for (const name of namesIn(path)) {
    const child = list(prefix + name, name);
    if (child !== null) children.set(name, child);
  }
  // hearsay must be able to fill and to empty its copy of a read-only folder.
  return { kind: "folder", path, mode: (stats.mode & 0o777) | 0o700, children };
}

/** The end of a chain of symbolic links, or the next step of a broken one. */
function targetOf(link: string): string {
  return realPath(existsSync(link) ? link : resolve(dirname(link), fs.readlinkSync(link)));
}
