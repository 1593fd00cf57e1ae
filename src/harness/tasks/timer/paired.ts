/**
 * Times several implementations ("sides") in one thread, by the same method as hearsay's regression gate. A round
 * consists of passes, and a pass runs two blocks of each side, as in ABBA. It imports no Node module and takes its
 * clock as an argument, so it also runs in browsers.
 */
import { median } from "../../../shared/statistics/quantile.js";
import { callsOfBlock, USUAL_LENGTH } from "../../verdicts/block-size.js";
import { shuffled, uniform } from "../../verdicts/random.js";
import {
  HOLD_CALLS,
  HOLD_MS,
  SPEED_UP_MAX,
  USUAL_WARM_UP,
  warmUp,
} from "../../../shared/statistics/steady.js";

/** Makes this many calls, and returns the nanoseconds per call. */
export type TimeBlock = (calls: number) => number | Promise<number>;

export interface PairedPlan {
  readonly rounds: number;
  /** Mirrored passes per round. Each side runs two blocks in a pass. */
  readonly passes: number;
  /** The minimum length of a block; by default the gate's. A coarse clock needs longer blocks. */
  readonly blockMs?: number;
  readonly seed: number;
  /** The clock, in milliseconds. In Node, pass one that leaves out waits for a CPU. */
  readonly now: () => number;
  /** CPU time of all threads, where it is known. It shows whether the compiler is still at work. */
  readonly processCpuMs?: () => number;
  /** The indexes of sides whose JavaScript has not run yet. Their warm-up must stay steady for longer. */
  readonly coldSides?: readonly number[];
  /** Called after each warm-up and round, for example to let the event loop run. */
  readonly pause?: (after: "warm-up" | "round") => unknown;
}

export interface PairedTimes {
  /** For each round, the median nanoseconds per call of the side's blocks. */
  readonly ns: readonly number[];
  /** False if the side was still getting faster, in which case its times prove nothing. */
  readonly isSettled: boolean;
}

/** At most this many times the planned rounds are run. */
const ROUNDS_FACTOR_MAX = 3;
/** With long calls, a round starts no further pass after this time. */
const ROUND_MS_MAX = 250;
/** The compiler counts as idle when other threads add less than this share to the CPU time. */
const COMPILING_SHARE = 0.15;
/** The longest wait for the compiler to become idle. Garbage collector threads look the same, and may never stop. */
const COMPILING_MS_MAX = 1500;

/** The items in random order and then in reverse, so that linear drift cancels for every pair: ABBA or BAAB. */
export function mirrored<T>(items: readonly T[], random: () => number): T[] {
  const order = shuffled(items, random);
  return [...order, ...order.toReversed()];
}

/** Times calls in a plain loop. `run` should take a microsecond or more, and have an effect. */
export function loopTimer(run: () => unknown, now: () => number): TimeBlock {
  return (calls) => {
    const start = now();
    for (let call = 0; call < calls; call++) run();
    return Math.max(1, (now() - start) * 1e6) / calls;
  };
}

/**
 * Warms up each side, then times all of them in rounds. A slow compiler thread can leave a side on a plateau that
 * looks steady. So while a side is still getting faster, a new round replaces the oldest one.
 * @param blocks one function for each side
 * @returns the last rounds of each side
 */
export async function timePaired(
  blocks: readonly TimeBlock[],
  plan: PairedPlan,
): Promise<PairedTimes[]> {
  const sides = blocks.map((block) => ({ block, calls: 1, roundNs: [] as number[] }));
  const sidesToWarmUp = plan.rounds === 0 ? [] : sides;
  for (const [index, side] of sidesToWarmUp.entries()) {
    const isCold = plan.coldSides?.includes(index) ?? false;
    side.calls = await warmUpSide(side.block, isCold, plan);
    await plan.pause?.("warm-up");
  }
  const random = uniform(plan.seed);
  for (let round = 0; round < ROUNDS_FACTOR_MAX * plan.rounds; round++) {
    const isDone = round >= plan.rounds && !sides.some(({ roundNs }) => isSpeedingUp(roundNs));
    if (isDone) break;
    const timesBySide = new Map(sides.map((side) => [side, [] as number[]]));
    const endMs = plan.now() + ROUND_MS_MAX;
    for (let pass = 0; pass < plan.passes && plan.now() < endMs; pass++) {
      for (const side of mirrored(sides, random)) {
        timesBySide.get(side)!.push(await side.block(side.calls));
      }
    }
    for (const [side, times] of timesBySide) {
      side.roundNs = [...side.roundNs, median(times)].slice(-plan.rounds);
    }
    await plan.pause?.("round");
  }
  return sides.map(({ roundNs }) => ({ ns: roundNs, isSettled: !isSpeedingUp(roundNs) }));
}

/** Whether the oldest round was so much slower than the newest that V8 has probably optimised the code in between. */
function isSpeedingUp(roundNs: readonly number[]): boolean {
  return roundNs.length > 1 && roundNs[0]! > SPEED_UP_MAX * roundNs.at(-1)!;
}

/**
 * Warms up until the speed is steady and the compiler is idle. A steady speed alone is not enough, because large code
 * speeds up in increments too small to detect.
 * @returns the calls per block at the final speed
 */
async function warmUpSide(block: TimeBlock, isCold: boolean, plan: PairedPlan): Promise<number> {
  const { blockMs, now, processCpuMs = now } = plan;
  const blockNs = blockMs === undefined ? USUAL_LENGTH.blockNs : blockMs * 1e6;
  const timed = (calls: number): Promise<number> => Promise.resolve(block(calls));
  // No untimed work, such as a `beforeEach` hook, runs around the calls.
  const hasHooks = false;
  // Doubles the calls until a block lasts `blockNs`. It keeps calling for `totalNsMin`, so that V8 can optimise.
  const calibrate = (totalNsMin: number): Promise<number> =>
    callsOfBlock(timed, hasHooks, { blockNs, settledNs: totalNsMin }, now);
  let calls = await calibrate(USUAL_LENGTH.settledNs);
  const warmUpStartMs = now();
  if (isCold) {
    // V8 optimises new code late. So its speed must first hold steady for HOLD_MS, or for HOLD_CALLS calls.
    const coldWarmUp = { ...USUAL_WARM_UP, holdMs: HOLD_MS, holdBlocks: HOLD_CALLS / calls };
    await warmUp(() => timed(calls), coldWarmUp, now);
  }
  for (;;) {
    const start = now();
    const cpuStart = processCpuMs();
    const { ns: warmUpNs } = await warmUp(() => timed(calls), USUAL_WARM_UP, now);
    const latestCallNs = median(warmUpNs.slice(-3));
    const end = now();
    const isCompiling = processCpuMs() - cpuStart > (1 + COMPILING_SHARE) * (end - start);
    const isLongEnoughForClock = latestCallNs * calls >= blockNs / 2;
    // Resize the block for the new speed. If it has become too short to trust the clock, calibrate it again.
    calls = isLongEnoughForClock ? Math.ceil(blockNs / latestCallNs) : await calibrate(0);
    if (!isCompiling || end - warmUpStartMs >= COMPILING_MS_MAX) return calls;
  }
}
