/** Derives a project's build command from its scripts, and tells which parts of package.json can affect it. */
import { relativePath } from "../../shared/paths.js";
import { shellWord } from "../../shared/shell.js";
import { dependenciesOf, manifestIn } from "../commits/manifests.js";
import { expandedCommands, type Run } from "./runs.js";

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
  { manager = "npm", given }: { manager?: string; given?: string | undefined } = {},
): string | null {
  const covers = (line: string, other: string): boolean =>
    expandedCommands(root, line).isSupersetOf(expandedCommands(root, other));
  const steps = new Set(runs.flatMap((run) => stepFrom(root, run) ?? []));
  const lines = [usualBuild(root, manager), [...steps].join(" && "), given];
  return lines.reduce<string | null>((earlier, line) => {
    if (!line) return earlier;
    if (earlier === null || covers(line, earlier)) return line;
    return ` && ${earlier} && `.includes(` && ${line} && `) ? earlier : `${earlier} && ${line}`;
  }, null);
}

/** The run's build step, as a line to run in `root`. */
function stepFrom(root: string, { folder, build }: Run): string | null {
  const path = relativePath(root, folder);
  return build === null || path === "" ? build : `(cd ${shellWord(path, "linux")} && ${build})`;
}

/** Guesses a package's build from the names of its scripts. WebAssembly often has a script of its own. */
function usualBuild(folder: string, manager = "npm"): string | null {
  const { scripts = {} } = manifestIn(folder);
  const main = ["build", "compile"].find((name) => name in scripts);
  const mainLines = main === undefined ? "" : `${scripts[`pre${main}`]} ${scripts[main]}`;
  const wasm = ["asbuild", "build:wasm", "build-wasm", "wasm:build"].find(
    (name) => name in scripts && !mainLines.includes(name) && !mainLines.includes("build:*"),
  );
  const names = [wasm, main].filter((name) => name !== undefined);
  return names.map((name) => `${manager} run ${name}`).join(" && ") || null;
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
