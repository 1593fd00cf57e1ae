/**
 * Reads a churn trace: a table of the recorded sessions of real hosts. Each row gives a host (in the column "node"),
 * and the times at which it came up and went down. docs/simulate/faults-and-links.md has the other column names and units.
 *
 *     node,up_s,down_s
 *     alpha,0,3600
 *     alpha,5400,-1
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { normalName } from "../../shared/text/decode.js";
import { pathLabel, readTextFile } from "../../shared/text/file.js";
import { cellsOf } from "../../shared/text/cells.js";
import { unitMs } from "../../shared/units.js";
import { wordsOf } from "./files/columns.js";
import { cellPlace, repeats, rowReader, sampleOf, type Row, type Sample } from "./files/table.js";
import { checkOneReading, isMissing, nodeName, quantityOf, type Decimals } from "./files/values.js";

export interface ChurnTrace {
  readonly hosts: number;
  /** The changes of host h are timesMs[offsets[h] .. offsets[h + 1]): up, down, up, … */
  readonly offsets: Uint32Array;
  readonly timesMs: Float64Array;
  readonly lengthMs: number;
}

const HEADER = "node,up_s,down_s";
/** The down time of a session that has not ended. */
const STILL_UP = -1;
/** The layout is inferred from a sample: at most this many characters and rows from the start of the file. */
const HEAD_CHARS = 2 ** 20;
const SAMPLE_ROWS = 100;
const LINE_BYTES_MAX = 2 ** 16;
/** If the first session begins later than this (31 years), the times are Unix timestamps. */
const UNIX_SECONDS_MIN = 1e9;

/** Accepted names for each column, in order of preference. */
const COLUMN_NAMES = {
  node: ["node", "nodeid", "host", "hostname", "peer", "machine", "address", "ip", "name", "id"],
  up: ["up", "start", "begin", "join", "joined", "online"],
  down: ["down", "end", "stop", "leave", "left", "offline"],
} as const;
/** Words that may follow such a name, as in "start_time" or "host id". */
const NAME_SUFFIX = /^(time|at|in|id|name)$/;
/** The unit of a cell or column that does not state one. */
const NO_UNIT = "";

/** Matches a date with the year first and an optional time, such as 2026-01-31 10:00Z. Captures the time zone. */
const DATE = /^\d{4}[-/]\d\d[-/]\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[-+]\d\d:?\d\d)?)?$/;

/** Matches dates in other formats, which are rejected as ambiguous. */
const OTHER_DATE = /^\d{1,4}([-./ ])(?:\d\d?|[a-z]{3,9})\1\d{1,4}\b|^[a-z]{3,9}\.? \d/i;
/** Labels that spreadsheets give to a totals row. */
const TOTALS_LABEL = /^(?:(?:grand |sub)?totals?|sum|summe|gesamt|average|mean):?$/i;

interface Column {
  readonly index: number;
  readonly name: string;
  /** The unit in the column's name, such as "s" in "up_s", or NO_UNIT. */
  readonly unit: string;
}

/** How to read the rows of one file. */
interface Layout {
  readonly node: Column;
  readonly up: Column;
  readonly down: Column;
  /** The file's name in error messages. */
  readonly label: string;
  /** The names of all columns. */
  readonly names: readonly string[];
  /** The number of the line after the header. */
  readonly firstLine: number;
  /** Whether the decimal mark is a point or a comma. */
  readonly decimals: Decimals;
}

interface Session {
  readonly host: string;
  readonly upS: number;
  /** In seconds, like `upS`, or STILL_UP. */
  readonly downS: number;
  readonly line: number;
}

/**
 * @param file path as the user gave it; messages repeat it
 * @throws InputError "FILE:LINE: …"
 */
export function readChurnTrace(file: string): ChurnTrace {
  const label = pathLabel(file);
  const text = readTextFile(file);
  const isWhole = text.length <= HEAD_CHARS;
  const sample = sampleOf(text.slice(0, HEAD_CHARS), {
    rowsMax: SAMPLE_ROWS,
    isWhole,
    // Keep empty cells at the ends of a line, so that all cells stay in their columns.
    isExact: true,
  });
  const layout = layoutOf(label, sample);
  const sessions: Session[] = [];
  const options = { ...layout, separator: sample.separator, lineBytesMax: LINE_BYTES_MAX };
  const reader = rowReader(options, (row) => {
    const isRepeatedHeader = repeats(layout.names, row.cells);
    if (!isRepeatedHeader) sessions.push(sessionOf(row, layout));
  });
  reader.push(Buffer.from(text));
  reader.finish();
  if (sessions.length === 0)
    throw new InputError(`${label} must contain at least one session, got 0`);
  return traceOf(sessions, label);
}

/** The header is the first row that names all three columns, or the comment above the first row. */
function layoutOf(label: string, { rows, decimals, commentAbove }: Sample): Layout {
  const first = rows[0] ?? { cells: [], line: 1 };
  const firstDataRow = rows.findIndex(isDataRow);
  const commentText = commentAbove(first) ?? "";
  const comment = { cells: cellsOf(commentText, /* separator */ ""), line: first.line - 1 };
  const rowsAboveData = firstDataRow < 0 ? rows : rows.slice(0, firstDataRow);
  for (const header of [...rowsAboveData, comment]) {
    const names = columnNamesOf(header, rows);
    const place = `${label}:${header.line}`;
    const node = columnOf(names, COLUMN_NAMES.node, place);
    const up = columnOf(names, COLUMN_NAMES.up, place);
    const down = columnOf(names, COLUMN_NAMES.down, place);
    if (node === undefined || up === undefined || down === undefined) continue;
    return { label, names, node, up, down, decimals, firstLine: header.line + 1 };
  }
  throw new InputError(
    `${label}:${first.line}: the header must be ${HEADER}, in any order, got ${shown(first.cells.join(","))}`,
  );
}

/** A data row has at least two numbers. */
function isDataRow({ cells }: Row): boolean {
  return cells.filter((cell) => quantityOf(cell) !== undefined).length > 1;
}

/** The name of each column. The language R writes a first column of row names that has no cell in the header. */
function columnNamesOf(header: Row, rows: readonly Row[]): readonly string[] {
  const next = rows.find(({ line }) => line > header.line);
  const hasRowNames = next?.cells.length === header.cells.length + 1 && next.cells.at(-1) !== "";
  return hasRowNames ? ["", ...header.cells] : header.cells;
}

/**
 * Finds the column whose name is one of `accepted`, ignoring units and suffixes.
 * @param place the file and line, for an error message
 */
function columnOf(
  names: readonly string[],
  accepted: readonly string[],
  place: string,
): Column | undefined {
  const stems = names.map(stemOf);
  const word = accepted.find((each) => stems.includes(each));
  if (word === undefined) return undefined;
  const index = stems.indexOf(word);
  const last = stems.lastIndexOf(word);
  if (last !== index) {
    throw new InputError(
      `${place}: columns ${index + 1} and ${last + 1} are both read as "${word}"; rename one of them`,
    );
  }
  const name = names[index]!;
  return { index, name, unit: wordsOf(name).findLast(isUnit) ?? NO_UNIT };
}

/** A column's name without units and suffixes: "start" for "Start time (ms)". The first word always stays. */
function stemOf(name: string): string {
  return wordsOf(name)
    .filter((word, index) => index === 0 || !(isUnit(word) || NAME_SUFFIX.test(word)))
    .join(" ");
}

function isUnit(word: string): boolean {
  return unitMs(word) !== undefined;
}

function sessionOf(row: Row, layout: Layout): Session {
  const { cells, line } = row;
  const { label, names, node, up, down } = layout;
  const place = ({ index, name }: Column): string => cellPlace(label, line, index, name);
  const cell = ({ index }: Column): string => cells[index]!;
  const lacksCells = cells.length <= Math.max(node.index, up.index, down.index);
  const hasExtraCells = cells.slice(names.length).some((each) => each !== "");
  if (lacksCells || hasExtraCells) {
    throw new InputError(
      `${label}:${line}: expected ${names.length} columns as in the header, got ${cells.length}`,
    );
  }
  // `nodeName` gives "" for a missing value, such as NaN.
  const host = normalName(nodeName(cell(node), () => place(node)));
  if (host === "")
    throw new InputError(`${place(node)} must name a node, got ${shown(cell(node))}`);
  if (TOTALS_LABEL.test(host)) {
    throw new InputError(
      `${place(node)} is ${shown(host)}, which looks like a totals row; remove the row, or rename the node`,
    );
  }
  const upS = secondsOf(cell(up), up, layout.decimals, () => place(up));
  // Also rejects NaN, which stands for a cell that is not a time.
  if (!(upS >= 0))
    throw new InputError(`${place(up)} must be a non-negative time, got ${shown(cell(up))}`);
  if (isMissing(cell(down)) || quantityOf(cell(down))?.number === STILL_UP)
    return { host, upS, downS: STILL_UP, line };
  const downS = secondsOf(cell(down), down, layout.decimals, () => place(down));
  if (downS > upS) return { host, upS, downS, line };
  throw new InputError(
    `${place(down)} must be a time after ${cell(up)}, or -1 for a node that is still up, got ${shown(cell(down))}`,
  );
}

/** Converts a date, or a number with a unit, to seconds. Returns NaN for a cell that is not a time. */
function secondsOf(cell: string, column: Column, decimals: Decimals, place: () => string): number {
  const date = DATE.exec(cell);
  if (date !== null) {
    // A time without a zone is read as UTC, not as this machine's local time.
    const isTimeWithoutZone = date[1] === undefined && cell.includes(":");
    const zone = isTimeWithoutZone ? "Z" : "";
    return Date.parse(cell.replaceAll("/", "-") + zone) / 1000;
  }
  // 05.01.2026 is in January in some countries, and 05/01/2026 is in May in others.
  if (OTHER_DATE.test(cell)) {
    throw new InputError(
      `${place()} must have the year first, as in 2026-01-31 10:00, got ${shown(cell)}`,
    );
  }
  // Rejects a number such as 1,250, if its comma could be either a decimal mark or a thousands separator.
  checkOneReading(cell, decimals, () => `${place()}:`);
  const { number = NaN, unit: cellUnit = NO_UNIT } = quantityOf(cell) ?? {};
  const unit = cellUnit === NO_UNIT ? column.unit : cellUnit;
  if (!Number.isFinite(number)) return NaN;
  if (unit === NO_UNIT) {
    throw new InputError(
      `${place()} has no unit; add _s, _ms, _min or _h to its name in the header`,
    );
  }
  const ms = unitMs(unit) ?? NaN;
  // Both branches are number * ms / 1000, arranged so that the factor is a whole number and adds no rounding error.
  return ms >= 1000 ? number * (ms / 1000) : number / (1000 / ms);
}

/**
 * Gives each host name its rank among the hosts: in numeric order if all names are integers, and lexicographically
 * otherwise. Names for the same integer, such as 7 and 007, get the same rank, and so count as one host.
 */
function hostRanks(sessions: readonly Session[]): Map<string, number> {
  const hosts = [...new Set(sessions.map(({ host }) => host))];
  const areNumbers = hosts.every((host) => /^[-+]?\d+$/.test(host));
  const keyOf = (host: string): bigint | string => (areNumbers ? BigInt(host) : host);
  const keys = [...new Set(hosts.map(keyOf))].sort((one, other) => (one < other ? -1 : 1));
  const ranks = new Map(keys.map((key, rank) => [key, rank]));
  return new Map(hosts.map((host) => [host, ranks.get(keyOf(host))!]));
}

/** Builds the trace, and merges back-to-back sessions. */
function traceOf(sessions: readonly Session[], label: string): ChurnTrace {
  const ranks = hostRanks(sessions);
  const sorted = sessions
    .map((session) => ({ session, rank: ranks.get(session.host)! }))
    .sort((one, other) => one.rank - other.rank || one.session.upS - other.session.upS);
  const firstS = sessions.reduce((first, { upS }) => Math.min(first, upS), Infinity);
  const lastS = sessions.reduce((last, { upS, downS }) => Math.max(last, upS, downS), 0);
  const hasUnixTimes = firstS >= UNIX_SECONDS_MIN;
  const startS = hasUnixTimes ? firstS : 0;
  // A host that is still up goes down one second after the end of the trace.
  const endS = lastS + 1;
  const offsets: number[] = [];
  const times: number[] = [];
  sorted.forEach(({ session, rank }, index) => {
    const { host, upS, line } = session;
    const downS = session.downS === STILL_UP ? endS : session.downS;
    const before = sorted[index - 1];
    const isNewHost = before?.rank !== rank;
    if (isNewHost) {
      offsets.push(times.length);
      times.push(upS, downS);
      return;
    }
    const previousDownS = times.at(-1)!;
    if (upS < previousDownS) {
      throw new InputError(
        `${label}:${line}: sessions of node ${shown(host)} must not overlap, but this one overlaps the session on line ${before.session.line}`,
      );
    }
    // A session that begins as the previous one ends extends it.
    if (upS === previousDownS) times[times.length - 1] = downS;
    else times.push(upS, downS);
  });
  return {
    hosts: offsets.length,
    offsets: Uint32Array.from([...offsets, times.length]),
    timesMs: Float64Array.from(times, (seconds) => (seconds - startS) * 1000),
    lengthMs: (endS - startS) * 1000,
  };
}
