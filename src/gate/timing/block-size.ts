/**
 * Calibrates the number of calls per block (a timed batch of calls), once per benchmark. Base and head use the same
 * number unless their speeds differ widely.
 */
import type { TimingRow } from "../../records/timing/record.js";

export type SideCalls = Readonly<Record<"base" | "head", number>>;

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
 * Gives both sides the larger number of calls, unless their speeds differ by SPEED_GAP or more.
 * @param calibrated the calls per block that calibration found for each side
 * @param typical the calls per block at typical speed, used only to judge how much the sides differ
 */
export function callsOfSides(calibrated: SideCalls, typical = calibrated): SideCalls {
  const { base: typicalBase, head: typicalHead } = typical;
  const most = Math.max(calibrated.base, calibrated.head);
  const differsWidely =
    Math.max(typicalBase, typicalHead) >= SPEED_GAP * Math.min(typicalBase, typicalHead);
  return differsWidely ? calibrated : { base: most, head: most };
}

/** The calls in a block of the default 2 ms, rounded up to a power of two, given the nanoseconds per call. */
export function callsOfTime(ns: number): number {
  return 2 ** Math.max(0, Math.ceil(Math.log2(BLOCK_NS_MIN / ns)));
}

/**
 * The calls per block for later rounds. Sides of similar speed get equal blocks: the first calls of a block are slower,
 * which would bias the side with fewer calls.
 * @param logRatio ln(head / base) of the first round
 */
export function callsAfterRound(calls: SideCalls, logRatio: number): SideCalls {
  const most = Math.max(calls.base, calls.head);
  const isGapConfirmed = Math.abs(logRatio) >= Math.log(SPEED_GAP_CONFIRMED);
  return isGapConfirmed ? calls : { base: most, head: most };
}

export function callsOfRow({
  blockCalls: base,
  blockCallsHead: head = base,
}: Pick<TimingRow, "blockCalls" | "blockCallsHead">): SideCalls {
  return { base, head };
}

/** The numbers of calls in the form that a row stores. */
export function storedCalls({
  base,
  head,
}: SideCalls): Pick<TimingRow, "blockCalls" | "blockCallsHead"> {
  return head === base ? { blockCalls: base } : { blockCalls: base, blockCallsHead: head };
}

/** A block lasts at least 2 ms, and 1000 times the clock's resolution (about 1 us at worst). */
const BLOCK_NS_MIN = 2e6;
const CALLS_MAX = 2 ** 24;
/**
 * The size is final only after the function has run for this time. Until V8 has compiled a small function, its calls
 * take up to a hundred times as long, and blocks of this size would later last only microseconds.
 */
const SETTLED_NS = 5e7;
/** Per-call hooks may take far longer than the call, so calibration also stops once two blocks take this long with hooks. */
const HOOKED_MS_MAX = 40;

/** Minimum times in nanoseconds: of a block, and of all calls before the block's size is final. */
export interface BlockLength {
  readonly blockNs: number;
  readonly settledNs: number;
}

export const USUAL_LENGTH: BlockLength = { blockNs: BLOCK_NS_MIN, settledNs: SETTLED_NS };

/**
 * Doubles the calls per block until a block is long enough, even after V8 has optimised the code.
 * @param block makes the given number of calls and returns the nanoseconds per call
 */
export async function callsOfBlock(
  block: (calls: number) => Promise<number>,
  hasHooks: boolean,
  { blockNs, settledNs }: BlockLength = USUAL_LENGTH,
  now = (): number => performance.now(),
): Promise<number> {
  let spentNs = 0;
  for (let calls = 1; ;) {
    const start = now();
    const ns = Math.min(await block(calls), await block(calls)) * calls;
    spentNs += 2 * ns;
    const areHooksTooSlow = hasHooks && now() - start > HOOKED_MS_MAX;
    if (areHooksTooSlow || calls >= CALLS_MAX) return calls;
    if (ns < blockNs) calls *= 2;
    else if (spentNs >= settledNs) return calls;
  }
}
