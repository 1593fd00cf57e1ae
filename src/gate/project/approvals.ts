/** Remembers the files that the user has allowed to run without isolation. No commit can change that: it is in the cache. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { cacheFolder } from "../../shared/cache-folder.js";
import { sha256 } from "../../shared/sha256.js";
import { realPath } from "./disk.js";

const markerOf = (file: string): string =>
  cacheFolder("approved", sha256(realPath(resolve(file)), 32));

export const isApproved = (file: string): boolean => existsSync(markerOf(file));

export function approve(files: readonly string[]): void {
  try {
    for (const marker of files.map(markerOf)) {
      mkdirSync(dirname(marker), { recursive: true });
      writeFileSync(marker, "");
    }
  } catch {
    // Without a writable cache, the next command asks again.
  }
}
