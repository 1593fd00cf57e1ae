/**
 * Rateless invertible Bloom lookup tables (Yang, Gilad, Alizadeh 2024), which find the difference of two sets of ids.
 *
 * A set is encoded as an endless sequence of "symbols", each of which sums up some of the ids. Symbol 0 contains all
 * ids, and later symbols contain fewer and fewer. Subtracting the symbols of two sets cancels the ids that they share.
 * A symbol with a single id left is "pure". Decoding reads that id and removes it from its other symbols, which may
 * make them pure in turn.
 *
 * A symbol is stored in a "cell" of four words. The first, `words[cell]`, counts its ids. The others hold the XOR of
 * their checksums, and the XOR of the 64-bit ids themselves.
 *
 * Each id has its own random generator, which picks the symbols that contain it.
 * Names that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`.
 * TypeScript version of assembly/kernels/iblt-rateless.ts. The 64-bit state rounds to the same double in both.
 */
import { CELL_CHECKSUM, CELL_ID_HIGH, CELL_ID_LOW, CELL_WORDS } from "./iblt-cells.js";
import { u32 } from "./memory.js";
import { xxh64High, xxh64Of8 } from "./xxhash.js";

/** An id's generator starts at the id's 64-bit hash. Each step multiplies the state by this constant, modulo 2^64. */
const MULTIPLIER_LOW = 0xe4dd58b5;
const MULTIPLIER_HIGH = 0xda942042;

/** A "source" records how far an id has got. Its first two words are the id, and these are the offsets of the rest. */
const STATE_LOW = 2;
const STATE_HIGH = 3;
const NEXT_SYMBOL = 4;
/** An id's checksum is the low word of its hash. */
const CHECKSUM = 5;
const SOURCE_WORDS = 6;

/** Index of a symbol that no sequence reaches. */
const NEVER = 0xffffffff;
/** What ratelessDecode returns when it has not recovered all ids. */
const INCOMPLETE = 0;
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
  for (let id = idsAt >>> 2; id < end; id += 2) {
    // xxh64Of8 returns the low word of the hash, and xxh64High() then returns its high word.
    const hashLow = xxh64Of8(words[id]!, words[id + 1]!, seed, 0);
    words[source] = words[id]!;
    words[source + 1] = words[id + 1]!;
    words[source + STATE_LOW] = hashLow;
    words[source + STATE_HIGH] = xxh64High();
    words[source + NEXT_SYMBOL] = 0;
    words[source + CHECKSUM] = hashLow;
    source += SOURCE_WORDS;
  }
}

/**
 * Adds (sign 1) or removes (sign -1) the sources' ids in the symbols start .. end - 1. Each source advances to its
 * first symbol at or after `end`, so that a later call can continue there.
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
  // Where the cell of symbol 0 would be.
  const base = (cellsAt >>> 2) - start * CELL_WORDS;
  const sourcesEnd = (sourcesAt >>> 2) + count * SOURCE_WORDS;
  for (let source = sourcesAt >>> 2; source < sourcesEnd; source += SOURCE_WORDS) {
    let next = words[source + NEXT_SYMBOL]!;
    if (next >= end) continue;
    const idLow = words[source]!;
    const idHigh = words[source + 1]!;
    const checksum = words[source + CHECKSUM]!;
    let stateLow = words[source + STATE_LOW]!;
    let stateHigh = words[source + STATE_HIGH]!;
    do {
      const cell = base + next * CELL_WORDS;
      words[cell] = (words[cell]! + sign) | 0;
      words[cell + CELL_CHECKSUM] = words[cell + CELL_CHECKSUM]! ^ checksum;
      words[cell + CELL_ID_LOW] = words[cell + CELL_ID_LOW]! ^ idLow;
      words[cell + CELL_ID_HIGH] = words[cell + CELL_ID_HIGH]! ^ idHigh;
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
 * Recovers the ids in which two sets differ. It uses one more symbol at a time, from `from` up to `end` - 1, until
 * symbol 0 is empty, which means that no id is left. Recovered ids are removed from all symbols below `end`.
 * @param cellsAt cells[end], symbol 0 first: differences of two sets' symbols
 * @param plusAt sources[end] of the ids that only the first set has (count 1); new ones are appended
 * @param minusAt the same for the ids that only the second set has (count -1)
 * @param foundAt u32[2]: numbers of plus and minus sources, read and written
 * @param stackAt u32[end], scratch for the indexes of symbols that may be pure
 * @returns the number of symbols used when all ids were recovered, otherwise INCOMPLETE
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
    // Start with the newest symbol, and recover ids until the stack has no more symbols that may be pure.
    words[stack] = symbolsUsed - 1;
    for (let stackSize = 1; stackSize !== 0;) {
      const cell = cells + words[stack + --stackSize]! * CELL_WORDS;
      if (!isPure(cell, seed)) continue;
      const count = words[cell]!;
      const isPlus = count === 1;
      const counterWord = (foundAt >>> 2) + (isPlus ? 0 : 1);
      const found = words[counterWord]!;
      // Valid symbols hold no more ids than there are symbols.
      if (found === end) return INCOMPLETE;
      words[counterWord] = found + 1;
      const idLow = words[cell + CELL_ID_LOW]!;
      const idHigh = words[cell + CELL_ID_HIGH]!;
      const checksum = words[cell + CELL_CHECKSUM]!;
      // Restart the id's generator from its hash. The low word is the checksum, so only the high word is needed.
      xxh64Of8(idLow, idHigh, seed, 0);
      let stateLow = checksum;
      let stateHigh = xxh64High();
      let next = 0;
      // Remove the id from all its symbols, and push those that become pure.
      while (next < end) {
        const other = cells + next * CELL_WORDS;
        words[other] = words[other]! - count;
        words[other + CELL_CHECKSUM] = words[other + CELL_CHECKSUM]! ^ checksum;
        words[other + CELL_ID_LOW] = words[other + CELL_ID_LOW]! ^ idLow;
        words[other + CELL_ID_HIGH] = words[other + CELL_ID_HIGH]! ^ idHigh;
        // `stackSize < end` guards against chance matches of checksums. Without them, the stack cannot fill up.
        if (next < symbolsUsed && stackSize < end && isPure(other, seed))
          words[stack + stackSize++] = next;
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
      words[source + CHECKSUM] = checksum;
    }
    // Symbol 0 is empty if all four words of its cell are 0.
    if ((words[cells]! | words[cells + 1]! | words[cells + 2]! | words[cells + 3]!) === 0) {
      return symbolsUsed;
    }
  }
  return INCOMPLETE;
}

/** Whether the cell holds exactly one id: its count is 1 or -1, and its checksum is that of its id. */
function isPure(cell: number, seed: number): boolean {
  const words = u32;
  const count = words[cell]!;
  // A count of -1 reads as 0xffffffff.
  if (count !== 1 && count !== 0xffffffff) return false;
  return (
    xxh64Of8(words[cell + CELL_ID_LOW]!, words[cell + CELL_ID_HIGH]!, seed, 0) ===
    words[cell + CELL_CHECKSUM]!
  );
}

/** The high word of state * multiplier modulo 2^64, the generator's next state. Both arguments are unsigned. */
function productHigh(stateLow: number, stateHigh: number): number {
  // `top` is the high word of stateLow * MULTIPLIER_LOW. Each 16-bit half of `stateLow` is multiplied separately, so
  // that the products stay exact (below 2^49).
  const carry = ((stateLow & 0xffff) * MULTIPLIER_LOW * TWO_TO_MINUS_16) >>> 0;
  const top = (((stateLow >>> 16) * MULTIPLIER_LOW + carry) * TWO_TO_MINUS_16) >>> 0;
  return (top + Math.imul(stateLow, MULTIPLIER_HIGH) + Math.imul(stateHigh, MULTIPLIER_LOW)) >>> 0;
}

/**
 * The index of an id's next symbol after `index`. With the state as a uniform number r = (state + 1) / 2^64, it
 * advances by ceil((index + 1.5) * (1 / sqrt(r) - 1)), and at least by 1. This is the paper's way to put an id into
 * symbol i with probability 1 / (1 + i / 2).
 */
function nextSymbol(index: number, stateLow: number, stateHigh: number): number {
  const root = Math.sqrt(stateHigh * TWO_TO_32 + stateLow + 1);
  const skip = Math.ceil((index + 1.5) * (TWO_TO_32 / root - 1));
  const next = index + (skip > 1 ? skip : 1);
  return next < NEVER ? next : NEVER;
}
