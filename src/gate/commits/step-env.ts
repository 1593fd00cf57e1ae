/**
 * Builds the environment for a commit's install and build. These run in a temporary folder (`folders.root`), and must
 * not change the user's checkout (`folders.repository`), so paths in variables are redirected from there.
 */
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
  for (const [name, value = ""] of Object.entries(env)) {
    if (/^PATH$/i.test(name)) env[name] = searchPathForCommit(value, folders);
    else env[name] = redirectValue(value, folders, () => emptied.add(name));
  }
  // pnpm and Yarn must copy packages, because hard links would share files with the user's node_modules.
  const pnpm = {
    // pnpm 11 ignores the value "clone-or-copy" in this variable.
    package_import_method: "copy",
    enable_global_virtual_store: "false",
    verify_deps_before_run: "false",
    ...pnpmStore(repository),
  };
  for (const [name, value] of Object.entries(pnpm)) {
    // Up to version 10, pnpm reads the variables that start with npm_config_.
    Object.assign(env, { [`npm_config_${name}`]: value, [`pnpm_config_${name}`]: value });
  }
  return { env: { ...env, YARN_NM_MODE: "classic" }, emptied: [...emptied] };
}

/**
 * The new value of PATH. Each folder of the checkout is preceded by the same folder of the commit. The checkout's
 * folder stays in the list, because the package manager itself may be installed only there.
 */
function searchPathForCommit(searchPath: string, folders: Folders): string {
  const paths = searchPath.split(delimiter).flatMap((path) => [pathInCommit(path, folders), path]);
  return [...new Set(paths)].join(delimiter);
}

/**
 * Redirects the paths in a variable's value. The value may be a path, a list such as "/checkout/a:/checkout/b", or a
 * text with embedded paths such as "-I/checkout/include --out=/checkout/a".
 */
function redirectValue(value: string, folders: Folders, onEmptied: () => void): string {
  const embeddedPath = embeddedPathPattern(folders.repository);
  const redirect = (path: string): string => redirectPath(path, folders, onEmptied);
  const parts = value.split(delimiter).map((part) => {
    const redirectedAsWhole = redirect(part);
    return redirectedAsWhole.replace(embeddedPath, redirect);
  });
  return parts.join(delimiter);
}

/** Matches each path into `folder` that follows a separator or a short flag such as `-I`. */
function embeddedPathPattern(folder: string): RegExp {
  const afterSeparatorOrFlag = `(?<=[\\s="',]|(?:^|\\s)-\\w)`;
  const escaped = folder.replace(/\W/g, (char) => (char === "/" ? "[\\\\/]" : `\\${char}`));
  return new RegExp(`${afterSeparatorOrFlag}${escaped}[^\\s"',]*`, "g");
}

/** Turns a path into the checkout into the same path in the commit's folder. Any other text is returned unchanged. */
function pathInCommit(text: string, { repository, root }: Folders): string {
  // Splitting a value at ":" turns "https://host" into "https" and "//host", which looks like an absolute path.
  const isRestOfUrl = /^\/\/[^/]/.test(text);
  if (!isAbsolute(text) || isRestOfUrl) return text;
  // The commit's temporary folder may itself lie in the checkout.
  const isInTemporaryFolder = below(dirname(root), text) !== null;
  if (isInTemporaryFolder) return text;
  const relativePath = below(repository, text) ?? below(repository, withoutLinks(text));
  return relativePath === null ? text : join(root, relativePath, text.endsWith(sep) ? sep : "");
}

/** Resolves the symbolic links in a path whose last parts may not exist. */
function withoutLinks(path: string): string {
  if (existsSync(path)) return fs.realpathSync(path);
  return dirname(path) === path ? path : join(withoutLinks(dirname(path)), basename(path));
}

/**
 * Like `pathInCommit`, but also handles a target that the checkout has and the commit lacks:
 * - A folder is created empty, which `onEmptied` reports. A folder in node_modules is left for the install to create.
 * - A plain file, such as a certificate, is copied.
 * - An executable, a special file or a file in node_modules keeps its path in the checkout.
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
  // The line `storeDir: /home/me/store/v10` gives "/home/me/store". Its JSON form, with quotes, matches too.
  const store = /^\s*"?storeDir"?: "?(.+?)[\\/]+v\d+"?,?$/m.exec(text)?.[1];
  if (store === undefined) return {};
  const isInCheckout = below(repository, store) !== null;
  return isInCheckout ? {} : { store_dir: store };
}
