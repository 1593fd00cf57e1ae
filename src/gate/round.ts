/**
 * One round of one benchmark: two new processes, equal results, the size of a block, warm-up, then quads in drawn
 * order. While anything is compared, the parent lets only one process run.
 */
import { availableParallelism } from "node:os";
import type { MeasuredRound, Quad } from "../records/timing/record.js";
import type { RowEvidence } from "../records/timing/round-evidence.js";
import { quadLogRatio } from "../shared/statistics/quads.js";
import { median, medianError } from "../shared/statistics/quantile.js";
import { ArmProcess } from "./arm-process.js";
import { callsOfSides, storedCalls, type SideCalls } from "./block-size.js";
import { disturbedShares, readDisturbance, shareCore } from "./cores.js";
import type { FigureRequest } from "./figure-messages.js";
import { measureFigures, type FigureName, type FigureValues } from "./figures.js";
import type { ArmSource, Block, WarmUpPlan } from "./messages.js";
import { overlapsOf } from "./order.js";
import { uniform } from "./random.js";

export interface Pair {
  readonly base: ArmSource;
  readonly head: ArmSource;
}

export interface RoundPlan {
  readonly seed: number;
  readonly confirms: boolean;
  /** Maximum number of quads. There are fewer when the round's median is known well enough. */
  readonly quads: number;
  /** Calls of a block, from an earlier round of the row; null: this round finds the number and inspects the row. */
  readonly calls: SideCalls | null;
  /** Number of blocks after which V8 had compiled everything in a probe. The warm-up lasts half as long again. */
  readonly probedBlocks: number;
  /** Other figures to measure besides times. */
  readonly figures?: readonly FigureName[];
  /** Aborting ends the round immediately, and its measurements are lost. */
  readonly signal?: AbortSignal;
  /** Called with every block as it ends: the order log. */
  onBlock?(side: "A" | "B", block: Block): void;
}

export interface RoundResult {
  readonly status: "measured" | "incorrect" | "dead-code" | "missing-base" | "missing-head";
  readonly note: string | null;
  readonly digests: { readonly base: string | null; readonly head: string | null };
  readonly size: number;
  readonly blockCalls: number;
  readonly blockCallsHead?: number | undefined;
  readonly halving: number | null;
  readonly overhead: number | null;
  readonly allocated: RowEvidence["allocated"];
  readonly round: MeasuredRound | null;
  readonly figures?: FigureValues;
}

interface Sides {
  readonly a: ArmProcess;
  readonly b: ArmProcess;
}

/** Half a block should take 0.5 of the time of a block. For code that does nothing the value is about 1. */
const HALVING_MAX = 0.8;
/** An empty call must take a smaller share of a call than this. Otherwise only the loop was measured. */
const OVERHEAD_MAX = 0.5;
const ATTEMPTS = 3;
/** A longer environment would move the stack by whole pages. */
const PADDING_BYTES = 4096;
/** bench/harness/warm-up.ts measures the effect of this time. */
export const WARM_UP_MS_MIN = 100;
export const WARM_UP_BLOCKS_MIN = 16;
const WARM_UP_BLOCKS_MAX = 200;
/** V8 compiles on other threads, so a process may need some blocks more than the probe. */
const PROBED_SHARE = 1.5;
/**
 * A round ends early when the standard error of its median is a quarter of the usual floor. More quads would hardly
 * help: in 276 rounds of equal code, half were off by less than 0.38 % with 18 quads on average, and by less than 0.41
 * % with these 12.
 */
export const ERROR_MAX = 0.005;
export const QUADS_MIN = 8;
/**
 * For long calls, additional quads take at most this time, or as long as the round took before them. On a busy machine
 * processes start slowly. There more quads are cheaper than more rounds.
 */
const QUADS_MS_MAX = 1000;

/** Rejects when a process fails, ends or hangs. */
export async function measureRound({ base, head }: Pair, plan: RoundPlan): Promise<RoundResult> {
  const start = performance.now();
  const before = readDisturbance();
  const random = uniform(plan.seed);
  const sides = startBoth(random);
  const { a, b } = sides;
  const stop = (): void => {
    a.stop();
    b.stop();
  };
  plan.signal?.addEventListener("abort", stop, { once: true });
  try {
    const [preparedA, preparedB] = await Promise.all([
      a.ask({ ask: "prepare", source: base }),
      b.ask({ ask: "prepare", source: head }),
    ]);
    const digests = { base: preparedA.digest ?? null, head: preparedB.digest ?? null };
    const mismatch = mismatchOf(preparedA, preparedB);
    if (mismatch !== null) {
      return {
        ...mismatch,
        digests,
        size: preparedB.size ?? preparedA.size ?? 0,
        blockCalls: 0,
        ...NOT_INSPECTED,
        round: null,
      };
    }
    const calls = plan.calls ?? (await callsOf(sides, base.arm === head.arm));
    const warmUp = await warmBoth(sides, calls, plan);
    const found = plan.calls === null ? await inspectBoth(sides, calls) : NOT_INSPECTED;
    // From here on times are compared, so only one side runs at a time.
    await shareCore([a.pid, b.pid], random());
    const log: Block[] = [];
    const msMax = Math.max(QUADS_MS_MAX, performance.now() - start);
    const quads = await runQuads(sides, calls, { ...plan, msMax }, random, log);
    const [gcA, gcB] = [await a.ask({ ask: "collections" }), await b.ask({ ask: "collections" })];
    const figures = await figuresOf(sides, calls, plan, quads, random);
    const costMs = performance.now() - start;
    const dead = deadReason(found);
    return {
      status: dead === null ? "measured" : "dead-code",
      note: dead,
      digests,
      size: preparedA.size!,
      ...storedCalls(calls),
      ...found,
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
          waited: log.reduce((sum, { waited }) => sum + waited, 0) / log.length,
          ...disturbedShares(before, readDisturbance(), costMs),
        },
      },
    };
  } finally {
    plan.signal?.removeEventListener("abort", stop);
    stop();
  }
}

type Prepared = Awaited<ReturnType<ArmProcess["ask"]>>;

/** Reason why the times of two sides cannot be compared; null: they can. */
function mismatchOf(base: Prepared, head: Prepared): Pick<RoundResult, "status" | "note"> | null {
  if (base.missing) return { status: "missing-base", note: "the base does not declare it" };
  if (head.missing) return { status: "missing-head", note: "the head does not declare it" };
  const [before, after] = [base.digest ?? null, head.digest ?? null];
  if (before === after && base.size === head.size) return null;
  return { status: "incorrect", note: `results differ: ${before} and ${after}` };
}

/**
 * Properties that would otherwise stay the same during a run are drawn in each round: which side starts first, and the
 * position of the stack.
 */
function startBoth(random: () => number): Sides {
  const baseFirst = random() < 0.5;
  const made = [0, 1].map(
    () => new ArmProcess({ padding: Math.floor(random() * PADDING_BYTES) }),
  ) as [ArmProcess, ArmProcess];
  return baseFirst ? { a: made[0], b: made[1] } : { a: made[1], b: made[0] };
}

/**
 * Both sides run at the same time when each has a core, because nothing is compared yet. Otherwise they run one after
 * another.
 */
async function onBoth<T>({ a, b }: Sides, work: (side: ArmProcess) => Promise<T>): Promise<[T, T]> {
  if (availableParallelism() > 1) return Promise.all([work(a), work(b)]);
  return [await work(a), await work(b)];
}

/**
 * @param isSame both sides have the same task: blocks of different sizes would contain different numbers of slow first
 *   calls
 */
async function callsOf(sides: Sides, isSame: boolean): Promise<SideCalls> {
  const [base, head] = await onBoth(sides, (side) => side.ask({ ask: "calibrate" }));
  const most = Math.max(base.calls!, head.calls!);
  return isSame
    ? { base: most, head: most }
    : callsOfSides({ base: base.calls!, head: head.calls! });
}

async function warmBoth(
  sides: Sides,
  calls: SideCalls,
  { probedBlocks }: RoundPlan,
): Promise<MeasuredRound["warmUp"]> {
  const probed = Math.ceil(PROBED_SHARE * probedBlocks);
  const blocksMin = Math.min(WARM_UP_BLOCKS_MAX, Math.max(WARM_UP_BLOCKS_MIN, probed));
  const least: WarmUpPlan = { msMin: WARM_UP_MS_MIN, blocksMin };
  const [base, head] = await onBoth(sides, (side) =>
    side.ask({ ask: "warm-up", calls: side === sides.a ? calls.base : calls.head, ...least }),
  );
  return { base: base.warmUp!, head: head.warmUp! };
}

type Inspection = Pick<RoundResult, "halving" | "overhead" | "allocated">;

const NOT_INSPECTED: Inspection = { halving: null, overhead: null, allocated: null };

/** Signs that the compiler has removed the work; null: there are none, or they were not checked. */
function deadReason({ halving, overhead }: Inspection): string | null {
  if ((halving ?? 0) > HALVING_MAX) return "half a block takes as long as a block";
  return (overhead ?? 0) > OVERHEAD_MAX ? "a call takes hardly longer than an empty one" : null;
}

interface Inspected {
  readonly halving: number;
  readonly overhead: number;
  readonly allocated: number;
}

async function inspectBoth(sides: Sides, calls: SideCalls): Promise<Inspection> {
  const found = await onBoth(sides, (side) =>
    inspect(side, side === sides.a ? calls.base : calls.head),
  );
  return inspectionOf(...found);
}

/** When one side does no work, the row is worthless. So the larger of both shares counts. */
export function inspectionOf(base: Inspected, head: Inspected): Inspection {
  return {
    halving: Math.max(base.halving, head.halving),
    overhead: Math.max(base.overhead, head.overhead),
    allocated: { base: base.allocated, head: head.allocated },
  };
}

/** A busy machine can make half a block slow once. Code that does nothing is found every time. */
async function inspect(side: ArmProcess, calls: number): Promise<Inspected> {
  let found = { halving: Infinity, overhead: Infinity, allocated: 0 };
  for (let attempt = 0; attempt < ATTEMPTS && found.halving > HALVING_MAX; attempt++) {
    const { halving, overhead, allocated } = await side.ask({ ask: "inspect", calls });
    found = { halving: halving!, overhead: overhead!, allocated: allocated! };
  }
  return found;
}

/** These figures come after the quads, which show how long a call takes. */
function figuresOf(
  { a, b }: Sides,
  calls: SideCalls,
  { figures = [] }: RoundPlan,
  quads: readonly Quad[],
  random: () => number,
): Promise<FigureValues> {
  const ask = (side: ArmProcess) => async (request: FigureRequest) =>
    (await side.ask({ ask: "figure", ...request })).figure!;
  const callNs = median(quads.map(({ ns }) => Math.max(ns[0] + ns[3], ns[1] + ns[2]) / 2));
  return measureFigures(
    figures,
    { base: ask(a), head: ask(b) },
    { calls: Math.min(calls.base, calls.head), callNs },
    random,
  );
}

async function runQuads(
  sides: Sides,
  calls: SideCalls,
  plan: RoundPlan & { readonly msMax: number },
  random: () => number,
  log: Block[],
): Promise<Quad[]> {
  const quads: Quad[] = [];
  const ratios: number[] = [];
  const start = performance.now();
  const isOver = (): boolean =>
    ratios.length >= QUADS_MIN &&
    (medianError(ratios) < ERROR_MAX || performance.now() - start > plan.msMax);
  // The decision to stop uses only spread and time, never the median itself. So it does not favour a result.
  while (quads.length < plan.quads && !isOver()) {
    const order = random() < 0.5 ? "ABBA" : "BAAB";
    const ns: number[] = [];
    for (const [place, letter] of [...order].entries()) {
      const side = letter === "A" ? "A" : "B";
      // Garbage is collected before a quad, in both processes, never inside a block.
      const blockCalls = side === "A" ? calls.base : calls.head;
      const request = { ask: "block", calls: blockCalls, collects: place < 2 } as const;
      const { block } = await (side === "A" ? sides.a : sides.b).ask(request);
      plan.onBlock?.(side, block!);
      log.push(block!);
      ns.push(block!.ns);
    }
    const quad: Quad = { order, ns: ns as Quad["ns"] };
    quads.push(quad);
    ratios.push(quadLogRatio(quad));
  }
  return quads;
}
