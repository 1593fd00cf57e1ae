/**
 * Alias tables (Walker 1977) for the rows of a graph, built on the host in the format of the kernels: u32 threshold and
 * u32 alias of each column. To sample, pick a column, and take its own item if a second random word is below the
 * threshold, or else its alias.
 */
import { invariant } from "../../shared/errors.js";

/** The threshold of a column that needs no alias. */
const FULL = 0xffffffff;

/** Builds tables one after the other into `table`; scratch is kept between rows. */
export class AliasRows {
  /** u32[2 * items]: threshold and alias of each column, aliases counted within their row. */
  readonly table: Uint32Array;
  readonly #worklist: Uint32Array;
  readonly #remainingWeights: Float64Array;

  /**
   * @param items the total length of all rows
   * @param longest the length of the longest row
   */
  constructor(items: number, longest: number) {
    this.table = new Uint32Array(2 * items);
    this.#worklist = new Uint32Array(longest);
    this.#remainingWeights = new Float64Array(longest);
  }

  /**
   * Writes the table of one row.
   * @param first where the row starts, in items
   * @param weightOf returns the positive, finite weight at an index in the row
   */
  build(first: number, count: number, weightOf: (index: number) => number): void {
    if (count === 0) return;
    let total = 0;
    for (let index = 0; index < count; index++) {
      total += this.#remainingWeights[index] = weightOf(index);
    }
    invariant(total > 0 && Number.isFinite(total), "weights of a row do not add up");
    const perWeight = count / total;
    // One worklist holds underfull (light) columns at its front, and overfull (heavy) ones at its back.
    let lightEnd = 0;
    let heavyStart = count;
    for (let index = 0; index < count; index++) {
      this.#remainingWeights[index]! *= perWeight;
      if (this.#remainingWeights[index]! < 1) this.#worklist[lightEnd++] = index;
      else this.#worklist[--heavyStart] = index;
    }
    while (lightEnd > 0 && heavyStart < count) {
      const light = this.#worklist[--lightEnd]!;
      const heavy = this.#worklist[heavyStart]!;
      this.#set(first + light, Math.floor(this.#remainingWeights[light]! * 2 ** 32), heavy);
      this.#remainingWeights[heavy]! -= 1 - this.#remainingWeights[light]!;
      // The heavy column that has become light takes the free slot of the light column.
      if (this.#remainingWeights[heavy]! < 1) {
        heavyStart++;
        this.#worklist[lightEnd++] = heavy;
      }
    }
    // The remaining columns are full except for rounding errors.
    for (let i = 0; i < lightEnd; i++)
      this.#set(first + this.#worklist[i]!, FULL, this.#worklist[i]!);
    for (let i = heavyStart; i < count; i++)
      this.#set(first + this.#worklist[i]!, FULL, this.#worklist[i]!);
  }

  #set(column: number, threshold: number, alias: number): void {
    this.table[2 * column] = Math.min(threshold, FULL);
    this.table[2 * column + 1] = alias;
  }
}
