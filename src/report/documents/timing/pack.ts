/**
 * Compresses raw timings (warm-ups and quads, which are groups of four timed blocks) for embedding in a page. If
 * they exceed the size limit they are rounded to nanoseconds, and then the least important benchmarks are dropped.
 */
import { deflateRawSync } from "node:zlib";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { byWeight, measuredRows } from "./rows.js";
import {
  encodeTimes,
  slimRow,
  type PackedRecords,
  type PackedRow,
  type WarmUpTimes,
} from "./raw.js";

/** In base64 characters. Keeps a page with 200 benchmarks under 2 MB. */
const RAW_MAX = 1_200_000;
/** The most important rows get both their quads and their warm-ups before any other row gets space. */
const WHOLE_ROWS = 12;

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

export function packRaw(records: readonly TimingRecord[], limit: number = RAW_MAX): PackedRaw {
  const exact = packRows(records, limit, true);
  // A row gets its warm-ups only after its quads, so if all warm-ups fit, everything did.
  const didAllFit = exact.warmUps === exact.packed.rows.length;
  return didAllFit ? exact : packRows(records, limit, false);
}

function packRows(records: readonly TimingRecord[], limit: number, isExact: boolean): PackedRaw {
  const locatedRows = locateRows(records);
  let room = limit;
  const takeSpace = (text: string): string | null => {
    if (text.length > room) return null;
    room -= text.length;
    return text;
  };
  // Passing 0 as the calls per block makes the encoder keep the times unrounded.
  const calls = (row: TimingRow): number => (isExact ? 0 : row.blockCalls);
  // The packed texts by index in `locatedRows`. Null: it did not fit. No entry: it was not tried.
  const quads = new Map<number, string | null>();
  const warmUps = new Map<number, string | null>();
  const addQuads = ({ row }: LocatedRow, index: number): void => {
    if (!quads.has(index)) quads.set(index, takeSpace(pack(slimRow(row, calls(row)))));
  };
  const addWarmUps = ({ row }: LocatedRow, index: number): void => {
    const wereQuadsDropped = quads.get(index) === null;
    if (wereQuadsDropped || warmUps.has(index)) return;
    warmUps.set(index, takeSpace(pack(warmUpsOf(row, calls(row)))));
  };
  // The most important rows get all their data.
  locatedRows.slice(0, WHOLE_ROWS).forEach((located, index) => {
    addQuads(located, index);
    addWarmUps(located, index);
  });
  locatedRows.forEach(addQuads);
  locatedRows.forEach(addWarmUps);
  const rows = locatedRows.map(({ record, place, name }, index): PackedRow => ({
    record,
    place,
    name,
    quads: quads.get(index) ?? null,
    warmUps: warmUps.get(index) ?? null,
  }));
  return {
    packed: { headers: records.map(({ header }) => header), rows, isExact },
    quads: rows.filter(({ quads }) => quads !== null).length,
    warmUps: rows.filter(({ warmUps }) => warmUps !== null).length,
  };
}

/** Every row with its position in its record, the most important first. Canaries (noise checks) come last. */
function locateRows(records: readonly TimingRecord[]): LocatedRow[] {
  const judged = byWeight(measuredRows(records)).map(({ row, record, name }) => ({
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
  return [...judged, ...canaries];
}

function warmUpsOf({ rounds }: TimingRow, calls: number): WarmUpTimes {
  return rounds.map(({ warmUp: { base, head } }) => ({
    base: encodeTimes(base.ns, calls),
    head: encodeTimes(head.ns, calls),
  }));
}

function pack(value: unknown): string {
  return deflateRawSync(JSON.stringify(value), { level: 9 }).toString("base64");
}
