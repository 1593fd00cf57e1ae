/** 32-bit helpers shared by several TypeScript kernels. */
import { mulHigh } from "./memory.js";

/**
 * Avalanche mix of a word (Appleby, MurmurHash3, fmix32).
 * @returns u32
 */
export function mixed(word: number): number {
  let h = word | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/**
 * floor(word * bound / 2^32).
 * @param word any 32 bits
 * @param bound u32
 */
export function scaled(word: number, bound: number): number {
  return mulHigh(word >>> 0, bound);
}
