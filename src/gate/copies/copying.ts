/** Creates the missing entries of a mirror, and shows the progress of a long copy. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { sum } from "../../shared/statistics/sum.js";
import { formatBytes, formatCount } from "../../shared/units.js";
import { announceWait } from "../../shared/waits.js";
import type { Mirror } from "./mirror.js";
import { firstFew, withSize } from "./notices.js";
import { bytesOf } from "./room.js";
import type { Entry } from "./tree.js";

/** Copying this much for each of two sides takes about half a second. Such a copy is announced, and kept. */
export const LONG_COPY = { bytes: 128 * 2 ** 20, files: 2500 };
const PROGRESS_MS = 2000;

export function isLongCopy(files: readonly Entry[]): boolean {
  return files.length > LONG_COPY.files || sum(files, bytesOf) > LONG_COPY.bytes;
}

/** @param tops the listed entries that `missing` is part of */
export async function createAll(
  mirror: Mirror,
  missing: readonly Entry[],
  tops: readonly Entry[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const files = missing.filter(({ kind }) => kind === "file");
  const bytes = formatBytes(sum(files, bytesOf));
  if (isLongCopy(files)) {
    const count = `${formatCount(files.length)} ${files.length === 1 ? "file" : "files"}`;
    announceWait(`copying ${bytes} in ${count} for one side`);
    announceWait(`  largest: ${largestParts(tops)}`);
  }
  let copiedBytes = 0;
  let shownAt = performance.now();
  for (const entry of missing) {
    mirror.create(entry);
    if (entry.kind === "file") copiedBytes += bytesOf(entry);
    if (performance.now() - shownAt < PROGRESS_MS) continue;
    announceWait(`  copied ${formatBytes(copiedBytes)} of ${bytes}`);
    // This lets a handler of Ctrl-C run.
    await nextTurn();
    signal?.throwIfAborted();
    shownAt = performance.now();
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
