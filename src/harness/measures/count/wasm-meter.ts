/**
 * Rewrites a WebAssembly module so that it counts its executed instructions (steps). Each function gets a counter,
 * which is an exported global. Each run (a basic block: instructions that always execute together) adds its steps to
 * the counter. New globals and exports come last, so no index changes.
 *
 * A section of a module is its id byte, its length and its content. The content is usually a vector: the number of
 * entries, then the entries.
 */
import { runsOf, type Run } from "../binary/instructions.js";
import {
  KINDS,
  PREAMBLE,
  SECTIONS,
  type SectionKind,
  type WasmModule,
} from "../../../shared/wasm/module.js";

/** A counter is exported as this prefix plus its function's position, from 0, among those that are not imported. */
export const COUNTER_PREFIX = "hearsay.steps.";

/** The order of sections in a module by their ids (WebAssembly spec, 5.5.17). Custom ones (0) are put last. */
const ORDER = [1, 2, 3, 4, 5, 13, 6, 7, 8, 9, 12, 10, 11, 0];
const OP = { end: 0x0b, globalGet: 0x23, globalSet: 0x24, i64Const: 0x42, i64Add: 0x7c };
const I64 = 0x7e;
const MUTABLE = 0x01;
/** A mutable 64-bit global that begins as 0. */
const COUNTER_DECLARATION = [I64, MUTABLE, OP.i64Const, 0, OP.end];

/**
 * @param makeCustomSection gets the hash of each function's code, and returns a custom section to add to the module
 * @returns the bytes of the rewritten module
 * @throws Error for an instruction that is not known
 */
export function addStepCounters(
  module: WasmModule,
  makeCustomSection: (hashes: readonly number[]) => readonly [name: string, text: string],
): Uint8Array {
  const importedGlobals = module.imported[KINDS.global]!;
  // `vector` gives a cursor, and the first number that it reads is the number of entries.
  const declaredGlobals = module.vector("global").number();
  const firstCounterIndex = importedGlobals + declaredGlobals;
  // For each function: its `runs`, and a hash of its instructions (`code`).
  const parsed = module.functions.map(({ body }) => runsOf(body));
  const bodies = module.functions.map(({ body }, functionIndex) =>
    withLength(withCounter(body, parsed[functionIndex]!.runs, firstCounterIndex + functionIndex)),
  );
  const globals = bodies.map(() => Uint8Array.from(COUNTER_DECLARATION));
  const exports = bodies.map((_, functionIndex) =>
    globalExport(COUNTER_PREFIX + functionIndex, firstCounterIndex + functionIndex),
  );
  const codeHashes = parsed.map(({ code }) => code);
  const [name, text] = makeCustomSection(codeHashes);
  const unchangedSections = module.sections
    .filter(({ kind }) => kind !== "global" && kind !== "export" && kind !== "code")
    .map(({ start, end }) => module.bytes.subarray(start, end));
  return moduleOf([
    ...unchangedSections,
    extendedSection(module, "global", globals),
    extendedSection(module, "export", exports),
    section("code", concatBytes(leb128(bodies.length), Buffer.concat(bodies))),
    section("custom", concatBytes(withLength(Buffer.from(name)), Buffer.from(text))),
  ]);
}

/** Joins sections into a module, in the order that the specification requires. */
function moduleOf(sections: readonly Uint8Array[]): Uint8Array {
  // A section's first byte is its id.
  const rank = (bytes: Uint8Array): number => ORDER.indexOf(bytes[0]!);
  return concatBytes(PREAMBLE, ...sections.toSorted((a, b) => rank(a) - rank(b)));
}

function section(kind: SectionKind, content: Uint8Array): Uint8Array {
  const id = SECTIONS.indexOf(kind);
  return concatBytes([id], withLength(content));
}

/** The module's section of this kind, with `newEntries` appended to its vector. */
function extendedSection(
  module: WasmModule,
  kind: SectionKind,
  newEntries: readonly Uint8Array[],
): Uint8Array {
  const cursor = module.vector(kind);
  const count = cursor.number() + newEntries.length;
  const oldEntries = cursor.rest();
  return section(kind, concatBytes(leb128(count), oldEntries, Buffer.concat(newEntries)));
}

/** An entry of the export section. */
function globalExport(name: string, globalIndex: number): Uint8Array {
  return concatBytes(withLength(Buffer.from(name)), [KINDS.global], leb128(globalIndex));
}

/** Inserts `global += steps` before each run of a function. `at` is the run's byte offset in `body`. */
function withCounter(body: Uint8Array, runs: readonly Run[], global: number): Uint8Array {
  const index = leb128(global);
  const out: number[] = [];
  let copiedBytes = 0;
  const copyUpTo = (to: number): void => {
    while (copiedBytes < to) out.push(body[copiedBytes++]!);
  };
  for (const { at, steps } of runs) {
    copyUpTo(at);
    out.push(OP.globalGet, ...index, OP.i64Const, ...signedLeb128(steps));
    out.push(OP.i64Add, OP.globalSet, ...index);
  }
  copyUpTo(body.length);
  return Uint8Array.from(out);
}

/** Encodes unsigned LEB128: seven bits per byte, the lowest first. The top bit says that another byte follows. */
function leb128(value: number): number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...leb128(value >>> 7)];
}

/** Encodes a non-negative number as signed LEB128. In the last byte, the bit of value 64 is the sign and must be 0. */
function signedLeb128(value: number): number[] {
  return value < 64 ? [value] : [(value & 127) | 128, ...signedLeb128(value >>> 7)];
}

function withLength(content: Uint8Array): Uint8Array {
  return concatBytes(leb128(content.length), content);
}

function concatBytes(...parts: readonly (Uint8Array | readonly number[])[]): Uint8Array {
  return Buffer.concat(
    parts.map((part) => (part instanceof Uint8Array ? part : Uint8Array.from(part))),
  );
}
