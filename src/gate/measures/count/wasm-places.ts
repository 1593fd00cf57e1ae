/**
 * Finds name, source file and line of the functions of a WebAssembly module: from a function's AssemblyScript name if
 * it has one, otherwise from the module's source map.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { UNNAMED_MODULE } from "../../../shared/unnamed-module.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { inspection } from "../../project/inspection.js";
import type { SideFolder } from "../../project/folder.js";
import type { SourceLocation } from "./messages.js";
import { sourceFinder } from "./scripts.js";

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
  const findInSourceMap = sourceFinder(folder, mapUrl, path ?? "");
  const findSource = cachingSourceSearch(folder);
  return module.functions.map(({ body }, index) => {
    const name = names[index]!;
    // AssemblyScript names its wrapper around an exported function "export:" plus the name of that function.
    const declared = findDeclaration(name.replace(/^export:/, ""), findSource);
    if (declared !== null) return declared;
    // Look up the body's last byte, because earlier ones may be code that was inlined from another function.
    const lastByteOffset = body.byteOffset - bytes.byteOffset + body.length - 1;
    // A WASM source map has only line 0, whose columns are byte offsets in the module.
    const found = findInSourceMap?.(0, lastByteOffset) ?? null;
    return found === null ? { name, file: moduleFile, line: null } : { ...found, name };
  });
}

/** A build may strip the function names from NAME.wasm, and keep them in NAME.named.wasm. This loads that file. */
function namedBuildOf(path: string | undefined): WasmModule | undefined {
  if (path === undefined) return undefined;
  const namedFile = path.replace(/\.wasm$|$/, ".named.wasm");
  return existsSync(namedFile) ? new WasmModule(readFileSync(namedFile)) : undefined;
}

/** Searches the folder to which the compiler's paths are relative, if that is known, then the top of the repository. */
function cachingSourceSearch(folder: SideFolder): FindSource {
  const { sourceFolder } = inspection;
  const searchFolders = sourceFolder === null ? [folder.top] : [sourceFolder, folder.top];
  // The text is null for a file that does not exist.
  const textByFile = new Map<string, string | null>();
  const readCached = (file: string): string | null => {
    if (!textByFile.has(file)) {
      const path = join(folder.top, file);
      textByFile.set(file, existsSync(path) ? readFileSync(path, "utf8") : null);
    }
    return textByFile.get(file)!;
  };
  return (sourcePath) =>
    searchFolders
      .flatMap((start) => folder.nameOf(join(start, sourcePath)) ?? [])
      .map((file) => ({ file, text: readCached(file) }))
      .find((source): source is Source => source.text !== null);
}

/**
 * AssemblyScript names a function by its file and its name. "assembly/list/List#add" gives three groups: the path
 * "assembly/list", the qualified name "List#add" and the bare name "add".
 */
const ASSEMBLYSCRIPT_NAME = /^([^<]+)\/((?:[^/<]*[#.:])?([\w$]+))/;

/** @returns null if the name is not of that form, or its source file is not found */
export function findDeclaration(name: string, findSource: FindSource): SourceLocation | null {
  const [, path, qualifiedName, bareName] = ASSEMBLYSCRIPT_NAME.exec(name) ?? [];
  const source = path === undefined ? undefined : findSource(`${path}.ts`);
  if (source === undefined) return null;
  const escaped = bareName!.replaceAll("$", "\\$");
  // Matches `function NAME`, or the first line of a method: `NAME(...) {`.
  const pattern = new RegExp(
    `function\\s+${escaped}(?![\\w$])|^[\\w\\s]*\\b${escaped}[(<].*\\{\\s*$`,
  );
  const line = source.text.split("\n").findIndex((text) => pattern.test(text));
  return { name: qualifiedName!, file: source.file, line: line < 0 ? null : line + 1 };
}
