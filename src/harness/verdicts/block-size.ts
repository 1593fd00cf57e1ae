/**
 * Chooses how many calls make up a block. Calibration finds a number for each of the two sides of a comparison, base
 * and head. The sides then share the larger number, unless their speeds differ widely: the first calls of a block are
 * slower, which would put a side with fewer calls at a disadvantage.
 */
import type { TimingRow } from "../../records/timing/record.js";

/** The calls per block of each side. */
export type SideCalls = Readonly<Record<"base" | "head", number>>;

/** A block lasts at least 2 ms, which is over 1000 times the clock's resolution (about 1 us at worst). */
const BLOCK_NS_MIN = 2e6;
const CALLS_MAX = 2 ** 24;
/**
 * The size is final only after the function has run for this time. Until V8 has compiled a small function, its calls
 * take up to a hundred times as long, and blocks of this size would later last only microseconds.
 */
const SETTLED_NS = 5e7;
/** Hooks may take far longer than the calls, so calibration also stops once two blocks with hooks take this long. */
const HOOKED_MS_MAX = 40;

export interface BlockLength {
  /** The minimum duration of a block. */
  readonly blockNs: number;
  /** The minimum total time of the calls during calibration, which lets V8 optimise them. */
  readonly settledNs: number;
}

export const USUAL_LENGTH: BlockLength = { blockNs: BLOCK_NS_MIN, settledNs: SETTLED_NS };

/**
 * Calibrates one side: doubles the calls per block until a block is long enough, even after V8 has optimised the code.
 * @param block makes the given number of calls and returns the nanoseconds per call
 * @param hasHooks whether untimed work, such as a `beforeEach` hook, runs around each call
 */
export async function callsOfBlock(
  block: (calls: number) => Promise<number>,
  hasHooks: boolean,
  { blockNs, settledNs }: BlockLength = USUAL_LENGTH,
  now = (): number => performance.now(),
): Promise<number> {
  let spentNs = 0;
  let calls = 1;
  for (;;) {
    const start = now();
    // The faster of two blocks counts, because noise can only add time.
    const fasterBlockNs = Math.min(await block(calls), await block(calls)) * calls;
    spentNs += 2 * fasterBlockNs;
    const areHooksTooSlow = hasHooks && now() - start > HOOKED_MS_MAX;
    if (areHooksTooSlow || calls >= CALLS_MAX) return calls;
    if (fasterBlockNs < blockNs) calls *= 2;
    else if (spentNs >= settledNs) return calls;
  }
}

/** The calls in a block of the default 2 ms, rounded up to a power of two, given the nanoseconds per call. */
export function callsOfTime(ns: number): number {
  return 2 ** Math.max(0, Math.ceil(Math.log2(BLOCK_NS_MIN / ns)));
}

/**
 * If one side is this many times as slow, each side has its own number of calls. Otherwise the slow side would take
 * very long.
 */
const SPEED_GAP = 4;
/**
 * The sides keep their own numbers of calls only if their times in the first round differ by this factor. Calibration
 * may have seen a false gap, because it can end before V8 has compiled one side.
 */
const SPEED_GAP_CONFIRMED = 2;

/**
 * The calls per block for the first round of timing. Both sides get the larger number, unless their speeds differ by
 * SPEED_GAP or more.
 * @param calibrated the calls per block that calibration found for each side
 * @param typical the calls per block by which the speeds are compared. Pass them if a calibrated block was enlarged to
 * include rare long calls, because its size then says nothing about the speed.
 */
export function callsOfSides(calibrated: SideCalls, typical = calibrated): SideCalls {
  const { base, head } = typical;
  const differsWidely = Math.max(base, head) >= SPEED_GAP * Math.min(base, head);
  return differsWidely ? calibrated : largerForBoth(calibrated);
}

/**
 * The calls per block for the rounds after the first.
 * @param logRatio ln(head's time / base's time) in the first round
 */
export function callsAfterRound(calls: SideCalls, logRatio: number): SideCalls {
  const isGapConfirmed = Math.abs(logRatio) >= Math.log(SPEED_GAP_CONFIRMED);
  return isGapConfirmed ? calls : largerForBoth(calls);
}

function largerForBoth({ base, head }: SideCalls): SideCalls {
  const larger = Math.max(base, head);
  return { base: larger, head: larger };
}

/** The calls per block as a benchmark's row of results stores them. `blockCallsHead` is absent if both sides agree. */
type StoredCalls = Pick<TimingRow, "blockCalls" | "blockCallsHead">;

export function callsOfRow({ blockCalls, blockCallsHead = blockCalls }: StoredCalls): SideCalls {
  return { base: blockCalls, head: blockCallsHead };
}

export function storedCalls({ base, head }: SideCalls): StoredCalls {
  return head === base ? { blockCalls: base } : { blockCalls: base, blockCallsHead: head };
}
