/**
 * The vector clock of one key, packed into one word. It counts the writes through each of up to four coordinators, the
 * nodes that accept writes of the key:
 *
 *     bits    31..28             27..21      20..14      13..7       6..0
 *             live bits 3..0     counter 3   counter 2   counter 1   counter 0
 *
 * A live bit is set while that coordinator's latest write is a live version, one that no other write has replaced.
 * A coordinator's later write replaces its earlier one, as in Dynamo's list of (node, counter) pairs.
 */

const COORDINATORS_MAX: u32 = 4;
/** The largest value of a counter, and so also the mask of its 7 bits. */
export const CLOCK_MAX: u32 = 127;
const LIVE_SHIFT: u32 = 28;

/** The number of known writes through coordinator `i`. Its counter starts at bit 7 * i, written as (i << 3) - i. */
export function countOf(clock: u32, i: u32): u32 {
  return (clock >>> ((i << 3) - i)) & CLOCK_MAX;
}
function liveBit(clock: u32, i: u32): u32 {
  return (clock >>> (LIVE_SHIFT + i)) & 1;
}
function packEntry(i: u32, count: u32, live: u32): u32 {
  return (count << ((i << 3) - i)) | (live << (LIVE_SHIFT + i));
}

/** The number of live versions of the key, 0 when it was never written. */
export function liveVersions(clock: u32): u32 {
  const live = clock >>> LIVE_SHIFT;
  return (live & 1) + ((live >>> 1) & 1) + ((live >>> 2) & 1) + (live >>> 3);
}

/** Merges the clocks of two replicas. A version stays live unless the other side knows that it was replaced. */
export function mergeClocks(a: u32, b: u32): u32 {
  if (a == b) return a;
  let merged: u32 = 0;
  for (let i: u32 = 0; i < COORDINATORS_MAX; i++) {
    const countA = countOf(a, i);
    const countB = countOf(b, i);
    // If both sides know the same write, it must be live on both. Otherwise the side with the later write decides.
    const live: u32 = countA == countB ? liveBit(a, i) & liveBit(b, i) : liveBit(countA > countB ? a : b, i);
    merged = merged | packEntry(i, countA > countB ? countA : countB, live);
  }
  // `>>> 0` keeps the word unsigned when its top bit is set.
  return merged >>> 0;
}

/**
 * The clock after a write through coordinator `i`, whose replica holds `stored`. The write supersedes the versions that
 * the client read (`context`). Concurrent versions remain as siblings.
 * @param count the number of the coordinator's writes, this one included
 */
export function writeClock(stored: u32, context: u32, i: u32, count: u32): u32 {
  let written = packEntry(i, count, 1);
  for (let other: u32 = 0; other < COORDINATORS_MAX; other++) {
    if (other == i) continue;
    const storedCount = countOf(stored, other);
    const readCount = countOf(context, other);
    // Another coordinator's version survives only if the client has not read it.
    const live: u32 = storedCount > readCount ? liveBit(stored, other) : 0;
    written = written | packEntry(other, storedCount > readCount ? storedCount : readCount, live);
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
/** Builds a word in which counter `i` is `count` and all else is 0. Combine such words with `|`. */
export function countAt(i: u32, count: u32): u32 {
  return packEntry(i, count, 0);
}
