/** Detects a leak in a WASM module: linear memory that keeps growing with the number of calls. */

/** The test wants at least this many calls. */
const CALLS_MIN = 64;
/** With CALLS_MIN calls made, the test ends at this time or growth. */
const ENOUGH = { ms: 200, bytes: 2 ** 27 };
/** With fewer calls, or while the memory has only begun to grow, it ends only at these limits. */
const LIMIT = { ms: 3000, bytes: 2 ** 30 };

/**
 * The number of final doublings of the calls that are examined for growth. An allocator may double the memory whenever
 * it runs out, so a leak shows only about once per doubling.
 */
const RECENT_DOUBLINGS = 3;
/** A leak makes the memory grow in at least this many of the recent doublings. */
const GROWING_DOUBLINGS_MIN = 2;
/** With a leak, the recent doublings account for at least this share of all growth. */
const RECENT_SHARE_MIN = 0.5;

/**
 * Reads the size of the memory after 1, 2, 4, 8, ... calls in total.
 * @param makeCalls makes the given number of calls
 * @returns the bytes leaked per call (overestimated by up to 2x), 0 if growth stops, or null if there were too few
 * calls to tell
 */
export async function growthOf(
  makeCalls: (calls: number) => unknown,
  memoryBytes: () => number,
  now: () => number,
): Promise<number | null> {
  const start = now();
  const sizes = [memoryBytes()];
  let totalCalls = 0;
  do {
    const moreCalls = Math.max(1, totalCalls);
    await makeCalls(moreCalls);
    totalCalls += moreCalls;
    sizes.push(memoryBytes());
  } while (!isOver(totalCalls, now() - start, sizes));
  const totalGrowth = growthOver(sizes);
  // Few calls prove nothing, unless the memory has grown a lot.
  if (totalCalls < CALLS_MIN && totalGrowth <= ENOUGH.bytes) return null;
  return isLeak(sizes) ? totalGrowth / totalCalls : 0;
}

function isOver(calls: number, ms: number, sizes: readonly number[]): boolean {
  const grownBytes = growthOver(sizes);
  // A leak that has just filled the initial memory shows in the next doubling.
  const isOpen = growthOver(sizes.slice(-2)) > 0 && !isLeak(sizes);
  if (calls >= CALLS_MIN && !isOpen) return ms >= ENOUGH.ms || grownBytes > ENOUGH.bytes;
  return ms > LIMIT.ms || grownBytes > LIMIT.bytes;
}

/** @param sizes the size of the memory at the start, and after each doubling of the calls */
function isLeak(sizes: readonly number[]): boolean {
  // This includes the size before the first of the recent doublings.
  const recent = sizes.slice(-(RECENT_DOUBLINGS + 1));
  const growingDoublings = recent.filter((bytes, at) => at > 0 && bytes > recent[at - 1]!).length;
  return (
    growingDoublings >= GROWING_DOUBLINGS_MIN &&
    growthOver(recent) >= RECENT_SHARE_MIN * growthOver(sizes)
  );
}

function growthOver(sizes: readonly number[]): number {
  return sizes.at(-1)! - sizes[0]!;
}
