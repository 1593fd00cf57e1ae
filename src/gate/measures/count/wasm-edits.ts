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
    const known = usesOf(base);
    return usesOf(head)
      .entries()
      .every(([code, uses]) => !known.has(code) || areSameUses(known.get(code)!, uses));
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

/** By digest, the imports and globals that each function with that digest uses. */
function usesOf({ functions, imported }: WasmModule): Map<number, string[]> {
  const groups = Map.groupBy(functions, ({ body }) => runsOf(body).code);
  const indexesOf = ({ body }: { body: Uint8Array }): string =>
    outerIndexesOf(body, imported[KINDS.function]!).join();
  return new Map(groups.entries().map(([code, group]) => [code, group.map(indexesOf)]));
}

/** If functions with one digest differ in what they use, each must have kept its own. */
function areSameUses(base: readonly string[], head: readonly string[]): boolean {
  return new Set([...base, ...head]).size === 1 || base.join(" ") === head.join(" ");
}
