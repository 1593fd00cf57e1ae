/**
 * Decides whether a commit that is being built needs its own package install, or can use a copy of the node_modules in
 * the user's checkout. A copy will do only if the lockfile, patches, install scripts and package manager settings are
 * unchanged. The decision is made for each project: a folder with its own install, such as the root of a workspace.
 */
import { existsSync, readFileSync } from "node:fs";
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
import { reachedScripts, type Script } from "../../project/scripts/build-inputs.js";
import { stepFrom } from "../../project/scripts/build.js";
import {
  foldersInstalledBy,
  installScripts,
  installScriptsIn,
} from "../../project/scripts/install-scripts.js";
import { managerOf } from "../../project/scripts/manager.js";
import { NeedsCommand } from "./build-step.js";
import { YARN_2 } from "./install-step.js";
import { textAt } from "./text-at.js";
import { editsOf } from "./working-tree.js";

export interface InstallPlan {
  /** The top folder of the user's checkout. */
  readonly repository: string;
  /** The top folder into which the commit is checked out. */
  readonly root: string;
  /** The working directory there. */
  readonly cwd: string;
  /**
   * All commits of the comparison. If any needs its own install, each gets one. A copy and a fresh install would not be
   * comparable, because only the copy may have compiled add-ons or outdated packages.
   */
  readonly commits: readonly string[];
  /** The working directory and the benchmark files, below the top folder. */
  readonly used: readonly string[];
  /** The value of --build, or "". */
  readonly build: string;
}

export interface Install {
  /** Relative to the repository root. */
  readonly folder: string;
  /** The shell command that installs the packages. Null if --build does. */
  readonly line: string | null;
  /** The project's usual install, as a step of --build. */
  readonly usual: string;
  /** The commit's install scripts that --build does not run. */
  readonly scripts: readonly Script[];
  /** The file that makes the install necessary. */
  readonly cause: string;
  /** A changed file that reaches the packages only through the scripts. */
  readonly scriptInput: string | undefined;
  /** Whether the project contains a benchmark or the working directory. If not, a failed install is tolerated. */
  readonly isUsed: boolean;
  /** See `findIgnoredLocks`. */
  readonly ignoredLocks: readonly string[];
}

const COMMANDS_WITHOUT_LOCKFILE: Readonly<Record<string, string>> = {
  npm: "npm install --ignore-scripts --no-audit --no-fund --no-package-lock",
  pnpm: "pnpm install --no-frozen-lockfile --ignore-scripts --ignore-pnpmfile",
};
const MANAGER_SETTINGS_FILE = /^(\.npmrc|\.yarnrc(\.yml)?|pnpm-workspace\.yaml|bunfig\.toml)$/;
/** The code that a package manager loads from the project. */
const HOOK_FILE = /^(\.pnpmfile\.[cm]js$|\.yarn\/plugins\/)/;
/** A package from git or from a generator, in yarn.lock. Yarn 2 runs their scripts even if it skips the builds. */
const MADE_BY_SCRIPT = /^ +resolution: "(@?[^@]+)@(?:exec:|.*[#&]commit=)/m;
const PATCH_FILE = /\.(patch|diff)$/;
/** The files in which a project lists the patches that its package manager applies. */
const PATCH_LISTS = ["package.json", "pnpm-workspace.yaml", "yarn.lock"];

/** A changed file that rules out a copy of the user's packages. */
interface Change {
  readonly file: string;
  /** What takes it to the packages. */
  readonly through: "manager" | "hook" | "script";
}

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
 * @throws InputError for a project with Plug'n'Play, or one whose install must run its code
 */
export async function ownInstalls(plan: InstallPlan): Promise<Install[]> {
  const { repository, root, cwd, used, build } = plan;
  const membersByProject = Map.groupBy(await packageFolders(root), (folder) =>
    projectOf(root, folder),
  );
  const commits = await Promise.all(
    plan.commits.map(async (commit) => ({
      commit,
      changed: await changedPaths(repository, commit),
    })),
  );
  const installedByBuild = foldersInstalledBy(cwd, build);
  const ofBuild = reachedScripts(cwd, [build]);
  const isOfBuild = ({ folder, name }: Script): boolean =>
    build.includes(name) && ofBuild.some((each) => each.folder === folder && each.name === name);
  const installs: Install[] = [];
  for (const [folder, members] of membersByProject) {
    const isUsed = used.some((path) => contains(folder, path));
    const advice = isUsed ? plugAndPlayAdvice(join(repository, folder)) : null;
    if (advice !== null) throw new InputError(advice);
    const project = readProject(plan, folder, members);
    if (!isUsed && !project.isInstalled) continue;
    const hasNothingToInstall = project.dependencies.length === 0 && project.locks.length === 0;
    if (hasNothingToInstall) continue;

    const changes = await findChanges(project, commits);
    if (changes.length === 0 && !isLeftUninstalled(project)) continue;
    const cause = changes[0]?.file ?? posix.join(folder, "package.json");
    const line = installCommandOf(join(root, folder), project.locks);
    const usual = stepFrom(cwd, { folder: join(root, folder), build: usualInstallOf(line) })!;
    const ignoredLocks = isUsed ? await findIgnoredLocks(project, plan.commits, line) : [];
    const inputs = changes.filter(({ through }) => through === "script").map(({ file }) => file);
    const install = { folder, usual, cause, scriptInput: inputs[0], isUsed, ignoredLocks };
    const folders = members.map((member) => join(root, member));
    if (folders.some((each) => installedByBuild.includes(each))) {
      installs.push({ ...install, line: null, scripts: [] });
      continue;
    }
    const hook = changes.find(({ through }) => through === "hook");
    const made = line === YARN_2 && MADE_BY_SCRIPT.exec(yarnLockIn(join(root, folder)))?.[1];
    if (made && !isUsed) continue;
    if (isUsed && (hook || made)) {
      const code = hook ? `the changed ${hook.file}` : `the scripts that make the package ${made}`;
      throw new NeedsCommand(`the install would have to run ${code}`, usual);
    }
    const hasPatches = inputs.some((file) => PATCH_FILE.test(file));
    const scripts = installScriptsIn(folders, hasPatches).filter((each) => !isOfBuild(each));
    installs.push({ ...install, line, scripts });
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

async function findChanges(
  project: Project,
  commits: readonly ComparedCommit[],
): Promise<Change[]> {
  const changes: Change[] = [];
  for (const compared of commits) {
    const lockfile = await changedLock(project, compared.commit);
    if (lockfile !== null) changes.push({ file: lockfile, through: "manager" });
    if (project.dependencies.length === 0) continue;
    for (const member of project.members)
      changes.push(...(await changedInstallFiles(project, member, compared)));
  }
  return changes;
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
 * Finds the changed package.json, settings files and patches that affect a member's install. These files are compared
 * with HEAD and not with the working tree, because CI jobs add their tokens to .npmrc.
 */
async function changedInstallFiles(
  { repository, folder, locks }: Project,
  member: string,
  { commit, changed }: ComparedCommit,
): Promise<Change[]> {
  const changes: Change[] = [];
  const manifest = posix.join(member, "package.json");
  const fieldsAt = async (revision: string) =>
    installFieldsOf(parseManifest(await textAt(repository, revision, manifest)), locks.length > 0);
  const isEdited = changed.includes(manifest);
  const fields = await fieldsAt(isEdited ? commit : WORKING_TREE);
  const ofHead = isEdited ? await fieldsAt("HEAD") : fields;
  const named = { script: new Set<string>(), manager: new Set<string>() };
  for (const through of ["script", "manager"] as const) {
    if (fields[through] !== ofHead[through]) changes.push({ file: manifest, through });
    named[through] = await pathsNamedIn(fields[through], repository, member);
  }
  const isListed = async (patch: string): Promise<boolean> => {
    const lists = [commit, "HEAD"].flatMap((revision) =>
      PATCH_LISTS.map((name) => textAt(repository, revision, posix.join(folder, name))),
    );
    return (await Promise.all(lists)).some((text) => text?.includes(posix.basename(patch)));
  };
  for (const file of changed) {
    const parent = posix.dirname(file);
    const inProject = posix.relative(folder, file);
    const isInPatchFolder = contains(member, file) && /patch(es)?$/.test(parent);
    if (named.script.has(file)) changes.push({ file, through: "script" });
    else if (HOOK_FILE.test(inProject)) changes.push({ file, through: "hook" });
    else if (MANAGER_SETTINGS_FILE.test(inProject) || named.manager.has(file))
      changes.push({ file, through: "manager" });
    else if (PATCH_FILE.test(file) && (isInPatchFolder || named.script.has(parent)))
      changes.push({ file, through: (await isListed(file)) ? "manager" : "script" });
  }
  return changes;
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

/** The fields of a package.json that affect the install, as JSON. A lockfile reflects those that the manager reads. */
function installFieldsOf(manifest: Manifest, hasLock: boolean) {
  const { overrides, resolutions, pnpm } = manifest;
  const versions = [Object.entries(dependenciesOf(manifest)).sort(), overrides, resolutions, pnpm];
  return {
    script: JSON.stringify(installScripts(manifest)),
    manager: JSON.stringify(hasLock ? [] : versions),
  };
}

const yarnLockIn = (folder: string): string => readFileSync(join(folder, "yarn.lock"), "utf8");

/** The install command for the manager's lockfile. If it has none, another lockfile still pins the packages. */
function installCommandOf(folder: string, locks: typeof LOCKFILES): string {
  const manager = managerOf(folder);
  const lock = locks.find(([, command]) => command.startsWith(`${manager} `)) ?? locks[0];
  if (lock === undefined) return COMMANDS_WITHOUT_LOCKFILE[manager === "pnpm" ? "pnpm" : "npm"]!;
  const [file, command] = lock;
  return file === "yarn.lock" && yarnLockIn(folder).includes("__metadata:") ? YARN_2 : command;
}

/** The same install, with the project's code. */
const usualInstallOf = (line: string): string =>
  line.replace(/.* && /, "").replace(/ --(ignore-scripts|mode).*/, "");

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
