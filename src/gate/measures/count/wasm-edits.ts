/** Finds out whether the counts can see every difference between two versions of a WebAssembly module. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { KINDS, WasmModule, type SectionKind } from "../../../shared/wasm/module.js";
import type { Sides } from "../../project/names.js";
import { outerIndexesOf, runsOf } from "../binary/instructions.js";

/** These sections have the functions, and choose among them. The counts show which functions run. */
const OF_FUNCTIONS: readonly SectionKind[] = [
  "type",
  "function",
  "export",
  "start",
  "element",
  "code",
];
/** The custom sections that only describe the code. */
const DESCRIPTION = /^(name|producers|build_id|sourceMappingURL|external_debug_info|\.debug_\w+)$/;

/**
 * Whether only functions differ, and each in a way that marks it as edited. Imports, tables, memories, globals and data
 * must be equal, because they can change what an unedited function costs.
 * @param tops the top folders of the sides
 */
export function editsOnlyWasmFunctions(tops: Sides<string>, file: string): boolean {
  try {
    const base = new WasmModule(readFileSync(join(tops.base, file)));
    const head = new WasmModule(readFileSync(join(tops.head, file)));
    if (!restOf(base).equals(restOf(head))) return false;
    // A function's digest leaves out which import it calls, and which global it uses.
    const known = Map.groupBy(usesOf(base), ({ code }) => code);
    return usesOf(head).every(
      ({ code, indexes }) => known.get(code)?.some((one) => one.indexes === indexes) ?? true,
    );
  } catch {
    // A side lacks the file, or it cannot be decoded.
    return false;
  }
}

function restOf({ sections, bytes }: WasmModule): Buffer {
  const rest = sections.filter(
    ({ kind, name }) => !OF_FUNCTIONS.includes(kind) && !DESCRIPTION.test(name ?? ""),
  );
  return Buffer.concat(rest.map(({ start, end }) => bytes.subarray(start, end)));
}

function usesOf({ functions, imported }: WasmModule): { code: number; indexes: string }[] {
  return functions.map(({ body }) => ({
    code: runsOf(body).code,
    indexes: outerIndexesOf(body, imported[KINDS.function]!).join(),
  }));
}
