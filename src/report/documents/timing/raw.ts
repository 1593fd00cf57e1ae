/**
 * The format of the raw timings embedded in a page, shared by the renderer and the browser script. A block is a
 * timed batch of calls, and a quad is four blocks in ABBA or BAAB order. Each benchmark (row) is packed
 * separately, so that the page can unpack it on demand.
 */
import type { TimingHeader, TimingRow } from "../../../records/timing/record.js";

/** One embedded benchmark. `quads` and `warmUps` are JSON, compressed with raw deflate and base64-encoded. */
export interface PackedRow {
  /** The index into `headers`, and the position among the record's rows. */
  readonly record: number;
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

/** A list of times, either unchanged or as whole nanoseconds per block, offset from the minimum (`least`). */
export interface EncodedTimes {
  readonly least: number;
  readonly times: readonly number[];
}

export type WarmUpTimes = readonly { readonly base: EncodedTimes; readonly head: EncodedTimes }[];

/** A row with its quad times moved into one flat list and its warm-up times removed. */
export interface SlimRow {
  readonly row: TimingRow;
  readonly times: EncodedTimes;
  /** One string per round, with a letter per quad: "A" for ABBA, "B" for BAAB. */
  readonly orders: readonly string[];
}

/** @param calls the calls per block; 0 keeps the times unchanged */
export function encodeTimes(ns: readonly number[], calls: number): EncodedTimes {
  if (calls === 0) return { least: 0, times: ns };
  const whole = ns.map((time) => Math.round(time * calls));
  const least = whole.length === 0 ? 0 : Math.min(...whole);
  return { least, times: whole.map((time) => time - least) };
}

/** The inverse of `encodeTimes`: nanoseconds per call. A block that was rounded to 0 ns counts as 1 ns. */
export function decodeTimes({ least, times }: EncodedTimes, calls: number): number[] {
  return calls === 0 ? [...times] : times.map((time) => Math.max(time + least, 1) / calls);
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

function withoutTimes(round: TimingRow["rounds"][number]): TimingRow["rounds"][number] {
  const { base, head } = round.warmUp;
  return {
    ...round,
    quads: [],
    warmUp: { base: { ...base, ns: [] }, head: { ...head, ns: [] } },
  };
}

/** Restores the row. Without `warmUps`, its warm-ups are empty lists. */
export function wholeRow(
  { row, times, orders }: SlimRow,
  warmUps: WarmUpTimes | null,
  calls: number,
): TimingRow {
  const ns = decodeTimes(times, calls);
  let next = 0;
  const takeQuadTimes = () => {
    const start = next;
    next += 4;
    return ns.slice(start, next) as [number, number, number, number];
  };
  const rounds = row.rounds.map((round, index) => {
    const quads = [...(orders[index] ?? "")].map((letter) => ({
      order: letter === "A" ? ("ABBA" as const) : ("BAAB" as const),
      ns: takeQuadTimes(),
    }));
    const roundTimes = warmUps?.[index];
    const side = (name: "base" | "head") => ({
      ...round.warmUp[name],
      ns: roundTimes === undefined ? [] : decodeTimes(roundTimes[name], calls),
    });
    return { ...round, quads, warmUp: { base: side("base"), head: side("head") } };
  });
  return { ...row, rounds };
}
