/** Reads the setup files and ignored files from a configuration of @chainsafe/benchmark. Its settings for storage are never used. */
import { basename, dirname, join, matchesGlob, resolve } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { parseYaml } from "../../../shared/text/yaml.js";
import { toolOf } from "../tools.js";
import { chooseScript, type ScriptFlag } from "./choice.js";
import { launchOf, type Launch } from "./launch.js";
import { foldersAbove } from "./runs.js";

/** @returns a setting's absolute paths, from the configuration that the script names or else from the nearest .benchrc.yaml */
export function benchrcPaths(
  setting: "setupFiles" | "ignore" | "exclude",
  root: string,
  suite: string,
  { benchrc, folder = "" }: Partial<Launch>,
): string[] {
  const file = join(root, suite);
  if (toolOf(file).host !== "chainsafe") return [];
  const nearby = foldersAbove(file, root).map((each) => join(each, ".benchrc.yaml"));
  const config = benchrc ?? nearby.find(isFile);
  if (config === undefined) return [];
  const { value } = parseYaml(basename(config), readTextFile(config));
  const names = [(value as Record<string, unknown> | null)?.[setting] ?? []].flat();
  // The tool resolves them from its working directory.
  const from = benchrc === undefined ? dirname(config) : join(root, folder);
  return names.map((name) => resolve(from, name as string));
}

export function isIgnoredByTool(root: string, suite: string, script: ScriptFlag): boolean {
  const file = join(root, suite);
  if (toolOf(file).host !== "chainsafe") return false;
  // Leaving a file out is safe, so a script that is not applied counts too.
  const { run, candidates } = chooseScript(root, suite, script || undefined);
  const launches = (run ? [run] : candidates).map((each) =>
    launchOf({ ...each, isInferred: false }, root, [], false),
  );
  const ignoredBy = (launch: Partial<Launch>): string[] => [
    ...(launch.ignored ?? []),
    ...benchrcPaths("ignore", root, suite, launch),
    ...benchrcPaths("exclude", root, suite, launch),
  ];
  const patterns = launches.length > 0 ? launches.flatMap(ignoredBy) : ignoredBy({});
  return patterns.some((pattern) => pattern === file || matchesGlob(file, pattern));
}
