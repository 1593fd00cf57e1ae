/** Locates the files that a configuration refers to: at the given path, through a mount, or next to the referring file. */
import { globSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, posix, resolve } from "node:path";
import { isFile, isFolder } from "../../shared/paths.js";

/** A file or a folder of this machine that a container sees at `target`. */
export interface Mount {
  readonly source: string;
  readonly target: string;
}

export interface Located {
  /** Files or folders. A pattern may match none. */
  readonly paths: readonly string[];
  /** Whether the paths are substitutes found next to the referring file, rather than at the given path. */
  readonly standsIn: boolean;
}

const PATH_CHARS_MAX = 1000;

export function realPath(path: string): string {
  return isFile(path) ? realpathSync(path) : path;
}

/** The files of a folder in alphabetical order, as Consul and systemd read them. */
export function filesIn(folder: string, form: RegExp): string[] {
  return readdirSync(folder)
    .filter((name) => !name.startsWith("._") && form.test(name))
    .sort()
    .map((name) => join(folder, name))
    .filter((path) => isFile(path));
}

/** Like `filesIn`, but recursive. Skips hidden folders and node_modules. */
export function filesBelow(folder: string, form: RegExp): string[] {
  const paths = globSync("**/*", { cwd: folder, exclude: ["**/node_modules"] }).sort();
  return paths.filter((path) => form.test(path)).map((path) => join(folder, path));
}

/** Whether this is a unit that systemd on this machine reads. */
export const isInstalled = (path: string): boolean =>
  /^\/(?:etc|run|lib|usr\/lib)\/systemd\/system\//.test(path);

/** The drop-in files of a systemd unit or k3s configuration, sorted by name. If names collide, /etc takes precedence. */
export function dropInsOf(unit: string): string[] {
  if (unit.endsWith("config.yaml") && isFolder(`${unit}.d`))
    return filesIn(`${unit}.d`, /\.ya?ml$/);
  if (!unit.endsWith(".service")) return [];
  const others = isInstalled(unit) ? ["/run", "/etc"] : [];
  const files = [unit, ...others.map((top) => join(top, "systemd/system", basename(unit)))]
    .filter((path) => isFolder(`${path}.d`))
    .flatMap((path) => filesIn(`${path}.d`, /\.conf$/));
  const byName = new Map(files.map((path) => [basename(path), path]));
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
  const folder = dirname(from);
  const isPattern = /[*?[]/.test(path);
  const matchesAt = (place: string): string[] | undefined => {
    if (!isPattern) return isFile(place) || isFolder(place) ? [place] : undefined;
    // Redis uses glob(3), where ** is the same as *.
    const found = globSync(place.replace(/\*+/g, "*")).sort();
    return found.length > 0 || isFolder(dirname(place)) ? found : undefined;
  };
  const paths = pathsOnThisMachine(path, folder, mounts)
    .map(matchesAt)
    .find((found) => found !== undefined);
  if (paths !== undefined) return { paths, standsIn: false };
  // In a copied configuration, /etc/redis/conf.d/x may be at conf.d/x or just x, so try each suffix of the path.
  const parts = path.split("/").filter((part) => !/^\.{0,2}$/.test(part));
  const suffixes = parts.map((_, index) => join(folder, ...parts.slice(index)));
  // A pattern must keep a folder: its last part alone, such as *.conf, would match unrelated files.
  const substitutes = isPattern ? suffixes.slice(0, -1) : suffixes;
  for (const place of substitutes) {
    const found = matchesAt(place)?.filter((each) => resolve(each) !== resolve(from));
    if (found !== undefined && found.length > 0) return { paths: found, standsIn: true };
  }
  return undefined;
}

/** Where a path as written may be on this machine. An absolute path in a container is visible only through a mount. */
function pathsOnThisMachine(
  path: string,
  folder: string,
  mounts: readonly Mount[] | undefined,
): string[] {
  if (mounts === undefined) return isAbsolute(path) ? [path] : [join(folder, path), path];
  const [deepest] = mounts
    .filter(({ target }) => `${path}/`.startsWith(posix.join(target, "/")))
    .sort((a, b) => b.target.length - a.target.length);
  if (deepest !== undefined) return [join(deepest.source, posix.relative(deepest.target, path))];
  return isAbsolute(path) ? [] : [join(folder, path)];
}
