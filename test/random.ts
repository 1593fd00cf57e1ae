/** Random inputs for tests: the same on every machine, and independent of the kernels. */
import { crc32 } from "node:zlib";

/** Values at which a rounding or a limit changes. */
export const EDGES = [
  2, 4, 8, 10, 16, 32, 64, 100, 128, 256, 512, 1000, 1024, 2048, 4096, 10_000, 65_536,
];

/** SplitMix32. */
export class Random {
  #state: number;

  /** @param seed equal seeds, or equal names, give equal numbers */
  constructor(seed: number | string) {
    this.#state = Math.imul(typeof seed === "string" ? crc32(seed) : seed, 0x2545f491);
  }

  word(): number {
    let word = (this.#state = (this.#state + 0x9e3779b9) | 0);
    word = Math.imul(word ^ (word >>> 16), 0x21f0aaad);
    word = Math.imul(word ^ (word >>> 15), 0x735a2d97);
    return (word ^ (word >>> 15)) >>> 0;
  }

  below(bound: number): number {
    return this.word() % bound;
  }

  /** From `low` to `high`, both included. */
  int(low: number, high: number): number {
    return low + Math.floor((this.word() / 2 ** 32) * (high - low + 1));
  }

  /**
   * A whole number from `min` to `max`. All magnitudes are equally likely, and a third of the
   * numbers are near an edge.
   */
  size(min: number, max: number): number {
    const edge = this.oneOf(EDGES) + this.below(3) - 1;
    if (this.below(3) === 0 && edge >= min && edge <= max) return edge;
    const bits = 1 + this.below(32 - Math.clz32(max - min + 1));
    return min + this.below(Math.min(2 ** bits, max - min + 1));
  }

  oneOf<const T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
  }

  pick<const T>(...choices: readonly T[]): T {
    return this.oneOf(choices);
  }

  chance(probability: number): boolean {
    return this.word() / 2 ** 32 < probability;
  }

  /** The fields with this probability, else no fields. */
  maybe<T extends object>(probability: number, fields: T): Partial<T> {
    return this.chance(probability) ? fields : {};
  }

  /** Random words, or the results of `make`. */
  words(count: number, make: (index: number) => number = () => this.word()): Uint32Array {
    return Uint32Array.from({ length: count }, (_, index) => make(index));
  }

  /** Random 64-bit numbers. */
  longs(count: number): BigUint64Array {
    return new BigUint64Array(this.words(2 * count).buffer);
  }
}

export function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** first, first + 1, ..., last. */
export function span(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Every combination of one value from each list. */
export function grid<const T extends readonly (readonly unknown[])[]>(
  ...lists: T
): { [K in keyof T]: T[K][number] }[] {
  return lists.reduce<unknown[][]>(
    (rows, list) => rows.flatMap((row) => list.map((value) => [...row, value])),
    [[]],
  ) as { [K in keyof T]: T[K][number] }[];
}
