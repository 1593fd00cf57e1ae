/** Makes sides from the user's files as they are on disk, including ignored builds and data. */
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isFolder } from "../../shared/paths.js";
import { sum } from "../../shared/statistics/sum.js";
import { announceWait } from "../../shared/waits.js";
import { suiteFiles } from "../project/split.js";
import { sweepKilled } from "./commits/checkout.js";
import { borrowRepository } from "./commits/clone.js";
import { git } from "../project/git.js";
import { topOf } from "../project/folder.js";
import { parentsOf, realPath, realPathExceptLastPart } from "../project/disk.js";
import { namedNeighbours } from "./copies/neighbours.js";
import { shownMessage } from "./copies/origins.js";
import { projectsOf } from "./copies/projects.js";
import { bytesOf } from "./copies/room.js";
import { Side, watched } from "./copies/side.js";
import { listProjects } from "./copies/tree.js";
import { forgetModules } from "./caches.js";

/**
 * @param roots the user's folder of each side; they may be equal
 * @param suites benchmark files or patterns, relative to each root. Their projects are copied too.
 * @param work gets the copy of each root, which is valid until it ends
 * @throws InputError if a project cannot be copied
 * @throws OriginalChanged if something that stayed linked has changed, instead of any result or error of `work`
 */
export async function withWorkingCopies<T>(
  roots: readonly string[],
  suites: readonly string[],
  work: (copies: readonly string[]) => Promise<T>,
): Promise<T> {
  // Remove the temporary folders that killed hearsay processes have left behind.
  await sweepKilled();
  const plans = new Map([...new Set(roots)].map((root) => [root, planOf(root, suites)]));
  const bytes = Math.max(...plans.values().map(({ listing }) => sum(listing.tops, bytesOf)));
  // One side's variables may name the other side's data.
  const reachable = [...plans.values()].flatMap(({ listing }) =>
    listing.tops.map(({ path }) => path),
  );
  const sides: Side[] = [];
  const copies = (): string[] => sides.map((side) => side.copyOf(side.plan.cwd));
  const start = performance.now();
  try {
    for (const root of roots) {
      const { listing, ...place } = plans.get(root)!;
      const side = new Side({
        kind: "working copy",
        ...place,
        reusable: listing.tops,
        reachable,
        bytes,
      });
      sides.push(side);
      await showCopying(side.add(listing), start);
      side.surround();
      for (const project of place.projects.filter(isFolder))
        await addGitFolder(project, side.copyOf(project));
    }
    return await watched(() => work(copies()));
  } catch (error) {
    if (error instanceof Error) Reflect.set(error, "message", shownMessage(error.message));
    throw error;
  } finally {
    for (const copy of copies()) forgetModules(copy);
    for (const side of sides) side.close();
  }
}

function showCopying(copying: Promise<void>, start: number): Promise<void> {
  const seconds = (): number => Math.floor((performance.now() - start) / 1000);
  const timer = setInterval(() => announceWait(`copying: ${seconds()} s`, "status"), 2000);
  return copying.finally(() => clearInterval(timer));
}

function planOf(root: string, suites: readonly string[]) {
  const cwd = realpathSync(root);
  const files = suiteFiles(cwd, suites).map((file) => join(cwd, file));
  const projects = projectsOf(cwd, files.map(realPathExceptLastPart));
  const named = namedNeighbours(cwd, files);
  const folders = [...new Set(files.flatMap(parentsOf)), ...named.folders].map(realPath);
  return { cwd, folders, projects, benches: files, listing: listProjects(projects, named.data) };
}

/** Gives the copy a `.git`, because benchmarks often label their results with the output of `git rev-parse`. */
async function addGitFolder(original: string, copy: string): Promise<void> {
  if (topOf(original) === original) {
    try {
      // This creates only `.git`, with the original's HEAD. `read-tree` then fills the index.
      const commit = await borrowRepository(original, copy, "HEAD");
      await git(copy, ["read-tree", commit]);
    } catch {
      // There is no commit yet, or no git. An empty `.git` still lets `topOf` find the top folder of the copy.
      mkdirSync(join(copy, ".git"), { recursive: true });
    }
  } else if (topOf(copy) !== null) {
    // The temporary folder lies in some repository, which git must not find from the copy.
    writeFileSync(join(copy, ".git"), "gitdir: none\n", { flag: "wx" });
  }
}
