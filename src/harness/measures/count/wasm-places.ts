/**
 * Finds name, source file and line of the functions of a WebAssembly module: from a function's AssemblyScript or
 * Rust name if it has one, otherwise from the module's source map.
 */
import { existsSync, readFileSync } from "node:fs";
import type { SourceMapping } from "node:module";
import { join, resolve } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { UNNAMED_MODULE } from "../../../shared/unnamed-module.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { inspection } from "../../project/inspection.js";
import { isIn, parentsOf } from "../../project/disk.js";
import { fileOf, type SideFolder } from "../../project/folder.js";
import type { SourceLocation } from "./messages.js";
import { rustPlace } from "./rust-places.js";
import { readSourceMap, type LoadedMap } from "./scripts.js";

interface Source {
  readonly file: string;
  readonly text: string;
}

/** Finds a source file by the path that the compiler used for it. */
type FindSource = (path: string) => Source | undefined;

/**
 * The location of each function, in the order of `module.functions`.
 * @param folder the folder of the side (base or head). Its `nameOf` makes a path relative to the repository.
 * @param path the module's file, or undefined if it was not loaded from a file
 */
export function wasmPlaces(
  folder: SideFolder,
  module: WasmModule,
  bytes: Uint8Array,
  path: string | undefined,
): readonly SourceLocation[] {
  const moduleFile = (path === undefined ? null : folder.nameOf(path)) ?? UNNAMED_MODULE;
  const names = module.names(namedBuildOf(path));
  const mapUrl = module.custom("sourceMappingURL")?.text() ?? "";
  const map = readSourceMap(folder, mapUrl, path ?? "");
  const findSource = cachingSourceSearch(folder, path);
  const linesBetween = map && mappedLines(map, findSource);
  return module.functions.map(({ body }, index) => {
    const name = names[index]!;
    // AssemblyScript names its wrapper around an exported function "export:" plus the name of that function.
    const declared =
      findDeclaration(name.replace(/^export:/, ""), findSource) ?? rustPlace(name, findSource);
    if (declared !== undefined) return declared;
    const start = body.byteOffset - bytes.byteOffset;
    const lines = linesBetween?.(start, start + body.length) ?? [];
    return { name, file: moduleFile, line: null, ...placeAmong(lines, name) };
  });
}

/** Some lines of one source, counted from 1. */
type Lines = readonly [source: Source, lines: ReadonlySet<number>];

/** Makes a function that lists the lines from which a range of bytes was compiled, in the sources that exist. */
function mappedLines({ map, root, pathBase }: LoadedMap, findSource: FindSource) {
  const sources = new Map<string, Source | undefined>();
  const sourceOf = (path: string): Source | undefined => {
    return sources.getOrInsertComputed(path, () => {
      const standard = fileOf(URL.parse(root + path, pathBase)?.href ?? "");
      // AssemblyScript's paths are relative to where it ran, whatever the map's `sourceRoot` says.
      return (standard === null ? undefined : findSource(standard)) ?? findSource(path);
    });
  };
  return (start: number, end: number): Lines[] => {
    const found = new Map<Source, Set<number>>();
    for (let at = end - 1; ;) {
      // A WASM source map has only line 0, whose columns are byte offsets in the module.
      const entry = map.findEntry(0, at) as Partial<SourceMapping>;
      at = (entry.generatedColumn ?? 0) - 1;
      if (at < start - 1) return [...found];
      const source =
        entry.originalSource === undefined ? undefined : sourceOf(entry.originalSource);
      if (source) found.set(source, (found.get(source) ?? new Set()).add(entry.originalLine! + 1));
    }
  };
}

/**
 * The declaration of a function in the sources of its code, or else the middle one of its lines. The first and the last
 * line may be those of a small function that was inlined.
 */
function placeAmong(all: readonly Lines[], name: string): Omit<SourceLocation, "name"> | undefined {
  const mostFirst = all.toSorted(([, a], [, b]) => b.size - a.size);
  for (const [source] of /^[\w$]+$/.test(name) ? mostFirst : []) {
    const line = declaringLine(source, name);
    if (line !== null) return { file: source.file, line };
  }
  const [source, lines] = mostFirst[0] ?? [];
  return (
    source && { file: source.file, line: [...lines!].sort((a, b) => a - b)[lines!.size >> 1]! }
  );
}

/** A build may strip the function names from NAME.wasm, and keep them in NAME.named.wasm. This loads that file. */
function namedBuildOf(path: string | undefined): WasmModule | undefined {
  if (path === undefined) return undefined;
  const namedFile = path.replace(/\.wasm$|$/, ".named.wasm");
  return existsSync(namedFile) ? new WasmModule(readFileSync(namedFile)) : undefined;
}

/**
 * Searches the folder to which the compiler's paths are relative, if that is known, then the folders above the module,
 * up to the top of the repository.
 */
function cachingSourceSearch(folder: SideFolder, modulePath: string | undefined): FindSource {
  const above = modulePath === undefined ? [] : parentsOf(modulePath).toReversed();
  const searchFolders = [
    ...[inspection.sourceFolder ?? []].flat(),
    ...above.filter((each) => isIn(folder.top, each)),
    folder.top,
  ];
  // Undefined for a file that does not exist.
  const sources = new Map<string, Source | undefined>();
  const readCached = (file: string): Source | undefined => {
    return sources.getOrInsertComputed(file, () => {
      const path = join(folder.top, file);
      return isFile(path) ? { file, text: readFileSync(path, "utf8") } : undefined;
    });
  };
  return (sourcePath) =>
    searchFolders
      .values()
      .flatMap((start) => [folder.nameOf(resolve(start, sourcePath)) ?? []].flat())
      .map(readCached)
      .find((source) => source !== undefined);
}

/**
 * AssemblyScript names a function by its file and its name. "assembly/list/List#add" gives three groups: the path
 * "assembly/list", the qualified name "List#add" and the bare name "add".
 */
const ASSEMBLYSCRIPT_NAME = /^([^<]+)\/((?:[^/<]*[#.:])?([\w$]+))/;

/** @returns null if the name is not of that form, or its source file is not found */
export function findDeclaration(name: string, findSource: FindSource): SourceLocation | null {
  // The type arguments of a class come before its method: "List<i32>#add".
  const [, path, qualifiedName, bareName] =
    ASSEMBLYSCRIPT_NAME.exec(name.replace(/<.*>#/, "#")) ?? [];
  const source = path === undefined ? undefined : findSource(`${path}.ts`);
  if (source === undefined) return null;
  const owner = /^(\w+)[#.]/.exec(qualifiedName!)?.[1];
  const line = declaringLine(source, bareName!, owner);
  return { name: qualifiedName!, file: source.file, line };
}

const STRING_OR_COMMENT = /(["'])(?:\\.|[^\\\n])*?\1|\/\/.*|\/\*[^]*?\*\//g;
const codeLines = new WeakMap<Source, readonly string[]>();

/** Its lines without strings and comments, in which a declaration may be mentioned. */
function codeOf(source: Source): readonly string[] {
  return codeLines.getOrInsertComputed(source, () => {
    const code = source.text.replace(STRING_OR_COMMENT, (prose) => prose.replace(/.+/g, ""));
    return code.split("\n");
  });
}

/**
 * The first line with `function NAME` or `fn NAME`, or that opens a method or a C function: `NAME(...) {`.
 * @param owner its class or namespace, since others in the file may have a member of that name
 */
function declaringLine(source: Source, name: string, owner?: string): number | null {
  const escaped = name.replaceAll("$", "\\$");
  // A call of a method has a dot before its name, so only a function needs the brace to tell it from a call.
  const brace = owner === undefined ? ".*\\{\\s*$" : "";
  const pattern = new RegExp(
    `\\b(function|fn)\\s+${escaped}(?![\\w$])|^(?!\\s*(if|while|match|return)\\b)[\\w\\s]*\\b${escaped}[(<]${brace}`,
  );
  const lines = codeOf(source);
  const opens = new RegExp(`^[\\w\\s@]*\\b(class|namespace)\\s+${owner}\\b`);
  const start = owner === undefined ? -1 : lines.findIndex((line) => opens.test(line));
  const found = lines.findIndex(
    (line, at) => at >= start && (pattern.test(line) || (start >= 0 && line.startsWith("}"))),
  );
  return found < 0 || lines[found]!.startsWith("}") ? null : found + 1;
}
