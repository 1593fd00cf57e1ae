/** Finds a project's package manager, and whether it is installed. */
import { join } from "node:path";
import { findProgram, isFile } from "../../../shared/paths.js";
import { LOCKFILES, manifestIn } from "../manifests.js";
import { foldersAbove } from "./runs.js";

const foldersFrom = (folder: string): string[] =>
  foldersAbove(join(folder, "package.json"), folder);

/** The nearest folder with a sign decides. npm's lockfile counts last, because a stray `npm install` leaves one. */
export function managerOf(folder: string): string {
  const signs = foldersFrom(folder).flatMap((each) => {
    const { packageManager, devEngines } = manifestIn(each);
    const installs = LOCKFILES.filter(([file]) => isFile(join(each, file))).map(([, line]) => line);
    return [
      packageManager,
      [devEngines?.packageManager].flat()[0]?.name,
      installs.find((line) => !line.startsWith("npm")) ?? installs[0],
      isFile(join(each, "pnpm-workspace.yaml")) ? "pnpm" : "",
    ];
  });
  return signs.flatMap((sign) => /^(npm|pnpm|yarn|bun)\b/.exec(sign ?? "")?.[0] ?? [])[0] ?? "npm";
}

/** The words before `run`: the project's manager, or npm if that is missing. */
export function runnerOf(folder: string): string {
  const manager = managerOf(folder);
  return manager !== "npm" && isInstalled(manager) ? manager : npmOf(folder);
}

/** npm refuses to run scripts if `devEngines` names another manager. */
export function npmOf(folder: string): string {
  const isDeclared = foldersFrom(folder).some((each) => manifestIn(each).devEngines);
  return isDeclared && managerOf(folder) !== "npm" ? "npm --force" : "npm";
}

/** @returns the npm package of a manager that these scripts call and that is not installed, in the project's version */
export function missingManager(
  folder: string,
  scripts: readonly string[],
  searchPath?: string,
): string | null {
  const words = scripts.join(" ").split(/[\s&|;("']+/);
  const name = ["pnpm", "yarn"].find(
    (each) => words.includes(each) && !isInstalled(each, searchPath),
  );
  if (name === undefined) return null;
  // The field has the form "pnpm@9.1.0+sha512.0123".
  const fields = foldersFrom(folder).map((each) => manifestIn(each).packageManager);
  const version = new RegExp(`${name}(@\\d[\\w.-]*)`).exec(fields.join())?.[1] ?? "";
  // The package "yarn" is Yarn 1.
  return (name === "yarn" && /^@(?!1\.)/.test(version) ? "@yarnpkg/cli-dist" : name) + version;
}

function isInstalled(program: string, searchPath?: string): boolean {
  return findProgram([program, `${program}.cmd`, `${program}.exe`], searchPath) !== undefined;
}
