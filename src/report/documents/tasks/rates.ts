/** Throughput columns (items/s and bytes/s) for tasks that declare how much each call processes. */
import type { Amounts } from "../../../records/timing/task-facts.js";
import { formatBytes, trimmed } from "../../../shared/units.js";
import type { Cell } from "../../table.js";

const PREFIXES = ["", "\u00a0k", "\u00a0M", "\u00a0G", "\u00a0T"];

/** "12.5 M". */
function itemsText(count: number): string {
  const power = Math.min(PREFIXES.length - 1, Math.floor(Math.log10(Math.max(1, count)) / 3));
  return trimmed(count / 1000 ** power) + PREFIXES[power]!;
}

const TEXTS = { items: itemsText, bytes: (bytes: number) => formatBytes(Math.round(bytes)) };

/**
 * @param nsOf returns a row's time per call
 * @param side column prefixes for the page and the terminal, if the table compares implementations
 * @returns a column for items and one for bytes, where declared
 */
export function rateCells<Row extends Amounts>(
  rows: readonly Row[],
  nsOf: (row: Row) => number | undefined,
  side?: readonly [page: string, terminal: string],
): Cell<Row>[] {
  const declared = (["items", "bytes"] as const).filter((key) =>
    rows.some((row) => row[key] !== undefined),
  );
  return declared.map((key): Cell<Row> => {
    const title = side ? `${side[0]}, ${key}` : { items: "Items", bytes: "Bytes" }[key];
    const text = (row: Row): string => {
      const rate = ((row[key] ?? NaN) * 1e9) / (nsOf(row) ?? NaN);
      return Number.isFinite(rate) ? TEXTS[key](Number(rate.toPrecision(3))) : "–";
    };
    return [`${title} per second`, text, "figure", `${side ? `${side[1]} ` : ""}${key}/s`];
  });
}
