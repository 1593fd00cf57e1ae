/** Builds the environment for a commit's install and build, with no variable that points to the user's files. */
import fs, { existsSync } from "node:fs";
import { basename, delimiter, dirname, isAbsolute, join, sep } from "node:path";
import { isolatedEnv } from "../../shared/git-env.js";
import { below } from "../count/folder.js";
import { PACKAGES } from "./manifests.js";
import type { Folders } from "./packages.js";

export interface StepEnv {
  readonly env: NodeJS.ProcessEnv;
  /** Variables that pointed to a folder found only in the user's checkout. They now point to an empty folder. */
  readonly emptied: readonly string[];
}

/** Each path into the checkout, in any variable, becomes the same path in the commit's folder. */
export function stepEnv(folders: Folders, originalEnv = process.env): StepEnv {
  const { repository, root } = folders;
  // An install script may write git hooks, so it gets a hooks folder of its own.
  const env = isolatedEnv(originalEnv, join(dirname(root), "hooks"));
  const emptied = new Set<string>();
  // As in CFLAGS="-I/checkout/include --out=/checkout/a".
  const embeddedPath = embeddedPathPattern(repository);
  for (const [name, value = ""] of Object.entries(env)) {
    const redirect = (path: string): string => redirectPath(path, folders, () => emptied.add(name));
    // The commit's commands come first. The package manager itself may be only in the checkout.
    const paths = /^PATH$/i.test(name)
      ? [...new Set(value.split(delimiter).flatMap((path) => [pathInCommit(path, folders), path]))]
      : value.split(delimiter).map((part) => redirect(part).replace(embeddedPath, redirect));
    env[name] = paths.join(delimiter);
  }
  // Copy, because hard links would share files with the user's node_modules. pnpm 11 ignores "clone-or-copy" here.
  const pnpm = {
    package_import_method: "copy",
    enable_global_virtual_store: "false",
    verify_deps_before_run: "false",
    ...pnpmStore(repository),
  };
  for (const [name, value] of Object.entries(pnpm)) {
    // pnpm reads the first form up to version 10.
    Object.assign(env, { [`npm_config_${name}`]: value, [`pnpm_config_${name}`]: value });
  }
  return { env: { ...env, YARN_NM_MODE: "classic" }, emptied: [...emptied] };
}

/** Matches each path into `folder` that follows a separator or a short flag such as `-I`. */
function embeddedPathPattern(folder: string): RegExp {
  const afterSeparatorOrFlag = `(?<=[\\s="',]|(?:^|\\s)-\\w)`;
  const escaped = folder.replace(/\W/g, (char) => (char === "/" ? "[\\\\/]" : `\\${char}`));
  return new RegExp(`${afterSeparatorOrFlag}${escaped}[^\\s"',]*`, "g");
}

/** @returns the text itself if it is not a path into the checkout */
function pathInCommit(text: string, { repository, root }: Folders): string {
  // "//host" remains of a URL that was split at its colon.
  const isRestOfUrl = /^\/\/[^/]/.test(text);
  if (!isAbsolute(text) || isRestOfUrl) return text;
  // The commit's temporary folder may itself lie in the checkout.
  const isInTemporaryFolder = below(dirname(root), text) !== null;
  if (isInTemporaryFolder) return text;
  const relativePath = below(repository, text) ?? below(repository, withoutLinks(text));
  return relativePath === null ? text : join(root, relativePath, text.endsWith(sep) ? sep : "");
}

function withoutLinks(path: string): string {
  if (existsSync(path)) return fs.realpathSync(path);
  return dirname(path) === path ? path : join(withoutLinks(dirname(path)), basename(path));
}

/**
 * Redirects a path into the commit's folder. A missing file, such as a certificate, is copied there, and a missing folder
 * is created empty. Missing executables keep their original path.
 */
function redirectPath(text: string, folders: Folders, onEmptied: () => void): string {
  const path = pathInCommit(text, folders);
  if (path === text || !existsSync(text) || existsSync(path)) return path;
  const stats = fs.statSync(text);
  const isInNodeModules = below(folders.root, path)!.split(sep).includes(PACKAGES);
  if (stats.isDirectory()) {
    if (isInNodeModules) return path;
    fs.mkdirSync(path, { recursive: true });
    onEmptied();
    return path;
  }
  const isExecutable = (stats.mode & 0o100) !== 0;
  if (isInNodeModules || !stats.isFile() || isExecutable) return text;
  fs.cpSync(text, path, { dereference: true });
  return path;
}

/**
 * Reuses the user's pnpm store. pnpm has one store per file system, so the temporary folder might otherwise get an empty
 * one.
 */
function pnpmStore(repository: string): { store_dir?: string } {
  const file = join(repository, PACKAGES, ".modules.yaml");
  const text = existsSync(file) ? fs.readFileSync(file, "utf8") : "";
  const store = /^\s*"?storeDir"?: "?(.+?)[\\/]+v\d+"?,?$/m.exec(text)?.[1];
  if (store === undefined) return {};
  const isInCheckout = below(repository, store) !== null;
  return isInCheckout ? {} : { store_dir: store };
}
