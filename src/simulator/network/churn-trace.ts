/**
 * Reads a churn trace: recorded sessions of real hosts, from a table with the columns node, up_s and down_s: the times
 * at which a host came up and went down. docs/faults-and-links.md has the other names and units.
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
const DATE = /^\d{4}[-/]\d\d[-/]\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[-+]\d\d:?\d\d)?)?$/;

/** Matches dates in other formats, which are rejected as ambiguous. */
const OTHER_DATE = /^\d{1,4}([-./ ])(?:\d\d?|[a-z]{3,9})\1\d{1,4}\b|^[a-z]{3,9}\.? \d/i;
/** Labels that spreadsheets give to a totals row. */
const TOTALS_LABEL = /^(?:(?:grand |sub)?totals?|sum|summe|gesamt|average|mean):?$/i;

interface Column {
  readonly index: number;
  readonly name: string;
  /** The unit in the column's name, or "" without one. */
  readonly unit: string;
}

interface Layout extends Readonly<Record<keyof typeof COLUMN_NAMES, Column>> {
  readonly label: string;
  readonly names: readonly string[];
  readonly firstLine: number;
  readonly decimals: Decimals;
}

interface Session {
  readonly host: string;
  readonly upS: number;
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
  const [first = { cells: [], line: 1 }] = rows;
  // A data row has at least two numbers.
  const firstDataRow = rows.findIndex(
    ({ cells }) => cells.filter((cell) => quantityOf(cell)).length > 1,
  );
  const comment = { cells: cellsOf(commentAbove(first) ?? "", ""), line: first.line - 1 };
  const rowsAboveData = firstDataRow < 0 ? rows : rows.slice(0, firstDataRow);
  for (const header of [...rowsAboveData, comment]) {
    const next = rows.find(({ line }) => line > header.line);
    // R writes no header cell for the column of row names.
    const hasRowNames = next?.cells.length === header.cells.length + 1 && next.cells.at(-1) !== "";
    const names = hasRowNames ? ["", ...header.cells] : header.cells;
    const [node, up, down] = Object.values(COLUMN_NAMES).map((words) =>
      columnOf(names, words, `${label}:${header.line}`),
    );
    if (node === undefined || up === undefined || down === undefined) continue;
    return { label, names, node, up, down, decimals, firstLine: header.line + 1 };
  }
  throw new InputError(
    `${label}:${first.line}: the header must be ${HEADER}, in any order, got ${shown(first.cells.join(","))}`,
  );
}

/** Finds the column named by one of the words, ignoring a unit or a suffix such as "time", "at" or "id". */
function columnOf(
  names: readonly string[],
  words: readonly string[],
  place: string,
): Column | undefined {
  const isUnit = (word: string): boolean => unitMs(word) !== undefined;
  const isSuffix = (word: string): boolean => isUnit(word) || /^(time|at|in|id|name)$/.test(word);
  const stems = names.map((name) =>
    wordsOf(name)
      .filter((word, at) => at === 0 || !isSuffix(word))
      .join(" "),
  );
  const word = words.find((each) => stems.includes(each));
  if (word === undefined) return undefined;
  const index = stems.indexOf(word);
  const last = stems.lastIndexOf(word);
  if (last !== index) {
    throw new InputError(
      `${place}: columns ${index + 1} and ${last + 1} both mean ${word}; rename one of them`,
    );
  }
  const name = names[index]!;
  return { index, name, unit: wordsOf(name).findLast(isUnit) ?? "" };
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

/** NaN for a cell that is not a time. */
function secondsOf(cell: string, column: Column, decimals: Decimals, place: () => string): number {
  const date = DATE.exec(cell);
  if (date !== null) {
    // A time without a zone is read as UTC, not as this machine's local time.
    const zone = date[1] === undefined && cell.includes(":") ? "Z" : "";
    return Date.parse(cell.replaceAll("/", "-") + zone) / 1000;
  }
  // 05.01.2026 is in January in some countries, and 05/01/2026 is in May in others.
  if (OTHER_DATE.test(cell)) {
    throw new InputError(
      `${place()} must have the year first, as in 2026-01-31 10:00, got ${shown(cell)}`,
    );
  }
  checkOneReading(cell, decimals, () => `${place()}:`);
  const { number = NaN, unit: cellUnit = "" } = quantityOf(cell) ?? {};
  const unit = cellUnit === "" ? column.unit : cellUnit;
  if (!Number.isFinite(number)) return NaN;
  if (unit === "") {
    throw new InputError(
      `${place()} has no unit; add _s, _ms, _min or _h to its name in the header`,
    );
  }
  const ms = unitMs(unit) ?? NaN;
  // Both branches are number * ms / 1000, arranged so that the factor is a whole number and adds no rounding error.
  return ms >= 1000 ? number * (ms / 1000) : number / (1000 / ms);
}

/** Numbers the hosts: in numeric order if all names are integers, and lexicographically otherwise. */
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
  const startS = firstS < UNIX_SECONDS_MIN ? 0 : firstS;
  // A host that is still up goes down one second after the end of the trace.
  const endS = lastS + 1;
  const offsets: number[] = [];
  const times: number[] = [];
  sorted.forEach(({ session: { host, upS, downS, line }, rank }, index) => {
    const before = sorted[index - 1];
    const isNewHost = before?.rank !== rank;
    const previousDownS = times.at(-1)!;
    if (isNewHost) offsets.push(times.length);
    else if (upS < previousDownS) {
      throw new InputError(
        `${label}:${line}: sessions of node ${shown(host)} must not overlap, but this one overlaps the session on line ${before.session.line}`,
      );
    }
    // A session that begins as the previous one ends extends it.
    if (!isNewHost && upS === previousDownS) times.pop();
    else times.push(upS);
    times.push(downS === STILL_UP ? endS : downS);
  });
  return {
    hosts: offsets.length,
    offsets: Uint32Array.from([...offsets, times.length]),
    timesMs: Float64Array.from(times, (seconds) => (seconds - startS) * 1000),
    lengthMs: (endS - startS) * 1000,
  };
}
