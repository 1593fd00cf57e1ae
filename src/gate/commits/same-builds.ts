/** Checks whether two builds of this package are the same program. Then their protocols need not run to be compared. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

/**
 * The files that a build's command line loads or reads. Source maps and cache keys are left out,
 * because they do not run.
 */
const PATTERNS = [
  "dist/**/*.{js,wasm}",
  "src/simulator/network/data/**",
  "bench/scenarios/**",
  "package.json",
  "package-lock.json",
];

export function areSameBuilds(base: string, head: string): boolean {
  // Without a build of hearsay, the patterns would match too few files to show that the code is the same.
  const isBuilt = existsSync(join(head, "dist", "cli", "main.js"));
  if (!isBuilt) return false;
  const baseFiles = filesOfBuild(base);
  const headFiles = filesOfBuild(head);
  const isSame = (file: string, at: number): boolean =>
    file === baseFiles[at] && readFileSync(join(base, file)).equals(readFileSync(join(head, file)));
  return baseFiles.length === headFiles.length && headFiles.every(isSame);
}

function filesOfBuild(root: string): string[] {
  return globSync(PATTERNS, { cwd: root })
    .filter((file) => statSync(join(root, file)).isFile())
    .sort();
}
