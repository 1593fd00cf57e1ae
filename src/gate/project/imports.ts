/** Reads what a user's file imports, without running it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { isFile } from "../../shared/paths.js";
import { inspection } from "./inspection.js";

/** Captures the specifier of each `from "x"` and `require("x")`, unless a comment may begin earlier on the line. */
const BINDING_IMPORT = /^(?:(?:im|ex)port \*)?[^/*\n]*\b(?:from|require\()\s*["']([^"']+)/gm;
const ANY_IMPORT = /\b(?:from|import|require)\s*\(?\s*["'`]([^"'`]+)/g;

/** Reads a source file. Some processes record which files a benchmark reads; this read is left out of that record. */
export function sourceText(file: string | URL): string {
  return inspection.unnoted(() => readFileSync(file, "utf8"));
}

/** All that a text may import: also for side effects, with `import()`, or in a comment. */
export function importsIn(text: string): string[] {
  return [...text.matchAll(ANY_IMPORT)].map(([, name]) => name!);
}

/** The modules whose exports a file certainly uses. */
export function importsOf(file: string): string[] {
  return [...sourceText(file).matchAll(BINDING_IMPORT)].map(([, name]) => name!);
}

/** The absolute paths that a file's relative imports may mean. They need not exist. */
export function importedFiles(file: string, names = isFile(file) ? importsOf(file) : []): string[] {
  return names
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
