/**
 * Arithmetic in the finite field GF(2^bits), with 12, 32 or 64 bits, for PinSketch set reconciliation.
 * An element is a polynomial in x, stored as a u64 whose bit i is the coefficient of x^i. Addition is XOR.
 *
 * Squaring and multiplication by a constant are linear maps: map(a ^ b) = map(a) ^ map(b). A map is therefore stored
 * as a table u64[16][16], with one row per nibble of the input: table[row][n] = map(n << 4 * row). For example,
 * map(0x5a) = table[0][0xa] ^ table[1][0x5].
 * Twin: src/kernels/galois.ts.
 */

/** Size of one row of a table: sixteen u64 entries. */
const ROW_BYTES: u32 = 128;

/**
 * Builds the lookup table for multiplying by the element at `factorAt`.
 * @param tableAt u64[256]
 */
export function gfTimesTable(tableAt: u32, factorAt: u32, bits: u32): void {
  const modulus = modulusOf(bits);
  let mappedBit = load<u64>(factorAt);
  for (let bit: u32 = 0; bit < bits; bit++) {
    addBitToTable(tableAt, bit, mappedBit);
    mappedBit = timesX(mappedBit, bits, modulus);
  }
}

/**
 * Writes the table of squaring, which is linear in characteristic 2.
 * @param tableAt u64[256]
 */
export function gfSquareTable(tableAt: u32, bits: u32): void {
  const modulus = modulusOf(bits);
  let mappedBit: u64 = 1;
  for (let bit: u32 = 0; bit < bits; bit++) {
    addBitToTable(tableAt, bit, mappedBit);
    mappedBit = timesX(timesX(mappedBit, bits, modulus), bits, modulus);
  }
}

/** to[i] = map(from[i]) for u64[count]; the two may be the same. */
export function gfMap(toAt: u32, fromAt: u32, count: u32, tableAt: u32): void {
  const sourceOffset = fromAt - toAt;
  for (let p = toAt, end = toAt + (count << 3); p < end; p += 8) {
    store<u64>(p, applyMap(load<u64>(p + sourceOffset), tableAt));
  }
}

/** to[i] += map(from[i]) for u64[count]. */
export function gfMapAdd(toAt: u32, fromAt: u32, count: u32, tableAt: u32): void {
  const sourceOffset = fromAt - toAt;
  for (let p = toAt, end = toAt + (count << 3); p < end; p += 8) {
    store<u64>(p, load<u64>(p) ^ applyMap(load<u64>(p + sourceOffset), tableAt));
  }
}

/** Sum of a[i] * b[-i], i < count: `a` read upwards, `b` downwards. */
export function gfDot(outAt: u32, aAt: u32, bLastAt: u32, count: u32, bits: u32): void {
  const modulus = modulusOf(bits);
  let sum: u64 = 0;
  for (let i: u32 = 0; i < count; i++) {
    sum ^= product(load<u64>(aAt + (i << 3)), load<u64>(bLastAt - (i << 3)), bits, modulus);
  }
  store<u64>(outAt, sum);
}

/**
 * Computes 1 / a = a^(2^bits - 2) by the Itoh-Tsujii method, which builds up a^(2^(bits - 1) - 1) and squares it.
 * @param aAt an element other than 0
 * @param squareAt table of squaring
 */
export function gfInvert(outAt: u32, aAt: u32, bits: u32, squareAt: u32): void {
  const modulus = modulusOf(bits);
  const a = load<u64>(aAt);
  const finalK = bits - 1;
  let power = a;
  let k: u32 = 1;
  // The loop keeps power = a^(2^k - 1). It reads the bits of finalK downwards, from the one below the highest set bit
  // (which is bit 31 - clz). Each bit doubles k, and a set bit then adds 1. For finalK = 0b1011, k is 1, 2, 5, 11.
  for (let shift = 30 - clz(finalK); i32(shift) >= 0; shift--) {
    // power * power^(2^k) = a^(2^2k - 1)
    let raised = power;
    for (let i: u32 = 0; i < k; i++) raised = applyMap(raised, squareAt);
    power = product(power, raised, bits, modulus);
    k <<= 1;
    if (((finalK >>> shift) & 1) != 0) {
      // power^2 * a = a^(2^(k + 1) - 1)
      power = product(applyMap(power, squareAt), a, bits, modulus);
      k++;
    }
  }
  store<u64>(outAt, applyMap(power, squareAt));
}

/**
 * Divides polynomials over the field: the remainder replaces the lowest `degree` coefficients, the
 * quotient those above.
 * @param polyAt u64[length], lowest coefficient first
 * @param divisorAt u64[degree] of a monic polynomial, its leading 1 left out
 * @param tableAt u64[256], overwritten
 */
export function gfDivide(
  polyAt: u32, length: u32, divisorAt: u32, degree: u32, bits: u32, tableAt: u32,
): void {
  for (let k = length; k > degree; ) {
    k--;
    const leadingAt = polyAt + (k << 3);
    if (load<u64>(leadingAt) == 0) continue;
    // Long division: subtract (XOR) the leading coefficient times the divisor. That coefficient joins the quotient.
    gfTimesTable(tableAt, leadingAt, bits);
    gfMapAdd(leadingAt - (degree << 3), divisorAt, degree, tableAt);
  }
}

/**
 * Adds elements to a sketch. A sketch is an array of "syndromes": syndrome j is the sum of e^(2j + 1) over all its
 * elements e.
 * @param syndromesAt u64[capacity]
 * @param elementsAt u64[count], none 0
 * @param tableAt u64[256], overwritten
 * @param squareAt table of squaring
 * @param powerAt u64, overwritten with e^2 of each element in turn
 */
export function gfSyndromes(
  syndromesAt: u32, capacity: u32, elementsAt: u32, count: u32, bits: u32, tableAt: u32,
  squareAt: u32, powerAt: u32,
): void {
  const end = syndromesAt + (capacity << 3);
  for (let i: u32 = 0; i < count; i++) {
    let power = load<u64>(elementsAt + (i << 3));
    // Each odd power is the previous one times e^2, so build the table for that factor.
    store<u64>(powerAt, applyMap(power, squareAt));
    gfTimesTable(tableAt, powerAt, bits);
    for (let p = syndromesAt; p < end; p += 8) {
      store<u64>(p, load<u64>(p) ^ power);
      power = applyMap(power, tableAt);
    }
  }
}

/** The polynomial that products are reduced by, as in minisketch (src/fields). x^64 does not fit and is left out. */
function modulusOf(bits: u32): u64 {
  if (bits == 64) return 0x1b; // x^64 + x^4 + x^3 + x + 1
  return bits == 32 ? 0x10000008d : 0x1009; // x^32 + x^7 + x^3 + x^2 + 1, x^12 + x^3 + 1
}

/** Multiplies by x, and subtracts the modulus if the top coefficient overflows. 0 - bit is a mask: all ones or zero. */
function timesX(a: u64, bits: u32, modulus: u64): u64 {
  return (a << 1) ^ (modulus & (0 - (a >>> (bits - 1))));
}

/** Multiplies two elements by shift and add: for each bit of b from the top, result = result * x + (bit ? a : 0). */
function product(a: u64, b: u64, bits: u32, modulus: u64): u64 {
  let result: u64 = 0;
  for (let bit = bits - 1; i32(bit) >= 0; bit--) {
    result = timesX(result, bits, modulus) ^ (a & (0 - ((b >>> bit) & 1)));
  }
  return result;
}

/**
 * Extends a table by one input bit, given mappedBit = map(1 << bit). Bits must be added in ascending order.
 * For example, bit 2 of a nibble has the value 4. It fills entries 4 to 7 of its row: entries 0 to 3, XOR mappedBit.
 */
function addBitToTable(tableAt: u32, bit: u32, mappedBit: u64): void {
  const rowAt = tableAt + (bit >>> 2) * ROW_BYTES;
  const bitValue: u32 = 1 << (bit & 3);
  if (bitValue == 1) store<u64>(rowAt, 0);
  for (let i: u32 = 0; i < bitValue; i++) {
    store<u64>(rowAt + ((bitValue + i) << 3), load<u64>(rowAt + (i << 3)) ^ mappedBit);
  }
}

/** Applies a linear map by XORing one table entry per nibble. */
function applyMap(element: u64, tableAt: u32): u64 {
  const low = applyMapToHalf(<u32>element, tableAt);
  const high = <u32>(element >>> 32);
  return high == 0 ? low : low ^ applyMapToHalf(high, tableAt + 8 * ROW_BYTES);
}

/**
 * Looks up the eight nibbles of a word; `& 0x78` leaves a nibble times 8, the byte offset of its entry. It XORs
 * pairwise, for a dependency chain of three steps instead of seven. Latency matters: each power needs the previous one.
 */
function applyMapToHalf(half: u32, tableAt: u32): u64 {
  const a =
    load<u64>(tableAt + ((half << 3) & 0x78)) ^ load<u64>(tableAt + ((half >>> 1) & 0x78), 128);
  const b =
    load<u64>(tableAt + ((half >>> 5) & 0x78), 256) ^ load<u64>(tableAt + ((half >>> 9) & 0x78), 384);
  const c =
    load<u64>(tableAt + ((half >>> 13) & 0x78), 512) ^ load<u64>(tableAt + ((half >>> 17) & 0x78), 640);
  const d =
    load<u64>(tableAt + ((half >>> 21) & 0x78), 768) ^ load<u64>(tableAt + ((half >>> 25) & 0x78), 896);
  return a ^ b ^ (c ^ d);
}
