/** Saves what an unfinished file has written to its copy of the project, where it may have put the user's data aside. */
import { cpSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { namesIn, statsOf } from "../../project/disk.js";
import type { CopiedTree } from "../../sides/copies/origins.js";

/** Copies what has changed since this time into `folder`, below the name of its project. */
export function saveChanges(tree: CopiedTree, sinceMs: number, folder: string): void {
  for (const path of changesIn(tree, sinceMs)) {
    const saved = join(folder, basename(tree.original), relative(tree.copy, path));
    cpSync(path, saved, { recursive: true, verbatimSymlinks: true, filter: isData });
  }
}

/** A socket or a pipe cannot be copied. */
function isData(path: string): boolean {
  const stats = statsOf(path);
  return stats !== undefined && !stats.isSocket() && !stats.isFIFO();
}

function changesIn({ original, copy }: CopiedTree, sinceMs: number): string[] {
  const stats = statsOf(copy);
  if (stats === undefined) return [];
  const isChanged = stats.ctimeMs >= sinceMs;
  // The files of a folder that was moved here keep their times.
  if (!stats.isDirectory() || (isChanged && !statsOf(original))) return isChanged ? [copy] : [];
  return namesIn(copy).flatMap((name) =>
    changesIn({ original: join(original, name), copy: join(copy, name) }, sinceMs),
  );
}
