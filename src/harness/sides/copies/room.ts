/** Measures a listing, and chooses the data that is not copied if there is too much. */
import { sum } from "../../../shared/statistics/sum.js";
import { isIn } from "../../project/disk.js";
import type { Entry, Folder } from "./tree.js";

/** The limit for one copy. */
export const COPIED_BYTES_MAX = 4 * 2 ** 30;
/** Every entry takes whole blocks on the disk. */
const BLOCK_BYTES = 4096;
/** Node would run a linked script in the original, so scripts are always copied. A larger one is generated data. */
const SCRIPT = /\.[cm]?[jt]sx?$/;
const SCRIPT_BYTES_MAX = 16 * 2 ** 20;
/** A folder of data with more files than this, and of a smaller mean size, gets one link instead of one per file. */
const SMALL_FILES = { count: 1000, bytes: 2 ** 20 };

export const wholeBlocks = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;

/** The space that a copy of the entry takes. */
export function bytesOf(entry: Entry): number {
  if (entry.kind === "file") return wholeBlocks(entry.bytes);
  return BLOCK_BYTES + (entry.kind === "folder" ? sum([...entry.children.values()], bytesOf) : 0);
}

/** A file or folder that can be linked or left out as a whole. */
export interface Data {
  readonly path: string;
  /** Where the original is. */
  readonly source: string;
  readonly bytes: number;
  readonly isBuildCache: boolean;
}

export interface Excess {
  /** What is beyond the limit, on any machine. */
  readonly linked: readonly Data[];
  /** What has no room on the disk. It is never linked, because free space must not decide whether data is safe. */
  readonly leftOut: readonly Data[];
}

/**
 * Takes data away until the rest fits: build caches first, then the largest.
 * @param homes the folders in which benchmarks lie or run. They and their parents always stay real folders.
 * @returns that data, and the size of the rest
 */
export function fit(
  tops: readonly Entry[],
  { limit, room }: { readonly limit: number; readonly room: number },
  homes: readonly string[],
): Excess & { readonly bytes: number } {
  const result = { linked: [] as Data[], leftOut: [] as Data[], bytes: sum(tops, bytesOf) };
  const fits = (): boolean => result.bytes <= Math.min(limit, room);
  // Windows requires a privilege for symbolic links to files.
  if (fits() || process.platform === "win32") return result;
  const candidates = candidatesIn(tops, homes).sort(
    (a, b) => Number(b.isBuildCache) - Number(a.isBuildCache) || b.bytes - a.bytes,
  );
  for (const data of candidates) {
    if (fits()) break;
    (result.bytes > limit ? result.linked : result.leftOut).push(data);
    result.bytes -= data.bytes - BLOCK_BYTES;
  }
  return result;
}

function candidatesIn(entries: Iterable<Entry>, homes: readonly string[]): Data[] {
  return [...entries].flatMap((entry) => {
    if (entry.kind === "link") return [];
    const bytes = bytesOf(entry);
    // Cargo and others mark their build caches: https://bford.info/cachedir/
    const isBuildCache = entry.kind === "folder" && entry.children.has("CACHEDIR.TAG");
    if (entry.kind === "folder") {
      const isHome = homes.some((home) => isIn(entry.path, home));
      if (isHome || !(isBuildCache || hasManySmallFiles(entry, bytes)))
        return candidatesIn(entry.children.values(), homes);
    }
    if (bytes <= BLOCK_BYTES || isScript(entry)) return [];
    return [{ path: entry.path, source: entry.source ?? entry.path, bytes, isBuildCache }];
  });
}

function hasManySmallFiles(folder: Folder, bytes: number): boolean {
  const leaves = leavesOf(folder);
  return (
    leaves.length > SMALL_FILES.count &&
    bytes / leaves.length < SMALL_FILES.bytes &&
    // In a linked folder, a link could lead to the original of copied data.
    leaves.every((leaf) => leaf.kind === "file" && !isScript(leaf))
  );
}

export function leavesOf(entry: Entry): Entry[] {
  return entry.kind === "folder" ? [...entry.children.values()].flatMap(leavesOf) : [entry];
}

function isScript(entry: Entry): boolean {
  return entry.kind === "file" && SCRIPT.test(entry.path) && entry.bytes <= SCRIPT_BYTES_MAX;
}
