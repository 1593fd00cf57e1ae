/** Reads what a user's file imports, without running it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { isFile } from "../../shared/paths.js";
import { inspection } from "./inspection.js";

/** Captures the specifier without consuming it, so that the word "import" in quotes hides no later import. */
const IMPORT = /\b(?:from|import|require)\s*\(?\s*["'`](?=([^"'`]+))/g;
/** Matches a line up to the quote of `from "x"` or `require("x")`, unless a comment may begin in it. */
const BINDING = /^(?:(?:im|ex)port \*)?[^/*]*\b(?:from|require\()\s*["']$/;

/** Reads a source file. Some processes record which files a benchmark reads; this read is left out of that record. */
export function sourceText(file: string | URL): string {
  return inspection.asHarnessWork(() => readFileSync(file, "utf8"));
}

/** A text certainly uses the exports of some modules. It possibly imports more: for side effects, with `import()`, or in a comment. */
type Certainty = "certain" | "possible";

export function importsIn(text: string, certainty: Certainty = "possible"): string[] {
  const isBinding = ({ 0: start, index }: RegExpExecArray): boolean =>
    BINDING.test(text.slice(text.lastIndexOf("\n", index) + 1, index + start.length));
  return [...text.matchAll(IMPORT)]
    .filter((match) => certainty === "possible" || isBinding(match))
    .map(([, name]) => name!);
}

/** The absolute paths that a file's relative imports may mean. They need not exist. */
export function importedFiles(file: string, certainty: Certainty = "certain"): string[] {
  return importsIn(isFile(file) ? sourceText(file) : "", certainty)
    .filter((name) => name.startsWith("."))
    .flatMap((name) => [name, name.replace(/js$/, "ts")])
    .map((name) => withEnding(resolve(dirname(file), name)));
}

/** Node also takes "bench" for bench.js or bench/index.js. */
export function withEnding(path: string): string {
  const candidates = ["", ".js", ".ts"].map((end) => path + end);
  return [...candidates, join(path, "index.js"), join(path, "index.ts")].find(isFile) ?? path;
}

/** A package's folder as resolved from `file`, or null if the package is not installed. */
export function folderOf(name: string, file: string): string | null {
  try {
    return dirname(createRequire(file).resolve(`${name}/package.json`));
  } catch {
    return null;
  }
}
