/**
 * Gives each side of a comparison a temporary copy of the user's project, because a benchmark may write fixtures or
 * results. Each side has a "mirror" folder that stands for the root of the file system, so that paths and package
 * lookups outside the project still work. For a project in /home/me/app:
 *
 *     MIRROR/home/me/app      the copy
 *     MIRROR/home/me/other    a symbolic link to /home/me/other
 *     MIRROR/usr              a symbolic link to /usr
 */
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, parse } from "node:path";
import { isThere } from "../../shared/paths.js";
import { sweepKilled } from "../commits/checkout.js";
import { borrowRepository } from "../commits/clone.js";
import { git } from "../commits/git.js";
import { below, topOf } from "../count/folder.js";
import { forgetModules } from "../processes/variant-process.js";
import { suiteFiles } from "../suites/list.js";
import { findBulk } from "./bulk.js";
import { openCopies, withOriginalPaths } from "./origins.js";
import { copyEntry, link, listTree, projectTop, readableEntries } from "./tree.js";

/**
 * @param roots the user's folder of each side; they may be equal
 * @param suites benchmark files or patterns, relative to each root. Their projects are copied too.
 * @param work gets the copy of each root. The copies are removed when it ends.
 * @throws InputError if a project cannot be copied
 */
export async function withWorkingCopies<T>(
  roots: readonly string[],
  suites: readonly string[],
  work: (copies: readonly string[]) => Promise<T>,
): Promise<T> {
  // Remove the temporary folders that killed hearsay processes have left behind.
  await sweepKilled();
  const folder = realpathSync(mkdtempSync(join(tmpdir(), `hearsay-tree-${process.pid}-`)));
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  process.once("exit", remove);
  const copies: string[] = [];
  try {
    for (const [index, root] of roots.entries()) {
      const mirror = join(folder, String(index));
      copies.push(await copySide(realpathSync(root), suites, mirror));
    }
    return await work(copies);
  } catch (error) {
    if (error instanceof Error) Reflect.set(error, "message", withOriginalPaths(error.message));
    throw error;
  } finally {
    for (const copy of copies) {
      forgetModules(copy);
      openCopies.delete(copy);
    }
    process.off("exit", remove);
    remove();
  }
}

/**
 * Copies the projects of one side into the new folder `mirror`, and registers them in `openCopies`.
 * @returns the copy of `root`
 */
async function copySide(root: string, suites: readonly string[], mirror: string): Promise<string> {
  const mirrored = (path: string): string => join(mirror, path.slice(parse(path).root.length));
  const suiteFolders = suiteFiles(root, suites).map((file) => realpathSync(join(root, file, "..")));
  const needed = [root, ...suiteFolders];
  const projects = projectsOf(needed);
  const mirroredIfInProject = (path: string): string =>
    projects.some((project) => below(project, path) !== null) ? mirrored(path) : path;
  const trees = projects.map((project) => {
    const bulk = findBulk(project, needed);
    for (const entry of listTree(project, bulk)) copyEntry(entry, mirroredIfInProject);
    return { original: project, copy: mirrored(project), hasBulk: bulk.size > 0 };
  });
  for (const project of projects) {
    linkSurroundings(project, mirrored);
    const isRepositoryRoot = topOf(project) === project;
    if (isRepositoryRoot) await addGitFolder(project, mirrored(project));
  }
  openCopies.set(mirrored(root), trees);
  return mirrored(root);
}

/** The top folders of the projects that contain these folders, except those inside another one. */
function projectsOf(folders: readonly string[]): string[] {
  const projects = [...new Set(folders.map(projectTop))];
  const isNested = (project: string): boolean =>
    projects.some((other) => other !== project && below(other, project) !== null);
  return projects.filter((project) => !isNested(project));
}

/** Fills each parent folder of the copy with symbolic links to the other entries of the original parent. */
function linkSurroundings(folder: string, mirrored: (path: string) => string): void {
  const parent = dirname(folder);
  if (parent === folder) return;
  for (const { name } of readableEntries(parent)) {
    const path = join(parent, name);
    if (name !== ".git" && !isThere(mirrored(path))) link(path, mirrored(path));
  }
  linkSurroundings(parent, mirrored);
}

/** Gives the copy a `.git`, because benchmarks often label their results with the output of `git rev-parse`. */
async function addGitFolder(original: string, copy: string): Promise<void> {
  try {
    // This creates only `.git`, with the original's HEAD. `read-tree` then fills the index.
    const commit = await borrowRepository(original, copy, "HEAD");
    await git(copy, ["read-tree", commit]);
  } catch {
    // There is no commit yet, or no git. An empty `.git` still lets `topOf` find the top folder of the copy.
    mkdirSync(join(copy, ".git"), { recursive: true });
  }
}
