/** Finds the scripts and files that a build runs. */
import { join, resolve } from "node:path";
import { isFile, relativePath } from "../../../shared/paths.js";
import { manifestIn, packageFoldersOnDisk } from "../manifests.js";
import { topOf } from "../folder.js";
import { sourceText } from "../imports.js";
import { namedFiles } from "./runs.js";
import { commandsOf, isAssignment, lineOf } from "./words.js";

/** Matches a command that may run the scripts of other packages. */
export const ENTERS_PACKAGES =
  /\b(workspaces?|turbo|nx|lerna|lage)\b|\b(npm|pnpm|yarn|bun)\b.* (-[rwFC]|--(ws|recursive|filter|prefix|cwd|dir))/;

export interface Script {
  /** The absolute folder of its package.json. */
  readonly folder: string;
  readonly name: string;
  readonly text: string;
}

/** The scripts of a package that these commands may reach. Any mention counts, as in `run-p a:*` or `concurrently npm:a`. */
function scriptsIn(folder: string, commands: readonly string[]): Script[] {
  const { scripts = {} } = manifestIn(folder);
  const names = new Set<string>();
  // The loop also visits the texts that it adds.
  const texts = new Set(commands);
  for (const text of texts) {
    for (const [word] of text.replace(/\b(p?npm|yarn):/g, "").matchAll(/\w[\w:./-]*\*?/g)) {
      const isCalled = (name: string): boolean =>
        word.endsWith("*") ? name.startsWith(word.slice(0, -1)) : name === word;
      for (const [name, line] of Object.entries(scripts)) {
        if (!isCalled(name) && !isCalled(name.replace(/^(pre|post)/, ""))) continue;
        names.add(name);
        texts.add(String(line));
      }
    }
  }
  return [...names].map((name) => ({ folder, name, text: String(scripts[name]) }));
}

/** Whether these scripts do nothing but start those of other packages, as `pnpm -r build` does. */
export function onlyBuildsMembers(folder: string, names: readonly string[]): boolean {
  const commands = scriptsIn(folder, names).flatMap(({ text }) => commandsOf(text));
  return commands.every((words) => ENTERS_PACKAGES.test(lineOf(words)));
}

/** Like `scriptsIn`, and also in the repository's other packages. */
export function reachedScripts(folder: string, commands: readonly string[]): Script[] {
  const own = scriptsIn(folder, commands);
  const texts = [...commands, ...own.map(({ text }) => text)];
  if (!texts.some((text) => ENTERS_PACKAGES.test(text) || text.includes("cd "))) return own;
  const top = topOf(folder) ?? folder;
  const others = packageFoldersOnDisk(top)
    .map((path) => join(top, path))
    .filter((each) => each !== folder);
  const entering = (other: string): string[] =>
    texts.filter((text) => {
      const paths = [...text.matchAll(/\bcd ["']?([^\s"';&]+)/g)].map(([, path]) =>
        resolve(folder, path!),
      );
      return ENTERS_PACKAGES.test(text) || paths.includes(other);
    });
  return [...own, ...others.flatMap((each) => scriptsIn(each, entering(each)))];
}

/** The text of each of the project's files that a script starts, such as build.js, make.sh or a Makefile. */
export function startedTexts(cwd: string, script: string): string[] {
  const paths = commandsOf(script).flatMap((words) => {
    const [program = "", ...rest] = words
      .filter((word) => !isAssignment(word))
      .map((word) => word.text);
    if (program === "make") return [join(cwd, "Makefile")];
    const isShell = /^((ba|z)?sh|python3?|zx)$/.test(program);
    const file = isShell ? rest.find((word) => !word.startsWith("-")) : program;
    return [resolve(cwd, file ?? ""), ...namedFiles({ cwd, words })];
  });
  return paths
    .filter((path) => isFile(path) && !relativePath(cwd, path).includes("node_modules"))
    .map((path) => sourceText(path));
}
