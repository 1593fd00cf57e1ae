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

/** An old commit may run the head's benchmarks without having their benchmarking tool installed. */
const BENCH_TOOLS = ["tinybench", "vitest", "mitata", "benchmark", "hearsay"];
/** Dot folders that are part of an install. Others are caches, which might let a build skip its work. */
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
  /** Whether a build follows. Without one nothing modifies the files, so much faster hard links replace copies. */
  readonly isBuilt: boolean;
  readonly signal: AbortSignal | undefined;
}

/** One node_modules folder of the user. */
interface Installation {
  /** The folder of its package, relative to the top of the repository. */
  readonly owner: string;
  readonly path: string;
}

/** Copies the user's packages into each project. A project with its own install receives only missing benchmarking tools. */
export async function copyPackages(folders: Folders, plan: CopyPlan): Promise<void> {
  const { repository, root } = folders;
  const commitPackages = await packageFolders(root);
  const owners = new Set([...commitPackages, ...(await packageFolders(repository))]);
  const installations = findInstallations(repository, [...owners]);
  const byProject = Map.groupBy(installations, ({ owner }) => projectOf(root, owner));
  for (const [project, members] of byProject) {
    if (plan.installed.includes(project)) await addMissingTools(members, folders, plan);
    else await copyInstallations(members, root, folders, plan);
  }
  for (const folder of commitPackages) linkFileDependencies(root, folder);
}

/** The user's checkout, and the one that really holds its node_modules, which may be a symbolic link. */
function sourceCheckouts(repository: string): string[] {
  const packages = join(repository, PACKAGES);
  return existsSync(packages) ? [repository, dirname(realpathSync(packages))] : [repository];
}

/** Packages of a workspace may have their own node_modules. With pnpm they all do. */
function findInstallations(repository: string, owners: readonly string[]): Installation[] {
  const checkouts = sourceCheckouts(repository);
  return owners.flatMap((owner) => {
    const path = checkouts.map((checkout) => join(checkout, owner, PACKAGES)).find(existsSync);
    return path === undefined ? [] : [{ owner, path }];
  });
}

/**
 * Adds the BENCH_TOOLS that the user has installed and the commit lacks. A tool's dependencies must not mix with the
 * commit's install, so it is linked from a separate copy.
 */
async function addMissingTools(
  installations: readonly Installation[],
  folders: Folders,
  plan: CopyPlan,
): Promise<void> {
  const { root } = folders;
  const missing = installations.flatMap(({ owner, path }) => {
    const isMissing = (tool: string): boolean =>
      existsSync(join(path, tool)) && !isFound(root, owner, tool);
    return BENCH_TOOLS.filter(isMissing).map((tool) => join(owner, PACKAGES, tool));
  });
  if (missing.length === 0) return;
  const toolsFolder = join(dirname(root), "tools");
  await copyInstallations(installations, toolsFolder, folders, plan);
  for (const tool of missing) linkTo(join(toolsFolder, tool), join(root, tool));
}

/**
 * Copies node_modules folders below `destination`, and redirects the symbolic links in them: those to installed
 * packages into `destination`, and those to workspace packages to the commit's sources.
 */
async function copyInstallations(
  installations: readonly Installation[],
  destination: string,
  { repository, root }: Folders,
  { isBuilt, signal }: CopyPlan,
): Promise<void> {
  const checkouts = sourceCheckouts(repository).map((checkout): Mapping => [checkout, destination]);
  for (const { owner, path } of installations) {
    const original = realpathSync(path);
    const copy = join(destination, owner, PACKAGES);
    const targetOf = (linked: string): string => {
      const moved = mapped(linked, [[original, copy], ...checkouts]);
      // `below` gives the path relative to the folder, or null if it lies outside.
      const inside = below(destination, moved);
      const isSource = inside !== null && !inside.split(sep).includes(PACKAGES);
      return isSource ? join(root, inside) : moved;
    };
    await copyFolder(original, copy, { isBuilt, signal, targetOf });
  }
}

/**
 * Lets a commit of hearsay itself use the checkout's compiled modules (tools/build/cache.ts). Their key is a hash of
 * the sources and the compiler, so an entry cannot be stale. Nothing like that is known about a user's build caches.
 */
export function shareBuildCache({ repository, root }: Folders): void {
  const cache = join(PACKAGES, ".cache", "hearsay-build");
  if (isFolder(join(repository, cache))) linkTo(join(repository, cache), join(root, cache));
}

/** Redirects symbolic links that point from the commit's files into the user's checkout to the commit's own folder. */
export function redirectLinks({ repository, root }: Folders, folder = root): void {
  // The option `recursive` would follow the links.
  for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) redirectLinks({ repository, root }, path);
    if (!entry.isSymbolicLink()) continue;
    const pointsIntoCommit = below(realpathSync(root), linkedPath(path)) !== null;
    if (pointsIntoCommit) continue;
    const relativePath = below(repository, linkedPath(path));
    if (relativePath === null) continue;
    fs.unlinkSync(path);
    linkTo(join(root, relativePath), path);
  }
}

type Mapping = readonly [from: string, to: string];

/** Applies the first mapping that contains the path. Other paths are returned unchanged. */
function mapped(path: string, mappings: readonly Mapping[]): string {
  const [from, to] = mappings.find(([folder]) => below(folder, path) !== null) ?? [path, path];
  return join(to, below(from, path)!);
}

/** The absolute target of a symbolic link, even of a broken one. */
export function linkedPath(link: string): string {
  return existsSync(link) ? realpathSync(link) : resolve(dirname(link), fs.readlinkSync(link));
}

interface CopyOptions extends Omit<CopyPlan, "installed"> {
  /** Maps a symbolic link's target to the target of its copy. */
  readonly targetOf: (path: string) => string;
}

/** Existing files belong to the commit, and are not overwritten. */
async function copyFolder(from: string, to: string, copying: CopyOptions): Promise<void> {
  const isNodeModules = from.endsWith(sep + PACKAGES);
  copying.signal?.throwIfAborted();
  const isNew = fs.mkdirSync(to, { recursive: true }) !== undefined;
  for (const entry of fs.readdirSync(from, { withFileTypes: true })) {
    const source = join(from, entry.name);
    const copy = join(to, entry.name);
    const isCache = isNodeModules && entry.name.startsWith(".") && !INSTALLED.includes(entry.name);
    if (!isNew && isThere(copy)) continue;
    if (entry.isFile()) copyFile(source, copy, copying);
    else if (isCache) continue;
    else if (entry.isSymbolicLink()) linkTo(copying.targetOf(linkedPath(source)), copy);
    else if (entry.isDirectory()) await copyFolder(source, copy, copying);
    // The calls are synchronous, which is faster. Ctrl-C is noticed between packages.
    if (isNodeModules) await nextTurn();
  }
}

function copyFile(source: string, copy: string, { isBuilt }: CopyOptions): void {
  try {
    if (!isBuilt) return fs.linkSync(source, copy);
  } catch {
    // The temporary folder is on another file system.
  }
  fs.copyFileSync(source, copy, fs.constants.COPYFILE_FICLONE);
}

/**
 * Links each `file:` dependency to its folder in the commit. Yarn and pnpm install a copy of such a folder, and that
 * copy has neither the commit's source nor its build.
 */
function linkFileDependencies(root: string, folder: string): void {
  for (const [name, range] of Object.entries(dependenciesOf(manifestIn(join(root, folder))))) {
    // Matches "file:PATH", and a bare relative path such as "../lib".
    const relativePath = /^(?:file:|(?=\.\.?(?:\/|$)))(.*)/.exec(range)?.[1];
    if (relativePath === undefined) continue;
    const source = resolve(root, folder, relativePath);
    if (below(root, source) === null || !isFolder(source)) continue;
    for (const holder of new Set([folder, projectOf(root, folder)])) {
      const link = join(root, holder, PACKAGES, name);
      if (!existsSync(link)) continue;
      // A parent folder may be a link to files outside the repository, which must not be removed.
      const isOutside = below(realpathSync(root), realpathSync(dirname(link))) === null;
      if (isOutside) continue;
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
