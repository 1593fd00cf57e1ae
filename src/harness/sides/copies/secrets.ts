/** Finds the files that usually hold passwords or tokens. Builds and benchmarks get the env files among them, and a kept copy holds none. */
import { readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { parseEnv } from "node:util";
import { isFile } from "../../../shared/paths.js";
import { manifestIn, PACKAGES } from "../../project/manifests.js";
import { realPath } from "../../project/disk.js";
import type { Variables } from "./masking.js";
import type { Entry } from "./tree.js";

export const ENV_FILE = /^\.env|\.env($|\.)|^\.dev\.vars/;
const MANAGER_FILE = /^\.(npmrc|yarnrc)/;
const ENV_FILE_FLAG = /--env-file[\w-]*[= ]+(?:"([^"]+)"|'([^']+)'|(\S+))/g;

/** The variables in these env files, whose values a message must not show. */
export function readEnvFiles(files: readonly string[]): Variables[] {
  return files.map((file) => ({ values: variablesIn(file), folder: dirname(file) }));
}

function variablesIn(file: string): NodeJS.Dict<string> {
  try {
    // Some password managers make the file a pipe, which would block.
    return isFile(file) ? parseEnv(readFileSync(file, "utf8")) : {};
  } catch {
    // The benchmark cannot read it either.
    return {};
  }
}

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
