/** Derives the commands that build what a project's benchmarks load. */
import { join, resolve } from "node:path";
import { isFile, relativePath } from "../../../shared/paths.js";
import { shellWord } from "../../../shared/shell.js";
import {
  dependenciesOf,
  manifestIn,
  neededPackages,
  packageFoldersOnDisk,
  projectOf,
} from "../manifests.js";
import { topOf } from "../folder.js";
import { importedFiles, importsIn, sourceText } from "../imports.js";
import { onlyBuildsMembers, reachedScripts, type Script } from "./build-inputs.js";
import { expandedCommands, foldersAbove, packageOf, PREPARING, type Run } from "./runs.js";
import { isAssignment, wordsOf } from "./words.js";

export interface BuildRequest {
  readonly root: string;
  /** The benchmark files, relative to `root`. They may be still to be built. */
  readonly files: readonly string[];
  readonly runs: readonly Run[];
  /** The words before `run`. */
  readonly runner: string;
}

/** A build that hearsay may run unasked. It has only scripts named build, asbuild or compile. */
export interface AutomaticBuild {
  /** The folder in which `line` runs. */
  readonly root: string;
  readonly line: string;
  /** All that `line` may run. */
  readonly scripts: readonly Script[];
}

export function automaticBuild(request: BuildRequest): AutomaticBuild | null {
  const { root } = request;
  const { folders, line } = packageBuilds(request, automaticScripts);
  const scripts = folders.flatMap((folder) => reachedScripts(folder, automaticScripts(folder)));
  return line === "" ? null : { root, line, scripts };
}

/** The whole build, for the user to pass: that of the packages, the build steps of the runs, and the value of --build. */
export function wholeBuild(request: BuildRequest, given?: string | false): string | null {
  return withSteps(request, packageBuilds(request, usualScripts).line, given);
}

/** A step may only prepare data, so it replaces an earlier command only if it runs that. */
function withSteps(
  { root, runs }: Pick<BuildRequest, "root" | "runs">,
  usual: string | null,
  given: string | false | undefined,
): string | null {
  const covers = (line: string, other: string): boolean =>
    expandedCommands(root, line).isSupersetOf(expandedCommands(root, other));
  const steps = new Set(runs.flatMap((run) => stepFrom(root, run) ?? []));
  return [usual, [...steps].join(" && "), given].reduce<string | null>((earlier, line) => {
    if (!line) return earlier;
    if (earlier === null || covers(line, earlier)) return line;
    return ` && ${earlier} && `.includes(` && ${line} && `) ? earlier : `${earlier} && ${line}`;
  }, null);
}

/** Builds the benchmarks' packages after their dependencies. If none of these has a build, the nearest above does. */
function packageBuilds(
  { root, files, runs, runner }: BuildRequest,
  scriptsOf: (folder: string) => string[],
): { folders: string[]; line: string } {
  const top = topOf(root) ?? root;
  const pathOf = (folder: string): string => relativePath(top, folder) || ".";
  const workspaceOf = (folder: string): string => projectOf(top, pathOf(folder));
  const hasBuild = (folder: string): boolean => scriptsOf(folder).length > 0;
  // The build of a workspace's root is taken to cover its members. One that only starts theirs is left to the last.
  const isTop = (folder: string): boolean =>
    workspaceOf(folder) === pathOf(folder) && hasBuild(folder);
  const isWhole = (folder: string): boolean =>
    isTop(folder) && !onlyBuildsMembers(folder, scriptsOf(folder));
  const withNeeded = (folder: string): string[] => {
    if (isWhole(folder)) return [folder];
    const needed = [...neededPackages(top, workspaceOf(folder), pathOf(folder)).values()];
    return [...needed.map((path) => join(top, path)), ...(isTop(folder) ? [] : [folder])];
  };
  // The chosen script may run the build of `root` anyway.
  const buildsRoot = runs.some(
    (run) => run.folder === root && run.build && !run.isInferred && isAutomaticStep(run),
  );
  const isOfRoot = buildsRoot || files.length === 0;
  const subjects = isOfRoot ? ["package.json"] : files;
  const all = [...Map.groupBy(subjects, (file) => packageOf(root, file))].flatMap(
    ([folder, own]) => {
      if (folder === root && (isOfRoot ? isTop : isWhole)(root)) return root;
      const used = usedPackages(root, folder, own).filter(
        (each) => each !== folder && pathOf(each) !== workspaceOf(folder),
      );
      const built = [...used, folder].flatMap(withNeeded).filter(hasBuild);
      return built.length > 0
        ? built
        : ([folder, ...foldersAbove(folder, root)].find(hasBuild) ?? []);
    },
  );
  const folders = [...new Set(all)];
  const lines = folders.map((folder) =>
    stepFrom(root, { folder, build: callsOf(scriptsOf(folder), runner) }),
  );
  return { folders, line: lines.join(" && ") };
}

/** The repository's packages that the benchmarks import, or that their package names by a path. */
function usedPackages(root: string, folder: string, files: readonly string[]): string[] {
  const links = Object.values(dependenciesOf(manifestIn(folder))).flatMap(
    (range) => /^(?:file:|link:)?(\.\.?(\/.*)?)(?<!\.tgz)$/.exec(range)?.[1] ?? [],
  );
  const top = topOf(root) ?? root;
  const imports = files
    .map((file) => join(root, file))
    .filter(isFile)
    .flatMap((file) => importsIn(sourceText(file), "certain"));
  const isImported = (each: string): boolean =>
    imports.some((name) => `${name}/`.startsWith(`${manifestIn(each).name}/`));
  const paths = [
    ...packageFoldersOnDisk(top)
      .map((path) => join(top, path))
      .filter(isImported),
    ...links.map((path) => resolve(folder, path)),
    ...files.flatMap((file) => importedFiles(join(root, file))),
  ];
  return [...new Set(paths.map((path) => packageOf(root, join(path, "package.json"))))];
}

function automaticScripts(folder: string): string[] {
  return usualScripts(folder).filter((name) => ["build", "asbuild", "compile"].includes(name));
}

/** Whether the automatic build of the run's package does all that the run's build step does. */
export function isAutomaticStep({ folder, build }: Run): boolean {
  if (build === null) return true;
  const automatic = callsOf(automaticScripts(folder), "npm") ?? "";
  return !buildsMore(folder, build, automatic) && !wordsOf(build).some(isAssignment);
}

/** Whether `line` has a command that `other` lacks, apart from those that only prepare, such as mkdir. */
export function buildsMore(folder: string, line: string, other: string): boolean {
  const rest = expandedCommands(folder, line).difference(expandedCommands(folder, other));
  // Each command comes after its folder.
  return rest.values().some((command) => !PREPARING.test(command.replace(/^\S* /, "")));
}

function callsOf(scripts: readonly string[], manager: string): string | null {
  return scripts.map((name) => `${manager} run ${name}`).join(" && ") || null;
}

/** A build step of a folder, as a line to run in `root`. */
export function stepFrom(
  root: string,
  { folder, build }: Pick<Run, "folder" | "build">,
): string | null {
  const path = relativePath(root, folder);
  return build === null || path === "" ? build : `(cd ${shellWord(path, "linux")} && ${build})`;
}

/** Guesses a package's build from the names of its scripts. WebAssembly often has a script of its own. */
function usualScripts(folder: string): string[] {
  const { scripts = {} } = manifestIn(folder);
  const main = ["build", "compile"].find((name) => name in scripts);
  const mainLines = main === undefined ? "" : `${scripts[`pre${main}`]} ${scripts[main]}`;
  const wasm = ["asbuild", "build:wasm", "build-wasm", "wasm:build"].find(
    (name) => name in scripts && !mainLines.includes(name) && !mainLines.includes("build:*"),
  );
  return [wasm, main].filter((name) => name !== undefined);
}
