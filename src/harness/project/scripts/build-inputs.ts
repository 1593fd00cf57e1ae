/** Finds the scripts and files that a build runs, for a comparison between commits. */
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
  /** Whether it runs as the `post` script of another. */
  readonly isPost: boolean;
}

/** The scripts of a package that these commands may reach. Any mention counts, as in `run-p a:*` or `concurrently npm:a`. */
function scriptsIn(folder: string, commands: readonly string[], read = manifestIn): Script[] {
  const { scripts = {} } = read(folder);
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
  return [...names].map((name) => {
    const isPost = name.startsWith("post") && names.has(name.slice("post".length));
    return { folder, name, text: String(scripts[name]), isPost };
  });
}

/** Whether these scripts do nothing but start those of other packages, as `pnpm -r build` does. */
export function onlyBuildsMembers(folder: string, names: readonly string[]): boolean {
  const commands = scriptsIn(folder, names).flatMap(({ text }) => commandsOf(text));
  return commands.every((words) => ENTERS_PACKAGES.test(lineOf(words)));
}

/** Like `scriptsIn`, and also in the repository's other packages. */
export function reachedScripts(
  folder: string,
  commands: readonly string[],
  read = manifestIn,
): Script[] {
  const own = scriptsIn(folder, commands, read);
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
  return [...own, ...others.flatMap((each) => scriptsIn(each, entering(each), read))];
}

/** The text of each file that the scripts start, such as build.js, make.sh or a Makefile, by its path from `root`. */
export function startedFiles(
  root: string,
  scripts: readonly Pick<Script, "folder" | "text">[],
): Map<string, string> {
  const paths = scripts.flatMap(({ folder: cwd, text }) =>
    commandsOf(text).flatMap((words) => {
      const [program = "", ...rest] = words
        .filter((word) => !isAssignment(word))
        .map((word) => word.text);
      if (program === "make") return [join(cwd, "Makefile")];
      const isShell = /^((ba|z)?sh|python3?|zx)$/.test(program);
      const file = isShell ? rest.find((word) => !word.startsWith("-")) : program;
      return [resolve(cwd, file ?? ""), ...namedFiles({ cwd, words })];
    }),
  );
  const own = paths.filter(
    (path) => isFile(path) && !relativePath(root, path).includes("node_modules"),
  );
  return new Map(
    own.map((path) => [relativePath(root, path), sourceText(path).replaceAll("\r", "")]),
  );
}
