/** Unbiased random words for the shuffles of view-rows.ts and view-swaps.ts. Their WASM versions test words inline. */
import { threefry } from "./random.js";

/**
 * Returns the random word `candidate`, or a replacement if it would bias the four samples that are taken from it.
 * The samples are below bound, bound - 1, bound - 2 and bound - 3, so together they are one sample below the product of
 * those bounds. By Lemire's rule, that is unbiased if the low 32 bits of word * product are at least 2^32 mod product.
 */
export function acceptedWord(
  candidate: number,
  bound: number,
  seed: number,
  purpose: number,
  round: number,
  node: number,
): number {
  const secondBound = bound > 1 ? bound - 1 : 1;
  const thirdBound = bound > 2 ? bound - 2 : 1;
  const fourthBound = bound > 3 ? bound - 3 : 1;
  const product = bound * secondBound * thirdBound * fourthBound;
  let word = candidate;
  for (let attempt = 1; ; attempt++) {
    const low = Math.imul(word, product) >>> 0;
    // The first test implies the second, and usually saves its division.
    if (low >= product || low >= (2 ** 32 - product) % product) return word;
    word = threefry(seed, purpose | (attempt << 8), round, node) | 0;
  }
}
