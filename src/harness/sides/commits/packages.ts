/** Adjusts a commit's node_modules after its install or copy: missing tools, `file:` dependencies and hearsay's cache. */
import fs, { existsSync, realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { TOOL_PACKAGES } from "../../../shared/bench-tools.js";
import { isFolder, isThere } from "../../../shared/paths.js";
import type { CommitSide, Installation } from "./side.js";
import { below } from "../../project/folder.js";
import {
  dependenciesOf,
  isFound,
  manifestIn,
  packageFolders,
  PACKAGES,
  projectOf,
  readingPackagesOnce,
} from "../../project/manifests.js";

/** An old commit may run the head's benchmarks without having their benchmarking tool installed. */
const BENCH_TOOLS = [...TOOL_PACKAGES, "hearsay"];

/** @param installed the projects that ran their own install. A project is a folder with one install. */
export async function completePackages(side: CommitSide, installed: readonly string[]) {
  for (const project of installed) await addMissingTools(side, installationsOf(side, project));
  const folders = await packageFolders(side.root);
  readingPackagesOnce(() => {
    for (const folder of folders) linkOwnDependencies(side.root, folder, folders);
  });
}

/** The user's node_modules folders that a project's install replaces. */
export function installationsOf(side: CommitSide, project: string): Installation[] {
  return side.installations.filter(({ owner }) => projectOf(side.root, owner) === project);
}

/**
 * Adds the BENCH_TOOLS that the user has installed and the commit lacks. A tool's dependencies must not mix with the
 * commit's install, so it is linked from a separate copy.
 */
async function addMissingTools(side: CommitSide, installations: readonly Installation[]) {
  const { repository, root } = side;
  const missingPaths = installations.flatMap(({ owner, folder }) => {
    const userHas = (tool: string): boolean => existsSync(join(folder.path, tool));
    const commitCanImport = (tool: string): boolean => isFound(root, owner, tool);
    const tools = BENCH_TOOLS.filter((tool) => userHas(tool) && !commitCanImport(tool));
    return tools.map((tool) => join(owner, PACKAGES, tool));
  });
  if (missingPaths.length === 0) return;
  // This folder exists only in the side.
  const tools = `${repository}-hearsay-tools`;
  await side.addPackages(installations, tools);
  for (const path of missingPaths) linkTo(side.copyOf(join(tools, path)), join(root, path));
}

/**
 * Lets a commit of hearsay itself use the checkout's compiled modules (tools/build/cache.ts). Their key is a hash of
 * the sources and the compiler, so an entry cannot be stale. A user's build caches may be, so they are never used.
 * The commit gets a copy, because its own build script decides what it stores under a key.
 */
export function copyBuildCache({
  repository,
  root,
}: Pick<CommitSide, "repository" | "root">): void {
  const cache = join(PACKAGES, ".cache", "hearsay-build");
  if (!isFolder(join(repository, cache))) return;
  const copy = join(root, cache);
  // This removes only a link, if the commit's install has made one.
  fs.rmSync(copy, { recursive: true, force: true });
  try {
    fs.cpSync(realpathSync(join(repository, cache)), copy, {
      recursive: true,
      mode: fs.constants.COPYFILE_FICLONE,
    });
  } catch {
    // Another build has removed an entry meanwhile. Half an entry would be taken for a whole one.
    fs.rmSync(copy, { recursive: true, force: true });
  }
}

/**
 * Links each `file:` and `workspace:` dependency to its folder in the commit. Yarn and pnpm may install a copy of such a
 * folder, and that copy has neither the commit's source nor its build.
 */
function linkOwnDependencies(root: string, folder: string, folders: readonly string[]): void {
  for (const [name, range] of Object.entries(dependenciesOf(manifestIn(join(root, folder))))) {
    // Matches "file:PATH", and a bare relative path such as "../lib".
    const relativePath = /^(?:file:|(?=\.\.?(?:\/|$)))(.*)/.exec(range)?.[1];
    const member =
      range.startsWith("workspace:") &&
      folders.find(
        (each) =>
          manifestIn(join(root, each)).name === name &&
          projectOf(root, each) === projectOf(root, folder),
      );
    if (relativePath === undefined && !member) continue;
    const source = member ? resolve(root, member) : resolve(root, folder, relativePath!);
    if (below(root, source) === null || !isFolder(source)) continue;
    // The installed copy is in the package's own node_modules, or in that of its workspace's root.
    for (const holder of new Set([folder, projectOf(root, folder)])) {
      const link = join(root, holder, PACKAGES, name);
      if (!existsSync(link) || realpathSync(link) === realpathSync(source)) continue;
      // A parent folder may be a link to files outside the repository, which must not be removed.
      const isOutside = below(realpathSync(root), realpathSync(dirname(link))) === null;
      if (isOutside) continue;
      fs.rmSync(link, { recursive: true });
      linkTo(source, link);
    }
  }
}

/** Creates a symbolic link, unless its path is taken. On Windows it is a junction, which needs no privileges. */
function linkTo(target: string, link: string): void {
  if (isThere(link)) return;
  fs.mkdirSync(dirname(link), { recursive: true });
  fs.symlinkSync(target, link, "junction");
}
