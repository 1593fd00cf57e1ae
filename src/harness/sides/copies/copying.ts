/** Creates the missing entries of a mirror, and announces a long copy. */
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { sum } from "../../../shared/statistics/sum.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { announceWait } from "../../../shared/waits.js";
import { namesIn, statsOf } from "../../project/disk.js";
import type { Mirror } from "./mirror.js";
import { firstFew, withSize } from "./notices.js";
import { bytesOf } from "./room.js";
import type { Entry } from "./tree.js";

/** Copying this much for each of two sides takes about half a second. Such a copy is announced, and kept. */
export const LONG_COPY = { bytes: 128 * 2 ** 20, files: 2500 };
const TURN_MS = 500;

export function isLongCopy(files: readonly Entry[]): boolean {
  return files.length > LONG_COPY.files || sum(files, bytesOf) > LONG_COPY.bytes;
}

/** Whether a folder takes long to check or remove. An install may have added far more files than were copied. */
export function hasManyFiles(folder: string): boolean {
  const paths = [folder];
  // This loop also visits the paths that it adds.
  for (const path of paths) {
    if (statsOf(path)?.isDirectory())
      for (const name of namesIn(path)) paths.push(join(path, name));
    if (paths.length > LONG_COPY.files) return true;
  }
  return false;
}

/**
 * @param tops the listed entries that `missing` is part of
 * @param announced the bytes of the largest copy that the comparison has announced. The other side's is about as large.
 * @returns the new value of `announced`
 */
export function announceCopy(
  missing: readonly Entry[],
  tops: readonly Entry[],
  announced: number | undefined,
): number | undefined {
  const files = missing.filter(({ kind }) => kind === "file");
  const bytes = sum(files, bytesOf);
  if (!isLongCopy(files) || bytes <= 2 * (announced ?? -1)) return announced;
  const size = `${formatBytes(bytes)} in ${formatCount(files.length)} ${files.length === 1 ? "file" : "files"}`;
  announceWait(`copying ${size} for each side\n  largest: ${largestParts(tops)}`, "phase");
  return bytes;
}

export async function createAll(
  mirror: Mirror,
  missing: readonly Entry[],
  signal: AbortSignal | undefined,
): Promise<void> {
  let turnAt = performance.now();
  for (const entry of missing) {
    mirror.create(entry);
    if (performance.now() - turnAt < TURN_MS) continue;
    // This lets the progress display and a handler of Ctrl-C run.
    await nextTurn();
    signal?.throwIfAborted();
    turnAt = performance.now();
  }
}

/** The top-level folders and files that make up at least a twentieth of a copy, largest first. */
function largestParts(tops: readonly Entry[]): string {
  const parts = tops
    .flatMap((top) => (top.kind === "folder" ? [...top.children.values()] : [top]))
    .map((entry) => ({ path: entry.path, bytes: bytesOf(entry) }))
    .sort((a, b) => b.bytes - a.bytes);
  const total = sum(parts, ({ bytes }) => bytes);
  const large = parts.filter(({ bytes }, index) => index === 0 || bytes >= total / 20);
  return firstFew(large.map(withSize));
}
