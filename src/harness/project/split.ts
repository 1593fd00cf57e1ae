/** Finds the files that --suite names, and sorts them by the way in which they are measured. */
import { existsSync, globSync } from "node:fs";
import { isAbsolute, join, normalize, posix } from "node:path";
import { isFile } from "../../shared/paths.js";
import { holdsNode, isBenchScenario, SCENARIO_FILE } from "./simulated-files.js";
import { WASM_INPUTS, type Sides } from "./names.js";

/** `clusters` and `scenarios` are files, and `benches` are patterns. */
type Suites = Readonly<Record<"clusters" | "scenarios" | "benches", readonly string[]>>;

/** With a workload, any existing file or folder counts as a cluster. */
export function splitSuites(
  { base, head }: Sides<string>,
  suites: readonly string[],
  workload?: string,
): Suites {
  const isClusterPath = workload === undefined ? holdsNode : existsSync;
  const clusters = new Set<string>();
  const scenarios = new Set<string>();
  const benches: string[] = [];
  for (const pattern of suites) {
    const roots = isAbsolute(pattern) ? [] : [head, base];
    if (roots.some((root) => isClusterPath(join(root, pattern)))) {
      clusters.add(posix.normalize(pattern.replaceAll("\\", "/")));
      continue;
    }
    const files = roots.flatMap((root) => suiteFiles(root, [pattern]));
    const found = files.filter(
      (file) => SCENARIO_FILE.test(pattern) || isBenchScenario(join(head, file)),
    );
    for (const file of found) scenarios.add(file);
    if (found.length === 0) benches.push(pattern);
    else benches.push(...new Set(files.filter((file) => !found.includes(file))));
  }
  return { clusters: [...clusters], scenarios: [...scenarios], benches };
}

/** The suites that the patterns name, as sorted paths relative to `root`. */
export function suiteFiles(root: string, patterns: readonly string[]): string[] {
  const files = patterns.flatMap((pattern) => filesOfPattern(root, pattern));
  return [...new Set(files.map((file) => file.replaceAll("\\", "/")))].sort();
}

function filesOfPattern(root: string, pattern: string): string[] {
  const isFileInRoot = (path: string): boolean => isFile(join(root, path));
  // The name of an existing file is taken literally, even if it looks like a pattern: app/[id]/a.bench.js.
  const literalFile = normalize(pattern);
  if (isFileInRoot(literalFile)) return [literalFile];
  // A folder stands for its wasm-inputs file, which declares inputs on which to compare WASM with TypeScript.
  const inputsFile = WASM_INPUTS.map((name) => join(pattern, name)).find(isFileInRoot);
  if (inputsFile !== undefined) return [inputsFile];
  // A file that defines a cluster's node is no suite.
  return globSync(pattern, { cwd: root, exclude: ["**/node_modules/**"] })
    .filter(isFileInRoot)
    .filter((file) => !holdsNode(join(root, file)));
}
