/**
 * Brings the copies of a side up to date. Each side has a "mirror" folder that stands for the root of the file system, so
 * that paths and package lookups outside the project still work. For a project in /home/me/app:
 *
 *     MIRROR/home/me/app      the copy
 *     MIRROR/home/me/other    a symbolic link to /home/me/other
 *     MIRROR/usr              a symbolic link to /usr
 *
 * Nothing in a mirror is overwritten. What is outdated is removed, and then created anew in folders that are known to
 * be real. So no write can pass through a symbolic or hard link that a benchmark has left.
 */
import fs, { type Stats } from "node:fs";
import { basename, dirname, join, parse, relative, sep } from "node:path";
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { isFile } from "../../../shared/paths.js";
import { isIn, namesIn, parentsOf, realPath, remove, statsOf } from "../../project/disk.js";
import { takeInventory } from "./inventory.js";
import { NoRoom, ROOM_ADVICE } from "./left-out.js";
import type { Excess } from "./room.js";
import { Receipts, stampOf } from "./receipts.js";
import { linkTo, type CopiedFile, type Entry, type Folder, type Link } from "./tree.js";

/** The root of a mirror that holds only the listed entries. */
export function rootOf(tops: readonly Entry[]): Folder {
  // On Windows, all drives share one root.
  const root = emptyFolder(sep);
  const paths = new Set(tops.map(({ path }) => path));
  const outer = tops.filter(({ path }) => !parentsOf(path).some((parent) => paths.has(parent)));
  for (const top of outer) {
    let { children } = root;
    for (const path of parentsOf(top.path).slice(1)) {
      if (!children.has(basename(path))) children.set(basename(path), emptyFolder(path));
      ({ children } = children.get(basename(path)) as Folder);
    }
    children.set(basename(top.path), top);
  }
  return root;
}

function emptyFolder(path: string): Folder {
  return { kind: "folder", path, mode: 0o700, children: new Map() };
}

export class Mirror {
  readonly path: string;
  /** The paths of the projects, and of what is copied from outside them. */
  readonly tops: string[];
  readonly #receipts: Receipts;
  readonly #leftOut = new Set<string>();
  readonly #neighbours = new Set<string>();

  /** @param folder holds the mirror and its receipts. It may be left from an earlier run. */
  constructor(folder: string, projects: readonly string[]) {
    this.path = join(folder, "0");
    this.tops = [...projects];
    this.#receipts = new Receipts(join(folder, "receipts"));
  }

  copyOf(path: string): string {
    return join(this.path, path.slice(parse(path).root.length));
  }

  /**
   * Removes all links, and whatever differs from the listing.
   * @param unwanted the paths of entries to remove in any case
   * @returns the files that stay
   */
  prune(root: Folder, unwanted: ReadonlySet<string> = new Set()): Entry[] {
    const intact: Entry[] = [];
    const isIntact = (entry: Entry, copy: string, stats: Stats): boolean => {
      if (entry.kind === "link" || unwanted.has(entry.path)) return false;
      if (entry.kind === "file") {
        const { stamp } = entry;
        return stats.isFile() && stamp !== null && this.#receipts.confirm(stampOf(stats), stamp);
      }
      if (!stats.isDirectory()) return false;
      if ((stats.mode & 0o7777) !== entry.mode) fs.chmodSync(copy, entry.mode);
      const added = fs.readdirSync(copy).filter((name) => !entry.children.has(name));
      // A name that is not valid UTF-8 can only be removed together with its folder.
      if (added.some((name) => name.includes("\ufffd"))) return false;
      for (const name of added) remove(copy + sep + name);
      for (const [name, child] of entry.children) visit(child, copy + sep + name);
      return true;
    };
    const visit = (entry: Entry, copy: string): void => {
      const stats = statsOf(copy);
      if (stats === undefined) return;
      if (!isIntact(entry, copy, stats)) remove(copy);
      else if (entry.kind === "file") intact.push(entry);
    };
    visit(root, this.path);
    return intact;
  }

  /** The entries to create, each folder before its content. What is there stays: it is intact, or belongs to a commit. */
  plan(tops: readonly Entry[], { linked, leftOut }: Excess): Entry[] {
    for (const { path } of tops) if (!this.isCopied(path)) this.tops.push(path);
    for (const { path } of leftOut) this.#leftOut.add(path);
    const sources = new Map([...linked, ...leftOut].map(({ path, source }) => [path, source]));
    const missing: Entry[] = [];
    const visit = (entry: Entry, copy: string, isNew: boolean): void => {
      const { path } = entry;
      const source = sources.get(path);
      // A link to the surroundings gives way to a copy.
      const isReplaced = source !== undefined || this.#neighbours.delete(path);
      if (isReplaced && !isNew) remove(copy);
      if (source !== undefined) return void missing.push({ ...linkTo(path), target: source });
      const stats = isNew ? undefined : statsOf(copy);
      if (stats === undefined) missing.push(entry);
      if (entry.kind !== "folder" || stats?.isDirectory() === false) return;
      for (const [name, child] of entry.children)
        visit(child, copy + sep + name, stats === undefined);
    };
    visit(rootOf(tops), this.path, false);
    return missing;
  }

  /**
   * Fills these folders, their parents and those of the copies with links to the originals.
   * @param isNeeded whether to copy a file that cannot be linked
   */
  surround(folders: readonly string[], isNeeded: (file: string) => boolean): void {
    const lines = folders.flatMap((folder) => [...parentsOf(folder), folder]);
    const around = new Set([...lines, ...this.tops.flatMap(parentsOf)]);
    for (const folder of around) {
      if (this.isCopied(folder)) continue;
      const copy = this.copyOf(folder);
      // A build may have left a link on the way.
      if (realPath(copy) !== copy) continue;
      fs.mkdirSync(copy, { recursive: true });
      for (const name of namesIn(folder)) {
        const path = join(folder, name);
        if (name === ".git" || around.has(path) || statsOf(join(copy, name))) continue;
        this.#neighbours.add(path);
        // A link among the neighbours may lead back into the project.
        const target = statsOf(path)?.isSymbolicLink() ? realPath(path) : path;
        this.create({ kind: "link", path, target }, isNeeded);
      }
    }
  }

  /** @throws InputError if the entry cannot be created */
  create(entry: Entry, isNeeded = (_file: string): boolean => true): void {
    const copy = this.copyOf(entry.path);
    try {
      if (entry.kind === "folder") {
        fs.mkdirSync(copy);
        fs.chmodSync(copy, entry.mode);
      } else if (entry.kind === "link")
        link(this.#targetOf(entry), copy, () => isNeeded(entry.path));
      else this.#copyFile(entry, copy);
    } catch (error) {
      const { code = "an error" } = error as NodeJS.ErrnoException;
      // The benchmark could not read such a file either.
      if (entry.kind === "file" && (code === "ENOENT" || code === "EACCES")) return;
      const failure = `cannot copy ${shown(entry.path)} to the temporary folder (${code})`;
      if (/ENOSPC|EFBIG|EDQUOT/.test(code)) throw new NoRoom(`${failure}: ${ROOM_ADVICE}`);
      throw new InputError(failure);
    }
  }

  /** As `Side.checkpoint`. */
  checkpoint(): () => boolean {
    const topCount = this.tops.length;
    const restore = takeInventory(this.path);
    return () => {
      this.tops.length = topCount;
      this.#neighbours.clear();
      return restore();
    };
  }

  saveReceipts(): void {
    this.#receipts.save();
  }

  isCopied(path: string): boolean {
    return this.tops.some((top) => isIn(top, path));
  }

  #copyFile(file: CopiedFile, copy: string): void {
    fs.copyFileSync(
      file.source ?? file.path,
      copy,
      fs.constants.COPYFILE_FICLONE | fs.constants.COPYFILE_EXCL,
    );
    // A tool such as `make` must see the same order of files in every run.
    fs.utimesSync(copy, new Date(), file.mtimeMs / 1000);
    if (file.stamp !== null) this.#receipts.add(stampOf(fs.lstatSync(copy)), file.stamp);
  }

  /** A link of the project leads to the copy of its target, if the target is copied or contains something that is. */
  #targetOf({ path, target, isRelative }: Link): string {
    if (this.#leftOut.has(path)) return basename(path);
    const isMirrored = (top: string): boolean => isIn(top, target) || isIn(target, top);
    if (target === path || !this.tops.some(isMirrored)) return target;
    // A junction of Windows is always absolute.
    if (isRelative !== true || process.platform === "win32") return this.copyOf(target);
    return relative(dirname(path), target) || ".";
  }
}

/** An ordinary user of Windows may link folders, but no files. */
function link(target: string, path: string, isNeeded: () => boolean): void {
  if (!isFile(target)) return fs.symlinkSync(target, path, "junction");
  try {
    fs.symlinkSync(target, path, "file");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EPERM") throw error;
    if (isNeeded()) fs.copyFileSync(target, path, fs.constants.COPYFILE_EXCL);
  }
}
