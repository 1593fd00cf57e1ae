/**
 * Times several tasks in one process, as a test runner requires. Each pass times one block (a batch of calls) per task,
 * in random order and then in reverse, so linear drift cancels for every pair.
 * If any task has setup hooks, the tasks cannot alternate. Each then gets two turns of many blocks: one in random
 * order, and one in reverse.
 * One process is only a single sample of V8's JIT decisions and code placement, so it counts as one round and gives no
 * verdict.
 */
import type { Quad } from "../../records/timing/record.js";
import { quadLogRatio } from "../../shared/statistics/quads.js";
import { medianError } from "../../shared/statistics/quantile.js";
import { BlockTimer, PROCESS_CLOCK, type Clock } from "../timing/block-timer.js";
import { mirrored } from "../timing/paired.js";
import { shuffled, uniform } from "../timing/random.js";
import { inspectSurely } from "../timing/dead-code.js";
import { ERROR_MAX, QUADS_MIN } from "../timing/quads.js";
import { USUAL_WARM_UP } from "../../shared/statistics/steady.js";
import type { SideResults } from "./difference.js";
import type { OneProcessPlan } from "./plan.js";
import { needsOwnTurn, prepareTask, type SuiteTask, type TaskVariant } from "./task.js";
import type { TimedTask, Placed } from "./timed.js";

interface Timer {
  readonly variant: TaskVariant;
  readonly timed: TimedTask;
  /** One pair of blocks per pass. Each has its time and its `place`: its position in the order of execution. */
  readonly blocks: [forward: Placed, reverse: Placed][];
  /** Times one block, and returns the nanoseconds per call. */
  block(): Promise<number>;
}

async function warmTimer(variant: TaskVariant, clock: Clock): Promise<Timer> {
  const timer = new BlockTimer(variant, clock);
  const { calls, rare = null } = await timer.calibrate();
  const warmUp = await timer.warmUp(calls, USUAL_WARM_UP);
  const inspected = await inspectSurely(() => timer.inspect(calls));
  const { name, returnsNothing, results } = variant;
  const blocks: Timer["blocks"] = [];
  const found = { calls, rare, inspected, warmUp, blocks };
  const timed = { name, returnsNothing, digests: results.digests, ...found };
  return { variant, timed, blocks, block: async () => (await timer.block(calls)).ns };
}

/**
 * A `OneProcessPlan` has a `seed`, a time limit `msMax`, and `quads`: the most passes to time. Each pass gives one quad
 * (four blocks, ABBA or BAAB) per pair of tasks.
 */
type Plan = OneProcessPlan & { readonly clock: Clock };

/**
 * @param tasks one or more
 * @returns for each task its times, or its error
 */
export async function timeInOneProcess(
  tasks: readonly SuiteTask[],
  given: OneProcessPlan,
  clock = PROCESS_CLOCK,
): Promise<readonly ((TimedTask & { readonly results: SideResults }) | Error)[]> {
  const plan = { ...given, clock };
  const random = uniform(plan.seed);
  const variants = new Map<SuiteTask, TaskVariant>();
  const timers = new Map<SuiteTask, Timer>();
  const failures = new Map<SuiteTask, Error>();
  /** Runs `work`. If it throws, the task is recorded as failed and loses its timer. */
  const attempt = async (task: SuiteTask, work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      timers.delete(task);
      // Ignore errors from the cleanup, so that the original error is reported.
      await variants
        .get(task)
        ?.dispose()
        .catch(() => undefined);
      failures.set(task, error instanceof Error ? error : new Error(String(error)));
    }
  };
  const preparationOf = (task: SuiteTask) => async (): Promise<void> => {
    const comparesResults = true;
    variants.set(task, await prepareTask(task, comparesResults, clock.now));
    timers.set(task, await warmTimer(variants.get(task)!, clock));
  };
  const order = shuffled(tasks, random);
  if (tasks.some(needsOwnTurn)) {
    // The tasks cannot alternate. Each gets two turns, and all turns share the time limit equally.
    const msMax = plan.msMax / (2 * tasks.length);
    const takeTurn = async (task: SuiteTask, place: number): Promise<void> => {
      const timer = timers.get(task)!;
      await timeTurn(timer, place, { ...plan, msMax });
      await timer.variant.dispose();
    };
    for (const [place, task] of order.entries()) {
      await attempt(task, preparationOf(task));
      if (timers.has(task)) await attempt(task, () => takeTurn(task, place));
    }
    // Second turns. `begin` repeats the task's setup. A task that has failed has no timer, so it skips both steps.
    for (const [place, task] of order.toReversed().entries()) {
      await attempt(task, async () => {
        await timers.get(task)?.variant.begin();
        if (timers.has(task)) await takeTurn(task, order.length + place);
      });
    }
  } else {
    // Prepare all tasks first, then alternate their blocks.
    for (const task of order) await attempt(task, preparationOf(task));
    const ready = tasks.flatMap((task) => timers.get(task) ?? []);
    if (ready.length > 0) await timePasses(ready, plan, random);
  }
  return tasks.map(
    (task) =>
      failures.get(task) ?? { ...timers.get(task)!.timed, results: variants.get(task)!.results },
  );
}

/** Times one turn of a task. The first turn gives the forward block of each pair, and the second the reverse block. */
async function timeTurn(timer: Timer, place: number, { quads, msMax, clock }: Plan): Promise<void> {
  const start = clock.now();
  const { blocks } = timer;
  const isFirstTurn = blocks.length === 0;
  const passes = isFirstTurn ? quads : blocks.length;
  for (let pass = 0; pass < passes; pass++) {
    if (isFirstTurn && pass >= QUADS_MIN && clock.now() - start > msMax) break;
    const block = { place, ns: await timer.block() };
    // The first turn's block fills both halves of the pair until the second turn.
    const forward = isFirstTurn ? block : blocks[pass]![0];
    blocks[pass] = [forward, block];
  }
}

async function timePasses(
  timers: readonly Timer[],
  { quads, msMax, clock }: Plan,
  random: () => number,
): Promise<void> {
  const start = clock.now();
  const first = timers[0]!;
  const isPrecise = (values: number[]): boolean => medianError(values) < ERROR_MAX;
  // Judges each task's ratio to the first task. A single task is judged by its own times.
  const isPreciseEnough = (): boolean =>
    timers.length === 1
      ? isPrecise(meanLogTimes(first))
      : timers.slice(1).every((timer) => isPrecise(quadsOf(first, timer).map(quadLogRatio)));
  for (let pass = 0; pass < quads; pass++) {
    const isOutOfTime = clock.now() - start > msMax;
    if (pass >= QUADS_MIN && (isOutOfTime || isPreciseEnough())) break;
    const forwardBlocks = new Map<Timer, Placed>();
    for (const [place, timer] of mirrored(timers, random).entries()) {
      const block = { place, ns: await timer.block() };
      if (forwardBlocks.has(timer)) timer.blocks.push([forwardBlocks.get(timer)!, block]);
      else forwardBlocks.set(timer, block);
    }
  }
  for (const { variant } of timers) await variant.dispose();
}

/** For each pass, the mean of the logarithms of its two times. */
function meanLogTimes({ blocks }: Pick<TimedTask, "blocks">): number[] {
  return blocks.map(([forward, reverse]) => Math.log(forward.ns * reverse.ns) / 2);
}

/** Combines the two tasks' blocks from each pass into an ABBA or BAAB quad. Blocks without a partner are dropped. */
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
