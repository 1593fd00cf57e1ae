/**
 * Decides whether a commit needs its own package install. The user's node_modules can be copied only if the lockfile,
 * patches, install scripts and package manager settings are unchanged. pnpm and Yarn 2+ record their install location, so
 * they always install afresh. A project is a folder with its own install, and its members are the packages it covers.
 */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, posix } from "node:path";
import { WORKING_TREE } from "../../records/timing/record.js";
import { InputError } from "../../shared/errors.js";
import { git, gitList } from "./git.js";
import {
  contains,
  dependenciesOf,
  isFound,
  LOCKFILES,
  manifestIn,
  packageFolders,
  PACKAGES,
  parseManifest,
  plugAndPlayAdvice,
  projectOf,
  type Manifest,
} from "./manifests.js";
import { editsOf } from "./working-tree.js";

export interface InstallPlan {
  /** The top folder of the user's checkout. */
  readonly repository: string;
  /** The folder of the commit. */
  readonly root: string;
  /**
   * All commits of the comparison. If any needs its own install, each gets one. Otherwise only one side would have built
   * add-ons, or the user's outdated packages.
   */
  readonly commits: readonly string[];
  /** The working directory and the benchmark files, below the top folder. */
  readonly used: readonly string[];
  /** Whether the user's build command installs packages. */
  readonly buildInstalls: boolean;
}

export interface Install {
  /** Relative to the repository root. */
  readonly folder: string;
  /** The shell command that installs the packages. */
  readonly line: string;
  /** The project's own install scripts. They run afterwards, because they may patch packages (`patches`). */
  readonly scripts: readonly { folder: string; line: string; patches: boolean }[];
  /**
   * The file that makes the install necessary. Null if the packages are the user's, so that a copy can replace the
   * install.
   */
  readonly cause: string | null;
  /** Whether the project contains a benchmark or the working directory. If not, a failed install is tolerated. */
  readonly isUsed: boolean;
}

/** Yarn since version 2 has other flags. */
const YARN_2 = "yarn install --immutable --mode=skip-build";
/**
 * pnpm and Yarn 2+ install afresh even if nothing changed. This maps their usual command to the one for that case. It
 * keeps install scripts enabled, because the user has installed the same packages, and the scripts may build add-ons.
 */
const REINSTALL_COMMANDS: Readonly<Record<string, string>> = {
  [YARN_2]: "yarn install --immutable",
  "pnpm install --frozen-lockfile --ignore-scripts": "pnpm install --frozen-lockfile",
};
const WITHOUT_LOCKFILE: Readonly<Record<string, string>> = {
  npm: "npm install --ignore-scripts --no-audit --no-fund --no-package-lock",
  pnpm: "pnpm install --no-frozen-lockfile --ignore-scripts",
};
const SETTINGS =
  /^(\.npmrc|\.yarnrc(\.yml)?|\.pnpmfile\.[cm]js|pnpm-workspace\.yaml|bunfig\.toml)$/;
const PATCH = /\.(patch|diff)$/;

/**
 * Lists the installs that must run in the commit's folder. Other projects get a copy of the user's packages.
 * @throws InputError for a project with Plug'n'Play
 */
export async function ownInstalls(plan: InstallPlan): Promise<Install[]> {
  const { repository, root, used, buildInstalls } = plan;
  const projects = Map.groupBy(await packageFolders(root), (folder) => projectOf(root, folder));
  const changed = await Promise.all(plan.commits.map((commit) => changedPaths(repository, commit)));
  const installs: Install[] = [];
  for (const [folder, members] of projects) {
    // Skip a project that neither the benchmarks nor the user's checkout need, or that has no packages.
    const isUsed = used.some((path) => contains(folder, path));
    const advice = isUsed ? plugAndPlayAdvice(join(repository, folder)) : null;
    if (advice !== null) throw new InputError(advice);
    const isInstalled = existsSync(join(repository, folder, PACKAGES));
    const dependencies = members.flatMap((one) =>
      Object.keys(dependenciesOf(manifestIn(join(root, one)))),
    );
    const locks = LOCKFILES.filter(([file]) => existsSync(join(root, folder, file)));
    if (!isUsed && !isInstalled) continue;
    const hasNothingToInstall = dependencies.length === 0 && locks.length === 0;
    if (hasNothingToInstall) continue;
    const project = { repository, folder, members, locks };
    // Look for a `cause`: a file that rules out a copy of the user's packages.
    let cause: string | undefined;
    for (const [at, commit] of plan.commits.entries()) {
      cause ??= await changedLock(project, commit);
      if (dependencies.length > 0)
        cause ??= await changedInstallFile(project, commit, changed[at]!);
    }
    // An install in the top folder leaves out benchmarks with a package.json of their own.
    const isLeftOut = !isInstalled && folder !== "." && !buildInstalls;
    if (isLeftOut && dependencies.some((name) => !isFound(repository, folder, name))) {
      cause ??= posix.join(folder, "package.json");
    }
    const line = await installLine(join(root, folder), locks);
    // Without a cause, the user's packages will be copied. Only pnpm and Yarn 2+ still install, with `cause: null`.
    if (cause === undefined) {
      const reinstall = isUsed && isInstalled ? REINSTALL_COMMANDS[line] : undefined;
      if (reinstall) installs.push({ folder, line: reinstall, scripts: [], cause: null, isUsed });
      continue;
    }
    // With a cause, install the packages, and then run the install scripts of each member.
    const [manager] = line.split(" ");
    const scripts = members.flatMap((member) =>
      installScripts(manifestIn(join(root, member))).map(([name, text]) => ({
        folder: member,
        line: `${manager} run ${name}`,
        patches: text.includes("patch"),
      })),
    );
    installs.push({ folder, line, scripts, cause, isUsed });
  }
  return installs;
}

interface Project {
  readonly repository: string;
  readonly folder: string;
  /** The package folders that the project's install covers, including its own. */
  readonly members: readonly string[];
  readonly locks: typeof LOCKFILES;
}

/** @returns a lockfile of the commit that differs from the checkout's */
async function changedLock(
  { repository, folder, locks }: Project,
  commit: string,
): Promise<string | undefined> {
  for (const [name] of locks) {
    const file = posix.join(folder, name);
    const committed = await textAt(repository, commit, file);
    if (committed === null) continue;
    const installed = await textAt(repository, WORKING_TREE, file);
    if (installed === null || lockOf(file, committed) !== lockOf(file, installed)) return file;
  }
  return undefined;
}

/**
 * Finds a changed manifest, setting or patch that affects the install. These files are compared with HEAD and not with
 * the working tree, because CI jobs add their tokens to .npmrc.
 * @param changed the paths in which the commit differs from HEAD
 */
async function changedInstallFile(
  { repository, folder, members, locks }: Project,
  commit: string,
  changed: readonly string[],
): Promise<string | undefined> {
  const hasLock = locks.length > 0;
  for (const member of members) {
    // First, compare the install fields of the member's package.json, as JSON text.
    const file = posix.join(member, "package.json");
    const installFieldsAt = async (side: string): Promise<string> =>
      installFieldsOf(parseManifest(await textAt(repository, side, file)), hasLock);
    const isManifestChanged = changed.includes(file);
    const installFields = isManifestChanged
      ? await installFieldsAt(commit)
      : installFieldsOf(manifestIn(join(repository, member)), hasLock);
    if (isManifestChanged && installFields !== (await installFieldsAt("HEAD"))) return file;
    // Then look for a changed settings file or patch, or a changed file that those fields mention.
    const namedPaths = await pathsNamedIn(installFields, repository, member);
    const found = changed.find((path) => {
      const parent = posix.dirname(path);
      if (parent === folder && SETTINGS.test(posix.basename(path))) return true;
      const isInPatchFolder = contains(member, path) && /patch(es)?$/.test(parent);
      const isAppliedPatch = PATCH.test(path) && (isInPatchFolder || namedPaths.has(parent));
      return namedPaths.has(path) || isAppliedPatch;
    });
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Lists the paths that a package's install may refer to. Every word of `text` counts as a path, and so does every word
 * in the script files that it names, as in `node tools/fix.js`.
 * @param text the package's install fields as JSON, which include the commands of its install scripts
 */
async function pathsNamedIn(
  text: string,
  repository: string,
  member: string,
): Promise<Set<string>> {
  const pathsIn = (words: string, folder: string): string[] =>
    words.split(/[\s"'`\\=:]+/).map((word) => posix.join(folder, word, "."));
  const named = pathsIn(text, member);
  const paths = new Set(named);
  for (const script of named.filter((path) => /\.([cm]?[jt]s|sh)$/.test(path))) {
    const source = (await textAt(repository, WORKING_TREE, script)) ?? "";
    for (const folder of [member, posix.dirname(script)]) {
      for (const path of pathsIn(source, folder)) paths.add(path);
    }
  }
  // Scripts often read the version from package.json. Its relevant fields are compared separately.
  paths.delete(posix.join(member, "package.json"));
  return paths;
}

/** The fields of a package.json that decide the installed packages, as JSON. A lockfile covers all but the scripts. */
function installFieldsOf(manifest: Manifest, hasLock: boolean): string {
  const { overrides, resolutions, pnpm } = manifest;
  const wanted = [Object.entries(dependenciesOf(manifest)).sort(), overrides, resolutions, pnpm];
  return JSON.stringify([installScripts(manifest), hasLock ? [] : wanted]);
}

/** The scripts that may change installed packages. `prepare` usually does not, so it counts only if it patches. */
function installScripts({ scripts = {} }: Manifest): [name: string, text: string][] {
  return ["postinstall", "prepare"]
    .map((name): [string, string] => [name, scripts[name] ?? ""])
    .filter(([name, text]) => (name === "prepare" ? text.includes("patch") : text !== ""));
}

/** The install command: that of the declared package manager's lockfile, else of the first lockfile, else a default. */
async function installLine(folder: string, locks: typeof LOCKFILES): Promise<string> {
  const [manager = ""] = (manifestIn(folder).packageManager ?? "").split("@");
  const lockOfManager = locks.find(([, command]) => command.startsWith(`${manager} `));
  const [file, line] = lockOfManager ?? locks[0] ?? [];
  if (line === undefined) {
    const isPnpm = manager === "pnpm" || existsSync(join(folder, "pnpm-workspace.yaml"));
    return WITHOUT_LOCKFILE[isPnpm ? "pnpm" : "npm"]!;
  }
  const isNewYarn =
    file === "yarn.lock" && (await readFile(join(folder, file))).includes("__metadata:");
  return isNewYarn ? YARN_2 : line;
}

async function changedPaths(repository: string, commit: string): Promise<string[]> {
  if (commit === WORKING_TREE) return (await editsOf(repository)).map(({ path }) => path);
  return gitList(repository, ["diff-tree", "-r", "-z", "--name-only", commit, "HEAD", "--"]);
}

/** @returns null if there is no such file */
async function textAt(repository: string, commit: string, file: string): Promise<string | null> {
  const reading =
    commit === WORKING_TREE
      ? readFile(join(repository, file), "utf8")
      : git(repository, ["cat-file", "--filters", `${commit}:${file}`]);
  return reading.then(
    (text) => text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n"),
    () => null,
  );
}

/**
 * Text of a lockfile without the versions of the repository's own packages, because a release does not change installed
 * packages.
 */
function lockOf(file: string, text: string): string {
  if (!file.endsWith(".json")) return text;
  const lock = JSON.parse(text) as {
    version?: string;
    packages?: Record<string, { version?: string }>;
  };
  delete lock.version;
  for (const [place, one] of Object.entries(lock.packages ?? {})) {
    if (!place.includes(PACKAGES)) delete one.version;
  }
  return JSON.stringify(lock);
}
