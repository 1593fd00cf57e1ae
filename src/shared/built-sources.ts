/**
 * Detects a stale build in a source checkout by comparing the sources with hashes recorded at build time. Installed
 * packages have no such record. The build imports this file directly, so it may import only Node built-ins.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const SOURCE_LIST = "dist/.built/sources.json";

type SourceState = readonly [path: string, modifiedMs: number, hash: string];

const hashOf = (file: string): string => hash("sha256", readFileSync(file), "base64");

/** @param paths relative to `root` */
export function readSourceStates(root: string, paths: readonly string[]): SourceState[] {
  return paths.map((path) => [path, statSync(join(root, path)).mtimeMs, hashOf(join(root, path))]);
}

export function storeSourceStates(root: string, states: readonly SourceState[]): void {
  // Write atomically, because a running command may read the list.
  const draft = join(root, `${SOURCE_LIST}.${process.pid}`);
  writeFileSync(draft, JSON.stringify(states));
  renameSync(draft, join(root, SOURCE_LIST));
}

/** Why the build cannot be used, with the remedy; undefined if it is current. Touching a file is not a change. */
export function staleBuildReason(root: string): string | undefined {
  if (!existsSync(join(root, SOURCE_LIST))) return undefined;
  const states = JSON.parse(readFileSync(join(root, SOURCE_LIST), "utf8")) as SourceState[];
  // A copy of dist/ alone has no sources to compare with.
  if (!existsSync(join(root, "tools/build"))) return undefined;
  const changed = states.find((state) => hasChanged(root, state));
  const where = root === process.cwd() ? "" : ` in ${root}`;
  if (changed === undefined) return undefined;
  const [changedPath] = changed;
  return `${changedPath} has changed since the last build: run npm run build${where}`;
}

/** Whether a source is deleted or has new contents. Its hash is computed only if its modification time differs. */
function hasChanged(root: string, [path, modifiedMs, builtHash]: SourceState): boolean {
  const file = join(root, path);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return true;
  return stats.mtimeMs !== modifiedMs && hashOf(file) !== builtHash;
}
