/**
 * Splits lines of a table into cells. Separators may be tabs, semicolons, commas, bars or blanks, with or without
 * quotes.
 */

/** The empty string means whitespace, optionally around one other separator: "1 2" or "1 , 2". */
export type Separator = "\t" | ";" | "," | "|" | "";

/** The most reliable separator first: a comma may be part of a name or of a number. */
const SEPARATORS = ["\t", ";", "|", ","] as const;
/** What the separator "" matches: whitespace, any other separator, or an arrow between nodes ("a -> b", "a -- b"). */
const ANY_SEPARATOR = /\s*[\t;|,]\s*|\s*<?[-=]{1,2}>\s*|\s+--\s+|\s+/;
/** Matches one cell: quoted, with "" as an escaped quote (group 1), or running up to the next separator (group 2). */
const CELL_PATTERNS: Readonly<Record<Separator, RegExp>> = {
  "\t": /[^\S\t]*(?:"((?:[^"]|"")*)"|([^\t]*))[^\S\t]*(?:\t|$)/y,
  ";": /\s*(?:"((?:[^"]|"")*)"|([^;]*))\s*(?:;|$)/y,
  "|": /\s*(?:"((?:[^"]|"")*)"|([^|]*))\s*(?:\||$)/y,
  ",": /\s*(?:"((?:[^"]|"")*)"|([^,]*))\s*(?:,|$)/y,
  "": new RegExp(`\\s*(?:"((?:[^"]|"")*)"|([^\\s;|,]*))(?:${ANY_SEPARATOR.source}|$)`, "y"),
};

/** Matches a number that can be read in two ways, such as 1,250 (1.25 or 1250). Group 1 is its comma or point. */
export const TWO_WAYS = /^[-+]?[1-9]\d{0,2}([.,])\d{3}(?![\d.,e])/i;

/** Matches a line printed as a Python tuple or list, such as (1, 2). */
const BRACKETS = /^(?:\((.*)\)|\[(.*)\])[,;]?$/;

/**
 * Splits a line into trimmed, unquoted cells, keeping empty ones. Brackets around the line are removed.
 * @param isExact whether every separator counts, so that cells keep their columns. Otherwise tabs at either end of the
 *   line are ignored, and so is a final separator in a line with quotes.
 */
export function cellsOf(line: string, separator: Separator, isExact = false): string[] {
  const trimmed = isExact && separator === "\t" ? line : line.trim();
  const [, inParentheses, inBrackets] = BRACKETS.exec(trimmed) ?? [];
  const text = inParentheses ?? inBrackets ?? trimmed;
  if (!text.includes('"')) {
    return separator === ""
      ? text.split(ANY_SEPARATOR)
      : text.split(separator).map((cell) => cell.trim());
  }
  const cells: string[] = [];
  const pattern = CELL_PATTERNS[separator];
  pattern.lastIndex = 0;
  while (pattern.lastIndex < text.length) {
    const found = pattern.exec(text);
    // No match: the quotes do not enclose cells, as in 5" or {"weight": 1}. Treat them as ordinary characters.
    if (found === null) return text.split(separator === "" ? ANY_SEPARATOR : separator);
    cells.push((found[1]?.replaceAll('""', '"') ?? found[2]!).trim());
  }
  if (isExact && separator !== "" && text.endsWith(separator)) cells.push("");
  return cells;
}

/** Detects the separator: the first candidate that occurs in every multi-cell line. */
export function separatorOf(lines: readonly string[]): Separator {
  // A separator at the end of a line does not begin another cell.
  const withoutQuotesAndEnd = (line: string): string => line.replace(/"[^"]*"|[\s;|,]+$/g, "");
  // An empty row of a spreadsheet (";;") and a row with one cell ("a;;") show no separator.
  const multiCellLines = lines.filter((line) => /[\s;|,]/.test(withoutQuotesAndEnd(line)));
  if (multiCellLines.length === 0) return "";
  const found = SEPARATORS.find((separator) =>
    multiCellLines.every((line) => withoutQuotesAndEnd(line).includes(separator)),
  );
  // "1 2 0,5": blanks separate the cells, and the comma is a decimal mark.
  const isDecimalComma =
    found === "," && multiCellLines.every((line) => /^\s*\d+\s+\d+\s/.test(line));
  return isDecimalComma ? "" : (found ?? "");
}
