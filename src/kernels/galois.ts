/**
 * Arithmetic in the finite field GF(2^bits), for the set reconciliation method PinSketch. `bits` is 12, 32 or 64.
 *
 * An element is a polynomial in x, whose bit i is the coefficient of x^i. Addition is XOR. An element is stored as two
 * u32 words, low word first. Private functions return theirs in the module variables `low` and `high`.
 *
 * Squaring, and multiplying by a constant, are linear maps: map(a + b) = map(a) + map(b). So a map is stored as a table
 * with one "window" for each nibble (four bits) of the input. A window lists the results for the nibble's 16 values:
 *
 *     map(0x3a) = window0[0xa] ^ window1[0x3]
 *
 * Names that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`.
 * TypeScript version of assembly/kernels/galois.ts.
 */
import { u32 } from "./memory.js";

/** The size of a window: 16 entries of two words. */
const WINDOW_WORDS = 32;

/** The result of the last private function, called the "current element". */
let low = 0;
let high = 0;

/**
 * Builds the lookup table for multiplying by the element at `factorAt`.
 * @param tableAt u64[256]
 */
export function gfTimesTable(tableAt: number, factorAt: number, bits: number): void {
  low = u32[factorAt >>> 2]!;
  high = u32[(factorAt >>> 2) + 1]!;
  for (let bit = 0; bit < bits; bit++) {
    // The current element is factor * x^bit.
    recordBit(tableAt, bit);
    timesX(bits);
  }
}

/**
 * Builds the lookup table for squaring, which is linear in characteristic 2.
 * @param tableAt u64[256]
 */
export function gfSquareTable(tableAt: number, bits: number): void {
  low = 1;
  high = 0;
  for (let bit = 0; bit < bits; bit++) {
    // The current element is x^(2 * bit), the square of x^bit.
    recordBit(tableAt, bit);
    timesX(bits);
    timesX(bits);
  }
}

/** to[i] = map(from[i]) for u64[count]; the two may be the same. */
export function gfMap(toAt: number, fromAt: number, count: number, tableAt: number): void {
  const words = u32;
  let from = fromAt >>> 2;
  const end = (toAt >>> 2) + count * 2;
  for (let to = toAt >>> 2; to < end; to += 2) {
    applyMap(words[from]!, words[from + 1]!, tableAt);
    words[to] = low;
    words[to + 1] = high;
    from += 2;
  }
}

/** to[i] += map(from[i]) for u64[count]. */
export function gfMapAdd(toAt: number, fromAt: number, count: number, tableAt: number): void {
  const words = u32;
  let from = fromAt >>> 2;
  const end = (toAt >>> 2) + count * 2;
  for (let to = toAt >>> 2; to < end; to += 2) {
    applyMap(words[from]!, words[from + 1]!, tableAt);
    words[to] = words[to]! ^ low;
    words[to + 1] = words[to + 1]! ^ high;
    from += 2;
  }
}

/** Sum of a[i] * b[-i], i < count: `a` read upwards, `b` downwards. */
export function gfDot(
  outAt: number,
  aAt: number,
  bLastAt: number,
  count: number,
  bits: number,
): void {
  const words = u32;
  const a = aAt >>> 2;
  const b = bLastAt >>> 2;
  let sumLow = 0;
  let sumHigh = 0;
  for (let i = 0; i < count * 2; i += 2) {
    multiply(words[a + i]!, words[a + i + 1]!, words[b - i]!, words[b - i + 1]!, bits);
    sumLow ^= low;
    sumHigh ^= high;
  }
  words[outAt >>> 2] = sumLow;
  words[(outAt >>> 2) + 1] = sumHigh;
}

/**
 * Computes 1 / a = a^(2^bits - 2) by the Itoh-Tsujii method, which builds up a^(2^k - 1) until k = bits - 1.
 * @param aAt an element other than 0
 * @param squareAt table of squaring
 */
export function gfInvert(outAt: number, aAt: number, bits: number, squareAt: number): void {
  const aLow = u32[aAt >>> 2]!;
  const aHigh = u32[(aAt >>> 2) + 1]!;
  const finalK = bits - 1;
  // The current element is a^(2^k - 1) throughout. Squaring it once more at the end gives a^(2^bits - 2).
  low = aLow;
  high = aHigh;
  let k = 1;
  // k grows into `finalK` one binary digit at a time, from the top: for 11 = 0b1011, k is 1, 2, 5, 11.
  const secondHighestBit = 30 - Math.clz32(finalK);
  for (let shift = secondHighestBit; shift >= 0; shift--) {
    // Double k: square the element k times, and multiply by its old value.
    const powerLow = low;
    const powerHigh = high;
    for (let i = 0; i < k; i++) applyMap(low, high, squareAt);
    multiply(powerLow, powerHigh, low, high, bits);
    k <<= 1;
    if (((finalK >>> shift) & 1) !== 0) {
      // Add 1 to k: square the element, and multiply by a.
      applyMap(low, high, squareAt);
      multiply(low, high, aLow, aHigh, bits);
      k++;
    }
  }
  applyMap(low, high, squareAt);
  u32[outAt >>> 2] = low;
  u32[(outAt >>> 2) + 1] = high;
}

/**
 * Divides polynomials over the field: the remainder replaces the lowest `degree` coefficients, the
 * quotient those above.
 * @param polyAt u64[length], lowest coefficient first
 * @param divisorAt u64[degree] of a monic polynomial, its leading 1 left out
 * @param tableAt u64[256], overwritten
 */
export function gfDivide(
  polyAt: number,
  length: number,
  divisorAt: number,
  degree: number,
  bits: number,
  tableAt: number,
): void {
  const words = u32;
  for (let k = length; k > degree;) {
    k--;
    const leading = polyAt + k * 8;
    if ((words[leading >>> 2]! | words[(leading >>> 2) + 1]!) === 0) continue;
    // Long division: subtract leading * divisor from the coefficients below. `leading` stays as part of the quotient.
    gfTimesTable(tableAt, leading, bits);
    gfMapAdd(leading - degree * 8, divisorAt, degree, tableAt);
  }
}

/**
 * Adds the odd powers e, e^3, e^5, ... of every element e to the sums ("syndromes") that make up a sketch.
 * @param syndromesAt u64[capacity]
 * @param elementsAt u64[count], none 0
 * @param tableAt u64[256], overwritten
 * @param squareAt table of squaring
 * @param powerAt u64, overwritten
 */
export function gfSyndromes(
  syndromesAt: number,
  capacity: number,
  elementsAt: number,
  count: number,
  bits: number,
  tableAt: number,
  squareAt: number,
  powerAt: number,
): void {
  const words = u32;
  const end = (syndromesAt >>> 2) + capacity * 2;
  for (let i = 0; i < count; i++) {
    // Build the table for multiplying by e^2, which leads from one odd power to the next.
    gfMap(powerAt, elementsAt + i * 8, 1, squareAt);
    gfTimesTable(tableAt, powerAt, bits);
    low = words[(elementsAt >>> 2) + i * 2]!;
    high = words[(elementsAt >>> 2) + i * 2 + 1]!;
    for (let syndrome = syndromesAt >>> 2; syndrome < end; syndrome += 2) {
      words[syndrome] = words[syndrome]! ^ low;
      words[syndrome + 1] = words[syndrome + 1]! ^ high;
      applyMap(low, high, tableAt);
    }
  }
}

// The polynomial modulo which each field multiplies. The two larger ones omit their top term, which a shift drops.
const MODULUS_64 = 0x1b; // x^64 + x^4 + x^3 + x + 1
const MODULUS_32 = 0x8d; // x^32 + x^7 + x^3 + x^2 + 1
const MODULUS_12 = 0x1009; // x^12 + x^3 + 1

/** Multiplies the current element by x, which is a left shift. If the top bit was set, it subtracts the modulus. */
function timesX(bits: number): void {
  // `-carry` and `low >> 31` are masks: all ones if the top bit is set, and otherwise 0.
  if (bits === 64) {
    const carry = high >>> 31;
    high = (high << 1) | (low >>> 31);
    low = (low << 1) ^ (MODULUS_64 & -carry);
  } else if (bits === 32) {
    low = (low << 1) ^ (MODULUS_32 & (low >> 31));
  } else {
    const carry = (low >>> 11) & 1;
    low = (low << 1) ^ (MODULUS_12 & -carry);
  }
}

/**
 * Leaves a * b in `low` and `high`. For each bit of b from the top, it multiplies by x and adds a if the bit is set.
 */
function multiply(aLow: number, aHigh: number, bLow: number, bHigh: number, bits: number): void {
  low = 0;
  high = 0;
  for (let bit = bits - 1; bit >= 0; bit--) {
    timesX(bits);
    const mask = -(((bit >= 32 ? bHigh : bLow) >>> (bit & 31)) & 1);
    low ^= aLow & mask;
    high ^= aHigh & mask;
  }
}

/**
 * Records in the table that x^bit maps to the current element. Bits must come in ascending order. Each doubles the
 * filled part of its window: for bit 2, entries 4 to 7 become entries 0 to 3 plus the current element.
 */
function recordBit(tableAt: number, bit: number): void {
  const words = u32;
  const window = (tableAt >>> 2) + (bit >>> 2) * WINDOW_WORDS;
  const filledEntries = 1 << (bit & 3);
  // The first bit of a window also sets entry 0, because 0 maps to 0.
  if (filledEntries === 1) words[window] = words[window + 1] = 0;
  for (let i = window; i < window + filledEntries * 2; i += 2) {
    words[i + filledEntries * 2] = words[i]! ^ low;
    words[i + filledEntries * 2 + 1] = words[i + 1]! ^ high;
  }
}

/** Leaves map(element) in `low` and `high`. */
function applyMap(elementLow: number, elementHigh: number, tableAt: number): void {
  const table = tableAt >>> 2;
  low = 0;
  high = 0;
  addHalf(elementLow, table);
  if (elementHigh !== 0) addHalf(elementHigh, table + 8 * WINDOW_WORDS);
}

/** XORs in one table entry per nibble of a 32-bit half. Unrolled so that the loads overlap. */
function addHalf(half: number, table: number): void {
  const words = u32;
  // `& 30` leaves a nibble times 2, the word offset of its entry.
  const a = table + ((half << 1) & 30);
  const b = table + ((half >>> 3) & 30) + WINDOW_WORDS;
  const c = table + ((half >>> 7) & 30) + 2 * WINDOW_WORDS;
  const d = table + ((half >>> 11) & 30) + 3 * WINDOW_WORDS;
  const e = table + ((half >>> 15) & 30) + 4 * WINDOW_WORDS;
  const f = table + ((half >>> 19) & 30) + 5 * WINDOW_WORDS;
  const g = table + ((half >>> 23) & 30) + 6 * WINDOW_WORDS;
  const h = table + ((half >>> 27) & 30) + 7 * WINDOW_WORDS;
  low ^= words[a]! ^ words[b]! ^ words[c]! ^ words[d]!;
  low ^= words[e]! ^ words[f]! ^ words[g]! ^ words[h]!;
  high ^= words[a + 1]! ^ words[b + 1]! ^ words[c + 1]! ^ words[d + 1]!;
  high ^= words[e + 1]! ^ words[f + 1]! ^ words[g + 1]! ^ words[h + 1]!;
}
