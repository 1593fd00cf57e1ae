/** The command lines that the help texts and the docs show. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createProgram } from "../../src/cli/program.js";
import { packageRoot } from "../../src/shared/artifacts.js";

export const nothing = (): void => undefined;
export const NAMES = createProgram([], nothing).commands.map((command) => command.name());

export function helpOf(name: string): string {
  const command = createProgram([], nothing).commands.find((each) => each.name() === name)!;
  let text = "";
  command.configureOutput({ writeOut: (part) => (text += part), getOutHelpWidth: () => 80 });
  command.outputHelp();
  return text;
}

/**
 * Every command line of the examples, including both sides of a pipe and the content of `source
 * <(...)`.
 */
export function examplesOf(help: string): string[] {
  const after = help.slice(help.indexOf("\nExamples:\n")).replaceAll("\\\n", "");
  return [...after.matchAll(/\bhearsay ((?:"[^"]*"|[^|)>\n])+)/g)].map((found) => found[1]!.trim());
}

/** Splits words as a shell does, without globs. */
export function words(line: string): string[] {
  return [...line.matchAll(/(["'])(.*?)\1|(\S+)/g)].map(([, , quoted, plain]) => quoted ?? plain!);
}

/**
 * The command lines in a page's code blocks, without their comments. An existing file replaces the
 * reader's own edge list.
 */
export function commandsOf(page: string): string[] {
  const text = readFileSync(join(packageRoot, page), "utf8");
  const blocks = [...text.matchAll(/^ *```(\w*)\n(.*?)^ *```$|^ {4}((?:npx|hearsay) [^\n]*)/gms)];
  const lines = blocks.flatMap(([, language = "", fenced, indented]) =>
    ["", "sh", "bash"].includes(language)
      ? (fenced ?? indented!).replaceAll("\\\n", "").split("\n")
      : [],
  );
  return lines.flatMap((line) => {
    const found = /^ *(?:npx )?hearsay (.*?)(?: > \S+)?(?: +#.*)?$/.exec(line)?.[1];
    return found === undefined ? [] : [found.replace(/\boverlay\.[\w.]+/, "package.json")];
  });
}

/** docs/reference repeats the help texts. */
export const PAGES = globSync(["README.md", "docs/**/*.md", "src/protocols/*/README.md"], {
  cwd: packageRoot,
  exclude: ["docs/reference/**"],
}).sort();

/**
 * Commands of `run` within the sentences of a page. One with a placeholder in capitals, or only
 * flags, is not an example.
 */
export function inlineCommandsOf(page: string): string[] {
  const text = readFileSync(join(packageRoot, page), "utf8");
  const found = [...text.matchAll(/`(?:npx )?hearsay (run [^`-][^`]*)`/g)].map(([, line]) =>
    line!.replaceAll("\n", " "),
  );
  return found.filter((line) => !/\b[A-Z]{3,}\b/.test(line));
}
