/** Finds linear memory that grows with the number of calls. */

/** The calls double until both minimums are reached, or one of the maximums. */
const EXTENT = { callsMin: 64, msMin: 200, msMax: 3000, bytesMax: 2 ** 27 };
/**
 * An allocator may double the memory, so a leak shows about once each time the calls double. A leak is reported if
 * memory grew in `growing` of the last `doublings`, and these account for `share` of all growth.
 */
const SIGN = { doublings: 3, growing: 2, share: 0.5 };

/**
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
    const isEnough = ms >= EXTENT.msMin || grown > EXTENT.bytesMax;
    isOver = calls >= EXTENT.callsMin ? isEnough : ms > EXTENT.msMax || grown > 8 * EXTENT.bytesMax;
  }
  const last = sizes.slice(-SIGN.doublings - 1);
  const growing = last.filter((bytes, at) => at > 0 && bytes > last[at - 1]!).length;
  const [grown, lately] = [sizes, last].map((some) => some.at(-1)! - some[0]!) as [number, number];
  if (calls < EXTENT.callsMin && grown <= EXTENT.bytesMax) return null;
  return growing >= SIGN.growing && lately >= SIGN.share * grown ? grown / calls : 0;
}
