/**
 * Memory access and integer arithmetic for the TypeScript backend, mirroring assembly/memory.ts. Each thread binds one
 * memory at a time, and all its kernels and protocol steps use these typed-array views.
 * Addresses are in bytes. An accessor with (base, index) reaches element `index` of the array at the address `base`.
 */

/**
 * Only for ranges of bytes, so its type has no index. From the index 2^31 on, V8 can take 150 ns for an element of a
 * Uint8Array instead of 2 (measured in Node 26). getU8 and setU8 use the DataView, which has no such step.
 */
export let u8: Pick<Uint8Array, "buffer" | "length" | "copyWithin" | "fill" | "subarray"> =
  new Uint8Array(0);
export let u16: Uint16Array = new Uint16Array(0);
export let i16: Int16Array = new Int16Array(0);
export let u32: Uint32Array = new Uint32Array(0);
export let u64: BigUint64Array = new BigUint64Array(0);
export let bytesView: DataView = new DataView(u8.buffer);
export let f32: Float32Array = new Float32Array(0);
export let f64: Float64Array = new Float64Array(0);

/** Points all views at `buffer`; the memory must not grow afterwards (growth detaches views). */
export function bindMemory(buffer: ArrayBufferLike): void {
  u8 = new Uint8Array(buffer);
  u16 = new Uint16Array(buffer);
  i16 = new Int16Array(buffer);
  u32 = new Uint32Array(buffer);
  u64 = new BigUint64Array(buffer);
  bytesView = new DataView(buffer);
  f32 = new Float32Array(buffer);
  f64 = new Float64Array(buffer);
}

export function getU8(base: number, index: number): number {
  return bytesView.getUint8((base + index) >>> 0);
}
export function setU8(base: number, index: number, value: number): void {
  bytesView.setUint8((base + index) >>> 0, value);
}
export function getU16(base: number, index: number): number {
  return u16[(base >>> 1) + index]!;
}
export function setU16(base: number, index: number, value: number): void {
  u16[(base >>> 1) + index] = value;
}
export function getI16(base: number, index: number): number {
  return i16[(base >>> 1) + index]!;
}
export function getU32(base: number, index: number): number {
  return u32[(base >>> 2) + index]!;
}
export function setU32(base: number, index: number, value: number): void {
  u32[(base >>> 2) + index] = value;
}
export function loadU32(at: number): number {
  return u32[at >>> 2]!;
}
export function storeU32(at: number, value: number): void {
  u32[at >>> 2] = value;
}
/** Reads an f32 as a double. */
export function getF32(base: number, index: number): number {
  return f32[(base >>> 2) + index]!;
}
/** Rounds to the nearest float. */
export function setF32(base: number, index: number, value: number): void {
  f32[(base >>> 2) + index] = value;
}
export function getF64(base: number, index: number): number {
  return f64[(base >>> 3) + index]!;
}
export function setF64(base: number, index: number, value: number): void {
  f64[(base >>> 3) + index] = value;
}
/** Adds to an f64 cell; counts up to 2^53 stay exact. */
export function addF64(base: number, index: number, amount: number): void {
  f64[(base >>> 3) + index]! += amount;
}

/** 1 when bit `index` of the bit field at `base` is set, else 0. */
export function getBit(base: number, index: number): number {
  return (u32[(base >>> 2) + (index >>> 5)]! >>> index) & 1;
}
export function setBit(base: number, index: number): void {
  u32[(base >>> 2) + (index >>> 5)]! |= 1 << index;
}
export function clearBit(base: number, index: number): void {
  u32[(base >>> 2) + (index >>> 5)]! &= ~(1 << index);
}

/** Low 32 bits of a product. */
export function mul32(a: number, b: number): number {
  return Math.imul(a, b) >>> 0;
}
/** Largest factor whose product with any word is below 2^53, so that a double contains it exactly. */
const EXACT_FACTOR = 2 ** 21;
const TWO_TO_MINUS_32 = 2 ** -32;

/** High 32 bits of a product, exact. */
export function mulHigh(a: number, b: number): number {
  return b >>> 0 <= EXACT_FACTOR ? ((a >>> 0) * b * TWO_TO_MINUS_32) >>> 0 : mulHighByParts(a, b);
}

/** Like mulHigh, for any factors: long multiplication with 16-bit digits, in which no sum reaches 2^32. */
function mulHighByParts(a: number, b: number): number {
  const aLow = a & 0xffff;
  const aHigh = a >>> 16;
  const bLow = b & 0xffff;
  const bHigh = b >>> 16;
  // The two mixed products have the weight 2^16. They are added one at a time, and each sum carries its high half.
  const carryOfLows = Math.imul(aLow, bLow) >>> 16;
  const firstSum = carryOfLows + (Math.imul(aHigh, bLow) >>> 0);
  const secondSum = (firstSum & 0xffff) + (Math.imul(aLow, bHigh) >>> 0);
  return (Math.imul(aHigh, bHigh) + (firstSum >>> 16) + (secondSum >>> 16)) >>> 0;
}
/** Quotient of two unsigned words, rounded down; b > 0. */
export function div32(a: number, b: number): number {
  return (a / b) >>> 0;
}
/** Product of two signed words that fits in 31 bits (coordinates). */
export function mulSigned(a: number, b: number): number {
  return Math.imul(a, b);
}
/** Number of set bits. */
export function popcount(word: number): number {
  // Count within each 2 bits, then each 4 bits, then each byte. The multiplication sums the bytes into the top one.
  let v = word - ((word >>> 1) & 0x55555555);
  v = (v & 0x33333333) + ((v >>> 2) & 0x33333333);
  return Math.imul((v + (v >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
/** Index of the lowest set bit; word != 0. */
export function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}
/** Number of zero bits above the highest set bit; 32 for 0. */
export function leadingZeros(word: number): number {
  return Math.clz32(word);
}
/** Does nothing here. Code shared with AssemblyScript needs it, because there the conversion must be explicit. */
export function toF64(value: number): number {
  return value;
}
/** Rounds towards zero; 0 <= value < 2^32. */
export function toU32(value: number): number {
  return value >>> 0;
}
/**
 * Element-wise maximum: to[i] = max(to[i], from[i]). Also valid for positive floats, which sort like their bits.
 * @returns 1 if any element changed
 */
export function raiseU32(to: number, from: number, count: number): number {
  const words = u32;
  const first = to >>> 2;
  const sourceOffset = (from >>> 2) - first;
  const end = first + count;
  let raised = 0;
  for (let at = first; at < end; at++) {
    const other = words[at + sourceOffset]!;
    if (other <= words[at]!) continue;
    words[at] = other;
    raised = 1;
  }
  return raised;
}
/** Like raiseU32, for floats of either sign. */
export function raiseF32(to: number, from: number, count: number): number {
  const floats = f32;
  const first = to >>> 2;
  const sourceOffset = (from >>> 2) - first;
  const end = first + count;
  let raised = 0;
  for (let at = first; at < end; at++) {
    const other = floats[at + sourceOffset]!;
    // Negated, so that a NaN on either side changes nothing.
    if (!(other > floats[at]!)) continue;
    floats[at] = other;
    raised = 1;
  }
  return raised;
}
/** Copies `bytes` bytes; the ranges may overlap. */
export function copy(to: number, from: number, bytes: number): void {
  u8.copyWithin(to, from, from + bytes);
}
/** Sets `bytes` bytes from `base` to zero. */
export function clear(base: number, bytes: number): void {
  u8.fill(0, base, base + bytes);
}
