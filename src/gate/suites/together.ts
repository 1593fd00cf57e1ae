/**
 * Times tasks together in one process, as a test runner requires. It is quick. Blocks of all tasks run in drawn order
 * and then in the reverse order, so linear drift cancels for every pair. Tasks with a preparation have turns instead:
 * all blocks of one, then of the next, and back. One process is a single draw of V8's decisions and of the position of
 * code, so it counts as one round, and gives no verdict.
 */
import type { MeasuredRound, MeasureRow, Quad, WarmUp } from "../../records/timing/record.js";
import { quadLogRatio } from "../../shared/statistics/quads.js";
import { medianError } from "../../shared/statistics/quantile.js";
import { callsOfBlock, storedCalls } from "../block-size.js";
import { collectGarbage } from "../garbage.js";
import { shuffled, uniform } from "../random.js";
import { ERROR_MAX, QUADS_MIN, WARM_UP_BLOCKS_MIN, WARM_UP_MS_MIN } from "../round.js";
import { emptyRow } from "../session.js";
import { warmingUp } from "../steady.js";
import { moment, ranShare } from "../waiting.js";
import type { TogetherPlan } from "./plan.js";
import { hasTurns, prepareTask, type Loop, type SuiteTask, type TaskArm } from "./task.js";

/** A task's part: nanoseconds of one call. */
export interface TimedTask {
  readonly name: string;
  readonly digest: string | null;
  readonly calls: number;
  readonly warmUp: WarmUp;
  /** Two blocks a pass, with their places in it. */
  readonly blocks: readonly (readonly [Placed, Placed])[];
}

interface Placed {
  readonly place: number;
  readonly ns: number;
}

/** Results are written here, so that V8 cannot remove a block. */
const sink = new Int32Array(1);

class Timer {
  readonly arm: TaskArm;
  readonly #loop: Loop;
  calls = 1;
  warmUp: WarmUp | null = null;
  readonly blocks: [Placed, Placed][] = [];

  constructor(arm: TaskArm) {
    this.arm = arm;
    this.#loop = arm.loop();
  }

  /** Nanoseconds of one call. */
  async block(calls = this.calls): Promise<number> {
    const ownMs = this.arm.ownMs?.();
    const start = moment();
    const sum = this.#loop(this.arm.run, calls);
    sink[0] = typeof sum === "number" ? sum : await sum;
    const end = moment();
    const spent = ownMs === undefined ? end.ms - start.ms : this.arm.ownMs!() - ownMs;
    return Math.max(spent * ranShare(start, end) * 1e6, 1) / calls;
  }

  async prepare(): Promise<void> {
    const hasHooks = this.arm.ownMs !== undefined;
    this.calls = await callsOfBlock((calls) => this.block(calls), hasHooks);
    const after = warmingUp({ msMin: WARM_UP_MS_MIN, blocksMin: WARM_UP_BLOCKS_MIN });
    while (this.warmUp === null) this.warmUp = after(await this.block());
  }

  timed(): TimedTask {
    const { arm, calls, warmUp, blocks } = this;
    return { name: arm.name, digest: arm.digest?.() ?? null, calls, warmUp: warmUp!, blocks };
  }
}

/**
 * @param tasks one or more
 * @returns for each its times, or what it threw
 */
export async function timeTogether(
  tasks: readonly SuiteTask[],
  plan: TogetherPlan,
): Promise<readonly (TimedTask | Error)[]> {
  const random = uniform(plan.seed);
  const timers = new Map<SuiteTask, Timer>();
  const failures = new Map<SuiteTask, Error>();
  const attempt = async (task: SuiteTask, work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      timers.delete(task);
      failures.set(task, error instanceof Error ? error : new Error(String(error)));
    }
  };
  const prepared = (task: SuiteTask) => async (): Promise<void> => {
    const timer = new Timer(await prepareTask(task));
    timers.set(task, timer);
    await timer.prepare();
  };
  const order = shuffled(tasks, random);
  if (tasks.some(hasTurns)) {
    const msMax = plan.msMax / (2 * tasks.length);
    const turn = async (task: SuiteTask, place: number): Promise<void> => {
      const timer = timers.get(task)!;
      await blocksOfTurn(timer, place, { ...plan, msMax });
      await timer.arm.dispose();
    };
    for (const [place, task] of order.entries()) {
      await attempt(task, prepared(task));
      if (timers.has(task)) await attempt(task, () => turn(task, place));
    }
    for (const [place, task] of order.toReversed().entries()) {
      await attempt(task, async () => {
        await timers.get(task)?.arm.begin();
        if (timers.has(task)) await turn(task, order.length + place);
      });
    }
  } else {
    for (const task of order) await attempt(task, prepared(task));
    const ready = tasks.flatMap((task) => timers.get(task) ?? []);
    if (ready.length > 0) await blocksInPasses(ready, plan, random);
  }
  return tasks.map((task) => failures.get(task) ?? timers.get(task)!.timed());
}

/** Of the first turn, or the ones that belong to them on the way back. */
async function blocksOfTurn(
  timer: Timer,
  place: number,
  { quads, msMax }: TogetherPlan,
): Promise<void> {
  const start = performance.now();
  const { blocks } = timer;
  const there = blocks.length;
  collectGarbage();
  for (let pass = 0; pass < (there || quads); pass++) {
    if (there === 0 && pass >= QUADS_MIN && performance.now() - start > msMax) break;
    const block = { place, ns: await timer.block() };
    blocks[pass] = [blocks[pass]?.[0] ?? block, block];
  }
}

async function blocksInPasses(
  timers: readonly Timer[],
  { quads, msMax }: TogetherPlan,
  random: () => number,
): Promise<void> {
  const start = performance.now();
  const first = timers[0]!;
  const isKnown = (): boolean =>
    timers.every((timer) => {
      if (timer === first && timers.length > 1) return true;
      const values = timer === first ? ownLogs(first) : quadsOf(first, timer).map(quadLogRatio);
      return medianError(values) < ERROR_MAX;
    });
  for (let pass = 0; pass < quads; pass++) {
    const isOver = performance.now() - start > msMax;
    if (pass >= QUADS_MIN && (isOver || isKnown())) break;
    collectGarbage();
    const order = shuffled(timers, random);
    const there = new Map<Timer, Placed>();
    for (const [place, timer] of order.entries()) {
      there.set(timer, { place, ns: await timer.block() });
    }
    for (const [place, timer] of order.toReversed().entries()) {
      const back = { place: order.length + place, ns: await timer.block() };
      timer.blocks.push([there.get(timer)!, back]);
    }
  }
  for (const { arm } of timers) await arm.dispose();
}

function ownLogs({ blocks }: Pick<TimedTask, "blocks">): number[] {
  return blocks.map(([there, back]) => Math.log(there.ns * back.ns) / 2);
}

/**
 * Only the blocks of these two tasks in a pass. The first task of a pass is the last on the way back. Turns may differ
 * in length.
 */
export function quadsOf(
  base: Pick<TimedTask, "blocks">,
  head: Pick<TimedTask, "blocks">,
): readonly Quad[] {
  return base.blocks.slice(0, head.blocks.length).map(([a1, a2], pass): Quad => {
    const [b1, b2] = head.blocks[pass]!;
    return a1.place < b1.place
      ? { order: "ABBA", ns: [a1.ns, b1.ns, b2.ns, a2.ns] }
      : { order: "BAAB", ns: [b1.ns, a1.ns, a2.ns, b2.ns] };
  });
}

/** Reason why a task has no time: one of its tasks threw an error. */
export function failedRow(id: string, note: string): MeasureRow {
  const source = { root: null, bench: id, arm: "", smallest: false };
  const row = emptyRow({ id, scope: "end-to-end", floor: 0.02, base: source, head: source });
  return { ...row, status: "failed", note };
}

/** The pair as a row of a record: one round. */
export function rowOfPair(
  id: string,
  base: TimedTask,
  head: TimedTask,
  round: Pick<MeasuredRound, "seed" | "costMs">,
): MeasureRow {
  const source = { root: null, bench: id, arm: head.name, smallest: false };
  const row = emptyRow({ id, scope: "end-to-end", floor: 0.02, base: source, head: source });
  const digests = { base: base.digest, head: head.digest };
  if (digests.base !== digests.head && digests.base !== null && digests.head !== null) {
    const note = `results differ: ${digests.base} and ${digests.head}`;
    return { ...row, digests, status: "incorrect", note };
  }
  const warmUp = { base: base.warmUp, head: head.warmUp };
  const quads = [...quadsOf(base, head)];
  return {
    ...row,
    digests,
    size: 1,
    ...storedCalls({ base: base.calls, head: head.calls }),
    rounds: [{ ...round, confirms: false, quads, warmUp }],
  };
}
