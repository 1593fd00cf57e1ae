/** Decides whether a project's install scripts run. It reads all commits from git, so every side gets the same answer. */
import { join, posix } from "node:path";
import { WORKING_TREE } from "../../../records/timing/record.js";
import { shellWord } from "../../../shared/shell.js";
import { gitList } from "../../project/git.js";
import {
  manifestIn,
  packageFolders,
  packageFoldersAmong,
  parseManifest,
  projectOf,
  type Manifest,
} from "../../project/manifests.js";
import {
  ignoresScripts,
  installBuildOf,
  obstacleToInstall,
  type InstallBuild,
} from "../../project/scripts/install-scripts.js";
import { runnerOf } from "../../project/scripts/manager.js";
import { planOf, type PlanFlags } from "../../project/scripts/plan.js";
import { textAt } from "./text-at.js";

export interface ScriptPlan {
  /** The top folder of the user's checkout. */
  readonly repository: string;
  /** The top folder into which the commit is checked out. */
  readonly root: string;
  /**
   * All commits of the comparison. If any needs its own install, each gets one. A copy and a fresh install would not be
   * comparable, because only the copy may have compiled add-ons or outdated packages.
   */
  readonly commits: readonly string[];
  /** The benchmark files, and the values of --build and --script. */
  readonly flags?: PlanFlags;
}

export interface OmittedScripts {
  readonly names: readonly string[];
  /** The cause and the remedy. */
  readonly warning: string;
  /** Whether the packages then lack patches that the user's own install applies. */
  readonly lacksPatches: boolean;
}

/** @returns null if the scripts may run */
export async function omittedScripts(
  plan: ScriptPlan,
  project: string,
  isFresh: boolean,
): Promise<OmittedScripts | null> {
  const [own, ...ofCommits] = await Promise.all(
    [WORKING_TREE, ...plan.commits].map((commit) => buildAt(commit, plan, project, isFresh)),
  );
  const obstacle = obstacleToInstall(ofCommits, own!, plan.flags?.build);
  if (obstacle === null) return null;
  const { root } = own!;
  const names = [...new Set(ofCommits.flatMap((each) => each.names))];
  const isIgnored = ignoresScripts(root);
  // Any --build allows them, except against that setting.
  const build = isIgnored
    ? names.map((name) => `${runnerOf(root)} run ${name}`).join(" && ")
    : (planOf(process.cwd(), { ...plan.flags, build: undefined }).automatic?.line ?? "exit 0");
  const patches = ofCommits.some(({ scripts }) =>
    scripts.some(({ text }) => text.includes("patch")),
  );
  return {
    names,
    warning: `install scripts (${names.join(", ")}) do not run, since ${obstacle}. To run each commit's, pass --build ${shellWord(build)}`,
    lacksPatches: isFresh && patches && !isIgnored,
  };
}

/** The paths in the result are those of the user's checkout. */
async function buildAt(
  commit: string,
  { repository, root }: ScriptPlan,
  project: string,
  isFresh: boolean,
): Promise<InstallBuild> {
  const diff = ["diff-index", "-z", "--name-only", commit, "--", ":(glob)**/package.json"];
  const changed = packageFoldersAmong(
    commit === WORKING_TREE ? [] : await gitList(repository, diff),
  );
  const manifests = new Map<string, Manifest>();
  for (const folder of changed) {
    const text = await textAt(repository, commit, posix.join(folder, "package.json"));
    manifests.set(join(repository, folder), parseManifest(text));
  }
  const members = [...new Set([...(await packageFolders(repository)), ...changed])]
    .filter((folder) => [repository, root].some((top) => projectOf(top, folder) === project))
    .map((folder) => join(repository, folder));
  const read = (folder: string): Manifest => manifests.get(folder) ?? manifestIn(folder);
  const build = installBuildOf(join(repository, project), members, isFresh, read);
  const files = new Map<string, string>();
  for (const name of build.files.keys()) {
    const text = await textAt(repository, commit, posix.join(project, name));
    if (text !== null) files.set(name, text);
  }
  return { ...build, files };
}
