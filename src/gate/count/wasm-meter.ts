/**
 * Rewrites a WebAssembly module so that it counts its instructions. Each function gets an exported global, and each
 * straight run of instructions adds its length to it. New globals and exports come last, so no index changes.
 */
import { Cursor, runsOf, type Run } from "./wasm-code.js";

/** The counter of function N is exported as this prefix plus N. Imported functions do not count. */
export const COUNTER_PREFIX = "hearsay.steps.";

const [CUSTOM, IMPORT, GLOBAL, EXPORT, CODE] = [0, 2, 6, 7, 10];
/** The order of sections in a module, 5.5.17. */
const ORDER = [1, 2, 3, 4, 5, 13, 6, 7, 8, 9, 12, 10, 11];
const KINDS = { function: 0, table: 1, memory: 2, global: 3, tag: 4 } as const;
/** A mutable i64 that begins as 0. */
const COUNTER = [0x7e, 0x01, 0x42, 0x00, 0x0b];

interface Section {
  readonly id: number;
  readonly content: Uint8Array;
}

export interface WasmFunction {
  /** The index among all functions, as in stack traces. */
  readonly index: number;
  /** The name from the name section, else from an export; "" if it has none. */
  readonly name: string;
  /** Locals and instructions: a view of the module's bytes. */
  readonly body: Uint8Array;
}

export class WasmModule {
  readonly #sections: Section[] = [];
  readonly #imported = [0, 0, 0, 0, 0];
  readonly functions: readonly WasmFunction[];

  /** @throws Error for bytes that are not a module */
  constructor(bytes: Uint8Array) {
    for (const cursor = new Cursor(bytes, 8); cursor.at < bytes.length;) {
      this.#sections.push({ id: cursor.byte(), content: cursor.sized() });
    }
    const imports = this.#vector(IMPORT);
    imports.each(() => this.#imported[skipImport(imports)]!++);
    const names = this.#names();
    const functions: WasmFunction[] = [];
    const code = this.#vector(CODE);
    code.each((place) => {
      const index = this.#imported[KINDS.function]! + place;
      functions.push({ index, name: names.get(index) ?? "", body: code.sized() });
    });
    this.functions = functions;
  }

  /** The content of a custom section, after its name. */
  custom(name: string): Cursor | undefined {
    return this.#sections
      .filter(({ id }) => id === CUSTOM)
      .map(({ content }) => new Cursor(content))
      .find((cursor) => cursor.text() === name);
  }

  /**
   * @param note makes a custom section from the hash of each function's code
   * @throws Error for an instruction that is not known
   */
  metered(note: (codes: readonly number[]) => readonly [name: string, text: string]): Uint8Array {
    const first = this.#imported[KINDS.global]! + this.#vector(GLOBAL).number();
    const read = this.functions.map(({ body }) => runsOf(body));
    const bodies = this.functions.map(({ body }, place) =>
      sized(withCounter(body, read[place]!.runs, first + place)),
    );
    const globals = bodies.map(() => Uint8Array.from(COUNTER));
    const exports = bodies.map((_, place) =>
      joined(sized(Buffer.from(COUNTER_PREFIX + place)), [KINDS.global], unsigned(first + place)),
    );
    const [name, text] = note(read.map(({ code }) => code));
    const sections = [
      ...this.#sections.filter(({ id }) => ![GLOBAL, EXPORT, CODE].includes(id)),
      this.#extended(GLOBAL, globals),
      this.#extended(EXPORT, exports),
      { id: CODE, content: joined(unsigned(bodies.length), Buffer.concat(bodies)) },
      { id: CUSTOM, content: joined(sized(Buffer.from(name)), Buffer.from(text)) },
    ];
    const rank = ({ id }: Section): number => (id === CUSTOM ? ORDER.length : ORDER.indexOf(id));
    return joined(
      [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00],
      ...sections
        .sort((a, b) => rank(a) - rank(b))
        .map(({ id, content }) => joined([id], sized(content))),
    );
  }

  /** A section that is missing is an empty vector. */
  #vector(id: number): Cursor {
    return new Cursor(this.#sections.find((one) => one.id === id)?.content ?? Uint8Array.of(0));
  }

  #extended(id: number, more: readonly Uint8Array[]): Section {
    const cursor = this.#vector(id);
    const count = unsigned(cursor.number() + more.length);
    return { id, content: joined(count, cursor.bytes.subarray(cursor.at), Buffer.concat(more)) };
  }

  #names(): ReadonlyMap<number, string> {
    const names = new Map<number, string>();
    const exports = this.#vector(EXPORT);
    exports.each(() => {
      const [name, kind, index] = [exports.text(), exports.byte(), exports.number()];
      if (kind === KINDS.function && !names.has(index)) names.set(index, name);
    });
    for (const all = this.custom("name"); all !== undefined && all.at < all.bytes.length;) {
      const [kind, part] = [all.byte(), new Cursor(all.sized())];
      if (kind === 1) part.each(() => names.set(part.number(), part.text()));
    }
    return names;
  }
}

/** @returns its kind */
function skipImport(cursor: Cursor): number {
  cursor.sized();
  cursor.sized();
  const kind = cursor.byte();
  if (kind === KINDS.table || kind === KINDS.global) cursor.type();
  // Limits: flags, the minimum, and a maximum if the flags declare one.
  if (kind === KINDS.table || kind === KINDS.memory) cursor.numbers(1 + (cursor.byte() & 1));
  else cursor.numbers(kind === KINDS.tag ? 2 : 1);
  return kind;
}

/** Inserts before each run: global.get, i64.const, i64.add, global.set. */
function withCounter(body: Uint8Array, runs: readonly Run[], global: number): Uint8Array {
  const index = unsigned(global);
  const out: number[] = [];
  let from = 0;
  const copy = (to: number): void => {
    while (from < to) out.push(body[from++]!);
  };
  for (const { at, steps } of runs) {
    copy(at);
    out.push(0x23, ...index, 0x42, ...unsigned(steps, 64), 0x7c, 0x24, ...index);
  }
  copy(body.length);
  return Uint8Array.from(out);
}

/**
 * Encodes LEB128.
 * @param limit the limit of the last byte; 64 leaves its sign bit clear, for a number that is read
 * as signed
 */
function unsigned(value: number, limit = 128): number[] {
  return value < limit ? [value] : [(value & 127) | 128, ...unsigned(value >>> 7, limit)];
}

function sized(content: Uint8Array): Uint8Array {
  return joined(unsigned(content.length), content);
}

function joined(...parts: readonly (Uint8Array | readonly number[])[]): Uint8Array {
  return Buffer.concat(
    parts.map((part) => (part instanceof Uint8Array ? part : Uint8Array.from(part))),
  );
}
