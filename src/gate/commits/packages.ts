/**
 * Copies the user's installed packages into the folder of a commit. Symbolic links would let a build write into the checkout, and
 * would lead an installed package to the checkout's version of a workspace package.
 */
import fs, { existsSync, realpathSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isFolder, isThere } from "../../shared/paths.js";
import { below } from "../count/folder.js";
import {
  dependenciesOf,
  isFound,
  manifestIn,
  packageFolders,
  PACKAGES,
  projectOf,
} from "./manifests.js";

/** An old commit runs today's benches, and may not have their tool. */
const BENCH_TOOLS = ["tinybench", "vitest", "mitata", "benchmark", "hearsay"];
/** The folders with a dot that belong to an install. The others are caches, with which a build might skip its work. */
const INSTALLED = [".bin", ".bun", ".pnpm", ".prisma", ".store"];

export interface Folders {
  /** The top folder of the user's checkout. */
  readonly repository: string;
  /** The top folder of the commit. Its parent belongs to the commit too. */
  readonly root: string;
}

export interface CopyPlan {
  /** The projects that have installed their own packages into the commit's folder. */
  readonly installed: readonly string[];
  /** false: no build follows that could change a file. So hard links serve as copies, and are much faster. */
  readonly isBuilt: boolean;
  readonly signal: AbortSignal | undefined;
}

export async function copyPackages(
  { repository, root }: Folders,
  { installed, ...plan }: CopyPlan,
): Promise<void> {
  // node_modules may be a link into another checkout.
  const packages = join(repository, PACKAGES);
  const tops = [repository, ...(existsSync(packages) ? [dirname(realpathSync(packages))] : [])];
  const own = await packageFolders(root);
  // Packages of a workspace may have their own node_modules. With pnpm they all do.
  const folders = [...new Set([...own, ...(await packageFolders(repository))])].flatMap((name) => {
    const from = tops.map((top) => join(top, name, PACKAGES)).find(existsSync);
    return from === undefined ? [] : [{ name, from }];
  });
  for (const [project, members] of Map.groupBy(folders, ({ name }) => projectOf(root, name))) {
    const hasOwn = installed.includes(project);
    const tools = members.flatMap(({ name, from }) =>
      BENCH_TOOLS.filter((tool) => existsSync(join(from, tool)) && !isFound(root, name, tool)).map(
        (tool) => join(name, PACKAGES, tool),
      ),
    );
    if (hasOwn && tools.length === 0) continue;
    // A missing tool needs its own dependencies, which must not mix with the commit's install.
    const to = hasOwn ? join(dirname(root), "tools") : root;
    for (const { name, from } of members) {
      const sources: Mapping[] = [
        [realpathSync(from), join(to, name, PACKAGES)],
        ...tops.map((top): Mapping => [top, to]),
      ];
      const targetOf = (path: string): string => {
        const moved = mapped(path, sources);
        const place = below(to, moved);
        return place === null || place.split(sep).includes(PACKAGES) ? moved : join(root, place);
      };
      await copyFolder(...sources[0]!, { ...plan, targetOf });
    }
    for (const tool of hasOwn ? tools : []) linkTo(join(to, tool), join(root, tool));
  }
  for (const folder of own) linkCopies(root, folder);
}

/**
 * Lets a commit of this package use the checkout's compiled modules (tools/build/cache.ts). Their key is a hash of the
 * sources and the compiler, so an entry cannot be stale. Nothing like that is known about the caches of a user's build.
 */
export function shareBuildCache({ repository, root }: Folders): void {
  const cache = join(PACKAGES, ".cache", "hearsay-build");
  if (isFolder(join(repository, cache))) linkTo(join(repository, cache), join(root, cache));
}

/** A link among the commit's own files may name the checkout by its absolute path. */
export function redirectLinks({ repository, root }: Folders, folder = root): void {
  // The option `recursive` would follow the links.
  for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) redirectLinks({ repository, root }, path);
    if (!entry.isSymbolicLink() || below(realpathSync(root), linkedPath(path)) !== null) continue;
    const place = below(repository, linkedPath(path));
    if (place === null) continue;
    fs.unlinkSync(path);
    linkTo(join(root, place), path);
  }
}

type Mapping = readonly [from: string, to: string];

/** The first mapping that contains the path decides. A path outside all of them stays. */
function mapped(path: string, mappings: readonly Mapping[]): string {
  const [from, to] = mappings.find(([folder]) => below(folder, path) !== null) ?? [path, path];
  return join(to, below(from, path)!);
}

export function linkedPath(link: string): string {
  return existsSync(link) ? realpathSync(link) : resolve(dirname(link), fs.readlinkSync(link));
}

interface Copying extends Omit<CopyPlan, "installed"> {
  /** Where the copy of a link to this path leads. */
  readonly targetOf: (path: string) => string;
}

/** What is there already stays: the commit contains it. */
async function copyFolder(from: string, to: string, copying: Copying): Promise<void> {
  const isTop = from.endsWith(sep + PACKAGES);
  copying.signal?.throwIfAborted();
  const isNew = fs.mkdirSync(to, { recursive: true }) !== undefined;
  for (const entry of fs.readdirSync(from, { withFileTypes: true })) {
    const source = join(from, entry.name);
    const copy = join(to, entry.name);
    const isCache = isTop && entry.name.startsWith(".") && !INSTALLED.includes(entry.name);
    if (!isNew && isThere(copy)) continue;
    if (entry.isFile()) copyFile(source, copy, copying);
    else if (isCache) continue;
    else if (entry.isSymbolicLink()) linkTo(copying.targetOf(linkedPath(source)), copy);
    else if (entry.isDirectory()) await copyFolder(source, copy, copying);
    // The calls are synchronous, which is faster. Ctrl-C is noticed between packages.
    if (isTop) await nextTurn();
  }
}

function copyFile(source: string, copy: string, { isBuilt }: Copying): void {
  try {
    if (!isBuilt) return fs.linkSync(source, copy);
  } catch {
    // The temporary folder is on another file system.
  }
  fs.copyFileSync(source, copy, fs.constants.COPYFILE_FICLONE);
}

/** Yarn and pnpm install a copy of a `file:` folder. That copy has neither the commit's source nor its build. */
function linkCopies(root: string, folder: string): void {
  for (const [name, range] of Object.entries(dependenciesOf(manifestIn(join(root, folder))))) {
    const place = /^(?:file:|(?=\.\.?(?:\/|$)))(.*)/.exec(range)?.[1];
    if (place === undefined) continue;
    const source = resolve(root, folder, place);
    if (below(root, source) === null || !isFolder(source)) continue;
    for (const holder of new Set([folder, projectOf(root, folder)])) {
      const link = join(root, holder, PACKAGES, name);
      // A parent folder may be a link to files outside the repository, which must not be removed.
      if (!existsSync(link) || below(realpathSync(root), realpathSync(dirname(link))) === null)
        continue;
      fs.rmSync(link, { recursive: true });
      linkTo(source, link);
    }
  }
}

function linkTo(target: string, link: string): void {
  if (isThere(link)) return;
  fs.mkdirSync(dirname(link), { recursive: true });
  fs.symlinkSync(target, link, "junction");
}
