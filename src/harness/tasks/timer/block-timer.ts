/** Times blocks of one variant in this process. Time spent waiting for a CPU is subtracted. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import type { WarmUp } from "../../../records/timing/record.js";
import { median } from "../../../shared/statistics/quantile.js";
import { callsOfBlock, type BlockLength } from "../../verdicts/block-size.js";
import { DeferredTime } from "./deferred.js";
import { allocatedBytes, collectGarbage, promoteSurvivors } from "./garbage.js";
import type { Block } from "../processes/messages.js";
import { withRareCalls } from "./rare-calls.js";
import { HOLD_CALLS, warmUp, type WarmUpPlan } from "../../../shared/statistics/steady.js";
import { LONG_CALL_MS, loopBody, NOTHING, type Loop, type OwnParts } from "../suites/task.js";
import { moment, ranShare, runningMs, type Moment } from "../../../shared/running-clock.js";
import type { Inspected } from "../suites/timed.js";

export interface TimedVariant {
  readonly run: () => unknown;
  /** Makes the loop that calls a user's task. A loop makes a given number of calls, and returns a checksum. */
  loop?(): Loop;
  /** Present if hooks run around each call. They may check or undo its work, so they must not run around `empty`. */
  loopWithoutHooks?(): Loop;
  /**
   * The running total of milliseconds in the calls themselves. Present if the variant times itself, for example to
   * leave out hooks around each call. A block's time is then the growth of this total.
   */
  ownMs?(): number;
  /** Present if the calls report their own time. As in `TaskVariant`, the total time of all their operations. */
  costMs?(): number;
  /** Present if the clock is read around each call. */
  ownParts?(): OwnParts;
  /** A function without work, whose result the loop treats like that of `run`. */
  readonly empty?: () => unknown;
}

/** Everything that a timer reads from its process. */
export interface Clock {
  /** The time in milliseconds. */
  readonly now: () => number;
  /** The time (`ms`), together with how long this thread has waited for a CPU so far (`waitedNs`). */
  readonly moment: typeof moment;
  /** The bytes allocated so far, as V8 counts them. */
  readonly allocatedBytes: typeof allocatedBytes;
  /** The bytes in use now, including buffers outside the heap. */
  readonly heapBytes: () => number;
  readonly collectGarbage: typeof collectGarbage;
  readonly promoteSurvivors: typeof promoteSurvivors;
}

export const PROCESS_CLOCK: Clock = {
  now: () => performance.now(),
  moment,
  allocatedBytes,
  heapBytes() {
    const { used_heap_size, external_memory } = getHeapStatistics();
    return used_heap_size + external_memory;
  },
  collectGarbage,
  promoteSurvivors,
};

/** Results are written here, so that V8 cannot remove a block. */
const sink = new Int32Array(new SharedArrayBuffer(4));
/** If the calls themselves take less than this share of a block, waits for a CPU are not subtracted from them. */
const OWN_SHARE_MIN = 0.2;
/** An empty call of a user's task counts as at least this long, even if V8 has removed the whole loop. */
const EMPTY_NS_MIN = 0.5;
/** A call that is timed alone counts as at least this long: about the error that subtracting the clock's cost leaves. */
const ALONE_NS_MIN = 15;
/** The time that `inspect` aims to spend on each measurement. It always takes three to nine blocks. */
const INSPECT_NS = 5e7;
/** An overhead below this stays under the limit for dead code, even if the machine's speed has changed threefold. */
const CLEAR_OVERHEAD_MAX = 0.1;
/** V8 counts allocations in pages of 256 KiB. This number of blocks makes the error of a page small. */
const ALLOCATION_BLOCKS = 16;
/** A user's task that allocates less than this per call is measured exactly, in samples of about SAMPLE_BYTES. */
const EXACT_BYTES_MAX = 2 ** 20;
const SAMPLE_BYTES = 2 ** 16;
/** Reading the heap takes microseconds. */
const WATCHED_CALLS_MAX = 256;
const SAMPLES = 5;
/** A block is small if it fits at least this many times into a full block. */
const SMALL_BLOCKS_PER_FULL = 16;
/** How often `#rampUp` runs a small block of each size. */
const RAMP_REPEATS = 32;

export class BlockTimer {
  /** A loop that calls only this variant's function. */
  readonly loop: Loop;
  readonly #variant: TimedVariant;
  readonly #clock: Clock;
  readonly #deferred = new DeferredTime();
  #isCalibrated = false;
  /** How long the search for rare calls has run the task. That counts as warm-up. */
  #searchedMs = 0;
  /** The cost of reading the clock that the latest block has subtracted from each call. */
  #readingNs = 0;
  /** How long the latest block and its deferred work had a CPU. */
  #runningMs = 0;
  /** The operations per call in the latest block. A block's `ns` is that of one operation. */
  #operations = 1;

  constructor(variant: TimedVariant, clock = PROCESS_CLOCK) {
    this.#variant = variant;
    this.#clock = clock;
    this.loop = this.#newLoop();
  }

  /** Only a task of a user's suite has an `empty` function. */
  get #isUsersTask(): boolean {
    return this.#variant.empty !== undefined;
  }

  /**
   * Times one block.
   * @returns the `ns` per call, and the share of the block that the thread `waited` for a CPU. `from` and `to` come
   * from the machine's monotonic clock, so that the blocks of different processes can be put into order.
   */
  async block(calls: number, run = this.#timedFunction(), loop = this.loop): Promise<Block> {
    const variant = this.#variant;
    const ownMsBefore = variant.ownMs?.();
    const costMsBefore = variant.costMs?.();
    const partsBefore = variant.ownParts?.();
    const timesItself = ownMsBefore !== undefined;
    const from = process.hrtime.bigint();
    const start = this.#clock.moment();
    const sum = loop(run, calls);
    // Promises are awaited only when needed. Otherwise the whole block runs in one turn of the event loop.
    sink[0] = typeof sum === "number" ? sum : await sum;
    const end = this.#clock.moment();
    const to = process.hrtime.bigint();

    // The share of the block that was not spent waiting for a CPU.
    const runningShare = ranShare(start, end);
    const timedMs = timesItself ? variant.ownMs!() - ownMsBefore : end.ms - start.ms;
    // A reported time may be CPU time, or that of another thread, so this thread's waits say nothing about it.
    const isReported = costMsBefore !== undefined;
    if (isReported) this.#operations = (variant.costMs!() - costMsBefore) / timedMs || 1;
    // If the timed part is a small share of the block, CPU waits probably fell outside it.
    const isTimedPartSmall = this.#isUsersTask && timedMs < OWN_SHARE_MIN * (end.ms - start.ms);
    const msWithoutWaits = timedMs * (isReported || isTimedPartSmall ? 1 : runningShare);
    const deferredMs = this.#isUsersTask ? await this.#runDeferredWork(end) : 0;
    this.#runningMs = runningMs(end) - runningMs(start) + deferredMs;
    // Deferred time is charged to the task only once it has repeatedly outweighed the blocks themselves.
    // Empty calls defer nothing, so they must not take part in that decision.
    const mayCharge = !timesItself && run !== variant.empty;
    const chargedMs = mayCharge ? this.#deferred.counted(deferredMs, msWithoutWaits) : 0;
    let ns = Math.max((msWithoutWaits + chargedMs) * 1e6, 1) / calls;
    if (partsBefore !== undefined) {
      const { readingMs, longCallsMs, longGapsMs } = variant.ownParts!();
      const longMs = longCallsMs - partsBefore.longCallsMs;
      // Among short calls, those that waited stand out. Their time is more exact than a share of the block's waits.
      const areCallsShort = timedMs / calls < LONG_CALL_MS / 2;
      const gapsMs = longGapsMs - partsBefore.longGapsMs;
      const waitedMs = Math.min(
        longMs,
        Math.max(0, (end.waitedNs - start.waitedNs) / 1e6 - gapsMs),
      );
      if (areCallsShort) ns = ((timedMs - waitedMs) * 1e6) / calls;
      this.#readingNs = ((readingMs - partsBefore.readingMs) * 1e6) / calls;
      ns = Math.max(ns - this.#readingNs, ALONE_NS_MIN);
    }
    return { ns, waited: 1 - runningShare, from: from.toString(), to: to.toString() };
  }

  /**
   * Runs what a user's task has left for later: promises, ticks, immediates and due timers. Otherwise they would pile up.
   * @returns the milliseconds that this took
   */
  async #runDeferredWork(end: Moment): Promise<number> {
    await nextTurn();
    const { ms, waitedNs } = this.#clock.moment();
    return ms - end.ms - (waitedNs - end.waitedNs) / 1e6;
  }

  /**
   * Finds the calls per block. Unless a `length` is given, the block of a user's task is then enlarged to include any
   * rare long calls, such as a periodic flush.
   */
  async calibrate(length?: BlockLength, isRecheck = false): ReturnType<typeof withRareCalls> {
    const { now } = this.#clock;
    this.#isCalibrated = true;
    const timed = async (calls: number): Promise<number> => (await this.block(calls)).ns;
    const withReading = async (calls: number): Promise<number> =>
      (await timed(calls)) * this.#operations + this.#readingNs;
    const calls = await callsOfBlock(withReading, this.#variant.ownMs !== undefined, length, now);
    const seeksRareCalls = this.#isUsersTask && length === undefined;
    // A block keeps a wait that is a hundred times as long as its work (`ranShare`). The search's blocks are that short.
    const withoutWaits = async (calls: number): Promise<number> => {
      const ns = await timed(calls);
      this.#searchedMs += this.#runningMs;
      return Math.min(ns, Math.max(this.#runningMs * 1e6, 1) / calls / this.#operations);
    };
    return seeksRareCalls ? withRareCalls(withoutWaits, calls, now, isRecheck) : { calls };
  }

  async warmUp(calls: number, plan: WarmUpPlan): Promise<WarmUp> {
    await this.#rampUp(calls);
    // On a busy machine V8's compiler threads wait too, so time spent waiting is not warm-up.
    const now = (): number => runningMs(this.#clock.moment());
    // V8 has fully optimised the code after HOLD_CALLS calls, so the speed need not hold steady for more blocks.
    const holdBlocks = HOLD_CALLS / calls;
    const timeBlock = async (): Promise<number> => (await this.block(calls)).ns;
    const msMin = plan.msMin - this.#searchedMs;
    const result = await warmUp(timeBlock, { ...plan, msMin, holdBlocks }, now);
    // Storing a young object in an old one costs about 8 ns more, in the task and in the loop that keeps its results.
    // A task that has stopped allocating causes no collection, so its start-up would decide which objects stay young.
    if (this.#isUsersTask) this.#clock.promoteSurvivors();
    return result;
  }

  /**
   * Starts a user's task with short blocks, unless calibration has already done so. After one long first block, V8
   * would optimise the loop for start-up work such as filling a cache.
   */
  async #rampUp(calls: number): Promise<void> {
    if (this.#isCalibrated || !this.#isUsersTask) return;
    for (let size = 1; size < calls; size *= 2) {
      const isSmall = SMALL_BLOCKS_PER_FULL * size <= calls;
      const repeats = isSmall ? RAMP_REPEATS : 1;
      for (let repeat = 0; repeat < repeats; repeat++) await this.block(size);
    }
  }

  /**
   * Measures allocations and two signs of dead code: the time of half a block (`halving`) and of a block of empty calls
   * (`overhead`), each relative to a full block.
   */
  async inspect(calls: number): Promise<Inspected> {
    const half = Math.ceil(calls / 2);
    const full = 2 * half;
    // A first estimate of a block's time decides how many blocks each measurement can afford.
    const estimateNs = await this.#fastestBlockNs(2, full);
    const isBlockShort = estimateNs < INSPECT_NS;
    const allocationCalls = isBlockShort ? full * ALLOCATION_BLOCKS : full;
    const repeats = Math.max(3, Math.min(9, Math.round(INSPECT_NS / estimateNs)));

    const operations = this.#operations;
    const allocated = (await this.#allocated(allocationCalls)) / operations;
    const fullNs = Math.min(estimateNs, await this.#fastestBlockNs(repeats, full));
    const halving = (await this.#fastestBlockNs(repeats, half)) / fullNs;
    const overhead = await this.#overhead(repeats, full, fullNs);
    const overheadMin = this.#isUsersTask ? (EMPTY_NS_MIN * full * operations) / fullNs : 0;
    return { halving, overhead: Math.max(overhead, overheadMin), allocated };
  }

  /**
   * The time of empty calls relative to real ones. The first estimate also warms up the empty loop. Unless it is clearly
   * small, both kinds of block then take turns, so that a change in the machine's speed affects both.
   */
  async #overhead(repeats: number, calls: number, fullNs: number): Promise<number> {
    const empty = this.#variant.empty ?? NOTHING.number; // `NOTHING.number` is `() => 0`.
    const emptyLoop = this.#variant.loopWithoutHooks?.() ?? this.#newLoop();
    const estimate = (await this.#fastestBlockNs(repeats, calls, empty, emptyLoop)) / fullNs;
    if (estimate < CLEAR_OVERHEAD_MAX) return estimate;
    const ratios: number[] = [];
    for (let i = 0; i < repeats; i++) {
      const { ns } = await this.block(calls);
      ratios.push((await this.block(calls, empty, emptyLoop)).ns / ns);
    }
    return median(ratios);
  }

  /** The duration of the fastest of several blocks, which is the one with the least noise. */
  async #fastestBlockNs(
    repeats: number,
    calls: number,
    run?: () => unknown,
    loop?: Loop,
  ): Promise<number> {
    let ns = Infinity;
    for (let i = 0; i < repeats; i++)
      ns = Math.min(ns, (await this.block(calls, run, loop)).ns * calls * this.#operations);
    return ns;
  }

  /**
   * The bytes that one call allocates. These calls are not timed, because reading the clock
   * allocates too.
   */
  async #allocated(calls: number): Promise<number> {
    const { empty, run } = this.#variant;
    if (this.#variant.loopWithoutHooks !== undefined) {
      // Hooks are not timed, so their bytes do not count either. The heap is read around each call instead.
      const few = Math.min(calls, WATCHED_CALLS_MAX);
      return this.#allocatedBy(this.#newLoop(), run, few, growthInCalls);
    }
    const bytesPerCall = await this.#allocatedBy(this.loop, this.#timedFunction(), calls);
    const readsClock = empty !== undefined && this.#variant.ownMs !== undefined;
    if (!readsClock) return bytesPerCall;
    return Math.max(0, bytesPerCall - (await this.#allocatedBy(this.#newLoop(), empty, calls)));
  }

  /** The bytes per call that `loop` allocates with `run`: a rough count, refined by samples for a user's task. */
  async #allocatedBy(
    loop: Loop,
    run: () => unknown,
    calls: number,
    growthOf = growthInLoop,
  ): Promise<number> {
    const growth = (bytes: () => number, count: number): Promise<number> =>
      growthOf(bytes, loop, run, count);
    const { allocatedBytes, heapBytes } = this.#clock;
    const roughBytesPerCall = Math.max(0, await growth(allocatedBytes, calls)) / calls;
    if (!this.#isUsersTask || roughBytesPerCall > EXACT_BYTES_MAX) return roughBytesPerCall;
    // The size of the heap is exact, unless garbage is collected in between. So a sample has few calls.
    let sampleCalls = 1;
    while (sampleCalls < calls / 8 && (await growth(heapBytes, sampleCalls)) < SAMPLE_BYTES)
      sampleCalls *= 2;
    const samples: number[] = [];
    for (let i = 0; i < SAMPLES; i++) {
      // The growth over zero calls is what the measurement itself allocates.
      samples.push((await growth(heapBytes, sampleCalls)) - (await growth(heapBytes, 0)));
    }
    return Math.max(0, median(samples)) / sampleCalls;
  }

  /** A kernel's `run` is a method, and needs its `this`. A user's task, which has its own loop, is called unbound. */
  #timedFunction(): () => unknown {
    const variant = this.#variant;
    return variant.loop === undefined ? variant.run.bind(variant) : variant.run;
  }

  #newLoop(): Loop {
    return this.#variant.loop?.() ?? generatedLoop();
  }
}

/**
 * Makes a loop from source text. Its call site sees only one function, so V8 may inline it. Results are added
 * to a sum, so that V8 cannot remove the calls.
 */
export function generatedLoop(): (run: () => unknown, calls: number) => number {
  // `| 0` would turn an array into text first, which takes longer than most kernels.
  const call = `const result = run(); sum = (sum + (typeof result === "number" ? result | 0 : 0)) | 0;`;
  const text = `"use strict"; ${loopBody(call)}`;
  // oxlint-disable-next-line typescript/no-implied-eval -- see above
  return new Function("run", "calls", text) as ReturnType<typeof generatedLoop>;
}

/** How much `bytes` grows during a loop. */
async function growthInLoop(
  bytes: () => number,
  loop: Loop,
  run: () => unknown,
  calls: number,
): Promise<number> {
  const before = bytes();
  const sum = loop(run, calls);
  sink[0] = typeof sum === "number" ? sum : await sum;
  return bytes() - before;
}

/** The same for only the calls of `run`. */
async function growthInCalls(
  bytes: () => number,
  loop: Loop,
  run: () => unknown,
  calls: number,
): Promise<number> {
  let growth = 0;
  let early = 0;
  let before = 0;
  // Arithmetic may allocate, so none comes between the readings.
  const begin = (): void => {
    early = bytes();
    before = bytes();
  };
  const end = (result: unknown): unknown => {
    const after = bytes();
    const readingBytes = before - early;
    growth += after - before - readingBytes;
    return result;
  };
  const watched = (): unknown => {
    begin();
    const result = end(run());
    if (!(result instanceof Promise)) return result;
    const ended = result.then(end);
    begin();
    return ended;
  };
  await loop(watched, calls);
  return growth;
}
