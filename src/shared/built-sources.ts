/**
 * Detects a stale build in a source checkout by comparing the sources with hashes recorded at build time. Installed
 * packages have no such record. The build imports this file directly, so it may import only Node built-ins.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * What a measurement runs on. The library's module has only kernels, and can be built alone. "simulator" stands for
 * both modules.
 */
export type BuiltModule = "library" | "simulator";

/** For each module, the sources of the last build that included it. */
export const SOURCE_LISTS: Readonly<Record<BuiltModule, string>> = {
  library: "dist/.built/library-sources.json",
  simulator: "dist/.built/sources.json",
};

type SourceState = readonly [path: string, modifiedMs: number, hash: string];

const hashOf = (file: string): string => hash("sha256", readFileSync(file), "base64");

/** @param paths relative to `root` */
export function readSourceStates(root: string, paths: readonly string[]): SourceState[] {
  return paths.map((path) => [path, statSync(join(root, path)).mtimeMs, hashOf(join(root, path))]);
}

export function storeSourceStates(
  root: string,
  module: BuiltModule,
  states: readonly SourceState[],
): void {
  // Write atomically, because a running command may read the list.
  const list = join(root, SOURCE_LISTS[module]);
  const draft = `${list}.${process.pid}`;
  writeFileSync(draft, JSON.stringify(states));
  renameSync(draft, list);
}

/** Why the build cannot be used, with the remedy; undefined if it is current. Touching a file is not a change. */
export function staleBuildReason(
  root: string,
  module: BuiltModule = "simulator",
): string | undefined {
  const list = join(root, SOURCE_LISTS[module]);
  if (!existsSync(list)) return undefined;
  const states = JSON.parse(readFileSync(list, "utf8")) as SourceState[];
  // A copy of dist/ alone has no sources to compare with.
  if (!existsSync(join(root, "tools/build"))) return undefined;
  const changed = states.find((state) => hasChanged(root, state));
  const where = root === process.cwd() ? "" : ` in ${root}`;
  if (changed === undefined) return undefined;
  const [changedPath] = changed;
  return `${changedPath} has changed since the ${module}'s module was built: run npm run build${where}`;
}

/** Whether a source is deleted or has new contents. Its hash is computed only if its modification time differs. */
function hasChanged(root: string, [path, modifiedMs, builtHash]: SourceState): boolean {
  const file = join(root, path);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return true;
  return stats.mtimeMs !== modifiedMs && hashOf(file) !== builtHash;
}
