/** Copies and clears short ranges with a loop. A call to `copy` or `clear` costs as much as looping over 16 words. */
import { clear, copy, getU32, setU32 } from "../../memory";

const SHORT_BYTES: u32 = 64;

/** The two ranges must be identical or disjoint. */
export function copyShort(to: u32, from: u32, bytes: u32): void {
  if (bytes > SHORT_BYTES || ((to | from | bytes) & 3) != 0) copy(to, from, bytes);
  else for (let word: u32 = 0; word < bytes >>> 2; word++) setU32(to, word, getU32(from, word));
}
export function clearShort(base: u32, bytes: u32): void {
  if (bytes > SHORT_BYTES || ((base | bytes) & 3) != 0) clear(base, bytes);
  else for (let word: u32 = 0; word < bytes >>> 2; word++) setU32(base, word, 0);
}
