/**
 * Replaces a working copy's links to bulk (see bulk.ts) with copies, before the benchmark's process writes through
 * them. A linked folder becomes a real one with a link for each entry, so only the file that is written gets copied.
 * Other processes, threads and native code write unseen, so all bulk is copied before the first of them starts.
 */
import childProcess from "node:child_process";
import fs from "node:fs";
import { registerHooks } from "node:module";
import { basename, dirname, join, resolve, sep } from "node:path";
import { pathToFileURL } from "node:url";
import threads from "node:worker_threads";
import { PACKAGES } from "../commits/manifests.js";
import { below, fileOf } from "../count/folder.js";
import { inspection } from "../processes/inspection.js";
import { asOwnWork, intercept, ownWork } from "./intercept.js";
import type { CopiedTree } from "./origins.js";
import {
  COPIED_BYTES_MAX,
  copyEntry,
  isBuildCache,
  kindInProject,
  listTree,
  oversizedFiles,
  readableEntries,
} from "./tree.js";

/** As in Linux, a longer chain of symbolic links counts as a loop. */
const LINKS_MAX = 40;
/** A task may create a folder in every call. */
const REMEMBERED_FOLDERS_MAX = 10_000;
/** Built-in modules that open files without node:fs. */
const NATIVE_WRITERS = ["node:sqlite", "node:wasi"];
/** Vite's own compilers, which run as a process, a thread or an add-on. They return their output, and write no file. */
const VITE_COMPILER =
  /[\\/]node_modules[\\/](@?esbuild|@?rolldown|@rollup|lightningcss[\w-]*|fsevents)[\\/]/;
/** These node:fs functions leave the target of a link as it is, unless the path ends with a slash. */
const SPARES_TARGET = /^(mkdir|mkdtemp|rm|unlink)$/;

/** Runs work that neither the write guard nor the log of a benchmark's reads may see. */
const unobserved = <T>(work: () => T): T => asOwnWork(() => inspection.unnoted(work));

/** Copies the bulk of these copies now, for a process that runs in them without `copyOnWrite`. */
export function copyAllBulk(trees: readonly CopiedTree[]): void {
  const links = new BulkLinks(trees);
  for (const { copy, hasBulk } of trees) if (hasBulk) unobserved(() => links.copyBelow(copy));
}

/** @returns what must run before a node:fs function writes to the paths at these positions of its arguments */
export function copyOnWrite(
  trees: readonly CopiedTree[],
  isViteServer: boolean,
): (call: string, args: readonly unknown[], positions: readonly number[]) => void {
  const links = new BulkLinks(trees);
  let isAllCopied = false;
  const copyAll = (): void => {
    if (isAllCopied || ownWork.isRunning) return;
    copyAllBulk(trees);
    isAllCopied = true;
  };
  const beforeStart = (file: unknown): void => {
    if (!isViteServer || !VITE_COMPILER.test(String(file))) copyAll();
  };
  intercept(childProcess.ChildProcess.prototype, "spawn", ([options]) =>
    beforeStart((options as { file?: string }).file),
  );
  for (const name of ["spawnSync", "execSync", "execFileSync"])
    intercept(childProcess, name, copyAll);
  intercept(threads, "Worker", ([file]) => beforeStart(file));
  intercept(process, "dlopen", ([, file]) => beforeStart(file));
  const beforeModule = (name: unknown): void => {
    if (NATIVE_WRITERS.includes(String(name))) copyAll();
  };
  intercept(process, "getBuiltinModule", ([name]) => beforeModule(name));
  registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      beforeModule(found.url);
      // Node resolves links, so a module in linked bulk would run in the original, and import its neighbours from there.
      const copy = unobserved(() =>
        links.copyOf(fileOf(found.url), fileOf(context.parentURL ?? "")),
      );
      if (copy === undefined) return found;
      return { ...found, url: pathToFileURL(copy).href + new URL(found.url).search };
    },
  });
  intercept(process, "chdir", ([folder]) => links.enter(String(folder)));
  hideLinksInListings(links);
  return (call, args, positions) => {
    if (ownWork.isRunning) return;
    // A hard link would share its source's content, and `cp` would copy a link as a link.
    for (const position of call === "link" || call === "cp" ? [0, 1] : positions) {
      const target = args[position];
      // A descriptor was handled when it was opened.
      if (typeof target !== "string" && !Buffer.isBuffer(target) && !(target instanceof URL))
        return;
      const path = target instanceof URL ? (fileOf(target.href) ?? "") : String(target);
      if (call === "cp") unobserved(() => links.copyBelow(resolve(path)));
      else links.beforeWrite(path, !SPARES_TARGET.test(call) || /[\\/]\.?$/.test(path));
    }
  };
}

/** A program that lists a folder and keeps the entries with `isFile()` must not lose the large ones. */
function hideLinksInListings(links: BulkLinks): void {
  const entries = fs.Dirent.prototype;
  const isLink = Reflect.get(entries, "isSymbolicLink");
  for (const name of ["isFile", "isDirectory", "isSymbolicLink"] as const) {
    const answer = Reflect.get(entries, name);
    entries[name] = function (this: fs.Dirent): boolean {
      if (ownWork.isRunning || !isLink.call(this)) return answer.call(this);
      const path = resolve(String(this.parentPath), String(this.name));
      return unobserved(() => links.bulkAt(path)?.stats[name]()) ?? answer.call(this);
    };
  }
}

/** The links to bulk in one side's copies. It reads them from the disk, because earlier processes have replaced some. */
class BulkLinks {
  readonly #trees: readonly CopiedTree[];
  /** The names of the links in each folder that was written to, so that a timed write costs only a lookup. */
  readonly #linksByFolder = new Map<string, Set<string>>();

  constructor(trees: readonly CopiedTree[]) {
    this.#trees = trees;
  }

  /** @param changesTarget whether the write also passes through a link at the end of the path */
  beforeWrite(path: string, changesTarget: boolean): void {
    const folder = dirname(path);
    let names = this.#linksByFolder.get(folder);
    if (names === undefined) {
      if (this.#linksByFolder.size >= REMEMBERED_FOLDERS_MAX) this.#linksByFolder.clear();
      names = unobserved(() => this.#linksIn(this.#copyPath(resolve(folder))));
      this.#linksByFolder.set(folder, names);
    }
    if (!changesTarget || !names.has(basename(path))) return;
    unobserved(() => this.#copyPath(resolve(path)));
    names.delete(basename(path));
  }

  /** Prepares a change of the working directory, after which relative paths mean other folders. */
  enter(folder: string): void {
    unobserved(() => this.#copyPath(resolve(folder)));
    this.#linksByFolder.clear();
  }

  /** Copies the bulk in a folder of the copy. The largest files stay linked if they exceed the limit. */
  copyBelow(given: string): void {
    const folder = this.#copyPath(given);
    const tree = this.#treeOf(folder);
    if (tree === undefined) return;
    const entries = listTree(tree.original + folder.slice(tree.copy.length));
    const oversized = oversizedFiles(entries);
    for (const { path, kind } of entries) {
      if ((kind === "file" || kind === "folder") && !oversized.has(path))
        this.#replace(this.#relocate(path));
    }
  }

  /** The copy of one of the user's files that a module of the copy imports. Undefined for any other import. */
  copyOf(file: string | null, importer: string | null): string | undefined {
    if (importer === null || this.#treeOf(importer) === undefined) return undefined;
    if (file === null || !this.#isOwnOriginal(file)) return undefined;
    const copy = this.#copyPath(this.#relocate(file));
    return this.#treeOf(copy) !== undefined && fs.existsSync(copy) ? copy : undefined;
  }

  /** The original behind a link to bulk. Undefined for any other path. */
  bulkAt(path: string): { readonly original: string; readonly stats: fs.Stats } | undefined {
    // Behind a link that stays, a path of the copy names the user's own file.
    if (!isLink(path) || this.#treeOf(fs.realpathSync.native(dirname(path))) === undefined) return;
    const original = targetOf(path);
    if (!this.#isOwnOriginal(original)) return undefined;
    const stats = fs.statSync(original, { throwIfNoEntry: false });
    if (stats === undefined) return undefined;
    const isBulk = stats.isFile() || (stats.isDirectory() && !isBuildCache(original));
    return isBulk ? { original, stats } : undefined;
  }

  /** Replaces every link to bulk that an absolute path passes through, and returns the path without links. */
  #copyPath(given: string, linksPassed = 0): string {
    if (this.#treeOf(dirname(given)) === undefined || linksPassed > LINKS_MAX) return given;
    const path = join(this.#copyPath(dirname(given), linksPassed), basename(given));
    this.#replace(path);
    return isLink(path) ? this.#copyPath(targetOf(path), linksPassed + 1) : path;
  }

  /** If the path is a link to bulk, puts a copy of the file in its place, or a folder of links. */
  #replace(path: string): void {
    const bulk = this.bulkAt(path);
    if (bulk === undefined) return;
    const { original, stats } = bulk;
    if (stats.size > COPIED_BYTES_MAX)
      throw new Error(`hearsay blocked a write to ${original}, which is too large to copy`);
    const relocate = (each: string): string => this.#relocate(each);
    // The link stays until its replacement is complete.
    const draft = `${path}.hearsay-${process.pid}`;
    copyEntry({ path: original, kind: stats.isFile() ? "file" : "folder" }, relocate, draft);
    for (const entry of stats.isFile() ? [] : readableEntries(original)) {
      let kind = kindInProject(entry);
      if (kind === "folder" || (kind === "file" && process.platform !== "win32")) kind = "shared";
      if (kind !== null)
        copyEntry({ path: join(original, entry.name), kind }, relocate, join(draft, entry.name));
    }
    fs.unlinkSync(path);
    if (fs.existsSync(draft)) fs.renameSync(draft, path);
  }

  #linksIn(folder: string): Set<string> {
    const entries = this.#treeOf(folder) === undefined ? [] : readableEntries(folder);
    return new Set(entries.filter((entry) => entry.isSymbolicLink()).map(({ name }) => name));
  }

  #treeOf(path: string): CopiedTree | undefined {
    return this.#trees.find(({ copy }) => below(copy, path) !== null);
  }

  /** Whether a path is in the user's project, but not in a package. The copies may lie in the project too. */
  #isOwnOriginal(path: string): boolean {
    const isOwn = ({ original }: CopiedTree): boolean =>
      below(original, path)?.split(sep).includes(PACKAGES) === false;
    return this.#treeOf(path) === undefined && this.#trees.some(isOwn);
  }

  #relocate(path: string): string {
    const tree = this.#trees.find(({ original }) => below(original, path) !== null);
    return tree === undefined ? path : tree.copy + path.slice(tree.original.length);
  }
}

/** Follows one link only, since the next may be a link to bulk. */
function targetOf(link: string): string {
  return resolve(dirname(link), fs.readlinkSync(link));
}

function isLink(path: string): boolean {
  try {
    return fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  } catch {
    // The benchmark's own call then fails with the same error.
    return false;
  }
}
