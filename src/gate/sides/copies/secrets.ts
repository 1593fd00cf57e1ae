/** Finds the files that must not stay in a kept copy, because they usually hold passwords or tokens. */
import { basename, resolve } from "node:path";
import { manifestIn, PACKAGES } from "../../project/manifests.js";
import { realPath } from "../../project/disk.js";
import type { Entry } from "./tree.js";

const SECRET_FILE = /^\.env|\.env($|\.)|^\.(dev\.vars|npmrc|yarnrc)/;
const ENV_FILE_FLAG = /--env-file[\w-]*[= ]+(?:"([^"]+)"|'([^']+)'|(\S+))/g;

/** The real paths of the files that have such a name, or that a script passes to `--env-file`. */
export function secretsIn(entry: Entry): string[] {
  const name = basename(entry.path);
  if (SECRET_FILE.test(name)) return [realPath(entry.path)];
  if (entry.kind !== "folder" || name === PACKAGES) return [];
  const scripts = Object.values(manifestIn(entry.path).scripts ?? {}).join("\n");
  const named = [...scripts.matchAll(ENV_FILE_FLAG)].map(([, ...forms]) =>
    realPath(resolve(entry.path, forms.join(""))),
  );
  return [...named, ...[...entry.children.values()].flatMap(secretsIn)];
}
