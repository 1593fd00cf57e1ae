/** Reads the setup files from a configuration of @chainsafe/benchmark. Its settings for storage are never used. */
import { basename, dirname, join, resolve } from "node:path";
import { isFile } from "../../shared/paths.js";
import { readTextFile } from "../../shared/text/file.js";
import { isForChainsafe } from "../suites/tools/others.js";
import type { Launch } from "./launch.js";
import { foldersAbove } from "./runs.js";

/** @returns absolute paths, from the configuration that the script names or else from the nearest .benchrc.yaml */
export async function setupFilesOf(
  root: string,
  suite: string,
  { benchrc, folder = "" }: Launch,
): Promise<string[]> {
  const file = join(root, suite);
  if (!isFile(file) || !isForChainsafe(file)) return [];
  const nearby = foldersAbove(file, root).map((each) => join(each, ".benchrc.yaml"));
  const config = benchrc ?? nearby.find(isFile);
  if (config === undefined) return [];
  const { parseYaml } = await import("../../shared/text/yaml.js");
  const { value } = parseYaml(basename(config), readTextFile(config));
  const names = [(value as { setupFiles?: unknown } | null)?.setupFiles ?? []].flat();
  // The tool resolves them from its working directory.
  const from = benchrc === undefined ? dirname(config) : join(root, folder);
  return names.map((name) => resolve(from, name as string));
}
