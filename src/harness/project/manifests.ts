/** The package.json files of a commit's folder, and which of them are installed together. */
import { existsSync, globSync } from "node:fs";
import { join, posix } from "node:path";
import { mappingIn } from "../../shared/json.js";
import { foldersUpFrom } from "../../shared/paths.js";
import { readTextFile } from "../../shared/text/file.js";
import { sourceFiles } from "./git.js";

export const PACKAGES = "node_modules";

/** Lockfiles, each with the command that installs its exact content. Scripts of packages do not run. */
export const LOCKFILES: readonly (readonly [file: string, line: string])[] = [
  ["package-lock.json", "npm ci --ignore-scripts --no-audit --no-fund"],
  ["npm-shrinkwrap.json", "npm ci --ignore-scripts --no-audit --no-fund"],
  ["pnpm-lock.yaml", "pnpm install --frozen-lockfile --ignore-scripts --ignore-pnpmfile"],
  ["yarn.lock", "yarn install --frozen-lockfile --ignore-scripts"],
  ["bun.lock", "bun install --frozen-lockfile --ignore-scripts --backend=copyfile"],
  ["bun.lockb", "bun install --frozen-lockfile --ignore-scripts --backend=copyfile"],
];

type Texts = Readonly<Record<string, string>>;

export interface Manifest {
  readonly name?: string;
  readonly dependencies?: Texts;
  readonly devDependencies?: Texts;
  readonly optionalDependencies?: Texts;
  readonly peerDependencies?: Texts;
  readonly bundleDependencies?: unknown;
  readonly bundledDependencies?: unknown;
  readonly overrides?: unknown;
  readonly resolutions?: unknown;
  readonly pnpm?: unknown;
  readonly scripts?: Texts;
  readonly packageManager?: string;
  readonly devEngines?: { readonly packageManager?: { name?: string } | { name?: string }[] };
  readonly workspaces?: readonly string[] | { readonly packages?: readonly string[] };
}

/** A missing or invalid file counts as empty, because test fixtures are often broken on purpose. */
export function parseManifest(text: string | null): Manifest {
  return mappingIn(text ?? "") ?? {};
}

let cache: Map<string, unknown> | undefined;

/** Lists the packages and reads each package.json only once during `work`, which must be synchronous and change no file. */
export function readingPackagesOnce<T>(work: () => T): T {
  const outer = cache;
  cache ??= new Map();
  try {
    return work();
  } finally {
    cache = outer;
  }
}

/** Within `readingPackagesOnce`, only the first call with this key reads. */
export function readOnce<T>(key: readonly string[], read: () => T): T {
  if (cache === undefined) return read();
  const text = key.join("\0");
  return cache.getOrInsertComputed(text, read) as T;
}

export function manifestIn(folder: string): Manifest {
  const file = join(folder, "package.json");
  return readOnce(["manifest", file], () =>
    parseManifest(existsSync(file) ? readTextFile(file) : null),
  );
}

/** Each package that an install fetches, with its version range, path or URL. */
export function dependenciesOf(manifest: Manifest): Texts {
  return {
    ...manifest.dependencies,
    ...manifest.devDependencies,
    ...manifest.optionalDependencies,
  };
}

/** The top folder as ".", and each folder below it that has a package.json, the outer ones first. */
export async function packageFolders(top: string): Promise<string[]> {
  return packageFoldersAmong(await sourceFiles(top, ":(glob)**/package.json"));
}

/** Like `packageFolders`, but without git. */
export function packageFoldersOnDisk(top: string): readonly string[] {
  return readOnce(["folders", top], () => {
    const files = globSync("**/package.json", { cwd: top, exclude: ["**/node_modules/**"] });
    return packageFoldersAmong(files.map((file) => file.replaceAll("\\", "/")));
  });
}

export function packageFoldersAmong(files: readonly string[]): string[] {
  const folders = files
    .filter((file) => posix.basename(file) === "package.json")
    .filter((file) => !file.split("/").includes(PACKAGES))
    .map((file) => posix.dirname(file));
  return [...new Set([".", ...folders.sort()])];
}

/** The folder whose install provides the packages of `folder`: its workspace root, or the folder itself. */
export function projectOf(top: string, folder: string): string {
  if (LOCKFILES.some(([file]) => existsSync(join(top, folder, file)))) return folder;
  for (let above = folder; above !== ".";) {
    above = posix.dirname(above);
    const { workspaces = [] } = manifestIn(join(top, above));
    // `workspaces` is a list of patterns, or an object that contains the list.
    const patterns = "length" in workspaces ? workspaces : (workspaces.packages ?? []);
    const isMember = patterns.some((pattern) =>
      posix.matchesGlob(folder, posix.join(above, pattern).replace(/\/$/, "")),
    );
    if (isMember || existsSync(join(top, above, "pnpm-workspace.yaml"))) return above;
  }
  return folder;
}

/** Whether a file in this folder below `top` can import the package. */
export function isFound(top: string, folder: string, name: string): boolean {
  return foldersUpFrom(folder).some((each) => existsSync(join(top, each, PACKAGES, name)));
}

/** @returns an error message if the project uses Yarn Plug'n'Play, otherwise null */
export function plugAndPlayAdvice(folder: string): string | null {
  return [".pnp.cjs", ".pnp.js"].some((file) => existsSync(join(folder, file)))
    ? "hearsay cannot build commits with Plug'n'Play: set \"nodeLinker: node-modules\" in .yarnrc.yml, and commit it"
    : null;
}

/** @param folder "." contains every path */
export function contains(folder: string, path: string): boolean {
  return folder === "." || `${path}/`.startsWith(`${folder}/`);
}

/**
 * The workspace's packages that the package in `folder` depends on, directly or indirectly.
 * @returns the folder of each package by its name. A package comes after those that it depends on.
 */
export function neededPackages(
  top: string,
  workspace: string,
  folder: string,
): Map<string, string> {
  const memberFolders = packageFoldersOnDisk(join(top, workspace))
    .map((packageFolder) => posix.join(workspace, packageFolder))
    .filter((packageFolder) => projectOf(top, packageFolder) === workspace);
  const folderByName = new Map(
    memberFolders.map((packageFolder) => [
      manifestIn(join(top, packageFolder)).name,
      packageFolder,
    ]),
  );
  const needed = new Map<string, string>();
  const seen = new Set([folder]);
  const addDependenciesOf = (from: string): void => {
    const manifest = manifestIn(join(top, from));
    for (const name of Object.keys({ ...manifest.peerDependencies, ...dependenciesOf(manifest) })) {
      const packageFolder = folderByName.get(name);
      if (packageFolder === undefined || seen.has(packageFolder)) continue;
      seen.add(packageFolder);
      addDependenciesOf(packageFolder);
      needed.set(name, packageFolder);
    }
  };
  addDependenciesOf(folder);
  return needed;
}
