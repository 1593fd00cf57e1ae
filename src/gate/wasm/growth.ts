/** Finds linear memory that grows with the number of calls. */

/** Fewer calls prove nothing, unless memory has grown by more than `ENOUGH.bytes`. */
const CALLS_MIN = 64;
/** After CALLS_MIN calls, the calls stop doubling at this time or growth. */
const ENOUGH = { ms: 200, bytes: 2 ** 27 };
/** Before CALLS_MIN calls, they stop only at these limits. */
const LIMIT = { ms: 3000, bytes: 2 ** 30 };
/**
 * An allocator may double the memory, so a leak shows about once each time the calls double. A leak is reported if
 * memory grew in `growing` of the last `doublings`, and these account for `share` of all growth.
 */
const LEAK = { doublings: 3, growing: 2, share: 0.5 };

/**
 * Doubles the total number of calls again and again, and reads the size of the memory after each doubling.
 * @param call makes the given number of calls
 * @returns the bytes leaked per call (overestimated by up to 2x), 0 if growth stops, or null if there were too few calls
 * to tell
 */
export async function growthOf(
  call: (calls: number) => unknown,
  memoryBytes: () => number,
  now = (): number => performance.now(),
): Promise<number | null> {
  const start = now();
  const sizes = [memoryBytes()];
  let calls = 0;
  for (let isOver = false; !isOver;) {
    await call(Math.max(1, calls));
    calls += Math.max(1, calls);
    sizes.push(memoryBytes());
    const ms = now() - start;
    const grown = sizes.at(-1)! - sizes[0]!;
    const isEnough = ms >= ENOUGH.ms || grown > ENOUGH.bytes;
    const isAtLimit = ms > LIMIT.ms || grown > LIMIT.bytes;
    isOver = calls >= CALLS_MIN ? isEnough : isAtLimit;
  }
  const recentSizes = sizes.slice(-LEAK.doublings - 1);
  const growing = recentSizes.filter((bytes, at) => at > 0 && bytes > recentSizes[at - 1]!).length;
  const totalGrowth = sizes.at(-1)! - sizes[0]!;
  const recentGrowth = recentSizes.at(-1)! - recentSizes[0]!;
  if (calls < CALLS_MIN && totalGrowth <= ENOUGH.bytes) return null;
  const isLeak = growing >= LEAK.growing && recentGrowth >= LEAK.share * totalGrowth;
  return isLeak ? totalGrowth / calls : 0;
}
