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
  if (!existsSync(join(head, "dist", "cli", "main.js"))) return false;
  const [baseFiles, headFiles] = [base, head].map((root) =>
    globSync(PATTERNS, { cwd: root })
      .filter((file) => statSync(join(root, file)).isFile())
      .sort(),
  );
  const isSame = (file: string, at: number): boolean =>
    file === baseFiles![at] &&
    readFileSync(join(base, file)).equals(readFileSync(join(head, file)));
  return baseFiles!.length === headFiles!.length && headFiles!.every(isSame);
}
