/** Finds the files that a configuration names: at the given path, through a mount, or next to the referring file. */
import { globSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, posix, resolve } from "node:path";
import { isFile, isFolder } from "../../../../shared/paths.js";

/** A file or a folder of this machine that a container sees at `target`. */
export interface Mount {
  readonly source: string;
  readonly target: string;
}

export interface Located {
  /** Files or folders. The list may be empty if the path is a glob, such as conf.d/*.conf. */
  readonly paths: readonly string[];
  /** Whether the paths are substitutes found next to the referring file, rather than at the given path. */
  readonly standsIn: boolean;
}

const PATH_CHARS_MAX = 1000;

export function realPath(path: string): string {
  return isFile(path) ? realpathSync(path) : path;
}

/** A folder's files in alphabetical order, as Consul and systemd read them. Skips the "._" metadata files of macOS. */
export function filesIn(folder: string, pattern: RegExp): string[] {
  return readdirSync(folder)
    .filter((name) => !name.startsWith("._") && pattern.test(name))
    .sort()
    .map((name) => join(folder, name))
    .filter((path) => isFile(path));
}

/** Like `filesIn`, but recursive. Skips hidden folders and node_modules. */
export function filesBelow(folder: string, pattern: RegExp): string[] {
  const paths = globSync("**/*", { cwd: folder, exclude: ["**/node_modules"] }).sort();
  return paths.filter((path) => pattern.test(path)).map((path) => join(folder, path));
}

/** Whether this is a unit that systemd on this machine reads. */
export const isInstalled = (path: string): boolean =>
  /^\/(?:etc|run|lib|usr\/lib)\/systemd\/system\//.test(path);

/**
 * The drop-ins of a systemd unit or of k3s's config.yaml, sorted by name. A drop-in is a file in the folder "FILE.d"
 * that adds to FILE, such as etcd.service.d/override.conf.
 */
export function dropInsOf(file: string): string[] {
  if (file.endsWith("config.yaml") && isFolder(`${file}.d`))
    return filesIn(`${file}.d`, /\.ya?ml$/);
  if (!file.endsWith(".service")) return [];
  const folders = [`${file}.d`];
  if (isInstalled(file)) {
    for (const root of ["/run", "/etc"])
      folders.push(join(root, "systemd/system", `${basename(file)}.d`));
  }
  const dropIns = folders
    .filter((folder) => isFolder(folder))
    .flatMap((folder) => filesIn(folder, /\.conf$/));
  // If two drop-ins have the same name, the one in the later folder wins.
  const byName = new Map(dropIns.map((path) => [basename(path), path]));
  return [...byName.keys()].sort().map((name) => byName.get(name)!);
}

/**
 * Tries the path as written, then looks for a substitute next to the referring file.
 * @param from the referring file
 * @param mounts the mounts of the container that opens the path; undefined outside a container
 */
export function locate(
  path: string,
  from: string,
  mounts: readonly Mount[] | undefined,
): Located | undefined {
  if (path === "" || path.length > PATH_CHARS_MAX) return undefined;
  const isGlob = /[*?[]/.test(path);
  const paths = pathsOnThisMachine(path, dirname(from), mounts)
    .map((candidate) => matchesAt(candidate, isGlob))
    .find((matches) => matches !== undefined);
  if (paths !== undefined) return { paths, standsIn: false };
  return findSubstitutes(path, from, isGlob);
}

/**
 * A configuration that was copied from a server may have lost its folders. So for /etc/redis/x.conf, this function
 * tries etc/redis/x.conf, redis/x.conf and x.conf in the folder of the referring file, `from`.
 */
function findSubstitutes(path: string, from: string, isGlob: boolean): Located | undefined {
  const parts = path.split("/").filter((part) => !["", ".", ".."].includes(part));
  const suffixes = parts.map((_, index) => join(dirname(from), ...parts.slice(index)));
  // A glob must keep a folder: its last part alone, such as *.conf, would match unrelated files.
  const candidates = isGlob ? suffixes.slice(0, -1) : suffixes;
  for (const candidate of candidates) {
    const paths = matchesAt(candidate, isGlob)?.filter((each) => resolve(each) !== resolve(from));
    if (paths !== undefined && paths.length > 0) return { paths, standsIn: true };
  }
  return undefined;
}

/**
 * The files and folders that a path names, or undefined if the path does not exist. A glob that matches nothing in an
 * existing folder is valid, and gives an empty list.
 */
function matchesAt(path: string, isGlob: boolean): string[] | undefined {
  if (!isGlob) return isFile(path) || isFolder(path) ? [path] : undefined;
  // Redis uses glob(3), where ** is the same as *.
  const matches = globSync(path.replace(/\*+/g, "*")).sort();
  if (matches.length > 0) return matches;
  return isFolder(dirname(path)) ? [] : undefined;
}

/**
 * Where a path as written may be on this machine. An absolute path in a container is visible only through a mount.
 * @param folder the folder of the referring file
 */
function pathsOnThisMachine(
  path: string,
  folder: string,
  mounts: readonly Mount[] | undefined,
): string[] {
  if (mounts === undefined) return isAbsolute(path) ? [path] : [join(folder, path), path];
  const containsPath = ({ target }: Mount): boolean =>
    `${path}/`.startsWith(posix.join(target, "/"));
  const [deepest] = mounts.filter(containsPath).sort((a, b) => b.target.length - a.target.length);
  if (deepest !== undefined) return [join(deepest.source, posix.relative(deepest.target, path))];
  return isAbsolute(path) ? [] : [join(folder, path)];
}
