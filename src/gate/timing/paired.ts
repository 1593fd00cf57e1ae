/**
 * Times several implementations ("sides") in one thread, with the block size, warm-up rule and mirrored order of the
 * gate. A block is a timed batch of calls. A round consists of passes, and a pass runs two blocks of each side.
 * It imports no Node module and takes its clock as an argument, so it also runs in browsers.
 */
import { median } from "../../shared/statistics/quantile.js";
import { callsOfBlock, USUAL_LENGTH } from "./block-size.js";
import { shuffled, uniform } from "./random.js";
import {
  HOLD_CALLS,
  HOLD_MS,
  SPEED_UP_MAX,
  USUAL_WARM_UP,
  warmUp,
} from "../../shared/statistics/steady.js";

/** Makes this many calls, and returns the nanoseconds per call. */
export type TimeBlock = (calls: number) => number | Promise<number>;

export interface PairedPlan {
  readonly rounds: number;
  /** Mirrored passes per round. Each side runs two blocks in a pass. */
  readonly passes: number;
  /** The minimum length of a block; by default the gate's. A coarse clock needs longer blocks. */
  readonly blockMs?: number;
  readonly seed: number;
  /** The clock, in milliseconds. In Node it is `runningMs`. */
  readonly now: () => number;
  /** CPU time of all threads, where it is known. It shows whether the compiler is still at work. */
  readonly processCpuMs?: () => number;
  /** The indexes of sides whose JavaScript has not run yet. Their warm-up must stay steady for longer. */
  readonly coldSides?: readonly number[];
  /** Called after each warm-up and round, for example to let the event loop run. */
  readonly pause?: (after: "warm-up" | "round") => unknown;
}

export interface PairedTimes {
  /** Nanoseconds per call in each round: its median block. `pairedRatio` compares two sides. */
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
 * @returns the last rounds of each side
 */
export async function timePaired(
  blocks: readonly TimeBlock[],
  plan: PairedPlan,
): Promise<PairedTimes[]> {
  const sides = blocks.map((block) => ({ block, calls: 1, ns: [] as number[] }));
  for (const [index, side] of sides.entries()) {
    if (plan.rounds === 0) break;
    side.calls = await warmCalls(side.block, plan.coldSides?.includes(index) ? HOLD_MS : 0, plan);
    await plan.pause?.("warm-up");
  }
  const random = uniform(plan.seed);
  for (let round = 0; round < ROUNDS_FACTOR_MAX * plan.rounds; round++) {
    const isDone = round >= plan.rounds && !sides.some(({ ns }) => isSpeedingUp(ns));
    if (isDone) break;
    const times = new Map(sides.map((side) => [side, [] as number[]]));
    const endMs = plan.now() + ROUND_MS_MAX;
    for (let pass = 0; pass < plan.passes && plan.now() < endMs; pass++) {
      for (const side of mirrored(sides, random)) {
        times.get(side)!.push(await side.block(side.calls));
      }
    }
    for (const [side, ns] of times) side.ns = [...side.ns, median(ns)].slice(-plan.rounds);
    await plan.pause?.("round");
  }
  return sides.map(({ ns }) => ({ ns, isSettled: !isSpeedingUp(ns) }));
}

function isSpeedingUp(ns: readonly number[]): boolean {
  return ns.length > 1 && ns[0]! > SPEED_UP_MAX * ns.at(-1)!;
}

/**
 * Warms up until the speed is steady and the compiler is idle, since large code speeds up in increments too small to
 * detect.
 * @returns the calls per block at the final speed
 */
async function warmCalls(block: TimeBlock, holdMs: number, plan: PairedPlan): Promise<number> {
  const { blockMs, now, processCpuMs = now } = plan;
  const blockNs = blockMs === undefined ? USUAL_LENGTH.blockNs : blockMs * 1e6;
  const timed = (calls: number): Promise<number> => Promise.resolve(block(calls));
  const hasHooks = false;
  let calls = await callsOfBlock(timed, hasHooks, { ...USUAL_LENGTH, blockNs }, now);
  const warmUpStartMs = now();
  // A cold side first has to keep a steady speed for `holdMs`.
  if (holdMs > 0)
    await warmUp(
      () => timed(calls),
      { ...USUAL_WARM_UP, holdMs, holdBlocks: HOLD_CALLS / calls },
      now,
    );
  for (;;) {
    const start = now();
    const cpuStart = processCpuMs();
    const { ns: warmUpNs } = await warmUp(() => timed(calls), USUAL_WARM_UP, now);
    const ns = median(warmUpNs.slice(-3));
    const end = now();
    const isCompiling = processCpuMs() - cpuStart > (1 + COMPILING_SHARE) * (end - start);
    const isLongEnoughForClock = ns * calls >= blockNs / 2;
    // Resize the block for the new speed. If it has become too short to trust the clock, search for the size again.
    calls = isLongEnoughForClock
      ? Math.ceil(blockNs / ns)
      : await callsOfBlock(timed, hasHooks, { blockNs, settledNs: 0 }, now);
    if (!isCompiling || end - warmUpStartMs >= COMPILING_MS_MAX) return calls;
  }
}
