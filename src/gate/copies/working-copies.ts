/**
 * Gives each side of a comparison a temporary copy of the user's project, because a benchmark may write fixtures or
 * results. The copy's parent folders mirror the original's with symbolic links, so paths and package lookups outside the
 * project still work.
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
import { openCopies, withOriginalPaths } from "./origins.js";
import { copyEntry, link, listTree, oversizedFiles, projectTop, readableEntries } from "./tree.js";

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
  await sweepKilled();
  const folder = realpathSync(mkdtempSync(join(tmpdir(), `hearsay-tree-${process.pid}-`)));
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  process.once("exit", remove);
  const copies: string[] = [];
  try {
    for (const [index, root] of roots.entries()) {
      copies.push(await copySide(realpathSync(root), suites, join(folder, String(index))));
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
 * @param mirror a new folder that stands for the root of the file system
 * @returns the copy of `root`
 */
async function copySide(root: string, suites: readonly string[], mirror: string): Promise<string> {
  const folders = suiteFiles(root, suites).map((file) => realpathSync(join(root, file, "..")));
  const projects = [...new Set([root, ...folders].map(projectTop))];
  const projectsContaining = (path: string) => projects.filter((top) => below(top, path) !== null);
  // Only the outermost projects are copied: those that no other project contains.
  const tops = projects.filter((top) => projectsContaining(top).length === 1);
  const mirrored = (path: string): string => join(mirror, path.slice(parse(path).root.length));
  const relocate = (path: string): string =>
    projectsContaining(path).length > 0 ? mirrored(path) : path;
  const entries = tops.flatMap(listTree);
  const oversized = oversizedFiles(entries);
  for (const { path, kind } of entries) {
    copyEntry({ path, kind: oversized.has(path) ? "shared" : kind }, relocate);
  }
  for (const top of tops) {
    linkSurroundings(top, mirrored);
    const isRepositoryRoot = topOf(top) === top;
    if (isRepositoryRoot) await copyRepository(top, mirrored(top));
  }
  const trees = tops.map((top) => ({ original: top, copy: mirrored(top) }));
  openCopies.set(mirrored(root), trees);
  return mirrored(root);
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
async function copyRepository(original: string, copy: string): Promise<void> {
  try {
    await git(copy, ["read-tree", await borrowRepository(original, copy, "HEAD")]);
  } catch {
    // There is no commit yet, or no git. The folder still marks the top of the side.
    mkdirSync(join(copy, ".git"), { recursive: true });
  }
}
