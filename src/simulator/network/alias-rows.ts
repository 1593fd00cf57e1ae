/**
 * Alias tables (Walker 1977), with which a node makes a weighted random choice of a peer in constant time. A "row" is
 * one list of items to choose from, such as the neighbours of one node. Each row has its own table.
 *
 * A table has one column for each item. A column holds a threshold and an alias, which is the index of another item of
 * the row. To sample, pick a column uniformly, and draw a random u32. If that is below the threshold, take the column's
 * own item, and otherwise its alias. For the weights 1 and 3:
 *
 *     column 0: threshold 2^31, alias 1     gives item 0 or item 1, equally often
 *     column 1: threshold FULL              always gives item 1
 */
import { invariant } from "../../shared/errors.js";

/** The threshold of a column that needs no alias. */
const FULL = 0xffffffff;

/** Builds the tables of all rows, one after the other, into one array. */
export class AliasRows {
  /** u32[2 * items]: threshold and alias of each column, aliases counted within their row. */
  readonly table: Uint32Array;
  /** Scratch for one row: the columns that are not written yet. */
  readonly #worklist: Uint32Array;
  /** Scratch for one row: the weight of each item that no written column covers yet. */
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
   * Writes the table of one row. The weights are scaled so that each column has room for a weight of exactly 1. An item
   * below 1 is "light", and the others are "heavy". Each light item's column is topped up from a heavy item, its alias.
   * @param first where the row starts, in items
   * @param count the number of items in the row
   * @param weightOf returns the positive, finite weight at an index in the row
   */
  build(first: number, count: number, weightOf: (index: number) => number): void {
    if (count === 0) return;
    const worklist = this.#worklist;
    const weights = this.#remainingWeights;
    let total = 0;
    for (let index = 0; index < count; index++) {
      const weight = weightOf(index);
      weights[index] = weight;
      total += weight;
    }
    invariant(
      total > 0 && Number.isFinite(total),
      "the weights of a row do not add up to a positive, finite number",
    );
    const scale = count / total;
    // The worklist holds two stacks: the light items in [0, lightEnd), and the heavy items in [heavyStart, count).
    let lightEnd = 0;
    let heavyStart = count;
    for (let index = 0; index < count; index++) {
      weights[index]! *= scale;
      if (weights[index]! < 1) worklist[lightEnd++] = index;
      else worklist[--heavyStart] = index;
    }
    while (lightEnd > 0 && heavyStart < count) {
      const light = worklist[--lightEnd]!;
      const heavy = worklist[heavyStart]!;
      const threshold = Math.floor(weights[light]! * 2 ** 32);
      this.#set(first + light, threshold, heavy);
      const topUp = 1 - weights[light]!;
      weights[heavy]! -= topUp;
      // If the heavy item has become light, move it to the other stack.
      if (weights[heavy]! < 1) {
        heavyStart++;
        worklist[lightEnd++] = heavy;
      }
    }
    // Each remaining item has a weight of 1, except for rounding errors, so it fills its column and is its own alias.
    for (let i = 0; i < lightEnd; i++) this.#set(first + worklist[i]!, FULL, worklist[i]!);
    for (let i = heavyStart; i < count; i++) this.#set(first + worklist[i]!, FULL, worklist[i]!);
  }

  #set(column: number, threshold: number, alias: number): void {
    this.table[2 * column] = Math.min(threshold, FULL);
    this.table[2 * column + 1] = alias;
  }
}
