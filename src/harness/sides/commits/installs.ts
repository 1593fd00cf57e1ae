/**
 * Decides whether a commit that is being built needs its own package install, or can use a copy of the node_modules in
 * the user's checkout. A copy will do only if the lockfile, patches, install scripts and package manager settings are
 * unchanged. The decision is made for each project: a folder with its own install, such as the root of a workspace.
 */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, posix } from "node:path";
import { jsonIn } from "../../../shared/json.js";
import { WORKING_TREE } from "../../../records/timing/record.js";
import { InputError } from "../../../shared/errors.js";
import { gitList } from "../../project/git.js";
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
} from "../../project/manifests.js";
import { installScripts } from "../../project/scripts/install-scripts.js";
import { managerOf } from "../../project/scripts/manager.js";
import { omittedScripts, type OmittedScripts, type ScriptPlan } from "./omitted-scripts.js";
import { textAt } from "./text-at.js";
import { editsOf } from "./working-tree.js";

export interface InstallPlan extends ScriptPlan {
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
  /** The project's own install scripts, to run afterwards. `patches` means that one seems to patch packages. */
  readonly scripts: readonly { folder: string; line: string; patches: boolean }[];
  /**
   * The file that makes the install necessary. Null for a reinstall of the user's own packages (see
   * REINSTALL_COMMANDS), which a copy can replace if it fails.
   */
  readonly cause: string | null;
  /** Whether the project contains a benchmark or the working directory. If not, a failed install is tolerated. */
  readonly isUsed: boolean;
  /** See `findIgnoredLocks`. */
  readonly ignoredLocks?: readonly string[];
  /** Set if the install scripts must not run. A reinstall would run them, so a copy replaces it. */
  readonly omitted: OmittedScripts | null;
}

/** The install command of Yarn 2 and later, whose flags differ from those of Yarn 1. */
const YARN_2 = "yarn install --immutable --mode=skip-build";
/**
 * pnpm and Yarn 2+ record where they installed, so they reinstall even if nothing changed. This maps their usual
 * command to the one for that case. It keeps install scripts enabled, because the user has installed the same packages,
 * and the scripts may build add-ons.
 */
const REINSTALL_COMMANDS: Readonly<Record<string, string>> = {
  [YARN_2]: "yarn install --immutable",
  "pnpm install --frozen-lockfile --ignore-scripts": "pnpm install --frozen-lockfile",
};
const COMMANDS_WITHOUT_LOCKFILE: Readonly<Record<string, string>> = {
  npm: "npm install --ignore-scripts --no-audit --no-fund --no-package-lock",
  pnpm: "pnpm install --no-frozen-lockfile --ignore-scripts",
};
const MANAGER_SETTINGS_FILE =
  /^(\.npmrc|\.yarnrc(\.yml)?|\.pnpmfile\.[cm]js|pnpm-workspace\.yaml|bunfig\.toml)$/;
const PATCH_FILE = /\.(patch|diff)$/;

interface Project {
  /** The top folder of the user's checkout. */
  readonly repository: string;
  /** Relative to the top folder, as `members` are. */
  readonly folder: string;
  /** The package folders that the project's install covers, including its own. */
  readonly members: readonly string[];
  /** The names of the packages that the members depend on. */
  readonly dependencies: readonly string[];
  /** The lockfiles that the project has, each as its name and its install command. */
  readonly locks: typeof LOCKFILES;
  /** Whether the project has a node_modules folder in the user's checkout. */
  readonly isInstalled: boolean;
}

interface ComparedCommit {
  readonly commit: string;
  /** The paths in which the commit differs from HEAD. */
  readonly changed: readonly string[];
}

/**
 * Lists the installs that must run in the commit's folder. Other projects get a copy of the user's packages.
 * @throws InputError for a project with Plug'n'Play
 */
export async function ownInstalls(plan: InstallPlan): Promise<Install[]> {
  const { repository, root, used, buildInstalls } = plan;
  const membersByProject = Map.groupBy(await packageFolders(root), (folder) =>
    projectOf(root, folder),
  );
  const commits = await Promise.all(
    plan.commits.map(async (commit) => ({
      commit,
      changed: await changedPaths(repository, commit),
    })),
  );
  const installs: Install[] = [];
  for (const [folder, members] of membersByProject) {
    const isUsed = used.some((path) => contains(folder, path));
    const advice = isUsed ? plugAndPlayAdvice(join(repository, folder)) : null;
    if (advice !== null) throw new InputError(advice);
    const project = readProject(plan, folder, members);
    if (!isUsed && !project.isInstalled) continue;
    const hasNothingToInstall = project.dependencies.length === 0 && project.locks.length === 0;
    if (hasNothingToInstall) continue;

    // With a `cause`, the project needs its own install. Without one it gets a copy, unless its manager must reinstall.
    let cause = await findChangedFile(project, commits);
    if (cause === null && !buildInstalls && isLeftUninstalled(project)) {
      cause = posix.join(folder, "package.json");
    }
    const line = await installCommandOf(join(root, folder), project.locks);
    if (cause !== null) {
      const omitted = await omittedScripts(plan, folder, true);
      if (isUsed && omitted?.lacksPatches)
        throw new InputError(`the packages would lack their patches: ${omitted.warning}`);
      const scripts = omitted ? [] : scriptsToRun(root, members, line);
      const ignoredLocks = isUsed ? await findIgnoredLocks(project, plan.commits, line) : [];
      installs.push({ folder, line, scripts, cause, isUsed, ignoredLocks, omitted });
    } else if (isUsed && project.isInstalled) {
      const reinstallCommand = REINSTALL_COMMANDS[line];
      if (reinstallCommand === undefined) continue;
      const omitted = await omittedScripts(plan, folder, false);
      installs.push({ folder, line: reinstallCommand, scripts: [], cause: null, isUsed, omitted });
    }
  }
  return installs;
}

function readProject(
  { repository, root }: InstallPlan,
  folder: string,
  members: readonly string[],
): Project {
  const isInstalled = existsSync(join(repository, folder, PACKAGES));
  const dependencies = members.flatMap((member) =>
    Object.keys(dependenciesOf(manifestIn(join(root, member)))),
  );
  const locks = LOCKFILES.filter(([file]) => existsSync(join(root, folder, file)));
  return { repository, folder, members, dependencies, locks, isInstalled };
}

/**
 * Whether the project is a subfolder with dependencies that the user's checkout lacks. This happens when benchmarks
 * have a package.json of their own, and the user installed only in the top folder.
 */
function isLeftUninstalled({ repository, folder, dependencies, isInstalled }: Project): boolean {
  if (isInstalled || folder === ".") return false;
  return dependencies.some((name) => !isFound(repository, folder, name));
}

/** The install scripts of all members, run by the package manager that `installCommand` uses. */
function scriptsToRun(
  root: string,
  members: readonly string[],
  installCommand: string,
): Install["scripts"] {
  const [manager] = installCommand.split(" ");
  return members.flatMap((member) =>
    installScripts(manifestIn(join(root, member)), true).map(([name, text]) => ({
      folder: member,
      line: `${manager} run ${name}`,
      patches: text.includes("patch"),
    })),
  );
}

/** @returns a file that some commit has changed, and that rules out a copy of the user's packages */
async function findChangedFile(
  project: Project,
  commits: readonly ComparedCommit[],
): Promise<string | null> {
  for (const compared of commits) {
    const lockfile = await changedLock(project, compared.commit);
    if (lockfile !== null) return lockfile;
    if (project.dependencies.length === 0) continue;
    const installFile = await changedInstallFile(project, compared);
    if (installFile !== null) return installFile;
  }
  return null;
}

/** @returns a lockfile of the commit that differs from the one in the user's working tree */
async function changedLock(
  { repository, folder, locks }: Project,
  commit: string,
): Promise<string | null> {
  for (const [name] of locks) {
    const file = posix.join(folder, name);
    const committed = await textAt(repository, commit, file);
    if (committed === null) continue;
    const installed = await textAt(repository, WORKING_TREE, file);
    if (installed === null) return file;
    if (withoutOwnVersions(file, committed) !== withoutOwnVersions(file, installed)) return file;
  }
  return null;
}

/**
 * Finds a changed package.json, settings file or patch that affects the install. These files are compared with HEAD and
 * not with the working tree, because CI jobs add their tokens to .npmrc.
 */
async function changedInstallFile(
  { repository, folder, members, locks }: Project,
  { commit, changed }: ComparedCommit,
): Promise<string | null> {
  const hasLock = locks.length > 0;
  for (const member of members) {
    // First, compare those fields of the member's package.json that affect the install.
    const file = posix.join(member, "package.json");
    const installFieldsAt = async (revision: string): Promise<string> =>
      installFieldsOf(parseManifest(await textAt(repository, revision, file)), hasLock);
    let installFields: string;
    if (changed.includes(file)) {
      installFields = await installFieldsAt(commit);
      if (installFields !== (await installFieldsAt("HEAD"))) return file;
    } else {
      installFields = installFieldsOf(manifestIn(join(repository, member)), hasLock);
    }
    // Then look for a changed settings file or patch, or a changed file that those fields mention.
    const namedPaths = await pathsNamedIn(installFields, repository, member);
    const found = changed.find((path) => {
      const parent = posix.dirname(path);
      const isSettings = parent === folder && MANAGER_SETTINGS_FILE.test(posix.basename(path));
      const isInPatchFolder = contains(member, path) && /patch(es)?$/.test(parent);
      const isAppliedPatch = PATCH_FILE.test(path) && (isInPatchFolder || namedPaths.has(parent));
      return isSettings || isAppliedPatch || namedPaths.has(path);
    });
    if (found !== undefined) return found;
  }
  return null;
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
  // Joining with "." removes a trailing slash.
  const pathsIn = (words: string, folder: string): string[] =>
    words.split(/[\s"'`\\=:]+/).map((word) => posix.join(folder, word, "."));
  const named = pathsIn(text, member);
  const paths = new Set(named);
  for (const script of named.filter((path) => /\.([cm]?[jt]s|sh)$/.test(path))) {
    const source = (await textAt(repository, WORKING_TREE, script)) ?? "";
    // A path in a script may be relative to the package or to the script.
    for (const folder of [member, posix.dirname(script)]) {
      for (const path of pathsIn(source, folder)) paths.add(path);
    }
  }
  // Scripts often read the version from package.json. Its relevant fields are compared separately.
  paths.delete(posix.join(member, "package.json"));
  return paths;
}

/**
 * The fields of a package.json that affect the install, as JSON. With a lockfile these are only the install scripts,
 * because the lockfile reflects the others.
 */
function installFieldsOf(manifest: Manifest, hasLock: boolean): string {
  const { overrides, resolutions, pnpm } = manifest;
  const versionFields = [
    Object.entries(dependenciesOf(manifest)).sort(),
    overrides,
    resolutions,
    pnpm,
  ];
  return JSON.stringify([installScripts(manifest, true), hasLock ? [] : versionFields]);
}

/** The install command for the manager's lockfile. If it has none, another lockfile still pins the packages. */
async function installCommandOf(folder: string, locks: typeof LOCKFILES): Promise<string> {
  const manager = managerOf(folder);
  const lock = locks.find(([, command]) => command.startsWith(`${manager} `)) ?? locks[0];
  if (lock === undefined) return COMMANDS_WITHOUT_LOCKFILE[manager === "pnpm" ? "pnpm" : "npm"]!;
  const [file, command] = lock;
  const isYarn2 =
    file === "yarn.lock" && (await readFile(join(folder, file))).includes("__metadata:");
  return isYarn2 ? YARN_2 : command;
}

/** The changed lockfiles of other managers. Unless the manager is declared, `line` is a guess, and may miss an upgrade. */
async function findIgnoredLocks(
  project: Project,
  commits: readonly string[],
  line: string,
): Promise<string[]> {
  const [manager] = line.split(" ");
  const folder = join(project.repository, project.folder);
  if (manifestIn(folder).packageManager?.startsWith(`${manager}@`)) return [];
  const locks = project.locks.filter(
    ([file, command]) => !command.startsWith(`${manager} `) && existsSync(join(folder, file)),
  );
  const changed = await Promise.all(
    commits.map((commit) => changedLock({ ...project, locks }, commit)),
  );
  return [...new Set(changed.filter((file) => file !== null))];
}

/** The paths in which a commit differs from HEAD. The "commit" WORKING_TREE is the user's uncommitted state. */
async function changedPaths(repository: string, commit: string): Promise<string[]> {
  if (commit === WORKING_TREE) return (await editsOf(repository)).map(({ path }) => path);
  return gitList(repository, ["diff-tree", "-r", "-z", "--name-only", commit, "HEAD", "--"]);
}

/**
 * The text of a lockfile without the versions of the repository's own packages, because a release does not change what
 * is installed. Only npm's JSON lockfiles are edited.
 */
function withoutOwnVersions(file: string, text: string): string {
  if (!file.endsWith(".json")) return text;
  const lock = jsonIn(text) as
    | undefined
    | {
        version?: string;
        packages?: Record<string, { version?: string }>;
      };
  // A merge conflict in one commit must not stop the build of another.
  if (!lock) return text;
  delete lock.version;
  for (const [path, entry] of Object.entries(lock.packages ?? {})) {
    // PACKAGES is "node_modules".
    const isOwnPackage = !path.includes(PACKAGES);
    if (isOwnPackage) delete entry.version;
  }
  return JSON.stringify(lock);
}
