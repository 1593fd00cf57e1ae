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
const COPIED_BYTES_MAX = process.platform === "win32" ? Infinity : 4 * 2 ** 30;
/** Tools write to these folders of node_modules, so each copy starts without them. */
const PACKAGE_CACHE = /^\.(cache|vite|tmp)/;

export interface TreeEntry {
  readonly path: string;
  /**
   * How the entry gets into the copy. A "folder" is created and a "file" copied. An "installed" file (of a package)
   * becomes a hard link, and a "shared" entry a symbolic link to the original. A "link" is a symbolic link already, and
   * is recreated to point to its target's copy, if there is one.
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

/** @returns the entries to copy, each folder before its content */
export function listTree(top: string): TreeEntry[] {
  // Link to installed packages, except in a workspace: there a linked package would import the original sources.
  const sharesPackages =
    manifestIn(top).workspaces === undefined && !existsSync(join(top, "pnpm-workspace.yaml"));
  const entries: TreeEntry[] = [{ path: top, kind: "folder" }];
  // The loop also visits the entries that it appends.
  for (const { path, kind } of entries) {
    if (kind !== "folder") continue;
    const isInstalled = path.slice(top.length).split(sep).includes(PACKAGES);
    for (const entry of readableEntries(path)) {
      const found = isInstalled ? installedKind(entry, sharesPackages) : ownKind(entry);
      if (found !== null) entries.push({ path: join(path, entry.name), kind: found });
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
function ownKind(entry: Dirent): TreeEntry["kind"] | null {
  // The folder for temporary files may be inside the project.
  if (entry.name === ".git" || /^hearsay-tree-\d+-/.test(entry.name)) return null;
  const path = join(entry.parentPath, entry.name);
  if (entry.isSymbolicLink()) return entry.name === PACKAGES ? "folder" : "link";
  if (entry.isFile()) return "file";
  // Cargo and others mark their build caches: https://bford.info/cachedir/
  return entry.isDirectory() && !existsSync(join(path, "CACHEDIR.TAG")) ? "folder" : "shared";
}

/** The kind of an entry inside node_modules; null if it is left out. */
function installedKind(entry: Dirent, sharesPackages: boolean): TreeEntry["kind"] | null {
  const isDirectlyInNodeModules = basename(entry.parentPath) === PACKAGES;
  if (isDirectlyInNodeModules && PACKAGE_CACHE.test(entry.name)) return null;
  if (entry.isSymbolicLink()) return "link";
  if (entry.isFile()) return isDirectlyInNodeModules ? "file" : "installed";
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
export function copyEntry({ path, kind }: TreeEntry, relocate: (path: string) => string): void {
  const copy = relocate(path);
  try {
    if (kind === "folder") fs.mkdirSync(copy, { recursive: true });
    else if (kind === "link") link(relocate(linkedPath(path)), copy);
    else if (kind === "shared") link(path, copy);
    else if (kind === "file" || !hardLink(path, copy)) {
      fs.copyFileSync(path, copy, fs.constants.COPYFILE_FICLONE);
    }
  } catch (error) {
    const { code = "an error" } = error as NodeJS.ErrnoException;
    // The benchmark could not read such a file either.
    if (code === "ENOENT" || code === "EACCES") return;
    throw new InputError(`cannot copy ${shown(path)} to the temporary folder (${code})`);
  }
}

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
