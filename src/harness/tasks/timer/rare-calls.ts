/**
 * Finds rare long calls, such as a flush or a rehash. A benchmark's time is the median over blocks, so it leaves out a
 * call that most blocks lack. Blocks are therefore enlarged until each has about the same number of long calls.
 *
 * The search times "parts", which are small fractions of a block. Consecutive long parts count as one long call.
 */
import type { RareCalls } from "../../../records/timing/task-facts.js";
import { median } from "../../../shared/statistics/quantile.js";
import { mean, sum } from "../../../shared/statistics/sum.js";

/** The search runs in stages of STAGE_MS. It continues, up to SEARCH_MS_MAX, only while long calls matter. */
const STAGE_MS = 300;
const SEARCH_MS_MAX = 1500;
/** Parts per block. Short parts locate a long call more exactly. */
const PARTS = 16;
/** A part counts as long at this multiple of the median. Other programs seldom slow a part so much. */
const LONG_FACTOR = 3;
/** Long calls matter when they take at least this share of all time. */
const SHARE_MIN = 0.15;
/** The search ends once it has seen this many long calls. */
const LONG_CALLS_WANTED = 12;
/** The target and maximum duration of an enlarged block. */
const BLOCK_NS_WANTED = 1e7;
const BLOCK_NS_MAX = 3e8;
/** A block with this many long calls is representative even if the gaps between them are uneven. */
const LONG_CALLS_ENOUGH = 8;
/** Gaps are even if 70 % of them lie within 20 % of the median gap. */
const EVEN_GAPS = { share: 0.7, tolerance: 0.2 };

interface LongCall {
  /** The index of its first part. */
  readonly firstPart: number;
  /** Nanoseconds per call above the median, summed over its parts. */
  excess: number;
}

/** What the parts timed so far show. */
interface Summary {
  /** The index of the first part of each long call. */
  readonly firstParts: readonly number[];
  /** The share of all time that long calls add. NaN if no time was measured. */
  readonly share: number;
  /** The median and the mean of the parts' nanoseconds per call. */
  readonly medianNs: number;
  readonly meanNs: number;
}

/**
 * Searches for long calls, and enlarges the block if it would miss them.
 * @param timeCalls runs this number of calls and returns the nanoseconds of one call
 * @param calls the current calls per block
 * @param isRecheck whether another process has found long calls. Half the share then confirms them, in twice the time.
 * @returns the new calls per block. `rare` is set if the current size would miss long calls: one occurs every
 * `everyCalls` calls, and `isIncluded` tells whether the block could be enlarged to include them.
 */
export async function withRareCalls(
  timeCalls: (calls: number) => Promise<number>,
  calls: number,
  now: () => number,
  isRecheck = false,
): Promise<{ readonly calls: number; readonly rare?: RareCalls }> {
  const partCalls = Math.ceil(calls / PARTS);
  const start = now();
  const partsNs: number[] = [];
  let summary = summarize(partsNs);
  for (let stageEndMs = STAGE_MS; stageEndMs <= SEARCH_MS_MAX; stageEndMs += STAGE_MS) {
    while (now() - start < stageEndMs) partsNs.push(await timeCalls(partCalls));
    summary = summarize(partsNs);
    const longCallsMatter = summary.share >= (isRecheck ? SHARE_MIN / 2 : SHARE_MIN);
    if (!longCallsMatter && isRecheck && stageEndMs === STAGE_MS) continue;
    if (!longCallsMatter) return { calls };
    if (summary.firstParts.length >= LONG_CALLS_WANTED) break;
  }

  const { firstParts, meanNs, medianNs } = summary;
  // A gap is the number of calls from one long call to the next. One gap alone does not show how often they occur.
  const gaps = firstParts.slice(1).map((part, index) => (part - firstParts[index]!) * partCalls);
  if (gaps.length < 2) {
    return { calls, rare: { everyCalls: null, meanNs, medianNs, isIncluded: false } };
  }
  const evenGap = evenGapOf(gaps, partCalls);
  const everyCalls = evenGap ?? mean(gaps);
  const hasEnoughPerBlockAlready = everyCalls * LONG_CALLS_ENOUGH <= calls;
  if (hasEnoughPerBlockAlready) return { calls };

  // Untimed hooks and clock readings make a call last longer than its measured time.
  const elapsedNsPerCall = ((now() - start) * 1e6) / (partsNs.length * partCalls);
  const callNs = Math.max(meanNs, elapsedNsPerCall);
  const longCallsMin = evenGap === null ? LONG_CALLS_ENOUGH : 1;
  const enlarged = enlargedCalls(everyCalls, callNs, longCallsMin);
  const rare = { everyCalls, meanNs, medianNs, isIncluded: enlarged !== null };
  return { calls: enlarged ?? calls, rare };
}

/**
 * Sizes a block to span a whole number of gaps, each of `gap` calls, and to last about BLOCK_NS_WANTED.
 * @returns the calls per block, or null if the block would last too long
 */
function enlargedCalls(gap: number, callNs: number, longCallsMin: number): number | null {
  const longCalls = Math.max(longCallsMin, Math.round(BLOCK_NS_WANTED / (gap * callNs)));
  const calls = longCalls * gap;
  return calls * callNs <= BLOCK_NS_MAX ? Math.round(calls) : null;
}

/** The usual gap between long calls, or null if the gaps are uneven. It ignores outliers from other programs. */
function evenGapOf(gaps: readonly number[], partCalls: number): number | null {
  const middle = median(gaps);
  // A gap is only known to within one part.
  const tolerance = Math.max(partCalls, EVEN_GAPS.tolerance * middle);
  const near = gaps.filter((gap) => Math.abs(gap - middle) <= tolerance);
  return near.length < EVEN_GAPS.share * gaps.length ? null : mean(near);
}

/** @param partsNs the nanoseconds per call of each part */
function summarize(partsNs: readonly number[]): Summary {
  const medianNs = partsNs.length === 0 ? NaN : median(partsNs);
  const total = sum(partsNs);
  const longCalls: LongCall[] = [];
  const isLong = (part: number): boolean => (partsNs[part] ?? 0) > LONG_FACTOR * medianNs;
  for (const [part, value] of partsNs.entries()) {
    if (!isLong(part)) continue;
    if (!isLong(part - 1)) longCalls.push({ firstPart: part, excess: 0 });
    longCalls.at(-1)!.excess += value - medianNs;
  }
  const excess = sum(longCalls, (longCall) => longCall.excess);
  // Long calls that are much smaller than the typical one are noise.
  const excessMin = typicalExcess(longCalls, excess) / 3;
  const firstParts = longCalls.filter((one) => one.excess >= excessMin).map((one) => one.firstPart);
  return { firstParts, medianNs, meanNs: total / partsNs.length, share: excess / total };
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
