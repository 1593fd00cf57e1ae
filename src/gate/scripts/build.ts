/** Derives a project's build command from its scripts, and tells which parts of package.json can affect it. */
import { join } from "node:path";
import { relativePath } from "../../shared/paths.js";
import { shellWord } from "../../shared/shell.js";
import { dependenciesOf, manifestIn, neededPackages, projectOf } from "../commits/manifests.js";
import { topOf } from "../count/folder.js";
import {
  expandedCommands,
  foldersAbove,
  packageOf,
  PREPARING,
  runsBenchmark,
  type Run,
} from "./runs.js";
import { isAssignment, wordsOf } from "./words.js";

/** Fields of package.json for people, the registry, linters and tests. A compiler may read any other field. */
const HARMLESS_FIELD =
  /^(name|version|description|keywords|homepage|bugs|licenses?|author|contributors|maintainers|funding|repository|private|publishConfig|files|man|directories|prettier|eslint\w+|xo|jest|mocha|ava|c8|nyc|husky|lint-staged|simple-git-hooks|commitlint|release|renovate|\/\/.*)$/;
const HARMLESS_PACKAGE =
  /^(hearsay|tinybench|mitata|benchmark|vitest|jest|mocha|ava|c8|nyc|husky|typedoc)$|^@(types|vitest|biomejs)\/|\b((es|ox|commit)?lint|prettier)\b/;

/**
 * One line to run in `root`: the package's usual build, and then the build steps of these runs. A step may only prepare
 * data, so it replaces the usual build only if it runs that.
 * @param given the value of --build. It is returned unchanged if it runs all of that.
 */
export function projectBuild(
  root: string,
  runs: readonly Run[],
  { manager = "npm", given }: { manager?: string; given?: string | false | undefined } = {},
): string | null {
  const covers = (line: string, other: string): boolean =>
    expandedCommands(root, line).isSupersetOf(expandedCommands(root, other));
  const steps = new Set(runs.flatMap((run) => stepFrom(root, run) ?? []));
  const lines = [callsOf(usualScripts(root), manager), [...steps].join(" && "), given];
  return lines.reduce<string | null>((earlier, line) => {
    if (!line) return earlier;
    if (earlier === null || covers(line, earlier)) return line;
    return ` && ${earlier} && `.includes(` && ${line} && `) ? earlier : `${earlier} && ${line}`;
  }, null);
}

/**
 * The build that hearsay may run unasked, as one line for `root`. It has only scripts named build, asbuild or compile:
 * those of `root`, or else of the benchmarks' packages, after those of their workspace dependencies. Failing that, it is
 * the nearest one above.
 */
export function automaticBuild(root: string, suites: readonly string[]): string | null {
  const top = topOf(root) ?? root;
  const lineIn = (folder: string): string | null => {
    const names = usualScripts(folder)
      .filter((name) => ["build", "asbuild", "compile"].includes(name))
      // What follows a benchmark may publish its results.
      .filter((name) => !runsBenchmark(folder, name) && !runsBenchmark(folder, `post${name}`));
    return stepFrom(root, { folder, build: callsOf(names, "npm") });
  };
  const packages = new Set(lineIn(root) ? [root] : suites.map((suite) => packageOf(root, suite)));
  const lines = [...packages].flatMap((folder) => {
    const path = relativePath(top, folder) || ".";
    const workspace = projectOf(top, path);
    const needed =
      workspace === path && lineIn(folder) ? [] : neededPackages(top, workspace, path).values();
    const own = [...needed, path].flatMap((each) => lineIn(join(top, each)) ?? []);
    return own.length > 0 ? own : (foldersAbove(folder, root).map(lineIn).find(Boolean) ?? []);
  });
  return [...new Set(lines)].join(" && ") || null;
}

/** Whether the automatic build of the run's package does all that the run's build step does. */
export function isAutomaticStep({ folder, build }: Run): boolean {
  if (build === null) return true;
  const automatic = expandedCommands(folder, automaticBuild(folder, []) ?? "");
  const rest = [...expandedCommands(folder, build).difference(automatic)];
  // Each command comes after its folder.
  const onlyPrepares = rest.every((command) => PREPARING.test(command.replace(/^\S* /, "")));
  return onlyPrepares && !wordsOf(build).some(isAssignment);
}

function callsOf(scripts: readonly string[], manager: string): string | null {
  return scripts.map((name) => `${manager} run ${name}`).join(" && ") || null;
}

/** The run's build step, as a line to run in `root`. */
function stepFrom(root: string, { folder, build }: Pick<Run, "folder" | "build">): string | null {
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

/** What can affect the build of these runs in the package.json of `folder`, for a comparison between commits. */
export function buildInputs(folder: string, root: string, runs: readonly Run[]): object {
  const line = projectBuild(root, runs) ?? "";
  const { scripts = {}, ...manifest } = manifestIn(folder);
  // Any mention counts as a call, as in `run-p a:*` or `concurrently npm:a`. The loop also visits the texts that it adds.
  const texts = new Set([line, ...expandedCommands(root, line)]);
  for (const text of texts) {
    for (const [word] of text.replaceAll("npm:", "").matchAll(/\w[\w:./-]*\*?/g)) {
      const isCalled = (name: string): boolean =>
        word.endsWith("*")
          ? name.startsWith(word.slice(0, -1))
          : [word, `pre${word}`, `post${word}`].includes(name);
      for (const name of Object.keys(scripts).filter(isCalled)) texts.add(String(scripts[name]));
    }
  }
  const fields = Object.entries(manifest).filter(
    ([name]) => !HARMLESS_FIELD.test(name) && !/^(d|devD|optionalD)ependencies$/.test(name),
  );
  const packages = Object.entries(dependenciesOf(manifest)).filter(
    ([name]) => !HARMLESS_PACKAGE.test(name),
  );
  return { texts, fields: new Map(fields), packages: new Map(packages) };
}
