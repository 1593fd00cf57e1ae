/**
 * Looks up the commits of a repository, and builds them in temporary folders. Each folder has its own git repository
 * and node_modules, so that a build cannot write into the user's checkout. In place of a commit's hash, WORKING_TREE
 * stands for HEAD with the user's uncommitted edits.
 */
import { existsSync, realpathSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, posix, resolve as resolvePath } from "node:path";
import { InputError } from "../../../shared/errors.js";
import { isRunning } from "../../../records/whole-file.js";
import { WORKING_TREE, ignoredLockWords } from "../../../records/timing/record.js";
import { suiteFiles } from "../../project/split.js";
import { forgetModules } from "../caches.js";
import { CommitSide } from "./side.js";
import { isIn, realPath } from "../../project/disk.js";
import { OriginalChanged } from "../copies/linked.js";
import { watched } from "../copies/side.js";
import type { AutomaticBuild } from "../../project/scripts/build.js";
import { ignoresScripts, lineToRun, mayPatch } from "../../project/scripts/install-scripts.js";
import { planOf, UNCONFINED } from "../../project/scripts/plan.js";
import { git, gitList, sourceFiles } from "../../project/git.js";
import { usesNamespaces } from "../isolation.js";
import { NeedsCommand, runBuildStep } from "./build-step.js";
import { runInstallStep } from "./install-step.js";
import { ownInstalls, type Install } from "./installs.js";
import { buildModules } from "./hearsay-build.js";
import { packageFolders, PACKAGES, projectOf } from "../../project/manifests.js";
import { completePackages, copyBuildCache, installationsOf } from "./packages.js";
import { keepSnapshot } from "../changes/snapshot.js";
import { stepEnv } from "./step-env.js";
import { errorLineOf } from "./step.js";
import { cloneAt } from "./submodules.js";
import { forgetBuild, watchBuild } from "../changes/untouched.js";
import { copyEdits, editsOf, type Edit } from "./working-tree.js";

/** A commit that cannot be built or does not contain the benchmarks. Others may still be measured. */
export class BuildFailure extends InputError {
  readonly commit: string;
  /** Whether it was a build that hearsay has chosen. */
  isLate = false;
  /** If an install failed: the project's usual one, which may succeed as a step of --build. */
  step: string | undefined;

  constructor(commit: string, reason: string) {
    // The message begins with "commit 0123456789ab" or "the working tree". WORKING_TREE is those last 12 characters.
    super(`${commit === WORKING_TREE ? "the" : "commit"} ${commit.slice(0, 12)} ${reason}`);
    this.commit = commit;
  }
}

/** A commit that is checked out and built in a temporary folder. */
export interface Checkout {
  /** The folder in the built commit that corresponds to the one in which the user ran hearsay. */
  readonly root: string;
  readonly commit: string;
  /** Paths of submodules that could not be checked out. */
  readonly emptySubmodules?: readonly string[];
  /** The files that forced a separate package install for this commit. */
  readonly installedFor?: readonly string[];
  /** The lockfiles that changed, but that the install did not read. */
  readonly ignoredLocks?: readonly string[];
  readonly omissions?: readonly Omission[];
  /** What went wrong in installs that the benchmarks may not need. */
  readonly warnings?: readonly string[];
  /** Present if the recipe has no build, but the commit has one that hearsay may run unasked. */
  readonly lateBuild?: LateBuild;
  /** Present if the build of hearsay has left out the simulator's module. */
  readonly addSimulator?: (() => Promise<void>) | undefined;
  remove(): Promise<void>;
}

/** An install script that did not run after a fresh install, or that failed. */
export interface Omission {
  readonly name: string;
  readonly message: string;
  /** Runs its project's scripts as a step of --build. */
  readonly step: string;
}

interface LateBuild extends AutomaticBuild {
  /**
   * Takes out all that was added for the benchmarks or by them, and builds.
   * @returns false if a benchmark has changed the commit's files. Nothing is built then, and the folder is of no use.
   */
  run(): Promise<boolean>;
}

/** Full hash of a commit that a user named; throws InputError when there is none. */
export async function resolveCommit(repository: string, reference: string): Promise<string> {
  try {
    const gitArgs = ["rev-parse", "--verify", "--end-of-options", `${reference}^{commit}`];
    return (await git(repository, gitArgs)).trim();
  } catch {
    const hint = await hintFor(repository, reference);
    throw new InputError(
      `git cannot find commit ${JSON.stringify(reference)} in ${repository}${hint}`,
    );
  }
}

/** Advice for a reference that git cannot find. Clones in CI often have only one commit, and no local branches. */
async function hintFor(repository: string, reference: string): Promise<string> {
  const failure = await locateInRepository(repository).then(() => null, String);
  const advice = /git config .*safe\.directory.*/.exec(failure ?? "")?.[0];
  if (advice) return `: it belongs to another user. If you trust it, run: ${advice}`;
  if (failure !== null) return ": it is not a git repository, or git is not installed";
  const remote = `origin/${reference}`;
  // Every commit counts as its own ancestor, so this tests whether git knows `remote`.
  if (await isAncestor(repository, remote, remote)) return `: try ${JSON.stringify(remote)}`;
  if (await isShallow(repository)) return `: ${SHALLOW_HINT}`;
  // The command in a pull request's comment names a commit that its reader may not have yet.
  return /^[\da-f]{12,}$/.test(reference) ? ': try "git fetch"' : "";
}

export const SHALLOW_HINT =
  'the clone is shallow; run "git fetch --unshallow", or set "fetch-depth: 0" for actions/checkout';

export async function isShallow(repository: string): Promise<boolean> {
  const answer = await git(repository, ["rev-parse", "--is-shallow-repository"]).catch(() => null);
  return answer?.trim() === "true";
}

/**
 * The first-parent history of a branch, oldest first.
 * @param from excludes this commit and its ancestors
 */
export function mainLine(
  repository: string,
  { tip, from, count }: { tip: string; from?: string | undefined; count?: number | undefined },
): Promise<readonly string[]> {
  return gitList(repository, [
    "rev-list",
    "--first-parent",
    "--reverse",
    ...(count === undefined ? [] : [`--max-count=${count}`]),
    from === undefined ? tip : `${from}..${tip}`,
    "--",
  ]);
}

/**
 * `tip` and its ancestors, oldest first.
 * @throws Error where git does not know it
 */
export function commitsTo(repository: string, tip: string): Promise<readonly string[]> {
  return gitList(repository, ["rev-list", "--topo-order", "--reverse", tip]);
}

/** The parents of each commit that `tip` has and `from` lacks, oldest commit first. */
export async function parentsBetween(
  repository: string,
  from: string,
  tip: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const args = ["rev-list", "--topo-order", "--reverse", "--parents", `${from}..${tip}`, "--"];
  const lines = (await gitList(repository, args)).map((line) => line.split(" "));
  return new Map(lines.map(([commit, ...parents]) => [commit!, parents]));
}

/** The benchmark files of a commit below the folder. Vitest's configuration is read from the checkout. */
export async function benchFiles(
  folder: string,
  commit: string,
  select: (files: readonly string[]) => Promise<string[]>,
): Promise<readonly string[]> {
  const files =
    commit === WORKING_TREE
      ? await sourceFiles(folder)
      : await gitList(folder, ["ls-tree", "-r", "-z", "--name-only", commit]);
  return select(files.filter((file) => commit !== WORKING_TREE || existsSync(join(folder, file))));
}

/**
 * Files that differ from HEAD.
 * @param isResult gets the absolute path of a new file; a result does not count
 */
export async function uncommitted(
  folder: string,
  isResult: (file: string) => boolean,
): Promise<readonly Edit[]> {
  const { top } = await locateInRepository(folder);
  return (await editsOf(folder)).filter(
    ({ path, isTracked }) => isTracked || !isResult(join(top, path)),
  );
}

/** The short hash and the subject of a commit, for display: "1234abcd the subject". */
export async function readSubject(repository: string, commit: string): Promise<string> {
  // `git show` would read the changed files, which a partial clone may lack.
  return (await git(repository, ["log", "-1", "--format=%h %s", commit, "--"])).trim();
}

/** Whether `earlier` is `later` or comes before it; false too where git does not know one of them. */
export async function isAncestor(
  repository: string,
  earlier: string,
  later: string,
): Promise<boolean> {
  try {
    await git(repository, ["merge-base", "--is-ancestor", "--end-of-options", earlier, later]);
    return true;
  } catch {
    return false;
  }
}

/** How to build a commit. */
export interface Recipe {
  /**
   * - A string: the shell command that builds the user's repository.
   * - Null: the user's repository needs no build.
   * - Absent: the repository is hearsay's own, which has a fixed build.
   */
  readonly build?: string | null;
  /** The user's benchmark files or patterns. They may have a package.json of their own. */
  readonly suites?: readonly string[];
  /** The value of --build. Any other `build` is hearsay's choice, and is confined as a benchmark is. */
  readonly buildFlag?: string | false;
  /** The value of --script. */
  readonly script?: string | false;
  /** The commits that are built for the same comparison. */
  readonly beside?: readonly string[];
  /** Set if only these kernels of hearsay's library are measured: "bloom/". */
  readonly kernelFamily?: string;
  /** Whether an untracked file is the result of an earlier command, and so no part of the working tree. */
  readonly isResult?: (file: string) => boolean;
}

const isHearsayItself = ({ build }: Recipe): boolean => build === undefined;

/** Options for `rm`. It retries, because processes that still run in a folder may write while it is removed. */
const REMOVE = { recursive: true, force: true, maxRetries: 5 } as const;

/** Removes the temporary folders left by killed processes. Each folder's name contains its owner's process id. */
export async function sweepKilled(): Promise<void> {
  for (const name of await readdir(tmpdir())) {
    const pid = /^hearsay-(?:tree|cluster|engine|bytecode|native)-(\d+)-[A-Za-z0-9]{6}$/.exec(
      name,
    )?.[1];
    if (pid === undefined || isRunning(Number(pid))) continue;
    // Ignore a failure, because the folder may be another user's.
    await rm(join(tmpdir(), name), REMOVE).catch(() => undefined);
  }
}

/** One build of a commit that is under way. */
interface Build {
  readonly side: CommitSide;
  readonly commit: string;
  readonly recipe: Recipe;
  /** The folder of the commit that corresponds to the user's working directory. */
  readonly cwd: string;
  /** Runs an install's shell command in a folder of the commit. It fills the user's caches. */
  readonly install: (line: string, folder: string) => Promise<void>;
  /** The same for a script or a step of the build, which may also be a program with arguments. */
  readonly run: (command: string, folder: string, args?: readonly string[]) => Promise<void>;
}

/**
 * Checks out a commit into a new folder, gives it its packages, and builds it.
 * @param folderInRepository the top folder of the user's checkout, or a subfolder
 * @param signal ends the build; the folder is removed before the promise is rejected
 */
export async function buildCommit(
  folderInRepository: string,
  commit: string,
  recipe: Recipe,
  signal?: AbortSignal,
): Promise<Checkout> {
  signal?.throwIfAborted();
  const start = commit === WORKING_TREE ? "HEAD" : commit;
  const { side, subfolder } = await openSide(folderInRepository, start, recipe, signal);
  const { root, repository } = side;
  let failureHint = "";
  let forgetSnapshot: (() => void) | undefined;
  const remove = (): Promise<void> => {
    // Drop what this process has cached about the folder.
    forgetSnapshot?.();
    forgetBuild(root);
    forgetModules(join(root, subfolder));
    side.close();
    return Promise.resolve();
  };
  const fail = async (error: unknown): Promise<never> => {
    await remove();
    signal?.throwIfAborted();
    if (error instanceof InputError || error instanceof OriginalChanged) throw error;
    const reason = errorLineOf((error as Error).message);
    throw new BuildFailure(commit, `does not build: ${reason}${failureHint}`);
  };
  try {
    const emptySubmodules = await cloneAt(repository, root, start);
    if (commit === WORKING_TREE) await copyEdits(repository, root, recipe.isResult);
    // Unlike `root` here, a Checkout's root is not the top folder, but the one that matches the working directory.
    const cwd = resolvePath(root, subfolder);
    const installs = await planInstalls(side, subfolder, commit, recipe);
    await copyOtherPackages(side, installs);

    const { env, hint } = await envOfSteps(side, recipe);
    failureHint = hint;
    const build: Build = { side, commit, recipe, cwd, ...stepsIn(side, env, recipe, signal) };
    const notes = await installPackages(build, installs);
    let addSimulator: Checkout["addSimulator"];
    const finish = async (line: Recipe["build"]): Promise<void> => {
      await side.startBuild(
        typeof line !== "string" ? "none" : line === recipe.buildFlag ? "all" : "settings",
      );
      if (typeof line === "string") await watchBuild(root, () => build.run(line, cwd));
      if (isHearsayItself(recipe)) addSimulator = await buildHearsay(build);
      await side.endBuild();
      signal?.throwIfAborted();
      // Record the digests of the files now, before a benchmark can write any.
      forgetSnapshot = await keepSnapshot(root);
    };
    const late = prepareLateBuild(build, (line) => finish(line).catch(fail));
    await finish(recipe.build);
    return {
      root: join(root, subfolder),
      commit,
      emptySubmodules,
      ...notes,
      ...late,
      addSimulator,
      remove,
    };
  } catch (error) {
    return fail(error);
  }
}

function stepsIn(
  side: CommitSide,
  env: NodeJS.ProcessEnv,
  { buildFlag }: Recipe,
  signal: AbortSignal | undefined,
): Pick<Build, "install" | "run"> {
  const inFolder = (cwd: string, args?: readonly string[]) => ({
    cwd,
    env,
    args,
    signal,
  });
  return {
    install: (line, folder) => watched(() => runInstallStep(side.root, line, inFolder(folder))),
    run: (command, folder, args) =>
      watched(() => runBuildStep(side, command, inFolder(folder, args), command === buildFlag)),
  };
}

/** The variables of a commit's install and build, and a hint to add if one of those fails. */
async function envOfSteps(side: CommitSide, recipe: Recipe) {
  const { env, emptied } = await stepEnv(side);
  if (isHearsayItself(recipe)) {
    // All clones of hearsay share a cache of compiled modules there. A commit's install and build must not write to it.
    env["XDG_CACHE_HOME"] = join(side.scratch, "cache");
    // Its build copies what the checkout has built from the same sources (tools/build/stamp.ts).
    env["HEARSAY_REUSE"] = side.repository;
  }
  // A variable whose folder the commit lacks gets an empty folder, which may be why the build fails.
  const hint = ` (the folder named by ${emptied.join(", ")} exists only in your checkout, so the build was given an empty folder)`;
  return { env, hint: emptied.length > 0 ? hint : "" };
}

async function openSide(
  folderInRepository: string,
  commit: string,
  recipe: Recipe,
  signal: AbortSignal | undefined,
): Promise<{ side: CommitSide; subfolder: string }> {
  const { top, subfolder } = await locateInRepository(folderInRepository);
  const repository = realpathSync(top);
  await sweepKilled();
  const here = resolvePath(repository, subfolder);
  const benches = suiteFiles(here, recipe.suites ?? []).map((file) => join(here, file));
  const side = await CommitSide.open(repository, here, { commit, benches }, signal);
  return { side, subfolder };
}

/** Call it when the side is ready for a build. */
function prepareLateBuild(
  { side, cwd, recipe: { build, suites, script } }: Build,
  finish: (line: string) => Promise<void>,
): Pick<Checkout, "lateBuild"> {
  const planned = build === null ? planOf(cwd, { suite: suites, script }).automatic : null;
  if (planned === null) return {};
  const restore = side.checkpoint();
  const run = async (): Promise<boolean> => {
    forgetModules(cwd);
    if (!restore()) return false;
    await finish(planned.line);
    return true;
  };
  return { lateBuild: { ...planned, run } };
}

async function buildHearsay({
  side,
  commit,
  recipe,
  run,
}: Build): Promise<Checkout["addSimulator"]> {
  copyBuildCache(side);
  const node = (args: readonly string[]) => run(process.execPath, side.root, args);
  const addSimulator = await buildModules(side.root, node, recipe.kernelFamily);
  if (!existsSync(join(side.root, "dist", "bench", "kernels.js"))) {
    throw new BuildFailure(commit, "does not produce dist/bench/kernels.js");
  }
  return addSimulator;
}

/** The projects that need a fresh install. All others get a copy of the user's packages. */
function planInstalls(
  { repository, root }: CommitSide,
  subfolder: string,
  commit: string,
  { suites = [], beside = [], buildFlag }: Recipe,
): Promise<Install[]> {
  const benches = [root, repository].flatMap((top) => suiteFiles(join(top, subfolder), suites));
  return ownInstalls({
    repository,
    root,
    cwd: resolvePath(root, subfolder),
    commits: [...new Set([commit, ...beside])],
    used: [".", ...benches].map((path) => posix.join(subfolder, path)),
    build: buildFlag || "",
  });
}

async function installPackages(build: Build, installs: readonly Install[]) {
  const { side, commit, recipe } = build;
  const warnings: string[] = [];
  const omissions: Omission[] = [];
  for (const install of installs) {
    const { folder, line, usual, isUsed, ignoredLocks } = install;
    const failure = line && (await failureOf(build.install(line, join(side.root, folder))));
    if (failure) {
      const reasons = [`${usual} failed: ${failure}`, ...ignoredLocks.map(ignoredLockWords)];
      const error = new BuildFailure(commit, `does not build: ${reasons.join("; ")}`);
      if (isUsed) throw Object.assign(error, { step: usual });
      warnings.push(reasons.join("; "));
    } else if (!isHearsayItself(recipe)) omissions.push(...(await runScripts(build, install)));
  }
  const projects = installs.map(({ folder }) => folder);
  await completePackages(side, projects);
  const installedFor = installs.map(({ cause }) => cause);
  const ignoredLocks = installs.flatMap((each) => each.ignoredLocks);
  return { installedFor, ignoredLocks, warnings, omissions };
}

/**
 * Runs a fresh install's scripts, if they may run.
 * @throws NeedsCommand if the packages then lack a patch, or a change that the comparison must see
 */
async function runScripts(
  { side, cwd, recipe, run }: Build,
  { folder, scripts, scriptInput, isUsed }: Install,
): Promise<Omission[]> {
  const isIgnored = ignoresScripts(join(side.repository, folder));
  const obstacle = [
    isIgnored && "ignore-scripts is set",
    recipe.buildFlag === false && "--no-build refuses it",
    !usesNamespaces() && UNCONFINED,
  ].find(Boolean);
  const omissions: Omission[] = [];
  for (const script of scripts) {
    const failure = !obstacle && (await failureOf(run(lineToRun(cwd, [script]), cwd)));
    if (!obstacle && !failure) continue;
    const outcome = failure ? `failed: ${failure}` : `does not run, since ${obstacle}`;
    const message = `the install script ${script.name} ${outcome}`;
    const step = lineToRun(cwd, scripts);
    if (isUsed && scriptInput !== undefined)
      throw new NeedsCommand(`the change in ${scriptInput} would be missed: ${message}`, step);
    // With that setting, the user's own packages have no patches either.
    if (isUsed && !isIgnored && mayPatch(script.text))
      throw new NeedsCommand(`the packages would lack their patches: ${message}`, step);
    omissions.push({ name: script.name, message, step });
  }
  return omissions;
}

/** @returns null if the step succeeds, or else the line of its output that tells why not */
function failureOf(step: Promise<void>): Promise<string | null> {
  return step.then(
    () => null,
    (error: unknown) => {
      if (error instanceof OriginalChanged) throw error;
      return errorLineOf((error as Error).message) || "no output";
    },
  );
}

/** Copies the user's packages for the projects without an install of their own. */
async function copyOtherPackages(side: CommitSide, installs: readonly Install[]): Promise<void> {
  for (const { folder } of installs) await removePackages(side, folder);
  const replaced = installs.flatMap(({ folder }) => installationsOf(side, folder));
  await side.fill(side.installations.filter((each) => !replaced.includes(each)));
}

/** Removes the packages that an earlier run or a failed install has left. */
async function removePackages(side: CommitSide, project: string): Promise<void> {
  const { root, installations } = side;
  for (const folder of [
    ...(await packageFolders(root)),
    ...installations.map(({ owner }) => owner),
  ]) {
    // The commit may have a link where the user has a package.
    if (projectOf(root, folder) === project && isIn(root, realPath(join(root, folder))))
      await rm(join(root, folder, PACKAGES), REMOVE);
  }
}

/** The repository's top folder, and the path from there to `folder`, which may be one package of a workspace. */
async function locateInRepository(
  folder: string,
): Promise<{ readonly top: string; readonly subfolder: string }> {
  const gitArgs = ["rev-parse", "--show-toplevel", "--show-prefix"];
  const [top = folder, subfolder = ""] = await gitList(folder, gitArgs);
  return { top, subfolder };
}
