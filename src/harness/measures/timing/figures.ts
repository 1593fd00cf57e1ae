/**
 * A figure is a property of a benchmark other than the time of a call. There are three:
 * - "usage": CPU time and heap allocation per call
 * - "tails": latency percentiles, when messages arrive at a fixed rate and one call serves each
 * - "growth": the factor by which the time grows when the input size doubles
 *
 * A figure has one or more metrics, and each metric gets a row of results beside the benchmark's timing row. Each round
 * of timing adds one value for the base and one for the head, and the rows are judged by the same rule as times.
 */
import type { MeasuredRound, TimingRow } from "../../../records/timing/record.js";
import { leastSquares } from "../../../shared/statistics/regression.js";
import type { FigureReply, FigureRequest, SizedTime } from "../../tasks/timer/figure-messages.js";
import type { Stream } from "../../tasks/timer/open-loop.js";
import { plainVerdict } from "../../verdicts/verdicts.js";
import { mean, sum } from "../../../shared/statistics/sum.js";

interface Metric {
  readonly metric: string;
  readonly unit: string;
  /** The smallest change that counts: 0.01 is 1 %. If null, the floor of the timing row applies. */
  readonly floor: number | null;
  /** The row's note when a round gives no value. Empty for a metric that always has one. */
  readonly missingNote: string;
}

/** Data of a round that figures need. */
export interface FigureContext {
  /** The number of calls in a block, which is a timed batch of calls. */
  readonly calls: number;
  /** The nanoseconds of one call on the slower side. */
  readonly callNs: number;
}

interface FigureKind {
  readonly metrics: readonly Metric[];
  request(context: FigureContext): FigureRequest;
  /** Computes one side's values, in the order of `metrics`. A value is null if there is too little data. */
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
const MESSAGES_ABOVE_MIN = 20;
/** Growth is fitted as time = c * size^exponent. This is the smallest change of the exponent that counts. */
const EXPONENT_FLOOR = 0.05;
/** V8 cannot measure an allocation of fewer bytes than this in a block. */
const MEASURABLE_BYTES_MIN = 2 ** 15;

const TOO_FEW_MESSAGES = "a round has too few messages for an estimate";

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
      const smallestMeasurableBytes = MEASURABLE_BYTES_MIN / calls;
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
        messages * shareAbove >= MESSAGES_ABOVE_MIN && value > 0 ? value : null;
      return [ifEnoughMessages(p50, 0.5), ifEnoughMessages(p90, 0.1), ifEnoughMessages(p99, 0.01)];
    },
  },
  growth: {
    metrics: [
      {
        metric: "growth",
        unit: "x per doubling",
        // The metric is 2^exponent, so adding EXPONENT_FLOOR to the exponent raises it by this share (3.5 %).
        floor: 2 ** EXPONENT_FLOOR - 1,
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

/** The length and rate of the stream for a benchmark whose call takes `callNs`. */
export function streamOf(callNs: number): Stream {
  const gapNs = callNs / LOAD;
  const messagesIn = (ms: number): number => Math.floor((ms * 1e6) / gapNs);
  const wanted = Math.max(STREAM_MESSAGES.min, messagesIn(STREAM_MS.min));
  const messages = Math.min(wanted, Math.max(1, messagesIn(STREAM_MS.max)), STREAM_MESSAGES.max);
  return { messages, gapNs };
}

/** The exponent in time = c * size^exponent: the slope of the least-squares line through the logarithms. */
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

/** Sends a request to the child process of one side. */
type Ask = (request: FigureRequest) => Promise<FigureReply>;

/**
 * Measures the figures for one round. Base (A) and head (B) take turns as ABBA or BAAB, which cancels drift.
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
    const sideValues = {
      base: kind.values(replies.base, context),
      head: kind.values(replies.head, context),
    };
    for (const [index, { metric }] of kind.metrics.entries()) {
      const base = sideValues.base[index]!;
      const head = sideValues.head[index]!;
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

/** The number of rows that these figures add for each benchmark. */
export function figureCount(names: readonly FigureName[]): number {
  return sum(names, (name) => FIGURES[name].metrics.length);
}

/**
 * Splits a row's name into the benchmark's id and the figure that its metric belongs to. For example,
 * "random/raw-words/ts cpu" gives `{ id: "random/raw-words/ts", also: "usage" }`. Null for a plain timing.
 * The field `also` is named after the flag that requests a figure, as in `--also usage`.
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

/**
 * The rows of a benchmark's figures before its first round, one per metric.
 * @param floorOf returns the floor to use for a metric, given the lowest floor that the metric allows
 */
export function figureRows(
  timingRow: TimingRow,
  names: readonly FigureName[],
  floorOf: (metric: string, floorMin: number) => number,
): readonly TimingRow[] {
  return names.flatMap((name) =>
    FIGURES[name].metrics.map(({ metric, unit, floor: floorMin }) => {
      const floor = floorOf(metric, floorMin ?? timingRow.verdict.floor);
      const row = { ...timingRow, metric, unit, verdict: { ...timingRow.verdict, floor } };
      // `plainVerdict` is the verdict of a row that has no timed rounds to be judged by.
      return { ...row, verdict: plainVerdict(row) };
    }),
  );
}

/**
 * Adds the values of one round to the rows of a benchmark's figures.
 * @param timingRow the benchmark's timing row, which already ends with that round
 */
export function withFigures(
  rows: readonly TimingRow[],
  timingRow: TimingRow,
  values: FigureValues,
): readonly TimingRow[] {
  const { status, size, note, blockCalls, digests } = timingRow;
  const round = timingRow.rounds.at(-1);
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

/**
 * Stores one value per side in the format of a timed round, so that the code that judges times can judge it too.
 * That format has quads of four times, in the order base, head, head, base, so each value appears twice.
 * `confirms` marks a round that was run to confirm a verdict.
 */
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
