/**
 * Encodes and decodes rateless invertible Bloom lookup tables. Each id is added to a pseudorandom, increasingly sparse
 * sequence of coded symbols. A "source" tracks an id's progress in six words: the id (2), the generator state (2), the
 * next symbol index and a checksum.
 * TypeScript version of assembly/kernels/iblt-rateless.ts. The 64-bit state rounds to the same double in both.
 */
import { u32 } from "./memory.js";
import { xxh64High, xxh64Of8 } from "./xxhash.js";

/** An id's generator starts at the id's 64-bit hash. Each step multiplies the state by this constant, modulo 2^64. */
const MULTIPLIER_LOW = 0xe4dd58b5;
const MULTIPLIER_HIGH = 0xda942042;
const SOURCE_WORDS = 6;
/** Word offsets of the fields of a source that follow its id. */
const STATE_LOW = 2;
const STATE_HIGH = 3;
const NEXT_SYMBOL = 4;
const CHECKSUM = 5;
/** A cell holds one symbol: a count, the XOR of the checksums, and the XOR of the ids (2 words). */
const CELL_WORDS = 4;
/** Index of a symbol that no sequence reaches. */
const NEVER = 0xffffffff;
const TWO_TO_32 = 2 ** 32;
const TWO_TO_MINUS_16 = 2 ** -16;

/** Initialises one source per id. Every sequence starts at symbol 0. */
export function ratelessPrepare(
  sourcesAt: number,
  idsAt: number,
  count: number,
  seed: number,
): void {
  const words = u32;
  let source = sourcesAt >>> 2;
  const end = (idsAt >>> 2) + count * 2;
  for (let p = idsAt >>> 2; p < end; p += 2) {
    const hashLow = xxh64Of8(words[p]!, words[p + 1]!, seed, 0);
    words[source] = words[p]!;
    words[source + 1] = words[p + 1]!;
    words[source + STATE_LOW] = hashLow;
    words[source + STATE_HIGH] = xxh64High();
    words[source + NEXT_SYMBOL] = 0;
    words[source + CHECKSUM] = hashLow;
    source += SOURCE_WORDS;
  }
}

/**
 * Adds (sign 1) or removes (sign -1) sources in the symbols start .. end - 1 and moves them past `end`.
 * @param cellsAt cells[end - start], symbol `start` first
 * @param sourcesAt sources whose next symbol is `start` or later
 */
export function ratelessEncode(
  cellsAt: number,
  start: number,
  end: number,
  sourcesAt: number,
  count: number,
  sign: number,
): void {
  const words = u32;
  const base = (cellsAt >>> 2) - start * CELL_WORDS;
  const sourcesEnd = (sourcesAt >>> 2) + count * SOURCE_WORDS;
  for (let source = sourcesAt >>> 2; source < sourcesEnd; source += SOURCE_WORDS) {
    let next = words[source + NEXT_SYMBOL]!;
    if (next >= end) continue;
    const idLow = words[source]!;
    const idHigh = words[source + 1]!;
    const check = words[source + CHECKSUM]!;
    let stateLow = words[source + STATE_LOW]!;
    let stateHigh = words[source + STATE_HIGH]!;
    do {
      const cell = base + next * CELL_WORDS;
      words[cell] = (words[cell]! + sign) | 0;
      words[cell + 1] = words[cell + 1]! ^ check;
      words[cell + 2] = words[cell + 2]! ^ idLow;
      words[cell + 3] = words[cell + 3]! ^ idHigh;
      stateHigh = productHigh(stateLow, stateHigh);
      stateLow = Math.imul(stateLow, MULTIPLIER_LOW) >>> 0;
      next = nextSymbol(next, stateLow, stateHigh);
    } while (next < end);
    words[source + STATE_LOW] = stateLow;
    words[source + STATE_HIGH] = stateHigh;
    words[source + NEXT_SYMBOL] = next;
  }
}

/**
 * Adds the symbols from .. end - 1 one by one and recovers ids, until symbol 0, which contains every id, is empty.
 * Recovered ids are removed from all symbols below `end`.
 * @param cellsAt cells[end], symbol 0 first: differences of two sets' symbols
 * @param plusAt sources[end] of the ids with count 1; new ones are appended to those found earlier
 * @param minusAt sources[end] of the ids with count -1
 * @param foundAt u32[2]: numbers of plus and minus sources, read and written
 * @param stackAt u32[end], overwritten
 * @returns the number of symbols used when all ids were recovered, 0 when more are needed
 */
export function ratelessDecode(
  cellsAt: number,
  from: number,
  end: number,
  plusAt: number,
  minusAt: number,
  foundAt: number,
  stackAt: number,
  seed: number,
): number {
  const words = u32;
  const cells = cellsAt >>> 2;
  const stack = stackAt >>> 2;
  for (let symbolsUsed = from + 1; symbolsUsed <= end; symbolsUsed++) {
    words[stack] = symbolsUsed - 1;
    // Peel: remove the id of a pure symbol from all its symbols, and push those that become pure.
    for (let depth = 1; depth !== 0;) {
      const cell = cells + words[stack + --depth]! * CELL_WORDS;
      if (!isPure(cell, seed)) continue;
      const count = words[cell]!;
      const isPlus = count === 1;
      const counterWord = (foundAt >>> 2) + (isPlus ? 0 : 1);
      const found = words[counterWord]!;
      if (found === end) return 0; // Valid symbols hold no more ids than there are symbols.
      words[counterWord] = found + 1;
      const idLow = words[cell + 2]!;
      const idHigh = words[cell + 3]!;
      const check = words[cell + 1]!;
      // Restart the id's generator from its hash. The low word is the checksum, so only the high word is needed.
      xxh64Of8(idLow, idHigh, seed, 0);
      let stateLow = check;
      let stateHigh = xxh64High();
      let next = 0;
      while (next < end) {
        const other = cells + next * CELL_WORDS;
        words[other] = words[other]! - count;
        words[other + 1] = words[other + 1]! ^ check;
        words[other + 2] = words[other + 2]! ^ idLow;
        words[other + 3] = words[other + 3]! ^ idHigh;
        // A symbol becomes pure (holds a single id) at most once, so only false matches can fill the stack.
        if (next < symbolsUsed && depth < end && isPure(other, seed)) words[stack + depth++] = next;
        stateHigh = productHigh(stateLow, stateHigh);
        stateLow = Math.imul(stateLow, MULTIPLIER_LOW) >>> 0;
        next = nextSymbol(next, stateLow, stateHigh);
      }
      const source = ((isPlus ? plusAt : minusAt) >>> 2) + found * SOURCE_WORDS;
      words[source] = idLow;
      words[source + 1] = idHigh;
      words[source + STATE_LOW] = stateLow;
      words[source + STATE_HIGH] = stateHigh;
      words[source + NEXT_SYMBOL] = next;
      words[source + CHECKSUM] = check;
    }
    if ((words[cells]! | words[cells + 1]! | words[cells + 2]! | words[cells + 3]!) === 0) {
      return symbolsUsed;
    }
  }
  return 0;
}

/** A symbol is pure when it holds exactly one id. */
function isPure(cell: number, seed: number): boolean {
  const words = u32;
  const count = words[cell]!;
  // A count of -1 reads as 0xffffffff.
  if (count !== 1 && count !== 0xffffffff) return false;
  return xxh64Of8(words[cell + 2]!, words[cell + 3]!, seed, 0) === words[cell + 1]!;
}

/** High word of the generator's next state; both words 0 .. 2^32 - 1. */
function productHigh(stateLow: number, stateHigh: number): number {
  // Multiply by each 16-bit half of `stateLow` separately, so that the products stay exact (below 2^49).
  const carry = ((stateLow & 0xffff) * MULTIPLIER_LOW * TWO_TO_MINUS_16) >>> 0;
  const top = (((stateLow >>> 16) * MULTIPLIER_LOW + carry) * TWO_TO_MINUS_16) >>> 0;
  return (top + Math.imul(stateLow, MULTIPLIER_HIGH) + Math.imul(stateHigh, MULTIPLIER_LOW)) >>> 0;
}

/** The symbol after `index`: skips ceil((index + 1.5) * (2^32 / sqrt(state + 1) - 1)), at least one. */
function nextSymbol(index: number, stateLow: number, stateHigh: number): number {
  const root = Math.sqrt(stateHigh * TWO_TO_32 + stateLow + 1);
  const skip = Math.ceil((index + 1.5) * (TWO_TO_32 / root - 1));
  const next = index + (skip > 1 ? skip : 1);
  return next < NEVER ? next : NEVER;
}
