/**
 * Splits lines of a table into cells. Separators may be tabs, semicolons, commas, bars or blanks, with or without
 * quotes.
 */

import { InputError } from "../../../shared/errors.js";

/** "" means blanks, with at most one other separator between them: "1 2", "1 , 2". */
export type Separator = "\t" | ";" | "," | "|" | "";

/** The most reliable separator first: a comma may be part of a name or of a number. */
const SEPARATORS = ["\t", ";", "|", ","] as const;
/** An arrow between two nodes parts them, too: "a -> b", "a -- b". */
const BLANKS = /\s*[\t;|,]\s*|\s*<?[-=]{1,2}>\s*|\s+--\s+|\s+/;
/** A quoted cell, in which "" is a quote; or what comes before the next separator. */
const QUOTED: Readonly<Record<Separator, RegExp>> = {
  "\t": /\s*(?:"((?:[^"]|"")*)"|([^\t]*))\s*(?:\t|$)/y,
  ";": /\s*(?:"((?:[^"]|"")*)"|([^;]*))\s*(?:;|$)/y,
  "|": /\s*(?:"((?:[^"]|"")*)"|([^|]*))\s*(?:\||$)/y,
  ",": /\s*(?:"((?:[^"]|"")*)"|([^,]*))\s*(?:,|$)/y,
  "": new RegExp(`\\s*(?:"((?:[^"]|"")*)"|([^\\s;|,]*))(?:${BLANKS.source}|$)`, "y"),
};

/** A line as Python prints a pair or a list: (1, 2). */
const BRACKETS = /^(?:\((.*)\)|\[(.*)\])[,;]?$/;

/** Cells without quotes, brackets around the line, and blanks; empty ones count. */
export function cellsOf(line: string, separator: Separator): string[] {
  const trimmed = line.trim();
  const [, pair, list] = BRACKETS.exec(trimmed) ?? [];
  const text = pair ?? list ?? trimmed;
  if (!text.includes('"')) {
    return separator === "" ? text.split(BLANKS) : text.split(separator).map((cell) => cell.trim());
  }
  const cells: string[] = [];
  const pattern = QUOTED[separator];
  pattern.lastIndex = 0;
  while (pattern.lastIndex < text.length) {
    const found = pattern.exec(text);
    // Quotes within a cell are part of it, as in 5" or {"weight": 1}.
    if (found === null) return text.split(separator === "" ? BLANKS : separator);
    cells.push((found[1]?.replaceAll('""', '"') ?? found[2]!).trim());
  }
  return cells;
}

/** The first separator that all lines with several cells contain. */
export function separatorOf(lines: readonly string[]): Separator {
  // A separator at the end of a line does not begin another cell.
  const bare = (line: string): string => line.replace(/"[^"]*"|[\s;|,]+$/g, "");
  // An empty row of a spreadsheet (";;") and a row with one cell ("a;;") show no separator.
  const parted = lines.filter((line) => /[\s;|,]/.test(bare(line)));
  if (parted.length === 0) return "";
  const found = SEPARATORS.find((separator) =>
    parted.every((line) => bare(line).includes(separator)),
  );
  // "1 2 0,5": blanks part the cells, and the comma is a decimal one.
  return found === "," && parted.every((line) => /^\s*\d+\s+\d+\s/.test(line)) ? "" : (found ?? "");
}

/**
 * Texts that mean a missing node. Otherwise a node with this name would connect all nodes that lack a neighbour. "NA"
 * is not among them, because it is also the code of Namibia.
 */
const MISSING = /^(nan|n\/a|null|none|nil|undefined|-|\?|#[A-Z0-9/]+[!?]?)$/i;
const FLOAT = /^(\d+)\.0*$/;
const EXPONENT = /^\d(?:\.(\d+))?(e\+)(\d+)$/i;

/**
 * Name of the node in a cell. Programs write 1 as 1.0, and 100000 as 1e+05. "" when the node is missing.
 * @throws InputError for a long id that a spreadsheet has rounded
 */
export function nodeName(cell: string, place: () => string): string {
  if (!/^[\d#?nu-]/i.test(cell)) return cell;
  if (MISSING.test(cell)) return "";
  const whole = FLOAT.exec(cell)?.[1];
  if (whole !== undefined) return whole;
  const [, decimals = "", mark, exponent] = EXPONENT.exec(cell) ?? [];
  if (mark === undefined) return cell;
  if (mark === "e+" || decimals.length >= Number(exponent)) return `${BigInt(Number(cell))}`;
  throw new InputError(
    `${place()}: a spreadsheet has rounded node ${cell}; give the column the format "text" and save again`,
  );
}

/** Removes empty rows, and columns at the end that are empty in all rows. */
export function withoutEmpty(rows: readonly (readonly string[])[]): (readonly string[])[] {
  const filled = rows.filter((row) => row.some((cell) => cell !== ""));
  const width = Math.max(0, ...filled.map((row) => row.findLastIndex((cell) => cell !== "") + 1));
  return filled.map((row) => row.slice(0, width));
}
