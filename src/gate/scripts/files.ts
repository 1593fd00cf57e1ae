/** Chooses a project's benchmark files when the user names none, from their names, its scripts and their imports. */
import { dirname, join, resolve } from "node:path";
import { shown } from "../../shared/check.js";
import { isFile, relativePath } from "../../shared/paths.js";
import {
  dependenciesOf,
  manifestIn,
  packageFoldersAmong,
  projectOf,
} from "../commits/manifests.js";
import {
  importsOf,
  isForChainsafe,
  otherToolOf,
  refusal,
  UNSUPPORTED_TOOLS,
} from "../suites/tools/others.js";
import { BENCH_FILE } from "../suites/vite/project.js";
import { chooseScript, chosenRuns, type ScriptFlag } from "./choice.js";
import {
  BENCH_SCRIPT,
  filesOfScripts,
  MAIN_SCRIPT,
  namedFiles,
  namesTool,
  runsOf,
  withEnding,
  type Run,
} from "./runs.js";

/** All paths are relative to `root`. */
export interface FileSearch {
  readonly root: string;
  /** The files that git knows. */
  readonly listed: readonly string[];
  /** Those with a name such as a.bench.ts, or that Vitest selects. */
  readonly named: readonly string[];
  readonly script?: ScriptFlag;
  /** Whether --build is given. Without it, a commit has only the listed files. */
  readonly isBuilt: boolean;
}

export interface FoundFiles {
  readonly suite: readonly string[];
  /** Those of `suite` that are only left out, with a warning, if they cannot be loaded. */
  readonly added: readonly string[];
}

const LIKE_BENCHMARK = /(bench|perf).*\.[cm]?[jt]s$/i;
const BENCH_PACKAGE = /(^|\/)(bench(es|marks?)?|perf)$/;

export function findFiles({ root, listed, named, script, isBuilt }: FileSearch): FoundFiles {
  const known = new Set(listed);
  const ofScripts = filesOfScripts(root, script).filter((file) => isBuilt || known.has(file));
  const certain = named.length > 0 ? named : ofScripts;
  const started = packageFoldersAmong(listed)
    .filter((folder) => projectOf(root, folder) === "." || BENCH_PACKAGE.test(folder))
    .flatMap((folder) => chosenRuns(join(root, folder), [], script).flatMap(namedFiles))
    .map((file) => relativePath(root, file));
  const likely = [...new Set([...started, ...ofScripts, ...likeBenchmarks(root, listed)])].filter(
    (file) => known.has(file) && usesTool(join(root, file)),
  );
  const isTrusted = (run: Run): boolean => {
    if (script !== undefined) return run.script === script;
    if (MAIN_SCRIPT.test(run.script)) return true;
    // A variant such as "bench:prod" may lead to real data, so it is not lightly added to other benchmarks.
    const names = Object.keys(manifestIn(run.folder).scripts ?? {});
    const isVariant =
      run.variables.length > 0 ||
      run.line.includes("--env-file") ||
      names.some((name) => MAIN_SCRIPT.test(name));
    return BENCH_SCRIPT.test(run.script) && (certain.length === 0 || !isVariant);
  };
  const isRunByScript = (file: string): boolean =>
    runsOf(root, file, "npm").some((run) => !run.isIndirect && isTrusted(run));
  // The sources of such a file must show a supported tool.
  const toBeBuilt = (likely.length > 0 ? started : []).filter(
    (file) => !known.has(file) && !/^\.\.|node_modules|\*/.test(file),
  );
  const ofRunner = (): string[] => likely.filter((file) => chooseScript(root, file, script).run);
  const sure = [...new Set([...certain, ...likely.filter(isRunByScript)])];
  const suite =
    sure.length > 0 ? sure : ([toBeBuilt, ofRunner()].find((files) => files.length > 0) ?? likely);
  const isAdded = (file: string): boolean =>
    !certain.includes(file) || (isFile(join(root, file)) && isForChainsafe(join(root, file)));
  return { suite, added: suite.filter(isAdded) };
}

/** Why hearsay cannot run the project's benchmarks, if they are all written for another tool. Otherwise null. */
export function otherToolRefusal(
  { root, listed, script }: FileSearch,
  { suite }: FoundFiles,
): string | null {
  const refusalOf = (file: string): string[] => {
    const tool = isFile(join(root, file)) ? otherToolOf(join(root, file)) : null;
    // A module that the script preloads may supply the tool.
    const words = tool === null ? [] : (chooseScript(root, file, script).run?.words ?? []);
    const hasPreload = words[0]?.text === "node" && words[1]!.text.startsWith("-");
    return tool === null || hasPreload ? [] : [`${shown(file)} ${refusal(tool).message}`];
  };
  const refusals = (suite.length > 0 ? suite : likeBenchmarks(root, listed)).flatMap(refusalOf);
  if (refusals.length < suite.length) return null;
  const tool = UNSUPPORTED_TOOLS.find((name) => name in dependenciesOf(manifestIn(root)));
  return refusals[0] ?? (tool === undefined ? null : `this project ${refusal(tool).message}`);
}

function likeBenchmarks(root: string, listed: readonly string[]): string[] {
  return listed.filter(
    (file) =>
      LIKE_BENCHMARK.test(file) &&
      !/node_modules\/|\.d\.ts$/.test(file) &&
      isFile(join(root, file)),
  );
}

/** Whether a file imports a supported tool, itself or through a helper. */
function usesTool(file: string): boolean {
  if (!isFile(file)) return false;
  const helpers = importsOf(file)
    .filter((name) => name.startsWith("."))
    .flatMap((name) => [name, name.replace(/js$/, "ts")])
    .map((name) => withEnding(resolve(dirname(file), name)));
  return [file, ...helpers.filter((helper) => !BENCH_FILE.test(helper))].some(namesTool);
}
