/** A project's install scripts are builds: the plan names them, and the rule for builds allows them. */
import { homedir } from "node:os";
import { join } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { isInCi } from "../ci.js";
import { topOf } from "../folder.js";
import { manifestIn, packageFoldersOnDisk, type Manifest } from "../manifests.js";
import { reachedScripts, startedFiles } from "./build-inputs.js";
import type { AutomaticBuild } from "./build.js";
import { managerOf } from "./manager.js";
import { obstacleTo, type PlanFlags } from "./plan.js";
import { foldersAbove } from "./runs.js";

/** What pnpm or Yarn may run during an install. */
const LIFECYCLE = /^((pre|post)?(install|prepare)|prepublish|pnpm:devPreinstall)$/;
const IGNORE_SCRIPTS = /^\s*(?:--install\.)?ignore-?scripts[ \t=:"']*(\w*)/im;

/**
 * After a fresh install, hearsay runs only the scripts that may change packages. `prepare` usually does not, so it counts
 * only if it patches. A reinstall leaves the scripts to the package manager.
 */
export function installScripts(
  { scripts = {} }: Manifest,
  isFresh: boolean,
): [name: string, text: string][] {
  const changesPackages = (name: string): boolean =>
    name === "postinstall" || (name === "prepare" && scripts[name]!.includes("patch"));
  return Object.entries(scripts)
    .filter(([name, text]) => text && (isFresh ? changesPackages(name) : LIFECYCLE.test(name)))
    .sort();
}

/** The install scripts of some packages, as a build. */
export interface InstallBuild extends AutomaticBuild {
  readonly names: readonly string[];
}

/** @param folders absolute */
export function installBuildOf(
  root: string,
  folders: readonly string[],
  isFresh: boolean,
  read = manifestIn,
): InstallBuild {
  const namesIn = (folder: string) => installScripts(read(folder), isFresh).map(([name]) => name);
  const scripts = folders
    .flatMap((folder) => reachedScripts(folder, namesIn(folder), read))
    .map((script) => ({ ...script, isPost: script.isPost && script.name !== "postinstall" }));
  const names = [...new Set(folders.flatMap(namesIn))];
  return { root, line: "", names, scripts, files: startedFiles(root, scripts) };
}

/**
 * Why the commits' install scripts must not run, or null if they may.
 * @param own those of the user's folder
 */
export function obstacleToInstall(
  ofCommits: readonly InstallBuild[],
  own: InstallBuild,
  build: PlanFlags["build"],
): string | null {
  const builds = ofCommits.filter(({ names }) => names.length > 0);
  if (builds.length === 0) return null;
  if (ignoresScripts(own.root)) return "ignore-scripts is set";
  if (build !== undefined) return build === false ? "--no-build refuses them" : null;
  // A job's own install has run them.
  if (isInCi()) return null;
  return builds.map((each) => obstacleTo(each, own)).find(Boolean) ?? null;
}

/** The names of the install scripts that may run in a comparison. */
export function plannedInstallScripts(root: string, build: PlanFlags["build"]): string[] {
  const top = topOf(root) ?? root;
  const names = packageFoldersOnDisk(top).flatMap((path) => {
    const folder = join(top, path);
    const reinstalls = ["pnpm", "yarn"].includes(managerOf(folder));
    return [true, !reinstalls].flatMap((isFresh) => {
      const own = installBuildOf(folder, [folder], isFresh);
      return obstacleToInstall([own], own, build) === null ? own.names : [];
    });
  });
  return [...new Set(names)];
}

/** `npm run` does not obey this setting, so hearsay must. The nearest one counts. */
export function ignoresScripts(folder: string): boolean {
  const { npm_config_ignore_scripts: lower, NPM_CONFIG_IGNORE_SCRIPTS: upper } = process.env;
  const inFiles = [...foldersAbove(join(folder, "package.json"), folder), homedir()]
    .flatMap((each) => [".npmrc", ".yarnrc", "pnpm-workspace.yaml"].map((name) => join(each, name)))
    .filter(isFile)
    .flatMap((file) => IGNORE_SCRIPTS.exec(readTextFile(file))?.[1] ?? []);
  return (lower || upper || (inFiles[0] ?? "false")) !== "false";
}
