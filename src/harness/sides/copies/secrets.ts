/** Finds the files that usually hold passwords or tokens. Builds and benchmarks get the env files among them, and a kept copy holds none. */
import { basename, resolve } from "node:path";
import { manifestIn, PACKAGES } from "../../project/manifests.js";
import { realPath } from "../../project/disk.js";
import type { Entry } from "./tree.js";

export const ENV_FILE = /^\.env|\.env($|\.)|^\.dev\.vars/;
const MANAGER_FILE = /^\.(npmrc|yarnrc)/;
const ENV_FILE_FLAG = /--env-file[\w-]*[= ]+(?:"([^"]+)"|'([^']+)'|(\S+))/g;

/** The real paths of the files that have such a name, or that a script passes to `--env-file`. */
export function secretsIn(entry: Entry): string[] {
  const name = basename(entry.path);
  if (ENV_FILE.test(name) || MANAGER_FILE.test(name)) return [realPath(entry.path)];
  if (entry.kind !== "folder" || name === PACKAGES) return [];
  const named = namedEnvFiles(entry.path).map(realPath);
  return [...named, ...[...entry.children.values()].flatMap(secretsIn)];
}

/** The paths that the scripts of a package pass to `--env-file`. */
export function namedEnvFiles(folder: string): string[] {
  const scripts = Object.values(manifestIn(folder).scripts ?? {}).join("\n");
  return [...scripts.matchAll(ENV_FILE_FLAG)].map(([, ...forms]) =>
    resolve(folder, forms.join("")),
  );
}
