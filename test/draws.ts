/** Inputs for tests with stored results: the same on every machine, and independent of the kernels. */

/** SplitMix32. */
export class Draws {
  #state: number;

  constructor(seed: number) {
    this.#state = Math.imul(seed, 0x2545f491);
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

  oneOf<T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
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
