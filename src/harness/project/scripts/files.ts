/** Chooses a project's benchmark files when the user names none, from their names, its scripts and their imports. */
import { join } from "node:path";
import { shown } from "../../../shared/check.js";
import { isFile, relativePath } from "../../../shared/paths.js";
import { shellWord } from "../../../shared/shell.js";
import { dependenciesOf, manifestIn, packageFoldersAmong, projectOf } from "../manifests.js";
import { importedFiles, sourceText } from "../imports.js";
import { refusal, toolOf, usesTool } from "../tools.js";
import { UNSUPPORTED_TOOLS } from "../../../shared/bench-tools.js";
import { isIgnoredByTool } from "./benchrc.js";
import { chooseScript, isChosen, type ScriptFlag } from "./choice.js";
import { launchOf } from "./launch.js";
import type { LeftOut } from "./left-out.js";
import { BENCH_SCRIPT, benchRuns, MAIN_SCRIPT, namedFiles, runsOf, type Run } from "./runs.js";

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
  /** Those of `suite` whose failure to load does not keep the others from being measured. */
  readonly added: readonly string[];
  /** The other files that look like benchmarks. */
  readonly leftOut: readonly LeftOut[];
}

const LIKE_BENCHMARK = /(bench|perf).*\.[cm]?[jt]s$/i;
const BENCH_PACKAGE = /(^|\/)(bench(es|marks?)?|perf)$/;
const NAMED_TASK = /\b(add|bench\w*|suite|measure)\(\s*(["'`]).*?\2\s*,/;

/** The named files, and those of the chosen scripts. Only if these name none, those of other scripts, or else a guess. */
export function findFiles({ root, listed, named, script, isBuilt }: FileSearch): FoundFiles {
  const known = new Set(listed);
  const runs = packageFoldersAmong(listed)
    .filter((folder) => projectOf(root, folder) === "." || BENCH_PACKAGE.test(folder))
    .flatMap((folder) => benchRuns(join(root, folder)));
  const startedBy = (isWanted: (run: Run) => boolean): string[] =>
    runs
      .filter(isWanted)
      .flatMap(namedFiles)
      .map((file) => relativePath(root, file));
  const started = startedBy(
    (run) => run.folder === root || BENCH_SCRIPT.test(run.script) || isChosen(run, script),
  );
  const likely = [...new Set([...started, ...likeBenchmarks(root, listed)])].filter(
    (file) => (isBuilt || known.has(file)) && usesTool(join(root, file)),
  );
  const runsByFile = new Map(
    [...named, ...likely].map((file) => [file, runsOf(root, file, "npm")]),
  );
  const isMain = (run: Run): boolean => isChosen(run, script);
  const hasMain = startedBy(isMain).length > 0 || [...runsByFile.values()].flat().some(isMain);

  const reasonAgainst = (file: string, trustsRunner: boolean): LeftOut | null => {
    const remedy = `--suite ${shellWord(file)} runs it`;
    if (isIgnoredByTool(root, file, script)) return { file, cause: "its tool ignores it", remedy };
    const all = runsByFile.get(file)!;
    const direct = all.filter((run) => !run.isIndirect);
    if (named.includes(file) || direct.some(isMain)) return null;
    if (onlyImportsBenchmark(root, file))
      return { file, cause: "it only imports a benchmark", remedy };
    const isUnwanted = hasMain
      ? !(trustsRunner && all.some(isMain))
      : named.length > 0 && direct.every((run) => isVariant(run, root));
    if (direct[0] === undefined || !isUnwanted) return null;
    const name = direct[0].script;
    return {
      file,
      cause: `its script ${shown(name)} was not chosen`,
      remedy: `Pass --script ${shellWord(name)}. ${remedy} without that script's settings`,
    };
  };
  const reasonsIf = (trustsRunner: boolean) =>
    new Map(runsByFile.keys().map((file) => [file, reasonAgainst(file, trustsRunner)]));
  // The chosen script's runner may or may not load a file of another script. Such files count if no other is left.
  const strict = reasonsIf(false);
  const reasons = [...strict.values()].includes(null) ? strict : reasonsIf(true);
  const allowed = [...reasons.keys()].filter((file) => reasons.get(file) === null);
  const counts = hasMain ? isMain : (run: Run) => BENCH_SCRIPT.test(run.script);
  const ofRoot = startedBy((run) => run.folder === root && (!hasMain || isMain(run)));
  const certain =
    named.length > 0
      ? named
      : ofRoot.filter((file) => toolOf(join(root, file)).importer === "file");
  const sure = allowed.filter(
    (file) =>
      certain.includes(file) || runsByFile.get(file)!.some((run) => !run.isIndirect && counts(run)),
  );
  // The sources of such a file must show a supported tool.
  const toBeBuilt = [...new Set(allowed.length > 0 ? startedBy(counts) : [])].filter(
    (file) => !known.has(file) && !/^\.\.|node_modules|\*/.test(file),
  );
  const ofRunner = allowed.filter((file) => runsByFile.get(file)!.some(counts));
  const suite = [sure, toBeBuilt, ofRunner].find((files) => files.length > 0) ?? allowed;
  const isAdded = (file: string): boolean =>
    !certain.includes(file) || toolOf(join(root, file)).host === "chainsafe";
  const leftOut = [...reasons.values()].filter((reason) => reason !== null);
  return { suite, added: suite.filter(isAdded), leftOut };
}

/** A script such as "bench:prod" has settings of its own, or stands beside "bench". */
function isVariant(run: Run, root: string): boolean {
  const { withheld } = launchOf({ ...run, isInferred: true }, root, [], false);
  const names = Object.keys(manifestIn(run.folder).scripts ?? {});
  return withheld.length > 0 || names.some((name) => MAIN_SCRIPT.test(name));
}

/** Why hearsay cannot run the project's benchmarks, if they are all written for another tool. Otherwise null. */
export function otherToolRefusal(
  { root, listed, script }: FileSearch,
  { suite }: FoundFiles,
): string | null {
  const refusalOf = (file: string): string[] => {
    const tool = toolOf(join(root, file)).unsupported;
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

/** Such a file may publish the placeholder results. Unlike a helper, a benchmark names tasks or imports the code under test. */
function onlyImportsBenchmark(root: string, suite: string): boolean {
  const isUnderTest = (file: string): boolean =>
    !/bench|perf|\.json$/i.test(relativePath(root, file));
  const hasTask = (file: string): boolean => NAMED_TASK.test(sourceText(file));
  const isBenchmark = (file: string): boolean =>
    toolOf(file).importer === "file" && (hasTask(file) || importedFiles(file).some(isUnderTest));
  const file = join(root, suite);
  return !hasTask(file) && importedFiles(file).some(isBenchmark);
}
