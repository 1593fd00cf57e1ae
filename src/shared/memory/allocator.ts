/**
 * First-fit allocator for the memory that library objects share. It only tracks address ranges and coalesces freed
 * ones; it never accesses the memory.
 */
import { FIELD_ALIGNMENT } from "./layout.js";

interface Range {
  at: number;
  bytes: number;
}

export class Allocator {
  /** Free ranges by ascending address; no two touch. */
  readonly #free: Range[] = [];
  /** The size in bytes of each allocated range, by address. */
  readonly #taken = new Map<number, number>();
  #end: number;
  #liveBytes = 0;

  /** @param start first address, a multiple of FIELD_ALIGNMENT */
  constructor(start: number) {
    this.#end = start;
  }

  /** The end of the highest allocated range. The memory must be at least this large. */
  get end(): number {
    return this.#end;
  }

  /** Total allocated bytes, including alignment padding. */
  get liveBytes(): number {
    return this.#liveBytes;
  }

  /** Address of a range of at least `bytes` bytes, aligned to FIELD_ALIGNMENT. */
  allocate(bytes: number): number {
    const wanted = Math.max(1, Math.ceil(bytes / FIELD_ALIGNMENT)) * FIELD_ALIGNMENT;
    const index = this.#free.findIndex((range) => range.bytes >= wanted);
    const at = index === -1 ? this.#extendEnd(wanted) : this.#cutFromFreeRange(index, wanted);
    this.#taken.set(at, wanted);
    this.#liveBytes += wanted;
    return at;
  }

  #extendEnd(bytes: number): number {
    const at = this.#end;
    this.#end += bytes;
    return at;
  }

  #cutFromFreeRange(index: number, bytes: number): number {
    const range = this.#free[index]!;
    const { at } = range;
    if (range.bytes === bytes) {
      this.#free.splice(index, 1);
    } else {
      range.at += bytes;
      range.bytes -= bytes;
    }
    return at;
  }

  /** Frees a range; `at` is an address that `allocate` returned. */
  release(at: number): void {
    const bytes = this.#taken.get(at);
    if (bytes === undefined) throw new Error(`hearsay bug: address ${at} is not allocated`);
    this.#taken.delete(at);
    this.#liveBytes -= bytes;
    const next = this.#free.findIndex((range) => range.at > at);
    const index = next === -1 ? this.#free.length : next;
    this.#free.splice(index, 0, { at, bytes });
    this.#merge(index);
    this.#merge(index - 1);
    // A free range at the very top lowers the end instead of staying in the list.
    const last = this.#free.at(-1);
    if (last !== undefined && last.at + last.bytes === this.#end) {
      this.#end = last.at;
      this.#free.pop();
    }
  }

  /** Joins range `index` with the one after it where they touch. */
  #merge(index: number): void {
    const range = this.#free[index];
    const after = this.#free[index + 1];
    if (range === undefined || after === undefined || range.at + range.bytes !== after.at) return;
    range.bytes += after.bytes;
    this.#free.splice(index + 1, 1);
  }
}
