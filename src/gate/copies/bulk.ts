/**
 * Chooses a project's "bulk": the files and folders that a working copy links to at first, so that its time and space
 * do not grow with data that the benchmark never changes. copy-on-write.ts copies them when it does.
 */
import { statSync, type Dirent } from "node:fs";
import { join } from "node:path";
import { PACKAGES } from "../commits/manifests.js";
import { below } from "../count/folder.js";
import { kindInProject, readableEntries } from "./tree.js";

/** How much data is copied in advance, smallest first. Scripts do not count. */
const DATA_BYTES_MAX = 32 * 2 ** 20;
/** Creating a file takes about as long as copying this much. So at most 1,024 data files are copied in advance. */
const BYTES_PER_ENTRY = 32 * 2 ** 10;
/** A folder with more entries is not searched any further, and is linked as a whole. */
const ENTRIES_MAX = 10_000;
const SCRIPT = /\.[cm]?[jt]sx?$/;
/** A larger script is generated data. */
const SCRIPT_BYTES_MAX = 4 * 2 ** 20;

/** @param needed folders that must be real in the copy, such as those of the benchmark files */
export function findBulk(top: string, needed: readonly string[]): Set<string> {
  const data: { path: string; bytes: number }[] = [];
  const folders = [top];
  // The loop also visits the folders that it appends.
  for (const folder of folders) {
    for (const entry of ownEntries(folder)) {
      const path = pathOf(entry);
      if (entry.isFile()) {
        const bytes = bytesOf(entry);
        // Windows requires a privilege for symbolic links to files.
        const isCopied =
          process.platform === "win32" || (SCRIPT.test(path) && bytes <= SCRIPT_BYTES_MAX);
        if (!isCopied) data.push({ path, bytes });
        continue;
      }
      const content = needed.some((each) => below(path, each) !== null) ? "code" : surveyOf(entry);
      if (content === "code") folders.push(path);
      else data.push({ path, bytes: content });
    }
  }
  let total = 0;
  data.sort((a, b) => a.bytes - b.bytes);
  return new Set(
    data.flatMap(({ path, bytes }) => ((total += bytes) > DATA_BYTES_MAX ? path : [])),
  );
}

/** "code" for a folder with scripts, unless it is hidden like `.next`. Otherwise its size, which is inexact if large. */
function surveyOf(folder: Dirent): "code" | number {
  const entries = [folder];
  for (const entry of entries) {
    const children = entry.isDirectory() ? ownEntries(pathOf(entry)) : [];
    if (entries.length + children.length > ENTRIES_MAX) return Infinity;
    entries.push(...children);
  }
  if (!folder.name.startsWith(".") && entries.some(({ name }) => SCRIPT.test(name))) return "code";
  let bytes = 0;
  for (const entry of entries) if (bytes <= DATA_BYTES_MAX) bytes += bytesOf(entry);
  return bytes;
}

/** The files and folders that would be copied, without installed packages. */
function ownEntries(folder: string): Dirent[] {
  return readableEntries(folder).filter((entry) => {
    const kind = kindInProject(entry);
    return entry.name !== PACKAGES && (kind === "file" || kind === "folder");
  });
}

const pathOf = ({ parentPath, name }: Dirent): string => join(parentPath, name);

function bytesOf(entry: Dirent): number {
  try {
    return BYTES_PER_ENTRY + statSync(pathOf(entry)).size;
  } catch {
    // It has vanished, or its folder cannot be entered.
    return BYTES_PER_ENTRY;
  }
}
