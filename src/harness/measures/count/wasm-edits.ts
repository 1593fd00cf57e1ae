/** Finds out whether the counts can see every difference between two versions of a WebAssembly module. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { KINDS, WasmModule, type SectionKind } from "../../../shared/wasm/module.js";
import type { Sides } from "../../project/names.js";
import { runsOf, usedBy } from "../binary/instructions.js";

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
    // A function's digest leaves out which functions it calls, and which globals it uses.
    const digests = { base: digestsOf(base), head: digestsOf(head) };
    const unedited = new Set(digests.base).intersection(new Set(digests.head));
    const before = usesOf(base, digests.base, unedited);
    const after = usesOf(head, digests.head, unedited);
    return unedited.values().every((code) => areSameUses(before.get(code)!, after.get(code)!));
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

const digestsOf = ({ functions }: WasmModule): number[] =>
  functions.map(({ body }) => runsOf(body).code);

/** By digest, the functions and globals that each function with that digest uses. */
function usesOf(
  { functions, imported }: WasmModule,
  digests: readonly number[],
  unedited: ReadonlySet<number>,
): Map<number, string[]> {
  // The module's own functions follow the imports, and their indexes shift when it gains one.
  const nameOf = (callee: number): string => {
    const code = digests[callee - imported[KINDS.function]!];
    return code === undefined ? `import${callee}` : unedited.has(code) ? `${code}` : "edited";
  };
  const uses = functions.map(({ body }) => usedBy(body, nameOf).join());
  return Map.groupBy(uses, (_, at) => digests[at]!);
}

/** If functions with one digest differ in what they use, each must have kept its own. */
function areSameUses(base: readonly string[], head: readonly string[]): boolean {
  return new Set([...base, ...head]).size === 1 || base.join(" ") === head.join(" ");
}
