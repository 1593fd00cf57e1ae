/**
 * Compares version vectors (rows of u16). A "digest" is a copy of a row, and a "gap" is how far one version is ahead of
 * another, or 0 if it is not ahead. Arrays are passed as byte addresses, and have `count` entries.
 * TypeScript version of assembly/kernels/version-gaps.ts.
 */
import { u16, u32 } from "./memory.js";

/** Copies a row to `digest`. If `count` is odd, a zero pads it to a whole word. */
export function writeDigest(digest: number, row: number, count: number): void {
  const to = digest >>> 1;
  const from = row >>> 1;
  for (let i = 0; i < count; i++) u16[to + i] = u16[from + i]!;
  if ((count & 1) !== 0) u16[to + count] = 0;
}

/** Writes u32[count] to `gaps`: how far the row is ahead of the digest. Returns their sum. */
export function writeGaps(gaps: number, row: number, digest: number, count: number): number {
  const to = gaps >>> 2;
  const own = row >>> 1;
  const theirs = digest >>> 1;
  let sum = 0;
  for (let i = 0; i < count; i++) {
    const gap = Math.max(0, u16[own + i]! - u16[theirs + i]!);
    u32[to + i] = gap;
    sum += gap;
  }
  return sum;
}

/** Measures how far a row is behind `newest`. Writes u32[3] to `out`: the gaps' sum, the number above 0, the widest. */
export function gapsBelow(out: number, row: number, count: number, newest: number): void {
  const versions = u16;
  const first = row >>> 1;
  let sum = 0;
  let positiveGaps = 0;
  let widest = 0;
  for (let i = 0; i < count; i++) {
    const gap = newest - versions[first + i]!;
    if (gap <= 0) continue;
    sum += gap;
    positiveGaps++;
    if (gap > widest) widest = gap;
  }
  u32[out >>> 2] = sum;
  u32[(out >>> 2) + 1] = positiveGaps;
  u32[(out >>> 2) + 2] = widest;
}

/** Index of the widest gap. Ties go to the first. */
export function widestGap(gaps: number, count: number): number {
  const first = gaps >>> 2;
  let widestIndex = 0;
  for (let i = 1; i < count; i++) if (u32[first + i]! > u32[first + widestIndex]!) widestIndex = i;
  return widestIndex;
}
