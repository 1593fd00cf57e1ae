/**
 * One round of one benchmark: two new processes, equal results, the size of a block, warm-up, then quads in random
 * order. While anything is compared, the parent lets only one process run.
 */
import { availableParallelism } from "node:os";
import type { MeasuredRound, TimingRow, Quad } from "../../records/timing/record.js";
import type { RowEvidence } from "../../records/timing/round-evidence.js";
import type { TaskFacts } from "../../records/timing/task-facts.js";
import { quadLogRatio } from "../../shared/statistics/quads.js";
import { median, medianError } from "../../shared/statistics/quantile.js";
import { VariantProcess, type VariantProcessOptions } from "../processes/variant-process.js";
import {
  callsAfterRound,
  callsOfSides,
  callsOfTime,
  storedCalls,
  USUAL_LENGTH,
  type BlockLength,
  type SideCalls,
} from "./block-size.js";
import { disturbedShares, readDisturbance, shareCore } from "./cores.js";
import type { FigureRequest } from "../figures/figure-messages.js";
import { measureFigures, type FigureName, type FigureValues } from "../figures/figures.js";
import {
  preparedTasks,
  withPortAdvice,
  type VariantSource,
  type Block,
  type Reply,
  type Sides,
} from "../processes/messages.js";
import { overlapsOf } from "./order.js";
import { mirrored } from "./paired.js";
import { uniform } from "./random.js";
import { HOLD_MS, USUAL_WARM_UP, type WarmUpPlan } from "../../shared/statistics/steady.js";
import { timeTrials } from "./trial-round.js";
import { findDifference, type SideResults } from "../suites/difference.js";
import type { Inspected } from "../suites/timed.js";
import { mayBecomeClear } from "../verdicts/clear.js";
import { mean } from "../../shared/statistics/sum.js";

export type Pair = Sides<VariantSource>;

export interface RoundPlan {
  readonly seed: number;
  readonly confirms: boolean;
  /** Maximum number of quads. There are fewer when the round's median is known well enough. */
  readonly quads: number;
  /**
   * The calls per block, from an earlier round of the row; null: this round finds the number and
   * inspects the row.
   */
  readonly calls: SideCalls | null;
  /**
   * Number of blocks after which V8 had compiled everything in a probe. The warm-up lasts 1.5 times
   * as long.
   */
  readonly probedBlocks: number;
  /** Other figures to measure besides times. */
  readonly figures?: readonly FigureName[];
  /** Aborting ends the round immediately, and its measurements are lost. */
  readonly signal?: AbortSignal;
  readonly effort?: Effort;
  readonly machine?: Machine;
  /** Called with every block as it ends: the order log. */
  onBlock?(side: "A" | "B", block: Block): void;
}

/** How long a round prepares its sides. */
export interface Effort {
  /** Default: as in a gate, where blocks are also made long enough for rare long calls. */
  readonly length?: BlockLength;
  readonly warmUpMs: number;
  /** Set when WASM is compared with TypeScript, where a plateau of half-optimised code does not cancel out. */
  readonly holdMs?: number;
  /** Whether a first round looks for removed work, and counts allocations. */
  readonly inspects: boolean;
}

export type Child = Pick<VariantProcess, "pid" | "ask" | "stop" | "close">;

/** The system services that a round uses. */
export interface Machine {
  start(options: VariantProcessOptions): Child;
  now(): number;
  cores(): number;
  readonly shareCore: typeof shareCore;
  readonly readDisturbance: typeof readDisturbance;
}

export const THIS_MACHINE: Machine = {
  start: (options) => new VariantProcess(options),
  now: () => performance.now(),
  cores: availableParallelism,
  shareCore,
  readDisturbance,
};

export interface RoundResult {
  readonly status: "measured" | "incorrect" | "dead-code" | "missing-base" | "missing-head";
  readonly note: string | null;
  readonly digests: Sides<string | null>;
  readonly size: number;
  readonly blockCalls: number;
  readonly blockCallsHead?: number | undefined;
  readonly halving: number | null;
  readonly overhead: number | null;
  readonly allocated: RowEvidence["allocated"];
  readonly round: MeasuredRound | null;
  readonly figures?: FigureValues;
  readonly tasks?: TimingRow["tasks"];
}

interface Children extends Sides<Child> {
  readonly machine: Machine;
}

/** Half a block should take 0.5 of the time of a block. For code that does nothing the value is about 1. */
const HALVING_MAX = 0.8;
/** An empty call must take a smaller share of a call than this. Otherwise only the loop was measured. */
const OVERHEAD_MAX = 0.5;
const ATTEMPTS = 3;
/** A longer environment would move the stack by whole pages. */
const PADDING_BYTES = 4096;
export const WARM_UP_MS_MIN = USUAL_WARM_UP.msMin;
const WARM_UP_BLOCKS_MAX = 200;
const FULL_EFFORT: Effort = { warmUpMs: WARM_UP_MS_MIN, inspects: true };
const BACKENDS_EFFORT: Effort = {
  length: { ...USUAL_LENGTH, settledNs: 1e9 },
  warmUpMs: WARM_UP_MS_MIN,
  holdMs: HOLD_MS,
  inspects: true,
};
/** V8 compiles on other threads, so a process may need some blocks more than the probe. */
const PROBED_SHARE = 1.5;
/**
 * A round ends early when the standard error of its median is a quarter of the usual floor. More quads would hardly
 * help: in 276 rounds of equal code, half were off by less than 0.38 % with 18 quads on average, and by less than 0.41
 * % with these 12.
 */
export const ERROR_MAX = 0.005;
export const QUADS_MIN = 8;
/** For long calls, this many quads are enough if each shows a large change. */
const LARGE_QUADS_MIN = 3;
/**
 * For long calls, additional quads take at most this time, or as long as the round took before them. On a busy machine
 * processes start slowly. There more quads are cheaper than more rounds.
 */
const QUADS_MS_MAX = 1000;

/** Rejects when a process fails, ends or hangs. */
export function measureRound(pair: Pair, plan: RoundPlan): Promise<RoundResult> {
  return withProcesses({ ...plan, nodeFlags: pair.head.nodeFlags }, (processes) =>
    processes.round(pair, plan),
  );
}

/** Two processes, which may be used for several rounds when their variants can be prepared again. */
export interface Processes {
  round(pair: Pair, plan: RoundPlan): Promise<RoundResult>;
  /** Compares the results of many calls, and times nothing. */
  compare(pair: Pair): Promise<Compared>;
}

export async function withProcesses<T>(
  {
    seed,
    signal,
    machine = THIS_MACHINE,
    nodeFlags,
  }: Pick<RoundPlan, "seed" | "signal" | "machine"> & Pick<VariantSource, "nodeFlags">,
  work: (processes: Processes) => Promise<T>,
): Promise<T> {
  const random = uniform(seed);
  let start = machine.now();
  const sides = startBoth(random, machine, nodeFlags);
  const stop = (): void => {
    sides.base.stop();
    sides.head.stop();
  };
  signal?.addEventListener("abort", stop, { once: true });
  try {
    return await work({
      compare: (pair) => prepareBoth(sides, pair, true),
      async round(pair, plan) {
        const run = pair.head.isTrial === true ? runTrialRound : runRound;
        const result = await run(sides, pair, { ...plan, start }, random);
        start = machine.now();
        return result;
      },
    });
  } finally {
    await Promise.all([sides.base.close(), sides.head.close()]);
    signal?.removeEventListener("abort", stop);
  }
}

async function runRound(
  sides: Children,
  pair: Pair,
  plan: RoundPlan & { readonly start: number },
  random: () => number,
): Promise<RoundResult> {
  const { base: a, head: b, machine } = sides;
  const isBackends = pair.head.suite === undefined && pair.base.variant !== pair.head.variant;
  const { start, effort = isBackends ? BACKENDS_EFFORT : FULL_EFFORT } = plan;
  const before = machine.readDisturbance();
  const isFirst = plan.calls === null;
  const { mismatch, tasks, digests, size } = await prepareBoth(sides, pair, isFirst);
  if (mismatch !== null) {
    const nothing = { blockCalls: 0, ...inspectionOf(), round: null };
    return { ...mismatch, digests, size, ...nothing, ...withFindings(tasks) };
  }
  const sized = isFirst ? await calibrateBoth(sides, effort) : undefined;
  const calls = plan.calls ?? chooseCalls(sized!, pair.base.variant === pair.head.variant);
  const warmUp = await warmBoth(sides, calls, plan.probedBlocks, effort);
  const inspected = isFirst && effort.inspects ? await inspectBoth(sides, calls) : [];
  const found = inspectionOf(...inspected);
  // From here on times are compared, so only one side runs at a time.
  const isPinned = await machine.shareCore([a.pid, b.pid], random());
  const log: Block[] = [];
  // A forced collection discards optimised code that uses short-lived objects. That slows only the JavaScript of a
  // user's task, and a program would keep the code. hearsay's own kernels have no such objects.
  const collects = tasks === undefined;
  const msMax = Math.max(QUADS_MS_MAX, machine.now() - start);
  const quads = await runQuads(sides, calls, { ...plan, msMax, collects }, random, log);
  const gcA = await a.ask({ ask: "collections" });
  const gcB = await b.ask({ ask: "collections" });
  const figures = await figuresOf(sides, calls, plan, quads, random);
  const costMs = machine.now() - start;
  const dead = deadReason(found);
  const isOpen = sized?.every(({ rare }) => rare === undefined) === true;
  return {
    status: dead === null ? "measured" : "dead-code",
    note: dead,
    digests,
    size,
    ...storedCalls(isOpen ? callsAfterRound(calls, median(quads.map(quadLogRatio))) : calls),
    ...found,
    ...withFindings(tasks, sized, inspected),
    figures,
    round: {
      seed: plan.seed,
      confirms: plan.confirms,
      quads,
      warmUp,
      costMs,
      evidence: {
        order: { blocks: log.length, overlaps: overlapsOf(log) },
        collections: { base: gcA.collections!, head: gcB.collections! },
        isPinned,
        waited: mean(log, ({ waited }) => waited),
        ...disturbedShares(before, machine.readDisturbance(), costMs),
      },
    },
  };
}

/** Trials need no block size and no inspection, and their threads must not be pinned to one core. */
const runTrialRound: typeof runRound = async (sides, pair, plan, random) => {
  const now = (): number => sides.machine.now();
  const { digests, ...timed } = await timeTrials(sides, pair, {
    quadsMax: plan.quads,
    random,
    now,
  });
  const found = { digests, size: pair.head.scenario!.nodes, blockCalls: 1, ...inspectionOf() };
  if (digests.base !== digests.head) {
    const note = `results differ: ${digests.base} and ${digests.head}`;
    return { ...found, status: "incorrect", note, round: null };
  }
  const round = { seed: plan.seed, confirms: plan.confirms, ...timed, costMs: now() - plan.start };
  return { ...found, status: "measured", note: null, round };
};

interface Compared extends Pick<RoundResult, "digests" | "size" | "tasks"> {
  /** Reason why the times of the two sides cannot be compared; null: they can. */
  readonly mismatch: Pick<RoundResult, "status" | "note"> | null;
  /** Number of calls whose results were compared. */
  readonly calls: number;
}

async function prepareBoth(sides: Children, pair: Pair, compares: boolean): Promise<Compared> {
  // Both answer before an error is thrown, so that both can clean up.
  const replies = await Promise.allSettled([
    sides.base.ask({ ask: "prepare", source: pair.base, compares }),
    sides.head.ask({ ask: "prepare", source: pair.head, compares }),
  ]);
  const [base, head] = replies.map((reply) => {
    if (reply.status === "fulfilled") return reply.value;
    const error = reply.reason as Error;
    throw Object.assign(error, { message: withPortAdvice(error.message) });
  }) as [Reply, Reply];
  const digests = { base: base.digest ?? null, head: head.digest ?? null };
  const tasks = preparedTasks(base, head);
  const calls = Math.min(base.digests?.length ?? 0, head.digests?.length ?? 0);
  const found = { digests, tasks, calls, size: head.size ?? base.size ?? 0 };
  const unlike = (status: RoundResult["status"], note: string): Compared => {
    return { ...found, mismatch: { status, note } };
  };
  if (base.missing) return unlike("missing-base", "the base does not declare it");
  if (head.missing) return unlike("missing-head", "the head does not declare it");
  if (tasks === undefined) {
    if (digests.base !== digests.head || base.size !== head.size)
      return unlike("incorrect", `results differ: ${digests.base} and ${digests.head}`);
    // Two backends must leave the same bytes. Two commits may lay out their state differently.
    if (compares && base.hasState && head.hasState && pair.base.root === pair.head.root) {
      const [one, other] = await onBoth(sides, (side) => side.ask({ ask: "state" }));
      if (one.digest !== other.digest) return unlike("incorrect", "the kernels' states differ");
    }
    return { ...found, mismatch: null };
  }
  const isSame = pair.base.variant === pair.head.variant;
  const resultsOf = (side: Child, name: string, reply: Reply): SideResults => ({
    name,
    digests: reply.digests ?? [],
    show: async (call) => (await side.ask({ ask: "result", call })).result!,
  });
  const difference = await findDifference(
    resultsOf(sides.base, isSame ? "the base" : pair.base.variant, base),
    resultsOf(sides.head, isSame ? "the head" : pair.head.variant, head),
  );
  if (difference === null) return { ...found, mismatch: null };
  return { ...unlike("incorrect", difference.note), digests: difference.digests };
}

/** Adds what sizing and inspection have found to the facts of users' tasks. */
function withFindings(
  tasks: RoundResult["tasks"],
  sized: readonly Reply[] = [],
  inspected: readonly Inspected[] = [],
): Pick<RoundResult, "tasks"> {
  if (tasks === undefined) return {};
  const of = (task: TaskFacts, at: number): TaskFacts => {
    const isEmpty = deadReason(inspected[at] ?? inspectionOf()) !== null;
    return { ...task, isEmpty, rare: sized[at]?.rare ?? null };
  };
  return { tasks: { base: of(tasks.base, 0), head: of(tasks.head, 1) } };
}

/**
 * Properties that would otherwise stay the same during a run are randomised in each round: which side starts first, and the
 * position of the stack.
 */
function startBoth(
  random: () => number,
  machine: Machine,
  nodeFlags: VariantSource["nodeFlags"],
): Children {
  const baseFirst = random() < 0.5;
  const start = (): Child =>
    machine.start({ padding: Math.floor(random() * PADDING_BYTES), nodeFlags });
  const first = start();
  const second = start();
  return baseFirst
    ? { base: first, head: second, machine }
    : { base: second, head: first, machine };
}

/**
 * Both sides run at the same time when each has a core, because nothing is compared yet. Otherwise they run one after
 * another.
 */
async function onBoth<T>(
  { base, head, machine }: Children,
  work: (child: Child, side: keyof Pair) => Promise<T>,
): Promise<[T, T]> {
  if (machine.cores() > 1) return Promise.all([work(base, "base"), work(head, "head")]);
  return [await work(base, "base"), await work(head, "head")];
}

function calibrateBoth(sides: Children, { length }: Effort): Promise<[Reply, Reply]> {
  return onBoth(sides, (side) => side.ask({ ask: "calibrate", ...(length && { length }) }));
}

/** @param isSame both sides have the same task */
function chooseCalls([base, head]: readonly [Reply, Reply], isSame: boolean): SideCalls {
  const found = { base: base.calls!, head: head.calls! };
  // One side may have missed the rare long calls that both have. So only their usual calls show that they differ.
  const usual = ({ calls, rare }: Reply): number => (rare ? callsOfTime(rare.medianNs) : calls!);
  const wanted = callsOfSides(found, isSame ? { base: usual(base), head: usual(head) } : found);
  // All blocks of a side must have the same number of its rare long calls.
  const whole = (calls: number, own: Reply): number =>
    own.rare === undefined ? calls : Math.round(calls / own.calls!) * own.calls!;
  return { base: whole(wanted.base, base), head: whole(wanted.head, head) };
}

async function warmBoth(
  sides: Children,
  calls: SideCalls,
  probedBlocks: number,
  effort: Effort,
): Promise<MeasuredRound["warmUp"]> {
  const probed = Math.ceil(PROBED_SHARE * probedBlocks);
  const blocksMin = Math.min(WARM_UP_BLOCKS_MAX, Math.max(USUAL_WARM_UP.blocksMin, probed));
  const { warmUpMs, holdMs } = effort;
  const least: WarmUpPlan = { msMin: warmUpMs, blocksMin, ...(holdMs !== undefined && { holdMs }) };
  const [base, head] = await onBoth(sides, (child, side) =>
    child.ask({ ask: "warm-up", calls: calls[side], ...least }),
  );
  return { base: base.warmUp!, head: head.warmUp! };
}

type Inspection = Pick<RoundResult, "halving" | "overhead" | "allocated">;

/** Signs that the compiler has removed the work; null: there are none, or they were not checked. */
export function deadReason({
  halving,
  overhead,
}: Pick<Inspection, "halving" | "overhead">): string | null {
  if ((halving ?? 0) > HALVING_MAX) return "half a block takes as long as a block";
  return (overhead ?? 0) > OVERHEAD_MAX ? "a call takes hardly longer than an empty one" : null;
}

function inspectBoth(sides: Children, calls: SideCalls): Promise<Inspected[]> {
  return onBoth(sides, (child, side) =>
    inspectSurely(() => child.ask({ ask: "inspect", calls: calls[side] }) as Promise<Inspected>),
  );
}

/** When one side does no work, the row is worthless. So the larger of both shares counts. */
export function inspectionOf(...[base, head]: readonly Inspected[]): Inspection {
  if (base === undefined || head === undefined) {
    return { halving: null, overhead: null, allocated: null };
  }
  return {
    halving: Math.max(base.halving, head.halving),
    overhead: Math.max(base.overhead, head.overhead),
    allocated: { base: base.allocated, head: head.allocated },
  };
}

/**
 * Repeats a suspicious inspection: a busy machine can slow half a block once, but code that does
 * nothing is found every time.
 */
export async function inspectSurely(inspect: () => Promise<Inspected>): Promise<Inspected> {
  let found = { halving: Infinity, overhead: Infinity, allocated: 0 };
  for (let attempt = 0; attempt < ATTEMPTS && found.halving > HALVING_MAX; attempt++) {
    found = await inspect();
  }
  return found;
}

/** These figures come after the quads, which show how long a call takes. */
function figuresOf(
  { base, head }: Children,
  calls: SideCalls,
  { figures = [] }: RoundPlan,
  quads: readonly Quad[],
  random: () => number,
): Promise<FigureValues> {
  const ask = (side: Child) => async (request: FigureRequest) =>
    (await side.ask({ ask: "figure", ...request })).figure!;
  const callNs = median(quads.map(({ ns }) => Math.max(ns[0] + ns[3], ns[1] + ns[2]) / 2));
  return measureFigures(
    figures,
    { base: ask(base), head: ask(head) },
    { calls: Math.min(calls.base, calls.head), callNs },
    random,
  );
}

async function runQuads(
  sides: Children,
  calls: SideCalls,
  plan: RoundPlan & { readonly msMax: number; readonly collects: boolean },
  random: () => number,
  log: Block[],
): Promise<Quad[]> {
  const quads: Quad[] = [];
  const ratios: number[] = [];
  const start = sides.machine.now();
  const isOver = (): boolean => {
    const isLate = sides.machine.now() - start > plan.msMax;
    if (ratios.length >= QUADS_MIN) return isLate || medianError(ratios) < ERROR_MAX;
    return isLate && ratios.length >= LARGE_QUADS_MIN && mayBecomeClear(ratios);
  };
  // Unless every quad shows a large change, only spread and time decide to stop. So it does not favour a result.
  while (quads.length < plan.quads && !isOver()) {
    const order = mirrored(["B", "A"], random).join("") as Quad["order"];
    const ns: number[] = [];
    for (const [place, letter] of [...order].entries()) {
      const side = letter === "A" ? "base" : "head";
      // Garbage is collected before a quad, in both processes, never inside a block.
      const collects = plan.collects && place < 2;
      const { block } = await sides[side].ask({ ask: "block", calls: calls[side], collects });
      plan.onBlock?.(letter as "A" | "B", block!);
      log.push(block!);
      ns.push(block!.ns);
    }
    const quad: Quad = { order, ns: ns as Quad["ns"] };
    quads.push(quad);
    ratios.push(quadLogRatio(quad));
  }
  return quads;
}
