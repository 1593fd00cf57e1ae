/** Copies a user's project as it is on disk, including ignored files such as builds and data. */
import fs, { existsSync, realpathSync, type Dirent } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, dirname, join, sep } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isFile } from "../../shared/paths.js";
import { manifestIn, PACKAGES } from "../commits/manifests.js";
import { linkedPath } from "../commits/packages.js";
import { topOf } from "../count/folder.js";

/** Size limit per copy, so as not to fill the disk. Excess files are symlinked, which requires a privilege on Windows. */
export const COPIED_BYTES_MAX = process.platform === "win32" ? Infinity : 4 * 2 ** 30;
/** The name of the temporary folder that holds hearsay's copies. The number is a process id. */
const FOLDER_OF_COPIES = /^hearsay-tree-\d+-/;
/** Tools write to these folders of node_modules, so each copy starts without them. */
const PACKAGE_CACHE = /^\.(cache|vite|tmp)/;

export interface TreeEntry {
  readonly path: string;
  /**
   * How the entry gets into the copy:
   * - "folder": it is created empty, and its content has entries of its own.
   * - "file": it is copied.
   * - "installed": a file of an installed package. It is hard-linked, or copied if that fails.
   * - "link": a symbolic link. It is recreated, and points to the copy of its target if there is one.
   * - "shared": it is not copied. The copy gets a symbolic link to the original.
   */
  readonly kind: "folder" | "file" | "installed" | "link" | "shared";
}

/** The repository that contains a folder, or else its outermost package, or else the folder itself. */
export function projectTop(folder: string): string {
  // The home and temporary folders are never a project, even with a dotfiles repository or a stray package.json.
  const boundaries = [homedir(), tmpdir()].filter(existsSync).map((path) => realpathSync(path));
  const repository = topOf(folder);
  let top = folder;
  for (let at = folder; at !== dirname(at) && !boundaries.includes(at); at = dirname(at)) {
    if (at === repository) return at;
    if (existsSync(join(at, "package.json"))) top = at;
  }
  return top;
}

/**
 * @param bulk files and folders that are "shared" instead of copied
 * @returns the entries to copy, each folder before its content
 */
export function listTree(top: string, bulk: ReadonlySet<string> = new Set()): TreeEntry[] {
  // Each installed package is normally "shared" as a whole. In a workspace, a shared package would import the
  // original sources of the other workspace packages, so there its folders are recreated.
  const sharesPackages =
    manifestIn(top).workspaces === undefined && !existsSync(join(top, "pnpm-workspace.yaml"));
  const entries: TreeEntry[] = [{ path: top, kind: "folder" }];
  // The loop also visits the entries that it appends.
  for (const { path, kind } of entries) {
    if (kind !== "folder") continue;
    const isInNodeModules = path.slice(top.length).split(sep).includes(PACKAGES);
    for (const child of readableEntries(path)) {
      const childKind = isInNodeModules
        ? kindInNodeModules(child, sharesPackages)
        : kindInProject(child);
      if (childKind === null) continue;
      const childPath = join(path, child.name);
      entries.push({ path: childPath, kind: bulk.has(childPath) ? "shared" : childKind });
    }
  }
  return entries;
}

/** The largest files, which must be linked instead of copied so that the rest fits into `bytesMax`. */
export function oversizedFiles(
  entries: readonly TreeEntry[],
  bytesMax = COPIED_BYTES_MAX,
): Set<string> {
  const files = entries
    .filter(({ kind }) => kind === "file")
    .map(({ path }) => ({ path, bytes: fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0 }))
    .sort((a, b) => a.bytes - b.bytes);
  const oversized = new Set<string>();
  let totalBytes = 0;
  for (const { path, bytes } of files) {
    totalBytes += bytes;
    if (totalBytes > bytesMax) oversized.add(path);
  }
  return oversized;
}

/** The kind of an entry outside node_modules; null if it is left out. */
export function kindInProject(entry: Dirent): TreeEntry["kind"] | null {
  // The copies themselves are inside the project if the system's temporary folder is.
  if (entry.name === ".git" || FOLDER_OF_COPIES.test(entry.name)) return null;
  // A node_modules that is a symbolic link is treated like a real one, so that the copy gets its own.
  if (entry.isSymbolicLink()) return entry.name === PACKAGES ? "folder" : "link";
  if (entry.isFile()) return "file";
  if (!entry.isDirectory()) return "shared";
  return isBuildCache(join(entry.parentPath, entry.name)) ? "shared" : "folder";
}

/** Cargo and others mark their build caches: https://bford.info/cachedir/ */
export function isBuildCache(folder: string): boolean {
  return existsSync(join(folder, "CACHEDIR.TAG"));
}

/** The kind of an entry inside node_modules; null if it is left out. */
function kindInNodeModules(entry: Dirent, sharesPackages: boolean): TreeEntry["kind"] | null {
  const isDirectlyInNodeModules = basename(entry.parentPath) === PACKAGES;
  if (isDirectlyInNodeModules && PACKAGE_CACHE.test(entry.name)) return null;
  if (entry.isSymbolicLink()) return "link";
  if (entry.isFile()) return isDirectlyInNodeModules ? "file" : "installed";
  // A scope folder, such as @types, is not a package itself but contains packages.
  const isScope = entry.name.startsWith("@");
  return entry.isDirectory() && (isScope || !sharesPackages) ? "folder" : "shared";
}

/** A folder that cannot be listed counts as empty, since the benchmark cannot list it either. */
export function readableEntries(folder: string): Dirent[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** @param relocate returns the copy's path for a path in a copied project, and any other path unchanged */
export function copyEntry(
  { path, kind }: TreeEntry,
  relocate: (path: string) => string,
  copy = relocate(path),
): void {
  try {
    if (kind === "folder") fs.mkdirSync(copy, { recursive: true });
    else if (kind === "link") link(relocate(linkedPath(path)), copy);
    else if (kind === "shared") link(path, copy);
    else {
      const isHardLinked = kind === "installed" && hardLink(path, copy);
      if (!isHardLinked) fs.copyFileSync(path, copy, fs.constants.COPYFILE_FICLONE);
    }
  } catch (error) {
    const { code = "an error" } = error as NodeJS.ErrnoException;
    // The benchmark could not read such a file either.
    if (code === "ENOENT" || code === "EACCES") return;
    const remedy = /ENOSPC|EFBIG|EDQUOT/.test(code) ? ": set TMPDIR to one with more room" : "";
    throw new InputError(`cannot copy ${shown(path)} to the temporary folder (${code})${remedy}`);
  }
}

/** Creates a symbolic link at `path` that points to `target`. */
export function link(target: string, path: string): void {
  // Windows requires a privilege for symbolic links to files.
  if (process.platform === "win32" && isFile(target)) hardLink(target, path);
  else fs.symlinkSync(target, path, "junction");
}

/** @returns false if the file system refuses, as it does across devices */
function hardLink(file: string, path: string): boolean {
  try {
    fs.linkSync(file, path);
    return true;
  } catch {
    return false;
  }
}
