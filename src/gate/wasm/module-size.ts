/**
 * Lists the parts of a WebAssembly module by size: sections and the bodies of functions, read by the binary format of
 * the core specification (release 3.0, chapter 5). No code is decoded.
 */
import { brotliCompressSync, gzipSync } from "node:zlib";
import { InputError } from "../../shared/errors.js";
import type { ModuleSize } from "../../records/wasm/record.js";

/** "\0asm" and version 1. */
const PREAMBLE = [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00];

/** By section id, 5.5.2. */
const SECTIONS = [
  "custom",
  "type",
  "import",
  "function",
  "table",
  "memory",
  "global",
  "export",
  "start",
  "element",
  "code",
  "data",
  "data count",
  "tag",
];
const [CUSTOM, IMPORT, EXPORT, CODE] = [0, 2, 7, 10];
/** Kinds of imports and exports, 5.5.5. */
const FUNCTION_KIND = 0;
/** Subsection of the custom section "name" that names functions, appendix 7.4.1. */
const FUNCTION_NAMES = 1;
/** At most this many functions are listed by name; a module has at most a million by the JS API. */
const FUNCTIONS_MAX = 1_000_000;

/**
 * Sections in the order of the file, each with its header; together with the 8 bytes of preamble
 * they are the whole file. A function's size includes the length field of its body; the largest
 * come first.
 * @param file the name for messages
 * @param named the same code built with names: a function whose body is the same takes its name
 * from there
 * @throws InputError, one line, for bytes that are not a complete module
 */
export function moduleSize(file: string, bytes: Uint8Array, named?: Uint8Array): ModuleSize {
  const { sections, functions: own } = new ModuleReader(file, bytes).read();
  const twins =
    named === undefined ? [] : new ModuleReader("the named twin", named).read().functions;
  const functions = own.map(({ name, body }, index) => {
    const twin = twins[index];
    const isSame = twin !== undefined && Buffer.compare(twin.body, body) === 0;
    return { name: (isSame ? twin.name : null) ?? name, bytes: body.length };
  });
  functions.sort((a, b) => b.bytes - a.bytes);
  return {
    file,
    rawBytes: bytes.length,
    gzipBytes: gzipSync(bytes, { level: 9 }).length,
    brotliBytes: brotliCompressSync(bytes).length,
    sections,
    functions,
  };
}

interface Read {
  readonly sections: ModuleSize["sections"];
  /** In the order of their indexes; a body begins with its length field. */
  readonly functions: readonly { readonly name: string | null; readonly body: Uint8Array }[];
}

interface Span {
  readonly at: number;
  readonly end: number;
}

class ModuleReader {
  readonly #file: string;
  readonly #bytes: Uint8Array;
  readonly #text = new TextDecoder();
  #at = 0;
  /** End of the part that is being read. */
  #end: number;

  constructor(file: string, bytes: Uint8Array) {
    this.#file = file;
    this.#bytes = bytes;
    this.#end = bytes.length;
  }

  read(): Read {
    for (const [at, byte] of PREAMBLE.entries()) {
      if (this.#bytes[at] !== byte) {
        const found = [...this.#bytes.subarray(0, PREAMBLE.length)];
        const hex = found.map((each) => each.toString(16).padStart(2, "0")).join(" ");
        this.#fail(`begin with "\\0asm" and version 1, got ${hex === "" ? "no bytes" : hex}`);
      }
    }
    const sections: ModuleSize["sections"] = [{ name: "preamble", bytes: PREAMBLE.length }];
    let bodies: Uint8Array[] = [];
    let imported = 0;
    const names = new Map<number, string>();
    const exported = new Map<number, string>();
    this.#at = PREAMBLE.length;
    while (this.#at < this.#bytes.length) {
      const start = this.#at;
      const id = this.#byte();
      const name = SECTIONS[id] ?? this.#fail(`have sections 0 to 13, got ${id} at byte ${start}`);
      const { at, end } = this.#span(`section ${name}`);
      this.#end = end;
      let label = name;
      if (id === CUSTOM) {
        label = `custom "${this.#name()}"`;
        if (label === 'custom "name"') this.#readNames(names);
      } else if (id === IMPORT) imported = this.#readImports();
      else if (id === EXPORT) this.#readExports(exported);
      else if (id === CODE) bodies = this.#readBodies();
      const isRead = id === IMPORT || id === EXPORT || id === CODE;
      if (isRead && this.#at !== end) {
        this.#fail(`end section ${name} at byte ${end}, got its end at ${this.#at}`);
      }
      sections.push({ name: label, bytes: end - start });
      [this.#at, this.#end] = [Math.max(at, end), this.#bytes.length];
    }
    const functions = bodies.map((body, index) => {
      const place = imported + index;
      return { name: names.get(place) ?? exported.get(place) ?? null, body };
    });
    return { sections, functions };
  }

  #readImports(): number {
    let functions = 0;
    for (let remaining = this.#u32(); remaining > 0; remaining--) {
      this.#name();
      this.#name();
      const kind = this.#byte();
      if (kind === FUNCTION_KIND) functions++;
      // A table has a type before its limits. A memory has only limits.
      if (kind === 1) this.#byte();
      if (kind === 1 || kind === 2) this.#skipLimits();
      else if (kind === FUNCTION_KIND) this.#u32();
      else if (kind === 3 || kind === 4) this.#skipPair();
      else this.#fail(`import kinds 0 to 4, got ${kind} before byte ${this.#at}`);
    }
    return functions;
  }

  #skipLimits(): void {
    const hasMaximum = (this.#byte() & 1) !== 0;
    this.#leb(10);
    if (hasMaximum) this.#leb(10);
  }

  /** A global's type and whether it may change, or a tag's attribute and type. */
  #skipPair(): void {
    this.#byte();
    this.#u32();
  }

  #readExports(exported: Map<number, string>): void {
    for (let remaining = this.#u32(); remaining > 0; remaining--) {
      const name = this.#name();
      const kind = this.#byte();
      const index = this.#u32();
      // One function may have several names. The first is used.
      if (kind === FUNCTION_KIND && !exported.has(index)) exported.set(index, name);
    }
  }

  #readBodies(): Uint8Array[] {
    const count = this.#u32();
    if (count > FUNCTIONS_MAX) this.#fail(`have at most ${FUNCTIONS_MAX} functions, got ${count}`);
    const bodies: Uint8Array[] = [];
    for (let index = 0; index < count; index++) {
      const start = this.#at;
      const { end } = this.#span(`body ${index}`);
      this.#at = end;
      bodies.push(this.#bytes.subarray(start, end));
    }
    return bodies;
  }

  #readNames(names: Map<number, string>): void {
    while (this.#at < this.#end) {
      const kind = this.#byte();
      const part = this.#span("a list of names");
      if (kind === FUNCTION_NAMES) {
        for (let remaining = this.#u32(); remaining > 0; remaining--)
          names.set(this.#u32(), this.#name());
      }
      this.#at = part.end;
    }
  }

  /** Reads a length, and returns the end of the part that it describes. */
  #span(what: string): Span {
    const bytes = this.#u32();
    const at = this.#at;
    if (bytes > this.#end - at) {
      this.#fail(
        `hold all of ${what}, ${bytes} bytes from byte ${at} on, got ${this.#end - at} bytes`,
      );
    }
    return { at, end: at + bytes };
  }

  #name(): string {
    const { at, end } = this.#span("a name");
    this.#at = end;
    return this.#text.decode(this.#bytes.subarray(at, end));
  }

  #byte(): number {
    if (this.#at >= this.#end) this.#fail(`go on beyond byte ${this.#at}, got its end there`);
    return this.#bytes[this.#at++]!;
  }

  #u32(): number {
    const value = this.#leb(5);
    if (value >= 2 ** 32)
      this.#fail(`have numbers below 2^32, got ${value} before byte ${this.#at}`);
    return value;
  }

  /** LEB128 of at most `most` bytes, 5.2.2; beyond 2^53 the value is not exact, and not used. */
  #leb(most: number): number {
    let [value, scale] = [0, 1];
    for (let read = 0; read < most; read++, scale *= 128) {
      const byte = this.#byte();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
    return this.#fail(`have numbers of at most ${most} bytes, got more before byte ${this.#at}`);
  }

  #fail(required: string): never {
    throw new InputError(
      `${this.#file} must ${required}: the file is not a complete WebAssembly module`,
    );
  }
}
