/**
 * Finds name, source file and line of the functions of a WebAssembly module: from a function's AssemblyScript name if
 * it has one, otherwise from the module's source map.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { WasmModule } from "../binary/module.js";
import { inspection } from "../processes/inspection.js";
import type { SideFolder } from "./folder.js";
import type { SourceLocation } from "./messages.js";
import { sourceFinder } from "./scripts.js";

interface Source {
  readonly file: string;
  readonly text: string;
}

/**
 * Names missing from the module are taken from NAME.named.wasm, if that file exists.
 * @param path the module's file, or undefined if it was not loaded from a file
 */
export function wasmPlaces(
  folder: SideFolder,
  module: WasmModule,
  bytes: Uint8Array,
  path: string | undefined,
): readonly SourceLocation[] {
  const moduleFile = (path === undefined ? null : folder.nameOf(path)) ?? "(WebAssembly)";
  const namedFile = path?.replace(/\.wasm$|$/, ".named.wasm") ?? "";
  const names = module.names(
    existsSync(namedFile) ? new WasmModule(readFileSync(namedFile)) : undefined,
  );
  const findInSourceMap = sourceFinder(
    folder,
    module.custom("sourceMappingURL")?.text() ?? "",
    path ?? "",
  );
  const sources = new Map<string, string | null>();
  const readCached = (name: string): string | null => {
    const source = join(folder.top, name);
    if (!sources.has(name)) {
      sources.set(name, existsSync(source) ? readFileSync(source, "utf8") : null);
    }
    return sources.get(name)!;
  };
  const compiledIn = inspection.sourceFolder;
  const searchFolders = compiledIn === null ? [folder.top] : [compiledIn, folder.top];
  const findSource = (sourcePath: string): Source | undefined =>
    searchFolders
      .flatMap((start) => folder.nameOf(join(start, sourcePath)) ?? [])
      .map((file) => ({ file, text: readCached(file) }))
      .find((source): source is Source => source.text !== null);
  return module.functions.map(({ body }, place) => {
    const name = names[place]!;
    const declared = findDeclaration(name.replace(/^export:/, ""), findSource);
    if (declared !== null) return declared;
    // A WASM source map has only line 0, whose columns are byte offsets. The body's last byte is never inlined code.
    const found =
      findInSourceMap?.(0, body.byteOffset - bytes.byteOffset + body.length - 1) ?? null;
    return found === null ? { name, file: moduleFile, line: null } : { ...found, name };
  });
}

/**
 * AssemblyScript names a function by its file and its name: "assembly/hash/mix",
 * "assembly/list/List#add".
 */
function findDeclaration(
  name: string,
  findSource: (path: string) => Source | undefined,
): SourceLocation | null {
  const [, path, qualifiedName, bareName] = /^([^<]+)\/((?:[^/<]*[#.:])?([\w$]+))/.exec(name) ?? [];
  const source = path === undefined ? undefined : findSource(`${path}.ts`);
  if (source === undefined) return null;
  const escaped = bareName!.replaceAll("$", "\\$");
  // Matches `function NAME`, or the first line of a method: `NAME(...) {`.
  const pattern = new RegExp(`function\\s+${escaped}\\b|^[\\w\\s]*\\b${escaped}[(<].*\\{\\s*$`);
  const line = source.text.split("\n").findIndex((text) => pattern.test(text));
  return { name: qualifiedName!, file: source.file, line: line < 0 ? null : line + 1 };
}
