/**
 * Prepares modules that use their own path (`__dirname`, `import.meta`). A node has no real files,
 * and the bundler follows only imports. So the data files that such a module names are copied into
 * the bundle, and the module gets a virtual path, also called its "place".
 */
import { readFileSync } from "node:fs";
import { dirname, join, posix, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { isFile } from "../../../shared/paths.js";

/** The variable that replaces `import.meta`, and that `__dirname` and `__filename` are read from. */
const META = "__hearsayMeta";
/** The bundler's substitutions for the names through which a module reads its own path. */
export const PLACE_NAMES = {
  "import.meta": META,
  __dirname: `${META}.dirname`,
  __filename: `${META}.filename`,
};

/** A quick test for source code that may need rewriting. */
const MAY_CHANGE = /\b(?:__dirname|__filename|import\.meta|require\(String\.raw)\b/;
/**
 * Matches a string that names a data file. Group 2 is the name, and group 1 is the string arguments before it, which
 * may be path segments. In `join(here, "..", "a.json")`, group 1 is `"..", ` and group 2 is `a.json`.
 */
const DATA_FILE =
  /((?:["'][\w@./-]+["']\s*,\s*){0,6})["'`}]([\w@./-]+\.(?:wasm|json|proto|types|txt|ya?ml|toml|html|sql|graphql))["'`]/g;
/** Matches `const require = createRequire(…)`. It is removed, because the bundler ignores a redeclared `require`. */
const OWN_REQUIRE =
  /\b(?:const|let|var)\s+require\s*=\s*(?:\w+\.)?createRequire\(\s*import\.meta\.url\s*\)(?=[ \t]*[;\r\n])/g;
/** Matches a `createRequire(…)` whose result is called immediately. */
const REQUIRE_AT_ONCE = /\b(?:\w+\.)?createRequire\(\s*import\.meta\.url\s*\)(?=\()/g;
/** wasm-bindgen wraps plain module names in String.raw, which the bundler cannot follow. */
const RAW_REQUIRE = /(?<=\brequire\()String\.raw(?=`[^`\\$]*`\))/g;
/** How a CommonJS file tests whether it is the main module. */
const IS_MAIN = /\brequire\.main *[!=]==? *module\b|\bmodule *[!=]==? *require\.main\b/g;
/** The BOM, shebang and "use strict", which must stay at the start of a module. */
const PROLOGUE =
  /^\uFEFF?(?:#!.*\s)?(?:(?:\s|\/\/.*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/)*["']use strict["'];?)?/;

/**
 * Source text that gives a module its virtual path: `;var __hearsayMeta = { url, filename, dirname };`.
 * For the main module, it also sets `import.meta.main` and `process.argv[1]`, as `node FILE` does.
 */
export function placeText(filename: string, isMain = false): string {
  const url = pathToFileURL(filename, { windows: false }).href;
  const meta = { url, filename, dirname: posix.dirname(filename) };
  const text = `;var ${META} = ${JSON.stringify(isMain ? { ...meta, main: true } : meta)};`;
  return isMain ? `${text}globalThis.process.argv[1] = ${META}.filename;` : text;
}

/** Where the modules of a bundle appear on a node's virtual disk. */
export interface Layout {
  /** The root of the project if the node lists its files, or else the folder of the node's file. */
  readonly folder: string;
  /** Whether `folder` is mounted at "/" with its structure intact, so that relative paths reach the listed files. */
  readonly isProject: boolean;
  /** Collects the files for the virtual disk: base64 contents by virtual path. */
  readonly files: Map<string, string>;
}

/**
 * Rewrites a module for the bundler, and adds the data files that it names to the layout's `files`.
 * @param isMain whether the module should see itself as the main module, as with `node FILE`
 * @returns the new text of the module, with the same lines; undefined if it needs no change
 */
export function preparedSource(
  file: string,
  source: string,
  { folder, isProject, files }: Layout,
  isMain: boolean,
): string | undefined {
  const mayTestIsMain = isMain && source.includes("require.main");
  if (!MAY_CHANGE.test(source) && !mayTestIsMain) return undefined;
  const text = withPlainRequires(isMain ? withMainTestsAnswered(source) : source);
  const virtualPath = virtualPathOf(file, folder, isProject);
  const dataFiles = namedFiles(text).filter((name) => isFile(join(dirname(file), name)));
  for (const name of dataFiles) {
    const bytes = readFileSync(join(dirname(file), name), "base64");
    files.set(posix.join(posix.dirname(virtualPath), name), bytes);
  }
  const appearsOnDisk = isMain || isProject;
  const needsVirtualPath = appearsOnDisk || dataFiles.length > 0;
  if (!needsVirtualPath) return text === source ? undefined : text;
  // Create an empty file, so that the module's folder exists and `realpath` succeeds.
  if (appearsOnDisk) files.set(virtualPath, "");
  return text.replace(PROLOGUE, (start) => start + placeText(virtualPath, isMain));
}

/** Replaces `require.main === module` with `true`, and its negation with `false`. */
function withMainTestsAnswered(source: string): string {
  return source.replace(IS_MAIN, (test) => {
    const isNegated = test.includes("!");
    return paddedLike(test, isNegated ? "false" : "true");
  });
}

/** Rewrites the forms of `require` that the bundler cannot follow into plain calls. */
function withPlainRequires(source: string): string {
  const emptyBlock = "{}";
  return source
    .replace(OWN_REQUIRE, (match) => paddedLike(match, emptyBlock))
    .replace(REQUIRE_AT_ONCE, (match) => paddedLike(match, "require"))
    .replace(RAW_REQUIRE, (match) => paddedLike(match, ""));
}

/** Pads `text` to the length of the text that it replaces, so that lines and columns stay the same. */
function paddedLike(replaced: string, text: string): string {
  return text + replaced.slice(text.length).replace(/./g, " ");
}

/**
 * A module's path on the virtual disk, which does not depend on where the project is checked out. For a module
 * outside `folder`, each ".." becomes "_": ../lib/a.js appears as /project/_/lib/a.js.
 */
function virtualPathOf(file: string, folder: string, isProject: boolean): string {
  const segments = relative(folder, file).split(/[/\\]/);
  return posix.join(
    isProject ? "/" : "/project",
    ...segments.map((segment) => (segment === ".." ? "_" : segment)),
  );
}

/** The data files that the source may name: each name alone, and joined to the path segments before it. */
function namedFiles(text: string): string[] {
  const names = [...text.matchAll(DATA_FILE)].flatMap(([, before, name]) => [
    name!,
    posix.join(...(before!.match(/[\w@./-]+/g) ?? []), name!),
  ]);
  return [...new Set(names)];
}
