/** Notices the reads of this thread that give a benchmark something else than the user's own run gets. */
import { registerHooks } from "node:module";
import { isAbsolute, join, relative, resolve, sep } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { isIn, namesIn, statsOf } from "../../project/disk.js";
import { withEnding } from "../../project/imports.js";
import { inspection } from "../../project/inspection.js";
import { pointerIn } from "../../project/lfs.js";
import { interceptCalls, interceptFs, pathOf, textOf } from "./intercept.js";
import { READERS } from "./left-out.js";
import type { CopiedTree, SideGuard } from "./origins.js";

/** While a task is timed, no more paths than this are checked, because it may read a new file in every call. */
const CHECKED_MAX = 1000;
let isTiming = false;

/** Limits the checks while a task is timed, because resolving a path takes microseconds. */
export function pauseChecks(isOn: boolean): void {
  isTiming = isOn;
}

/** Gets the path of a file, relative to its project. */
type Report = (file: string) => void;

/** Reports each file that is looked for in vain, although the user's folder has it as an ignored one. */
export function watchMissedFiles({ trees, ignored }: SideGuard, report: Report): void {
  const compare = (path: string, { original, copy }: CopiedTree): void => {
    const name = relative(copy, path);
    const own = join(original, name);
    if (!statsOf(path) && isFile(own) && ignored.some((each) => isIn(each, own))) report(name);
  };
  const checkFile = oncePerPath(trees, compare);
  for (const name of READERS) interceptFs(name, checkFile);
  interceptCalls(process, "loadEnvFile", (path = ".env") => checkFile(path));

  // The package `config` finds its files by listing their folder. Hidden ones, such as .DS_Store, are no settings.
  const checkFolder = oncePerPath(trees, (path, tree) => {
    const original = join(tree.original, relative(tree.copy, path));
    for (const name of namesIn(original))
      if (!name.startsWith(".")) compare(join(path, name), tree);
  });
  for (const name of ["readdir", "opendir"]) interceptFs(name, checkFolder);

  // Node looks for a module without node:fs, as in `try { require("./local") } catch {}`.
  const checkModule = oncePerPath(trees, (path, tree) => {
    const original = withEnding(join(tree.original, relative(tree.copy, path)));
    const found = join(tree.copy, relative(tree.original, original));
    for (const each of [found, `${path}.json`]) compare(each, tree);
  });
  registerHooks({
    resolve(specifier, context, next) {
      try {
        return next(specifier, context);
      } catch (error) {
        const url = URL.parse(specifier, context.parentURL);
        checkModule(isAbsolute(specifier) ? specifier : url?.protocol === "file:" && url);
        throw error;
      }
    },
  });
}

/** Each path that was missing in the copy -> the user's ignored file or folder that has it. */
const missedPaths = new Map<string, string>();

/**
 * The user's ignored files and folders in which this process has looked for data in vain, as absolute paths. What it has
 * then made by itself, such as a folder for its results, is no input.
 */
export function missedData(): string[] {
  const lacking = inspection.asHarnessWork(() =>
    [...missedPaths].filter(([path]) => !statsOf(path)),
  );
  return [...new Set(lacking.map(([, top]) => top))];
}

export function watchMissedData({ trees, ignored }: SideGuard): void {
  const check = oncePerPath(trees, (path, { original, copy }) => {
    const own = join(original, relative(copy, path));
    if (statsOf(path) === undefined && statsOf(own) !== undefined) {
      const top = ignored.find((each) => isIn(each, own));
      if (top !== undefined) missedPaths.set(path, top);
    }
  });
  for (const name of READERS) interceptFs(name, check);
  // A pattern begins with the folder in which it searches.
  interceptFs("glob", (patterns, options) => {
    const folder = pathOf((options as { cwd?: unknown } | undefined)?.cwd ?? ".")!;
    for (const pattern of [patterns].flat())
      check(resolve(folder, String(pattern).replace(/[^/]*[*?[{(].*/, "")));
  });
}

/** Reports each file that is read, and is only a Git LFS pointer to its data. */
export function watchPointers(trees: readonly CopiedTree[], report: Report): void {
  const check = oncePerPath(trees, (path, { copy }) => {
    if (pointerIn(path) !== null) report(relative(copy, path));
  });
  for (const name of ["open", "readFile", "copyFile", "openAsBlob"]) interceptFs(name, check);
}

/** Makes an observer of node:fs that calls `check` for each new path in a copy, except in its packages. */
function oncePerPath(
  trees: readonly CopiedTree[],
  check: (path: string, tree: CopiedTree) => void,
): (target: unknown) => void {
  const seen = new Set<string>();
  const checkNew = (target: unknown): void => {
    const path = pathOf(target);
    const tree = trees.find(({ copy }) => path !== null && isIn(copy, path));
    if (tree === undefined || path!.includes(`${sep}node_modules${sep}`, tree.copy.length)) return;
    inspection.asHarnessWork(() => check(path!, tree));
  };
  let latest = "";
  return (target) => {
    if (target === latest) return;
    if (seen.size >= CHECKED_MAX && isTiming) return;
    latest = textOf(target);
    if (seen.has(latest)) return;
    seen.add(latest);
    checkNew(target);
  };
}
