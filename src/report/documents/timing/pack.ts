/**
 * Compresses the raw timings of each benchmark (row) for embedding in a page. Calls are timed in batches, called
 * blocks. A row has the blocks of its warm-ups, and the blocks that count, in groups of four called quads.
 *
 * If the timings exceed the size limit, each block's time is rounded to whole nanoseconds, which compresses better. If
 * they still exceed it, the timings of the least important rows are left out.
 */
import { deflateRawSync } from "node:zlib";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { byWeight, measuredRows } from "./rows.js";
import {
  encodeTimes,
  NO_ROUNDING,
  slimRow,
  type PackedRecords,
  type PackedRow,
  type WarmUpTimes,
} from "./raw.js";

/** In base64 characters. Keeps a page with 200 benchmarks under 2 MB. */
const RAW_MAX = 1_200_000;
/** The most important rows get both their quads and their warm-ups before any other row gets space. */
const WHOLE_ROWS = 12;

type Precision = "exact" | "rounded";

/** A row with the index of its record, and its index (`place`) among that record's rows. */
interface LocatedRow {
  readonly record: number;
  readonly place: number;
  readonly name: string;
  readonly row: TimingRow;
}

export interface PackedRaw {
  readonly packed: PackedRecords;
  /** How many benchmarks, including noise checks, had their quads and their warm-ups embedded. */
  readonly quads: number;
  readonly warmUps: number;
}

/** A row and the compressed texts that it has been given so far. A text is null until it is known to fit. */
interface PackingRow extends LocatedRow {
  packedQuads: string | null;
  packedWarmUps: string | null;
}

export function packRaw(records: readonly TimingRecord[], limit: number = RAW_MAX): PackedRaw {
  const exact = packRows(records, limit, "exact");
  // A row gets its warm-ups only after its quads, so if all warm-ups fit, everything did.
  const didAllFit = exact.warmUps === exact.packed.rows.length;
  return didAllFit ? exact : packRows(records, limit, "rounded");
}

function packRows(
  records: readonly TimingRecord[],
  limit: number,
  precision: Precision,
): PackedRaw {
  let charsLeft = limit;
  /** Compresses the value and deducts its size from the space that is left. Returns null if it does not fit. */
  const packIfItFits = (value: unknown): string | null => {
    const text = pack(value);
    if (text.length > charsLeft) return null;
    charsLeft -= text.length;
    return text;
  };
  const addQuads = (each: PackingRow): void => {
    // `slimRow` returns the row without its warm-up times, and with its quads in a compact form.
    each.packedQuads = packIfItFits(slimRow(each.row, roundingScale(each.row, precision)));
  };
  const addWarmUps = (each: PackingRow): void => {
    if (each.packedQuads === null) return;
    each.packedWarmUps = packIfItFits(warmUpsOf(each.row, roundingScale(each.row, precision)));
  };

  const packing = locateRows(records).map((located): PackingRow => ({
    ...located,
    packedQuads: null,
    packedWarmUps: null,
  }));
  for (const each of packing.slice(0, WHOLE_ROWS)) {
    addQuads(each);
    addWarmUps(each);
  }
  // Among the remaining rows, all quads take precedence over any warm-ups.
  const remaining = packing.slice(WHOLE_ROWS);
  remaining.forEach(addQuads);
  remaining.forEach(addWarmUps);

  const rows = packing.map(({ record, place, name, packedQuads, packedWarmUps }): PackedRow => ({
    record,
    place,
    name,
    quads: packedQuads,
    warmUps: packedWarmUps,
  }));
  return {
    packed: { headers: records.map(({ header }) => header), rows, isExact: precision === "exact" },
    quads: rows.filter(({ quads }) => quads !== null).length,
    warmUps: rows.filter(({ warmUps }) => warmUps !== null).length,
  };
}

/** Times are stored per call. The encoder multiplies them by this scale to get times per block, and rounds those. */
function roundingScale(row: TimingRow, precision: Precision): number {
  return precision === "exact" ? NO_ROUNDING : row.blockCalls;
}

/** Every row with its position in its record, the most important first. Canaries (noise checks) come last. */
function locateRows(records: readonly TimingRecord[]): LocatedRow[] {
  const benchmarks = byWeight(measuredRows(records)).map(({ row, record, name }) => ({
    record: records.indexOf(record),
    place: record.rows.indexOf(row),
    name,
    row,
  }));
  const canaries = records.flatMap(({ rows }, record) =>
    rows.flatMap((row, place) =>
      row.scope === "canary" ? [{ record, place, name: row.id, row }] : [],
    ),
  );
  return [...benchmarks, ...canaries];
}

function warmUpsOf({ rounds }: TimingRow, scale: number): WarmUpTimes {
  return rounds.map(({ warmUp: { base, head } }) => ({
    base: encodeTimes(base.ns, scale),
    head: encodeTimes(head.ns, scale),
  }));
}

function pack(value: unknown): string {
  return deflateRawSync(JSON.stringify(value), { level: 9 }).toString("base64");
}
