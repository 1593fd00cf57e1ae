/** Lists all that a folder holds, so that whatever is added later can be taken out again. It follows no link. */
import type { Stats } from "node:fs";
import { sep } from "node:path";
import { namesIn, remove, statsOf } from "../../project/disk.js";
import { stampOf } from "./receipts.js";

const stateOf = (stats: Stats): string =>
  stats.isDirectory() ? String(stats.mode) : stampOf(stats).join();

/** @returns a function that removes the new entries, and tells whether the folder is then exactly as it is now */
export function takeInventory(top: string): () => boolean {
  const states = new Map<string, string | undefined>();
  walk(top, (path, stats) => states.set(path, stats && stateOf(stats)));
  return () => {
    let intactCount = 0;
    let isReadable = true;
    walk(top, (path, stats) => {
      if (stats === undefined) isReadable = false;
      else if (states.get(path) === stateOf(stats)) intactCount++;
      else remove(path);
    });
    return isReadable && intactCount === states.size;
  };
}

function walk(folder: string, visit: (path: string, stats: Stats | undefined) => void): void {
  for (const name of namesIn(folder)) {
    const path = folder + sep + name;
    const stats = statsOf(path);
    visit(path, stats);
    if (stats?.isDirectory()) walk(path, visit);
  }
}
