/**
 * Vector clocks for up to four coordinators, packed into one word: four 7-bit counters, then four flags. A flag is set
 * while that coordinator's latest write is a live version, one that no other write has replaced. A coordinator's later
 * write replaces its earlier one, as in Dynamo's list of (node, counter) pairs.
 */

const COORDINATORS_MAX: u32 = 4;
/** Writes of a key that one coordinator can count. */
export const CLOCK_MAX: u32 = 127;
const LIVE_SHIFT: u32 = 28;

/** The number of known writes through coordinator `i`. Its counter starts at bit 7 * i, written as (i << 3) - i. */
export function countOf(clock: u32, i: u32): u32 {
  return (clock >>> ((i << 3) - i)) & CLOCK_MAX;
}
function isLive(clock: u32, i: u32): u32 {
  return (clock >>> (LIVE_SHIFT + i)) & 1;
}
function entry(i: u32, count: u32, live: u32): u32 {
  return (count << ((i << 3) - i)) | (live << (LIVE_SHIFT + i));
}

/** Live versions of the key, 0 when it was never written. */
export function liveVersions(clock: u32): u32 {
  const live = clock >>> LIVE_SHIFT;
  return (live & 1) + ((live >>> 1) & 1) + ((live >>> 2) & 1) + (live >>> 3);
}

/** Merges the clocks of two replicas. A version stays live unless the other side knows that it was replaced. */
export function mergeClocks(a: u32, b: u32): u32 {
  if (a == b) return a;
  let merged: u32 = 0;
  for (let i: u32 = 0; i < COORDINATORS_MAX; i++) {
    const left = countOf(a, i);
    const right = countOf(b, i);
    const live: u32 = left == right ? isLive(a, i) & isLive(b, i) : isLive(left > right ? a : b, i);
    merged = merged | entry(i, left > right ? left : right, live);
  }
  // `>>> 0` keeps the word unsigned when its top flag is set.
  return merged >>> 0;
}

/**
 * The clock after a write through coordinator `i`, whose replica holds `stored`. The write supersedes the versions that
 * the client read (`context`). Concurrent versions remain as siblings.
 * @param count the number of the coordinator's writes, this one included
 */
export function writeClock(stored: u32, context: u32, i: u32, count: u32): u32 {
  let written = entry(i, count, 1);
  for (let other: u32 = 0; other < COORDINATORS_MAX; other++) {
    if (other == i) continue;
    const otherCount = countOf(stored, other);
    const readCount = countOf(context, other);
    const live: u32 = otherCount > readCount ? isLive(stored, other) : 0;
    written = written | entry(other, otherCount > readCount ? otherCount : readCount, live);
  }
  return written >>> 0;
}

/** Returns 1 when `clock` includes every write in `counts`, a word with only counters. Else 0. */
export function knowsAll(clock: u32, counts: u32): u32 {
  for (let i: u32 = 0; i < COORDINATORS_MAX; i++) {
    if (countOf(clock, i) < countOf(counts, i)) return 0;
  }
  return 1;
}
/** A word with only one counter set. Combine such words with `|`. */
export function countAt(i: u32, count: u32): u32 {
  return entry(i, count, 0);
}
