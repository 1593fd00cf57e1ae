/**
 * Finds rare long calls, such as a flush or a rehash. The median of short blocks would leave them out, so blocks are
 * made long enough that each has the same number of them. The search times "parts", which are small fractions of a
 * block. A run of consecutive long parts counts as one long call.
 */
import type { RareCalls } from "../../records/timing/task-facts.js";
import { median } from "../../shared/statistics/quantile.js";
import { mean, sum } from "../../shared/statistics/sum.js";

/** The search runs in stages of FIRST_MS. It continues, up to LONGEST_MS, only while long calls matter. */
const FIRST_MS = 300;
const LONGEST_MS = 1500;
/** Parts per block. Short parts locate a long call more exactly. */
const PARTS = 16;
/**
 * A part counts as long at this multiple of the median. Other programs seldom slow a part so much.
 */
const LONG_FACTOR = 3;
/** Long calls matter when they take at least this share of all time. */
const SHARE_MIN = 0.15;
/** The search ends once it has seen this many long calls. */
const LONG_CALLS_WANTED = 12;
/**
 * The target and maximum duration of an enlarged block.
 */
const BLOCK_NS_WANTED = 1e7;
const BLOCK_NS_MAX = 3e8;
/** The long calls that a block must contain if their intervals are irregular. */
const UNEVEN_LONG_CALLS = 8;
/** Gaps are even if `share` of them lie within `tolerance` of the median gap, as a ratio. */
const EVEN_GAPS = { share: 0.7, tolerance: 0.2 };

interface LongCall {
  /** The index of its first part. */
  readonly at: number;
  /** Nanoseconds per call above the median, summed over its parts. */
  excess: number;
}

/**
 * @param block runs this number of calls and returns the nanoseconds of one call
 * @param calls the current calls per block
 * @returns the new calls per block. `rare` describes the long calls, if the current block size would miss them.
 */
export async function withRareCalls(
  block: (calls: number) => Promise<number>,
  calls: number,
  now: () => number,
): Promise<{ readonly calls: number; readonly rare?: RareCalls }> {
  const partCalls = Math.ceil(calls / PARTS);
  const start = now();
  const ns: number[] = [];
  let found = summarize(ns);
  for (let ms = FIRST_MS; ms <= LONGEST_MS; ms += FIRST_MS) {
    while (now() - start < ms) ns.push(await block(partCalls));
    found = summarize(ns);
    // The share is NaN if no time was measured.
    if (!(found.share >= SHARE_MIN)) return { calls };
    if (found.places.length >= LONG_CALLS_WANTED) break;
  }
  const { places, meanNs, medianNs } = found;
  // The distances between long calls, in calls. With fewer than two distances, the period is unknown.
  const gaps = places.slice(1).map((at, index) => (at - places[index]!) * partCalls);
  if (gaps.length < 2) {
    return { calls, rare: { everyCalls: null, meanNs, medianNs, isIncluded: false } };
  }
  const period = evenGap(gaps, partCalls);
  const everyCalls = period ?? mean(gaps);
  const longCallsMin = period === null ? UNEVEN_LONG_CALLS : 1;
  const hasManyPerBlockAlready = everyCalls * UNEVEN_LONG_CALLS <= calls;
  if (hasManyPerBlockAlready) return { calls };
  const elapsedNsPerCall = ((now() - start) * 1e6) / (ns.length * partCalls);
  // A task's own hooks and clocks make a call last longer than its measured time.
  const callNs = Math.max(meanNs, elapsedNsPerCall);
  const longCallsPerBlock = Math.max(
    longCallsMin,
    Math.round(BLOCK_NS_WANTED / (everyCalls * callNs)),
  );
  const isIncluded = longCallsPerBlock * everyCalls * callNs <= BLOCK_NS_MAX;
  const rare = { everyCalls, meanNs, medianNs, isIncluded };
  return { calls: isIncluded ? Math.round(longCallsPerBlock * everyCalls) : calls, rare };
}

/** The usual gap between long calls, or null if the gaps are uneven. It ignores outliers from other programs. */
function evenGap(gaps: readonly number[], partCalls: number): number | null {
  const middle = median(gaps);
  const near = gaps.filter(
    (gap) => Math.abs(gap - middle) <= Math.max(partCalls, EVEN_GAPS.tolerance * middle),
  );
  return near.length < EVEN_GAPS.share * gaps.length ? null : mean(near);
}

/**
 * @param ns the nanoseconds per call of each part
 * @returns the part index of each long call (`places`), the `share` of all time that long calls add, and the median and
 * mean of `ns`
 */
function summarize(ns: readonly number[]) {
  const medianNs = ns.length === 0 ? NaN : median(ns);
  const total = sum(ns);
  const longCalls: LongCall[] = [];
  const isLong = (at: number): boolean => (ns[at] ?? 0) > LONG_FACTOR * medianNs;
  for (const [at, value] of ns.entries()) {
    if (!isLong(at)) continue;
    if (!isLong(at - 1)) longCalls.push({ at, excess: 0 });
    longCalls.at(-1)!.excess += value - medianNs;
  }
  const excess = sum(longCalls, (longCall) => longCall.excess);
  // Long calls that are much smaller than the typical one are noise.
  const excessMin = typicalExcess(longCalls, excess) / 3;
  const places = longCalls.filter((one) => one.excess >= excessMin).map(({ at }) => at);
  return { places, medianNs, meanNs: total / ns.length, share: excess / total };
}

/** The median excess, with each long call weighted by its excess. */
function typicalExcess(longCalls: readonly LongCall[], totalExcess: number): number {
  let remaining = totalExcess / 2;
  for (const { excess } of longCalls.toSorted((a, b) => b.excess - a.excess)) {
    remaining -= excess;
    if (remaining <= 0) return excess;
  }
  return 0;
}
