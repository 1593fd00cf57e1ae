/**
 * The format of the raw timings embedded in a page, shared by the renderer and the browser script. Each benchmark (row)
 * is packed separately, so that the page can unpack it on demand.
 *
 * A row is timed in rounds. In a round, the base (A) and the head (B) first warm up, and then run a series of quads.
 * A quad is four blocks in ABBA or BAAB order, and a block is a timed batch of calls.
 */
import type {
  MeasuredRound,
  Quad,
  TimingHeader,
  TimingRow,
} from "../../../records/timing/record.js";

/** One embedded benchmark. `quads` and `warmUps` are JSON, compressed with raw deflate and base64-encoded. */
export interface PackedRow {
  /** The index of the row's record in `PackedRecords.headers`. */
  readonly record: number;
  /** The index of the row among that record's rows. */
  readonly place: number;
  readonly name: string;
  /** A SlimRow, or null if it did not fit in the page. */
  readonly quads: string | null;
  /** WarmUpTimes, or null if they did not fit in the page. */
  readonly warmUps: string | null;
}

export interface PackedRecords {
  readonly headers: readonly TimingHeader[];
  /** The most important first. */
  readonly rows: readonly PackedRow[];
  /** False if block times were rounded to whole nanoseconds. */
  readonly isExact: boolean;
}

/**
 * A list of block times. A record has them in nanoseconds per call, with many decimals. Small integers compress better,
 * so the times can be encoded as whole nanoseconds per block, minus the smallest (`least`). For blocks of 100 calls:
 *
 *     [12.503, 12.531, 12.478]   →   [1250, 1253, 1248]   →   { least: 1248, times: [2, 5, 0] }
 */
export interface EncodedTimes {
  readonly least: number;
  readonly times: readonly number[];
}

/** One entry per round. */
export type WarmUpTimes = readonly { readonly base: EncodedTimes; readonly head: EncodedTimes }[];

/** A row with its quad times moved into one flat list and its warm-up times removed. */
export interface SlimRow {
  readonly row: TimingRow;
  readonly times: EncodedTimes;
  /** One string per round, with a letter per quad: "A" for ABBA, "B" for BAAB. */
  readonly orders: readonly string[];
}

/** In every function below, `calls` is the number of calls per block, or this value to keep the times as they are. */
export const NO_ROUNDING = 0;
const BLOCKS_PER_QUAD = 4;

export function encodeTimes(ns: readonly number[], calls: number): EncodedTimes {
  if (calls === NO_ROUNDING) return { least: 0, times: ns };
  const perBlock = ns.map((time) => Math.round(time * calls));
  const least = perBlock.length === 0 ? 0 : Math.min(...perBlock);
  return { least, times: perBlock.map((time) => time - least) };
}

/** The inverse of `encodeTimes`: nanoseconds per call. A block that was rounded to 0 ns counts as 1 ns. */
export function decodeTimes({ least, times }: EncodedTimes, calls: number): number[] {
  if (calls === NO_ROUNDING) return [...times];
  return times.map((time) => Math.max(time + least, 1) / calls);
}

export function slimRow(row: TimingRow, calls: number): SlimRow {
  const quads = row.rounds.flatMap((round) => round.quads);
  return {
    row: { ...row, rounds: row.rounds.map(withoutTimes) },
    times: encodeTimes(
      quads.flatMap(({ ns }) => ns),
      calls,
    ),
    // One letter per quad: the side of its first block.
    orders: row.rounds.map((round) => round.quads.map(({ order }) => order[0]!).join("")),
  };
}

function withoutTimes(round: MeasuredRound): MeasuredRound {
  const { base, head } = round.warmUp;
  return {
    ...round,
    quads: [],
    warmUp: { base: { ...base, ns: [] }, head: { ...head, ns: [] } },
  };
}

/** The inverse of `slimRow`. Without `warmUps`, its warm-ups are empty lists. */
export function wholeRow(
  { row, times, orders }: SlimRow,
  warmUps: WarmUpTimes | null,
  calls: number,
): TimingRow {
  const ns = decodeTimes(times, calls);
  // `ns` lists the blocks of all rounds in order, so each quad reads the next four.
  let nextBlock = 0;
  const rounds = row.rounds.map((round, index): MeasuredRound => {
    const quads: Quad[] = [];
    for (const firstSide of orders[index] ?? "") {
      const quadNs = ns.slice(nextBlock, nextBlock + BLOCKS_PER_QUAD) as Quad["ns"];
      quads.push({ order: firstSide === "A" ? "ABBA" : "BAAB", ns: quadNs });
      nextBlock += BLOCKS_PER_QUAD;
    }
    const warmUpTimes = warmUps?.[index];
    const warmUpOf = (side: "base" | "head") => ({
      ...round.warmUp[side],
      ns: warmUpTimes === undefined ? [] : decodeTimes(warmUpTimes[side], calls),
    });
    return { ...round, quads, warmUp: { base: warmUpOf("base"), head: warmUpOf("head") } };
  });
  return { ...row, rounds };
}
