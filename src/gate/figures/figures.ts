/**
 * Figures other than the time of a call: CPU time and heap, latency under load, growth with size.
 * Each round gives one value for each side. Each figure has its own row, which is judged by the
 * same rule as times.
 */
import type { MeasuredRound, TimingRow } from "../../records/timing/record.js";
import { leastSquares } from "../../shared/statistics/regression.js";
import type { FigureReply, FigureRequest, SizedTime } from "./figure-messages.js";
import type { Stream } from "./open-loop.js";
import { plainVerdict } from "../verdicts/verdicts.js";
import { mean, sum } from "../../shared/statistics/sum.js";

interface Metric {
  readonly metric: string;
  readonly unit: string;
  /** Changes up to this ratio are ignored. If null, the floor for times applies. */
  readonly floor: number | null;
  /** Reason why there is no value. */
  readonly missingNote: string;
}

/** Data of a round that figures need. */
export interface FigureContext {
  /** The number of calls in a block. */
  readonly calls: number;
  /** The nanoseconds of one call on the slower side. */
  readonly callNs: number;
}

interface FigureKind {
  readonly metrics: readonly Metric[];
  request(context: FigureContext): FigureRequest;
  /** Computes a value per metric from the replies of one side. A value is null if there is too little data. */
  values(replies: readonly FigureReply[], context: FigureContext): readonly (number | null)[];
}

/** Messages come at half the rate that the slower side can serve. */
const LOAD = 0.5;
/**
 * A stream is the series of messages (one call each) whose latencies are measured. It lasts at least STREAM_MS.min, and
 * continues until it has STREAM_MESSAGES.min messages. It ends early at either `max`.
 */
const STREAM_MS = { min: 100, max: 1000 };
const STREAM_MESSAGES = { min: 1000, max: 1_000_000 };
/** A percentile is reported when at least this number of messages is above it. */
const ABOVE_MIN = 20;
/** A fitted exponent counts as changed when it grew by 0.05 (a factor of 2^0.05 for each doubling of the size). */
const EXPONENT_MAX = 0.05;
/** V8 cannot measure less than this number of bytes in a block (a timed batch of calls). */
const HEAP_SEEN_BYTES = 2 ** 15;

const TOO_FEW_MESSAGES = "too few messages in a round to estimate it";

export type FigureName = "usage" | "tails" | "growth";

export const FIGURES: Readonly<Record<FigureName, FigureKind>> = {
  usage: {
    metrics: [
      { metric: "cpu", unit: "ns/call", floor: null, missingNote: "no CPU time was recorded" },
      { metric: "heap", unit: "bytes/call", floor: 0.01, missingNote: "" },
    ],
    request: ({ calls }) => ({ figure: "usage", calls }),
    values: (replies, { calls }) => {
      const meanUsage = (name: "cpuNs" | "heapBytes"): number =>
        mean(replies, ({ usage }) => usage![name]);
      // A CPU time of 0 means that none was recorded.
      const cpuNs = meanUsage("cpuNs") || null;
      const smallestMeasurableBytes = HEAP_SEEN_BYTES / calls;
      return [cpuNs, Math.max(meanUsage("heapBytes"), smallestMeasurableBytes)];
    },
  },
  tails: {
    metrics: ["p50", "p90", "p99"].map((metric) => ({
      metric,
      unit: "ns",
      floor: null,
      missingNote: TOO_FEW_MESSAGES,
    })),
    request: ({ callNs }) => ({ figure: "tails", stream: streamOf(callNs) }),
    values: (replies) => {
      // Latencies accumulate in the child process, so the last reply covers all requests.
      const { messages, p50, p90, p99 } = replies.at(-1)!.latencies!;
      const ifEnoughMessages = (value: number, shareAbove: number): number | null =>
        messages * shareAbove >= ABOVE_MIN && value > 0 ? value : null;
      return [ifEnoughMessages(p50, 0.5), ifEnoughMessages(p90, 0.1), ifEnoughMessages(p99, 0.01)];
    },
  },
  growth: {
    metrics: [
      {
        metric: "growth",
        unit: "x per doubling",
        floor: 2 ** EXPONENT_MAX - 1,
        missingNote: "the benchmark's sizes span less than a factor of 16",
      },
    ],
    request: () => ({ figure: "growth" }),
    values: (replies) => {
      const times = replies.flatMap(({ growth }) => growth ?? []);
      return [times.length === 0 ? null : 2 ** exponentOf(times)];
    },
  },
};

export function streamOf(callNs: number): Stream {
  const gapNs = callNs / LOAD;
  const messagesIn = (ms: number): number => Math.floor((ms * 1e6) / gapNs);
  const wanted = Math.max(STREAM_MESSAGES.min, messagesIn(STREAM_MS.min));
  const messages = Math.min(wanted, Math.max(1, messagesIn(STREAM_MS.max)), STREAM_MESSAGES.max);
  return { messages, gapNs };
}

/** The exponent b in the least-squares fit ln t = a + b ln n. */
export function exponentOf(times: readonly Pick<SizedTime, "size" | "ns">[]): number {
  const line = leastSquares(
    times.map(({ size }) => Math.log(size)),
    times.map(({ ns }) => Math.log(ns)),
  );
  return line!.slope;
}

/** The values of base and head, by metric. */
export type FigureValues = Readonly<
  Record<string, { readonly base: number; readonly head: number }>
>;

type Ask = (request: FigureRequest) => Promise<FigureReply>;

/**
 * Measures the figures for one round. Base (A) and head (B) take turns, as in timing: ABBA or BAAB.
 * @returns values by metric, without those that either side could not measure
 */
export async function measureFigures(
  names: readonly FigureName[],
  ask: { readonly base: Ask; readonly head: Ask },
  context: FigureContext,
  random: () => number,
): Promise<FigureValues> {
  const values: Record<string, { base: number; head: number }> = {};
  for (const name of names) {
    const kind = FIGURES[name];
    const replies = { base: [] as FigureReply[], head: [] as FigureReply[] };
    const [outer, inner] =
      random() < 0.5 ? (["base", "head"] as const) : (["head", "base"] as const);
    for (const side of [outer, inner, inner, outer]) {
      replies[side].push(await ask[side](kind.request(context)));
    }
    checkDigests(replies);
    const found = {
      base: kind.values(replies.base, context),
      head: kind.values(replies.head, context),
    };
    for (const [index, { metric }] of kind.metrics.entries()) {
      const base = found.base[index]!;
      const head = found.head[index]!;
      if (base !== null && head !== null) values[metric] = { base, head };
    }
  }
  return values;
}

/** Throws if base and head give different results at any size of a growth measurement. */
function checkDigests(replies: Readonly<Record<"base" | "head", readonly FigureReply[]>>): void {
  const timesOf = ({ growth }: FigureReply): readonly SizedTime[] => growth ?? [];
  const heads = timesOf(replies.head[0]!);
  for (const [index, { size, digest }] of timesOf(replies.base[0]!).entries()) {
    const other = heads[index];
    if (other?.size === size && other.digest !== digest) {
      throw new Error(`results differ at size ${size}: ${digest} and ${other.digest}`);
    }
  }
}

/** The number of additional rows for each target. */
export function figureCount(names: readonly FigureName[]): number {
  return sum(names, (name) => FIGURES[name].metrics.length);
}

/**
 * Splits a name such as "random/raw-words/ts cpu" into the benchmark id and the figure to measure (`also`). Null for
 * a plain timing.
 */
export function figureOfRow(
  name: string,
): { readonly id: string; readonly also: FigureName } | null {
  const lastSpace = name.lastIndexOf(" ");
  if (lastSpace < 1) return null;
  const lastWord = name.slice(lastSpace + 1);
  const figure = (Object.keys(FIGURES) as FigureName[]).find((figureName) =>
    FIGURES[figureName].metrics.some(({ metric }) => metric === lastWord),
  );
  return figure === undefined ? null : { id: name.slice(0, lastSpace), also: figure };
}

/** Rows of the figures of a target (a compared benchmark), before its first round. `row` is the target's timing row. */
export function figureRows(
  row: TimingRow,
  names: readonly FigureName[],
  floorOf: (name: string, floorMin: number) => number,
): readonly TimingRow[] {
  return names.flatMap((name) =>
    FIGURES[name].metrics.map(({ metric, unit, floor: floorMin }) => {
      const floor = floorOf(metric, floorMin ?? row.verdict.floor);
      const unjudged = { ...row, metric, unit, verdict: { ...row.verdict, floor } };
      return { ...unjudged, verdict: plainVerdict(unjudged) };
    }),
  );
}

/** Adds one round to the figures' rows. The second parameter is the target's timing row, which already has it. */
export function withFigures(
  rows: readonly TimingRow[],
  { status, size, note, blockCalls, digests, rounds }: TimingRow,
  values: FigureValues,
): readonly TimingRow[] {
  const round = rounds.at(-1);
  return rows.map((row) => {
    const value = values[row.metric];
    const updated = { ...row, status, size, blockCalls, digests, note };
    if (round === undefined || status !== "measured") return updated;
    if (value === undefined) return { ...updated, note: missingValueNote(row.metric) };
    return { ...updated, rounds: [...row.rounds, valueRound(round, value)] };
  });
}

function missingValueNote(metric: string): string {
  const metrics = Object.values(FIGURES).flatMap((kind) => kind.metrics);
  return metrics.find((one) => one.metric === metric)!.missingNote;
}

/** Wraps one value per side as a round. Rounds consist of quads (four blocks, ABBA), so each value appears twice. */
export function valueRound(
  { seed, confirms }: Pick<MeasuredRound, "seed" | "confirms">,
  { base, head }: FigureValues[string],
): MeasuredRound {
  const noWarmUp = { state: "flat" as const, ns: [] };
  return {
    seed,
    confirms,
    warmUp: { base: noWarmUp, head: noWarmUp },
    costMs: 0,
    quads: [{ order: "ABBA", ns: [base, head, head, base] }],
  };
}
