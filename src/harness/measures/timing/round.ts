/**
 * Runs one round of a benchmark in two new processes, one for each side. A round compares their results, warms them up,
 * and times quads.
 *
 * The first round also calibrates (finds the calls per block) and inspects (checks for dead-code elimination and counts
 * allocations). Benchmarks whose call is a whole simulation trial take a simpler path, `runTrialRound`.
 */
import type { MeasuredRound, TimingRow, Quad } from "../../../records/timing/record.js";
import type { RowEvidence } from "../../../records/timing/round-evidence.js";
import type { TaskFacts } from "../../../records/timing/task-facts.js";
import { quadLogRatio } from "../../../shared/statistics/quads.js";
import { median } from "../../../shared/statistics/quantile.js";
import {
  callsAfterRound,
  callsOfSides,
  callsOfTime,
  storedCalls,
  USUAL_LENGTH,
  type BlockLength,
  type SideCalls,
} from "../../verdicts/block-size.js";
import { disturbedShares } from "../../tasks/timer/cores.js";
import type { FigureRequest } from "../../tasks/timer/figure-messages.js";
import type { Sides } from "../../project/names.js";
import { measureFigures, type FigureName, type FigureValues } from "./figures.js";
import type { VariantSource, Block, Reply, Request } from "../../tasks/processes/messages.js";
import {
  onBoth,
  startBoth,
  THIS_MACHINE,
  type Children,
  type Machine,
  type Child,
  type Pair,
} from "../../tasks/processes/pair.js";
import { prepareBoth, type Compared } from "../../tasks/processes/prepare.js";
import { deadReason, inspectBoth, inspectionOf } from "./dead-code.js";
import { runsOneAtATime } from "../../tasks/processes/one-at-a-time.js";
import { oneAtATime, recordSides } from "./one-at-a-time.js";
import { QUADS_MS_MAX, runQuads } from "./quads.js";
import { probedWaitShare, watchOtherPrograms } from "../../../shared/core-wait.js";
import { countsWaits } from "../../../shared/running-clock.js";
import { overlapsOf, waitedShareOf } from "./order.js";
import { uniform } from "../../verdicts/random.js";
import { HOLD_MS, USUAL_WARM_UP, type WarmUpPlan } from "../../../shared/statistics/steady.js";
import { withSameInputs, type Seeding } from "./same-inputs.js";
import { timeTrials } from "./trial-round.js";
import type { Inspected } from "../../tasks/suites/timed.js";

export interface RoundPlan {
  readonly seed: number;
  /** Whether this is an extra round to confirm an apparent slowdown. */
  readonly confirms: boolean;
  /** Maximum number of quads. There are fewer when the round's median is known well enough. */
  readonly quads: number;
  /**
   * The calls per block, from an earlier round. Null in the first round, which calibrates and
   * inspects the benchmark.
   */
  readonly calls: SideCalls | null;
  /**
   * The number of blocks that V8 needed to compile the benchmark in a separate "probe" process, or 0 without a probe.
   * It sets the minimum length of the warm-up.
   */
  readonly probedBlocks: number;
  /** Set if the first round found rare long calls. They may have been pauses of the machine, so they must recur. */
  readonly rechecksRareCalls?: boolean;
  /** The quantities to measure besides the time per call. */
  readonly figures?: readonly FigureName[];
  /** Aborting ends the round immediately, and its measurements are lost. */
  readonly signal?: AbortSignal;
  readonly effort?: Effort;
  /** Set to time a benchmark although base and head give different results. */
  readonly allowsOtherResults?: boolean;
  /** Starts the processes and reads the clock. Tests replace it. */
  readonly machine?: Machine;
  /** Called with every block as it ends, to log the order. */
  onBlock?(side: "A" | "B", block: Block): void;
}

/** How long a round prepares its sides. */
export interface Effort {
  /**
   * The length of a block. By default it is USUAL_LENGTH, and a task's blocks are enlarged to include any rare long
   * calls, such as a periodic flush.
   */
  readonly length?: BlockLength;
  readonly warmUpMs: number;
  /**
   * How long the speed must stay steady before the warm-up ends. Set when WASM is compared with TypeScript, because
   * half-optimised JavaScript would then slow only one side.
   */
  readonly holdMs?: number;
  /** Whether a first round checks for dead-code elimination, and counts allocations. */
  readonly inspects: boolean;
}

export interface RoundResult extends Seeding {
  readonly status: "measured" | "incorrect" | "dead-code" | "missing-base" | "missing-head";
  readonly note: string | null;
  /** A fingerprint of each side's results. */
  readonly digests: Sides<string | null>;
  /** The benchmark's problem size, such as its number of nodes. */
  readonly size: number;
  /** The calls per block for later rounds. `blockCallsHead` is set if the head needs a different number. */
  readonly blockCalls: number;
  readonly blockCallsHead?: number | undefined;
  /** The time of half as many calls, relative to a whole block. Near 1 if V8 has removed the work. */
  readonly halving: number | null;
  /** The time of a block of empty calls, relative to a real block. */
  readonly overhead: number | null;
  readonly allocated: RowEvidence["allocated"];
  /** Null if nothing was timed, because a side is missing or the results differ. */
  readonly round: MeasuredRound | null;
  readonly figures?: FigureValues;
  /** Facts about each side's task. Present only for a user's suite. */
  readonly tasks?: TimingRow["tasks"];
  /** Set if the rare long calls did not recur, so that the blocks have a new size. */
  readonly dropsRareCalls?: true;
}

export const WARM_UP_MS_MIN = USUAL_WARM_UP.msMin;
const WARM_UP_BLOCKS_MAX = 200;
const FULL_EFFORT: Effort = { warmUpMs: WARM_UP_MS_MIN, inspects: true };
/** For a comparison of WASM with TypeScript, which needs a longer calibration and warm-up. */
const BACKENDS_EFFORT: Effort = {
  length: { ...USUAL_LENGTH, settledNs: 1e9 },
  warmUpMs: WARM_UP_MS_MIN,
  holdMs: HOLD_MS,
  inspects: true,
};
/** V8 compiles on other threads, so a process may need a few more blocks than the probe. */
const PROBE_MARGIN = 1.5;
/** The inspection of no sides: the fields `halving`, `overhead` and `allocated`, all null. */
const NOT_INSPECTED = inspectionOf();

/** Rejects when a process fails, ends or hangs, and when only the head's clean-up, such as `afterAll`, throws. */
export async function measureRound(pair: Pair, plan: RoundPlan): Promise<RoundResult> {
  const isOneTask = pair.base.variant === pair.head.variant;
  const cleaningUp = (order: readonly (keyof Pair)[]) => (inputSeed?: number) =>
    withProcesses({ ...plan, pair, inputSeed }, async (processes) => {
      const result = await processes.round(pair, plan);
      const errors = isOneTask && result.round !== null ? await processes.cleanUp(order) : {};
      return { ...result, headError: errors.base === undefined ? errors.head : undefined };
    });
  const measure = (...order: (keyof Pair)[]) =>
    typeof pair.head.suite === "string"
      ? withSameInputs(pair, plan, cleaningUp(order))
      : cleaningUp(order)();
  const { headError, ...result } = await measure("head", "base");
  // If the sides share a file, the order of their clean-ups may decide which of them fails.
  if (headError !== undefined && (await measure("base", "head")).headError !== undefined)
    throw new Error(`the head's clean-up fails, and the base's does not: ${headError}`);
  return result;
}

/** The size at which a trial's backends are compared. With a million nodes, TypeScript would need half a minute. */
const AGREEMENT_NODES = 2 ** 15;

/** Whether WASM and TypeScript give the same results in one side's version of a built-in benchmark. */
export function backendsAgree(source: VariantSource): Promise<boolean> {
  const scenario = source.scenario && { ...source.scenario, nodes: AGREEMENT_NODES };
  const backend = (variant: string) => ({ ...source, variant, ...(scenario && { scenario }) });
  const pair = { base: backend("wasm"), head: backend("ts") };
  return withProcesses({ seed: 0, pair }, async (processes) => {
    if (source.isTrial !== true) return (await processes.compare(pair)).mismatch === null;
    const plan = { seed: 0, confirms: false, quads: 1, calls: null, probedBlocks: 0 };
    return (await processes.round(pair, plan)).status === "measured";
  });
}

/** Two processes. They may serve several rounds, if their benchmark can be loaded again. */
export interface Processes {
  round(pair: Pair, plan: RoundPlan): Promise<RoundResult>;
  /** Compares the results of many calls, and times nothing. */
  compare(pair: Pair): Promise<Compared>;
  /** Runs the clean-up hooks of one side after the other, and gives their errors. */
  cleanUp(order: readonly (keyof Pair)[]): Promise<Partial<Sides<string | undefined>>>;
}

/** Starts the two processes, lends them to `work`, and closes them afterwards. */
export async function withProcesses<T>(
  {
    seed,
    signal,
    machine = THIS_MACHINE,
    pair: launched,
    inputSeed,
  }: Pick<RoundPlan, "seed" | "signal" | "machine"> & {
    /** Its files decide how the processes are started and confined. */
    readonly pair: Pair;
    readonly inputSeed?: number | undefined;
  },
  work: (processes: Processes) => Promise<T>,
): Promise<T> {
  const random = uniform(seed);
  // When the current round began. The first round's cost includes starting the processes.
  let start = machine.now();
  const starter = runsOneAtATime(launched.head) ? oneAtATime(machine) : machine;
  const sides = startBoth(random, starter, launched, inputSeed);
  const dueToOthers = watchOtherPrograms([sides.base.pid, sides.head.pid]);
  const stop = (): void => {
    sides.base.stop();
    sides.head.stop();
  };
  signal?.addEventListener("abort", stop, { once: true });
  try {
    return await work({
      compare: (pair) => prepareBoth(sides, pair, true),
      async cleanUp(order) {
        const errors: { base?: string | undefined; head?: string | undefined } = {};
        for (const side of order) errors[side] = await sides[side].cleanUp?.();
        return errors;
      },
      async round(pair, plan) {
        const run = pair.head.isTrial === true ? runTrialRound : runRound;
        const result = await run(sides, pair, { ...plan, start }, random);
        start = machine.now();
        return { ...result, round: result.round && withWaits(result.round, dueToOthers) };
      },
    });
  } finally {
    await Promise.all([sides.base.close(), sides.head.close()]);
    signal?.removeEventListener("abort", stop);
  }
}

/** Applies `limit` to the round's share of waiting, which a round of blocks has in its `evidence`. */
function withWaits(round: MeasuredRound, limit: (share: number) => number): MeasuredRound {
  const { evidence, waited } = round;
  if (evidence?.waited !== undefined)
    return { ...round, evidence: { ...evidence, waited: limit(evidence.waited) } };
  return waited === undefined ? round : { ...round, waited: limit(waited) };
}

/** `plan.start` is the time at which the round began, in milliseconds. The round's cost is counted from there. */
async function runRound(
  sides: Children,
  pair: Pair,
  plan: RoundPlan & { readonly start: number },
  random: () => number,
): Promise<RoundResult> {
  const { base, head, machine } = sides;
  // Counters of the CPU time that other virtual machines or a CPU quota have taken away.
  const disturbanceAtStart = machine.readDisturbance();
  const steps = stepsOfRound(plan, plan.effort ?? defaultEffort(pair));
  const { compares: isFirst, calibration } = steps;
  const recorded = await recordSides(sides, pair, { ...plan, ...steps }, random);

  // Load the benchmark. There is a mismatch if a side lacks it, or if the results differ.
  const prepared = await prepareBoth(sides, pair, isFirst, plan.allowsOtherResults);
  const { mismatch, tasks, digests, size } = prepared;
  if (mismatch !== null) {
    const untimed = { blockCalls: 0, ...NOT_INSPECTED, round: null };
    return { ...mismatch, digests, size, ...untimed, ...annotatedTasks(tasks) };
  }

  // Size the blocks, warm up and inspect, in both processes at once.
  const calibrations = calibration && (await calibrateBoth(sides, calibration, isFirst));
  const calls =
    calibrations === undefined
      ? plan.calls!
      : chooseCalls(calibrations, pair.base.variant === pair.head.variant);
  const { warmUp, startsWorkers } = await warmBoth(sides, calls, steps.warmUp);
  const sideInspections = steps.inspects ? await inspectBoth(sides, calls) : [];
  const pairInspection = inspectionOf(...sideInspections);

  // From here on times are compared, so the sides take turns on one core. New threads would inherit that core, so
  // calls that start workers are left on all cores.
  const coreChoice = random();
  const isPinned =
    recorded?.isPinned ??
    (!startsWorkers && (await machine.shareCore([base.pid, head.pid], coreChoice)));
  // Garbage is not collected between the blocks of a user's task, because a forced collection deoptimises code that
  // refers to short-lived objects. hearsay's own kernels have no such objects.
  const collects = tasks === undefined;
  // The time limit for the quads. After a slow preparation, more quads are cheaper than another round, so it grows.
  const msMax = Math.max(QUADS_MS_MAX, machine.now() - plan.start);
  const blockLog: Block[] = []; // Filled by `runQuads`.
  const quadsPlan = { ...plan, quads: recorded?.quads ?? plan.quads, msMax, collects };
  const quads = await runQuads(sides, calls, quadsPlan, random, blockLog);
  const collections = await collectionsOf(sides);
  const figures = await figuresOf(sides, calls, plan, quads, random);
  const costMs = machine.now() - plan.start;

  const deadCodeNote = deadReason(pairInspection);
  const evidence = {
    ...evidenceOfBlocks(recorded ? blockLog.toSorted(byStart) : blockLog),
    collections,
    isPinned,
    ...(recorded && { isInTurns: true as const }),
    ...disturbedShares(disturbanceAtStart, machine.readDisturbance(), costMs),
  };
  return {
    status: deadCodeNote === null ? "measured" : "dead-code",
    note: deadCodeNote,
    digests,
    size,
    ...storedCalls(callsForLaterRounds(calls, calibrations, quads)),
    ...pairInspection,
    ...annotatedTasks(tasks, calibrations, sideInspections),
    ...(!isFirst && calibrations !== undefined && { dropsRareCalls: true }),
    figures,
    round: { seed: plan.seed, confirms: plan.confirms, quads, warmUp, costMs, evidence },
  };
}

const byStart = (a: Block, b: Block): number => Number(BigInt(a.from) - BigInt(b.from));

function evidenceOfBlocks(blocks: readonly Block[]) {
  return {
    order: { blocks: blocks.length, overlaps: overlapsOf(blocks) },
    waited: countsWaits ? waitedShareOf(blocks) : probedWaitShare(() => performance.now()),
  };
}

/** What the processes do before their blocks are timed. Only the first round compares results and inspects. */
function stepsOfRound(plan: RoundPlan, effort: NonNullable<RoundPlan["effort"]>) {
  const isFirst = plan.calls === null;
  return {
    compares: isFirst,
    calibration: calibrationOf(plan, effort),
    warmUp: warmUpOf(plan, effort),
    inspects: isFirst && effort.inspects,
  };
}

async function collectionsOf({ base, head }: Children) {
  const baseGc = await base.ask({ ask: "collections" });
  const headGc = await head.ask({ ask: "collections" });
  return { base: baseGc.collections!, head: headGc.collections! };
}

/** Two different variants of a built-in benchmark are its WASM and TypeScript backends. */
function defaultEffort({ base, head }: Pair): Effort {
  const isBuiltIn = head.suite === undefined;
  return isBuiltIn && base.variant !== head.variant ? BACKENDS_EFFORT : FULL_EFFORT;
}

/**
 * The times of the first round may show that both sides can use the same calls per block from now on.
 * @param calibrations undefined if the size was known
 */
function callsForLaterRounds(
  calls: SideCalls,
  calibrations: readonly Reply[] | undefined,
  quads: readonly Quad[],
): SideCalls {
  if (calibrations === undefined) return calls;
  // Blocks that were sized for rare long calls stay as they are, so that each contains equally many of them.
  if (calibrations.some(({ rare }) => rare !== undefined)) return calls;
  return callsAfterRound(calls, median(quads.map(quadLogRatio)));
}

/** Trials need no block size and no inspection, and their threads must not be pinned to one core. */
const runTrialRound: typeof runRound = async (sides, pair, plan, random) => {
  const now = (): number => sides.machine.now();
  const { digests, usage, ...timed } = await timeTrials(sides, pair, {
    quadsMax: plan.quads,
    random,
    now,
    allowsOtherResults: plan.allowsOtherResults,
  });
  const fields = { digests, size: pair.head.scenario!.nodes, blockCalls: 1, ...NOT_INSPECTED };
  if (timed.quads.length === 0) {
    const note = `results differ: ${digests.base} and ${digests.head}`;
    return { ...fields, status: "incorrect", note, round: null };
  }
  // Two backends are expected to differ in their usage.
  const ofBuilds = pair.base.variant === pair.head.variant && { usage };
  const round = {
    seed: plan.seed,
    confirms: plan.confirms,
    ...timed,
    ...ofBuilds,
    costMs: now() - plan.start,
  };
  return { ...fields, status: "measured", note: null, round };
};

/** Adds the results of calibration and inspection to the facts of a user's tasks. Both lists are [base, head]. */
function annotatedTasks(
  tasks: RoundResult["tasks"],
  calibrations: readonly Reply[] = [],
  sideInspections: readonly Inspected[] = [],
): Pick<RoundResult, "tasks"> {
  if (tasks === undefined) return {};
  const annotated = (task: TaskFacts, at: number): TaskFacts => {
    const isEmpty = deadReason(sideInspections[at] ?? NOT_INSPECTED) !== null;
    return { ...task, isEmpty, rare: calibrations[at]?.rare ?? null };
  };
  return { tasks: { base: annotated(tasks.base, 0), head: annotated(tasks.head, 1) } };
}

function calibrationOf(
  { calls, rechecksRareCalls }: RoundPlan,
  { length }: Effort,
): Request | undefined {
  if (calls === null) return { ask: "calibrate", ...(length && { length }) };
  return rechecksRareCalls === true ? { ask: "calibrate", isRecheck: true } : undefined;
}

/** @returns undefined if the blocks keep the size that an earlier round has found */
async function calibrateBoth(
  sides: Children,
  request: Request,
  isFirst: boolean,
): Promise<[Reply, Reply] | undefined> {
  const replies = await onBoth(sides, (side) => side.ask(request));
  return isFirst || replies.every(({ rare }) => rare === undefined) ? replies : undefined;
}

/**
 * Chooses each side's calls per block. A calibration gives the `calls` that its side needs, and has `rare` if it found
 * rare long calls. Both sides get the larger number, unless their speeds differ widely.
 * @param isSameVariant both sides run the same variant of the benchmark, unlike in WASM against TypeScript
 */
function chooseCalls([base, head]: readonly [Reply, Reply], isSameVariant: boolean): SideCalls {
  const calibrated = { base: base.calls!, head: head.calls! };
  // The calls per block that a side would need without its rare long calls, which calibration may catch on only one.
  const typicalCalls = ({ calls, rare }: Reply): number =>
    rare ? callsOfTime(rare.medianNs) : calls!;
  // `callsOfSides` takes the numbers to choose from, and then the numbers by which it compares the speeds.
  const wanted = callsOfSides(
    calibrated,
    isSameVariant ? { base: typicalCalls(base), head: typicalCalls(head) } : calibrated,
  );
  // Round to a multiple of the calibrated size, so that every block contains equally many long calls.
  const roundToCalibrated = (calls: number, calibration: Reply): number =>
    calibration.rare === undefined
      ? calls
      : Math.round(calls / calibration.calls!) * calibration.calls!;
  return { base: roundToCalibrated(wanted.base, base), head: roundToCalibrated(wanted.head, head) };
}

function warmUpOf({ probedBlocks }: RoundPlan, { warmUpMs, holdMs }: Effort): WarmUpPlan {
  const probed = Math.ceil(PROBE_MARGIN * probedBlocks);
  const blocksMin = Math.min(WARM_UP_BLOCKS_MAX, Math.max(USUAL_WARM_UP.blocksMin, probed));
  return { msMin: warmUpMs, blocksMin, ...(holdMs !== undefined && { holdMs }) };
}

async function warmBoth(
  sides: Children,
  calls: SideCalls,
  plan: WarmUpPlan,
): Promise<{ warmUp: MeasuredRound["warmUp"]; startsWorkers: boolean }> {
  const [base, head] = await onBoth(sides, (child, side) =>
    child.ask({ ask: "warm-up", calls: calls[side], ...plan }),
  );
  const startsWorkers = base.startsWorkers ?? head.startsWorkers ?? false;
  return { warmUp: { base: base.warmUp!, head: head.warmUp! }, startsWorkers };
}

/** Measures the figures other than time. They come after the quads, which show how long a call takes. */
function figuresOf(
  { base, head }: Children,
  calls: SideCalls,
  { figures = [] }: RoundPlan,
  quads: readonly Quad[],
  random: () => number,
): Promise<FigureValues> {
  const ask = (side: Child) => async (request: FigureRequest) =>
    (await side.ask({ ask: "figure", ...request })).figure!;
  // The slower side's time. One side has the outer blocks of a quad, and the other side the inner ones.
  const callNs = median(quads.map(({ ns }) => Math.max(ns[0] + ns[3], ns[1] + ns[2]) / 2));
  return measureFigures(
    figures,
    { base: ask(base), head: ask(head) },
    { calls: Math.min(calls.base, calls.head), callNs },
    random,
  );
}
