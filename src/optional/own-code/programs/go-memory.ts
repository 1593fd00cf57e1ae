/**
 * Reads and writes Go's values in the memory of a node that was built with GOOS=js. Every `at` is an address there.
 *
 * Go holds a JavaScript value as a `ref`, which is a float64 in one of three forms:
 * - 0 stands for undefined.
 * - Any other number, except NaN, stands for itself.
 * - A NaN stands for an entry in a table of values ("NaN-boxing"). Its low 32 bits are the entry's id, and its high 32
 *   bits are `NAN_HEAD` plus a tag for the value's type. The numbers 0 and NaN are in that table too.
 */

const NAN_HEAD = 0x7ff80000;
/** The tag of null and of every other type is 0. */
const TYPE_TAGS: Readonly<Record<string, number>> = {
  object: 1,
  string: 2,
  symbol: 3,
  function: 4,
};
const REF_BYTES = 8;
const TWO_TO_32 = 2 ** 32;
const DECODER = new TextDecoder();

export class GoMemory {
  view!: DataView;
  #memory!: WebAssembly.Memory;
  /** The table of the JavaScript values that Go refers to, by id. */
  readonly #values: unknown[];
  readonly #ids: Map<unknown, number>;
  /** For each id, the number of refs that Go has received and not released. */
  readonly #referenceCounts: number[];
  readonly #freeIds: number[] = [];

  /**
   * @param global what Go sees as `globalThis`
   * @param goObject what Go sees as the `Go` object of its glue code, wasm_exec.js
   */
  constructor(global: object, goObject: object) {
    // Go expects these values at these ids. They are never freed.
    this.#values = [NaN, 0, null, true, false, global, goObject];
    this.#ids = new Map(this.#values.map((value, id) => [value, id]));
    this.#referenceCounts = this.#values.map(() => Infinity);
  }

  /** Call this before the first access, and again whenever the memory has grown, which invalidates `view`. */
  attach(memory: WebAssembly.Memory): void {
    this.#memory = memory;
    this.view = new DataView(memory.buffer);
  }

  readInt64(at: number): number {
    return this.view.getUint32(at, true) + this.view.getInt32(at + 4, true) * TWO_TO_32;
  }

  writeInt64(at: number, value: number): void {
    this.view.setUint32(at, value % TWO_TO_32, true);
    this.view.setUint32(at + 4, Math.floor(value / TWO_TO_32), true);
  }

  /** A view of the bytes of a slice or a string. Both start with two int64s: the address of the data, and its length. */
  sliceAt(at: number): Uint8Array {
    return new Uint8Array(this.#memory.buffer, this.readInt64(at), this.readInt64(at + 8));
  }

  readString(at: number): string {
    return DECODER.decode(this.sliceAt(at));
  }

  /** Returns the JavaScript value that a ref stands for. */
  readRef(at: number): unknown {
    const value = this.view.getFloat64(at, true);
    if (value === 0) return undefined;
    return Number.isNaN(value) ? this.#values[this.view.getUint32(at, true)] : value;
  }

  /** Returns the JavaScript values that a slice of refs stands for. */
  readRefs(at: number): unknown[] {
    const firstAt = this.readInt64(at);
    const length = this.readInt64(at + 8);
    return Array.from({ length }, (_, i) => this.readRef(firstAt + REF_BYTES * i));
  }

  /** Writes a ref that stands for `value`, and adds the value to the table if necessary. */
  writeRef(at: number, value: unknown): void {
    const isPlainNumber = typeof value === "number" && value !== 0 && !Number.isNaN(value);
    if (value === undefined || isPlainNumber) {
      this.view.setFloat64(at, value ?? 0, true);
      return;
    }
    let id = this.#ids.get(value);
    if (id === undefined) {
      id = this.#freeIds.pop() ?? this.#values.length;
      this.#values[id] = value;
      this.#referenceCounts[id] = 0;
      this.#ids.set(value, id);
    }
    this.#referenceCounts[id]!++;
    this.view.setUint32(at, id, true);
    const typeTag = value === null ? 0 : (TYPE_TAGS[typeof value] ?? 0);
    this.view.setUint32(at + 4, NAN_HEAD | typeTag, true);
  }

  /** Records that Go has dropped a ref. A value leaves the table when its last ref is dropped. */
  releaseRef(at: number): void {
    const id = this.view.getUint32(at, true);
    if (--this.#referenceCounts[id]! > 0) return;
    this.#ids.delete(this.#values[id]);
    this.#values[id] = null;
    this.#freeIds.push(id);
  }
}
