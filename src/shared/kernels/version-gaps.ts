/** Twin of assembly/kernels/version-gaps.ts: one version after the other. */
import { u16, u32 } from "./memory.js";

const NUMBER_SHIFT = 21;
const WIDER_SHIFT = 27;

export function writeDigest(digest: number, row: number, count: number): void {
  const [to, from] = [digest >>> 1, row >>> 2];
  for (let i = 0; i < count; i++) u16[to + i] = u32[from + i]!;
  if ((count & 1) !== 0) u16[to + count] = 0;
}

export function writeGaps(gaps: number, row: number, digest: number, count: number): number {
  const [to, own, theirs] = [gaps >>> 2, row >>> 2, digest >>> 1];
  let sum = 0;
  for (let i = 0; i < count; i++) {
    const gap = Math.max(0, u32[own + i]! - u16[theirs + i]!);
    u32[to + i] = gap;
    sum += gap;
  }
  return sum;
}

export function gapsBelow(row: number, count: number, newest: number, widest: number): number {
  const own = row >>> 2;
  let sum = 0;
  let isWider = 0;
  for (let i = 0; i < count; i++) {
    const gap = newest - u32[own + i]!;
    if (gap > 0) sum += gap | (1 << NUMBER_SHIFT);
    if (gap > widest) isWider = 1;
  }
  return sum | (isWider << WIDER_SHIFT);
}

export function widestGap(gaps: number, count: number): number {
  const first = gaps >>> 2;
  let widest = 0;
  for (let i = 1; i < count; i++) if (u32[first + i]! > u32[first + widest]!) widest = i;
  return widest;
}
