/**
 * Times several tasks in one process, as a test runner requires.
 *
 * A pass times one block per task in random order, and then one more in reverse order, such as B A C C A B. This
 * cancels linear drift for every pair of tasks.
 *
 * One process is only a single sample of V8's JIT decisions and code placement, so it counts as one round and gives no
 * verdict.
 */
import type { Quad } from "../../records/timing/record.js";
import { quadLogRatio } from "../../shared/statistics/quads.js";
import { medianError } from "../../shared/statistics/quantile.js";
import { BlockTimer, PROCESS_CLOCK, type Clock } from "../tasks/timer/block-timer.js";
import { mirrored } from "../tasks/timer/paired.js";
import { shuffled, uniform } from "../verdicts/random.js";
import { inspectWithRetries } from "../measures/timing/dead-code.js";
import { ERROR_MAX, QUADS_MIN } from "../measures/timing/quads.js";
import { USUAL_WARM_UP } from "../../shared/statistics/steady.js";
import type { SideResults } from "../tasks/suites/difference.js";
import type { OneProcessPlan } from "../project/names.js";
import {
  needsOwnTurn,
  prepareTask,
  type SuiteTask,
  type TaskVariant,
} from "../tasks/suites/task.js";
import type { TimedTask, Placed } from "../tasks/suites/timed.js";

/**
 * A `OneProcessPlan` has a `seed`, a time limit `msMax`, and `quads`: the most passes to time. It has that name because
 * each pass gives one quad (four blocks, ABBA or BAAB) per pair of tasks.
 */
type Plan = OneProcessPlan & { readonly clock: Clock };

/** Times one task that is prepared and warmed up. */
interface Timer {
  /** The prepared task. Its `dispose` runs the task's cleanup, and its `begin` repeats the setup. */
  readonly variant: TaskVariant;
  /** The task's result. It shares the array `blocks`, so it is complete once the timing ends. */
  readonly timed: TimedTask;
  /** Two blocks per pass. Of two tasks' blocks in a pass, the one with the lower `place` ran first. */
  readonly blocks: [forward: Placed, reverse: Placed][];
  /** Times one block, and returns the nanoseconds per call. */
  timeBlock(): Promise<number>;
}

/** The state of every task. A task has a timer from the end of its warm-up until it fails. */
interface TaskStates {
  readonly variants: Map<SuiteTask, TaskVariant>;
  readonly timers: Map<SuiteTask, Timer>;
  readonly failures: Map<SuiteTask, Error>;
}

/**
 * @param tasks one or more
 * @returns for each task its times and what its first calls returned, or its error
 */
export async function timeInOneProcess(
  tasks: readonly SuiteTask[],
  given: OneProcessPlan,
  clock = PROCESS_CLOCK,
): Promise<readonly ((TimedTask & { readonly results: SideResults }) | Error)[]> {
  const plan = { ...given, clock };
  const random = uniform(plan.seed);
  const states: TaskStates = { variants: new Map(), timers: new Map(), failures: new Map() };
  const { variants, timers, failures } = states;
  const order = shuffled(tasks, random);
  if (tasks.some(needsOwnTurn)) {
    await timeInTurns(order, states, plan);
  } else {
    for (const task of order) await prepareTimer(task, states, clock);
    const ready = tasks.flatMap((task) => timers.get(task) ?? []);
    if (ready.length > 0) await timePasses(ready, plan, random);
  }
  return tasks.map(
    (task) =>
      failures.get(task) ?? { ...timers.get(task)!.timed, results: variants.get(task)!.results },
  );
}

/** Runs `work`. If it throws, the task is cleaned up, loses its timer and is recorded as failed. */
async function attempt(
  task: SuiteTask,
  { variants, timers, failures }: TaskStates,
  work: () => Promise<void>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    timers.delete(task);
    const cleanup = variants.get(task)?.dispose();
    // Ignore errors from the cleanup, so that the original error is reported.
    await cleanup?.catch(() => undefined);
    failures.set(task, error instanceof Error ? error : new Error(String(error)));
  }
}

/** Sets up a task and warms it up. Afterwards `states` has its timer or its failure. */
function prepareTimer(task: SuiteTask, states: TaskStates, clock: Clock): Promise<void> {
  return attempt(task, states, async () => {
    const comparesResults = true;
    const variant = await prepareTask(task, comparesResults, clock.now);
    states.variants.set(task, variant);
    states.timers.set(task, await warmTimer(variant, clock));
  });
}

/** Finds the number of calls per block, warms the task up, and checks whether V8 has removed its work as dead code. */
async function warmTimer(variant: TaskVariant, clock: Clock): Promise<Timer> {
  const blockTimer = new BlockTimer(variant, clock);
  const { calls, rare = null } = await blockTimer.calibrate();
  const warmUp = await blockTimer.warmUp(calls, USUAL_WARM_UP);
  const inspected = await inspectWithRetries(() => blockTimer.inspect(calls));
  const { name, returnsNothing, results } = variant;
  const { digests } = results;
  const blocks: Timer["blocks"] = [];
  const timed = { name, returnsNothing, digests, calls, rare, inspected, warmUp, blocks };
  return { variant, timed, blocks, timeBlock: async () => (await blockTimer.block(calls)).ns };
}

/**
 * Times tasks that cannot alternate, because one task's setup may undo another's. Each task gets two turns, in `order`
 * and then in reverse. A turn is the task's setup, many blocks, and its cleanup. Turns share the time limit equally.
 */
async function timeInTurns(
  order: readonly SuiteTask[],
  states: TaskStates,
  plan: Plan,
): Promise<void> {
  const turnPlan = { ...plan, msMax: plan.msMax / (2 * order.length) };
  for (const [turn, task] of order.entries()) {
    await prepareTimer(task, states, plan.clock);
    const timer = states.timers.get(task);
    if (timer === undefined) continue;
    await attempt(task, states, () => timeTurn(timer, turn, turnPlan));
  }
  for (const [index, task] of order.toReversed().entries()) {
    const timer = states.timers.get(task);
    if (timer === undefined) continue;
    await attempt(task, states, async () => {
      await timer.variant.begin();
      await timeTurn(timer, order.length + index, turnPlan);
    });
  }
}

/**
 * Times the blocks of one turn, and then runs the task's cleanup. The blocks are stored as if they came from passes:
 * the first turn gives the forward blocks, the second the reverse blocks, and the turn's number is their `place`.
 */
async function timeTurn(timer: Timer, turn: number, { quads, msMax, clock }: Plan): Promise<void> {
  const start = clock.now();
  const { blocks } = timer;
  const isFirstTurn = blocks.length === 0;
  const passes = isFirstTurn ? quads : blocks.length;
  for (let pass = 0; pass < passes; pass++) {
    if (isFirstTurn && pass >= QUADS_MIN && clock.now() - start > msMax) break;
    const block = { place: turn, ns: await timer.timeBlock() };
    // Until the second turn, the forward block also stands in for the reverse block.
    const forward = isFirstTurn ? block : blocks[pass]![0];
    blocks[pass] = [forward, block];
  }
  await timer.variant.dispose();
}

/** Times passes until the result is precise enough or a limit is reached, and then runs the tasks' cleanup. */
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
      const block = { place, ns: await timer.timeBlock() };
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

/** Combines the two tasks' blocks from each pass into an ABBA or BAAB quad. Passes that one task lacks are dropped. */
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
