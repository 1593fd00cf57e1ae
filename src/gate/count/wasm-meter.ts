/**
 * Rewrites a WebAssembly module so that it counts its instructions. Each function gets an exported global, and each
 * straight run of instructions adds its length to it. New globals and exports come last, so no index changes.
 */
import { runsOf, type Run } from "../binary/instructions.js";
import { KINDS, PREAMBLE, SECTIONS, type SectionKind, type WasmModule } from "../binary/module.js";

/** The counter of function N is exported as this prefix plus N. Imported functions do not count. */
export const COUNTER_PREFIX = "hearsay.steps.";

/** The order of sections in a module by their ids (WebAssembly spec, 5.5.17). Custom ones (0) are put last. */
const ORDER = [1, 2, 3, 4, 5, 13, 6, 7, 8, 9, 12, 10, 11, 0];
const OP = { end: 0x0b, globalGet: 0x23, globalSet: 0x24, i64Const: 0x42, i64Add: 0x7c };
const I64 = 0x7e;
const MUTABLE = 0x01;
/** The `limit` of `leb128` for a number that is read as signed: the sign bit of its last byte stays clear. */
const SIGNED_LIMIT = 64;
/** The declaration of a global that begins as 0. */
const COUNTER = [I64, MUTABLE, OP.i64Const, 0, OP.end];

/**
 * @param makeCustomSection makes a custom section from the hash of each function's code
 * @throws Error for an instruction that is not known
 */
export function addStepCounters(
  module: WasmModule,
  makeCustomSection: (hashes: readonly number[]) => readonly [name: string, text: string],
): Uint8Array {
  const importedGlobals = module.imported[KINDS.global]!;
  // A section is a vector: the number of its entries, then the entries. So the first number read is the entry count.
  const declaredGlobals = module.vector("global").number();
  const firstCounterIndex = importedGlobals + declaredGlobals;
  const parsed = module.functions.map(({ body }) => runsOf(body));
  const bodies = module.functions.map(({ body }, functionIndex) =>
    withLength(withCounter(body, parsed[functionIndex]!.runs, firstCounterIndex + functionIndex)),
  );
  const globals = bodies.map(() => Uint8Array.from(COUNTER));
  const exports = bodies.map((_, functionIndex) =>
    concatBytes(
      withLength(Buffer.from(COUNTER_PREFIX + functionIndex)),
      [KINDS.global],
      leb128(firstCounterIndex + functionIndex),
    ),
  );
  const section = (kind: SectionKind, content: Uint8Array): Uint8Array =>
    concatBytes([SECTIONS.indexOf(kind)], withLength(content));
  const extendSection = (kind: SectionKind, more: readonly Uint8Array[]): Uint8Array => {
    const cursor = module.vector(kind);
    const count = leb128(cursor.number() + more.length);
    return section(kind, concatBytes(count, cursor.rest(), Buffer.concat(more)));
  };
  const [name, text] = makeCustomSection(parsed.map(({ code: hash }) => hash));
  const sections = [
    ...module.sections
      .filter(({ kind }) => kind !== "global" && kind !== "export" && kind !== "code")
      .map(({ start, end }) => module.bytes.subarray(start, end)),
    extendSection("global", globals),
    extendSection("export", exports),
    section("code", concatBytes(leb128(bodies.length), Buffer.concat(bodies))),
    section("custom", concatBytes(withLength(Buffer.from(name)), Buffer.from(text))),
  ];
  // A section's first byte is its id.
  const rank = (bytes: Uint8Array): number => ORDER.indexOf(bytes[0]!);
  return concatBytes(PREAMBLE, ...sections.sort((a, b) => rank(a) - rank(b)));
}

/** Inserts `global += steps` before each straight run of instructions. `at` is the run's byte offset in `body`. */
function withCounter(body: Uint8Array, runs: readonly Run[], global: number): Uint8Array {
  const index = leb128(global);
  const out: number[] = [];
  let copiedBytes = 0;
  const copyUpTo = (to: number): void => {
    while (copiedBytes < to) out.push(body[copiedBytes++]!);
  };
  for (const { at, steps } of runs) {
    copyUpTo(at);
    out.push(OP.globalGet, ...index, OP.i64Const, ...leb128(steps, SIGNED_LIMIT));
    out.push(OP.i64Add, OP.globalSet, ...index);
  }
  copyUpTo(body.length);
  return Uint8Array.from(out);
}

/**
 * Encodes LEB128.
 * @param limit the last byte stays below this value
 */
function leb128(value: number, limit = 128): number[] {
  return value < limit ? [value] : [(value & 127) | 128, ...leb128(value >>> 7, limit)];
}

function withLength(content: Uint8Array): Uint8Array {
  return concatBytes(leb128(content.length), content);
}

function concatBytes(...parts: readonly (Uint8Array | readonly number[])[]): Uint8Array {
  return Buffer.concat(
    parts.map((part) => (part instanceof Uint8Array ? part : Uint8Array.from(part))),
  );
}
