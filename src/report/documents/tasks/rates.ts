/** Throughput columns (items/s and bytes/s) for tasks that declare how much each call processes. */
import type { Amounts } from "../../../records/timing/task-facts.js";
import { formatBytes, trimmed } from "../../../shared/units.js";
import type { ColumnDefinition } from "../../table.js";

/** The prefix for each power of 1,000, after a no-break space. */
const PREFIXES = ["", "\u00a0k", "\u00a0M", "\u00a0G", "\u00a0T"];

/** "12.5 M". */
function itemsText(count: number): string {
  const power = Math.min(PREFIXES.length - 1, Math.floor(Math.log10(Math.max(1, count)) / 3));
  return trimmed(count / 1000 ** power) + PREFIXES[power]!;
}

/** The two kinds of amount that a task can declare. */
const KINDS = {
  items: { title: "Items", format: itemsText },
  bytes: { title: "Bytes", format: (bytes: number) => formatBytes(Math.round(bytes)) },
};
type Kind = keyof typeof KINDS;

/** What the page and the terminal call one of the implementations that a table compares. */
type SideNames = readonly [page: string, terminal: string];

/**
 * A column for items per second and one for bytes per second, each only if some row declares that amount.
 * @param nsOf returns a row's time per call
 * @param side the implementation that was timed, if the table compares several
 */
export function rateCells<Row extends Amounts>(
  rows: readonly Row[],
  nsOf: (row: Row) => number | undefined,
  side?: SideNames,
): ColumnDefinition<Row>[] {
  const declared = (["items", "bytes"] as const).filter((kind) =>
    rows.some((row) => row[kind] !== undefined),
  );
  return declared.map((kind): ColumnDefinition<Row> => {
    const { pageTitle, terminalTitle } = titlesOf(kind, side);
    return [pageTitle, (row) => rateText(kind, row[kind], nsOf(row)), "figure", terminalTitle];
  });
}

function titlesOf(kind: Kind, side: SideNames | undefined) {
  if (side === undefined)
    return { pageTitle: `${KINDS[kind].title} per second`, terminalTitle: `${kind}/s` };
  const [page, terminal] = side;
  return { pageTitle: `${page}, ${kind} per second`, terminalTitle: `${terminal} ${kind}/s` };
}

/** The amount per second, or a dash if the amount or the time is missing. */
function rateText(kind: Kind, perCall: number | undefined, ns: number | undefined): string {
  const rate = ((perCall ?? NaN) * 1e9) / (ns ?? NaN);
  return Number.isFinite(rate) ? KINDS[kind].format(Number(rate.toPrecision(3))) : "–";
}
