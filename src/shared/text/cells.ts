/** Splits the lines of a user's table into cells, and detects which separator the table uses. Cells may be quoted. */

/** The character between cells. The empty string is ANY_SEPARATOR, below. */
export type Separator = "\t" | ";" | "," | "|" | "";

/** Stands for a table with no fixed separator. Its cells are split wherever LOOSE_GAP matches. */
export const ANY_SEPARATOR = "";
/** Matches the gap in each of these: `a , b` (or a tab, semicolon or bar), `a -> b`, `a -- b` and `a b`. */
const LOOSE_GAP = /\s*[\t;|,]\s*|\s*<?[-=]{1,2}>\s*|\s+--\s+|\s+/;

/** The most reliable separator first: a comma may be part of a name or of a number. */
const SEPARATORS = ["\t", ";", "|", ","] as const;

/**
 * Each pattern matches one cell, the whitespace around it, and then the separator or the end of the line. Group 1 is
 * the content of a quoted cell, in which a quote is written twice. Group 2 is an unquoted cell.
 */
const CELL_PATTERNS: Readonly<Record<Separator, RegExp>> = {
  "\t": /[^\S\t]*(?:"((?:[^"]|"")*)"|([^\t]*))[^\S\t]*(?:\t|$)/y,
  ";": /\s*(?:"((?:[^"]|"")*)"|([^;]*))\s*(?:;|$)/y,
  "|": /\s*(?:"((?:[^"]|"")*)"|([^|]*))\s*(?:\||$)/y,
  ",": /\s*(?:"((?:[^"]|"")*)"|([^,]*))\s*(?:,|$)/y,
  [ANY_SEPARATOR]: new RegExp(
    `\\s*(?:"((?:[^"]|"")*)"|([^\\s;|,]*))(?:${LOOSE_GAP.source}|$)`,
    "y",
  ),
};

/** Matches a number that can be read in two ways, such as 1,250 (1.25 or 1250). Group 1 is its comma or point. */
export const TWO_WAYS = /^[-+]?[1-9]\d{0,2}([.,])\d{3}(?![\d.,e])/i;

/** Matches a line printed as a Python tuple or list, such as (1, 2). */
const BRACKETS = /^(?:\((.*)\)|\[(.*)\])[,;]?$/;
const STARTS_WITH_TWO_SPACED_INTEGERS = /^\s*\d+\s+\d+\s/;

/**
 * Splits a line into trimmed, unquoted cells, keeping empty ones. Brackets around the line are removed.
 * @param keepsOuterCells whether to keep the empty cells at the ends of a line in the two cases that otherwise drop
 *   them, so that cells stay in their columns: tabs at either end, and a final separator in a line with quotes (`"a",`)
 */
export function cellsOf(line: string, separator: Separator, keepsOuterCells = false): string[] {
  const keepsOuterTabs = keepsOuterCells && separator === "\t";
  const trimmed = keepsOuterTabs ? line : line.trim();
  const [, inParentheses, inBrackets] = BRACKETS.exec(trimmed) ?? [];
  const text = inParentheses ?? inBrackets ?? trimmed;
  if (text.includes('"')) return cellsWithQuotes(text, separator, keepsOuterCells);
  if (separator === ANY_SEPARATOR) return text.split(LOOSE_GAP);
  return text.split(separator).map((cell) => cell.trim());
}

function cellsWithQuotes(text: string, separator: Separator, keepsOuterCells: boolean): string[] {
  const cells: string[] = [];
  const pattern = CELL_PATTERNS[separator];
  pattern.lastIndex = 0;
  while (pattern.lastIndex < text.length) {
    const match = pattern.exec(text);
    // No match: the quotes do not enclose cells, as in 5" or {"weight": 1}. Treat them as ordinary characters.
    if (match === null) return text.split(separator === ANY_SEPARATOR ? LOOSE_GAP : separator);
    const quoted = match[1];
    const cell = quoted === undefined ? match[2]! : quoted.replaceAll('""', '"');
    cells.push(cell.trim());
  }
  const endsWithEmptyCell = separator !== ANY_SEPARATOR && text.endsWith(separator);
  if (keepsOuterCells && endsWithEmptyCell) cells.push("");
  return cells;
}

/** Detects the separator: the first of SEPARATORS that occurs in every line with several cells, or ANY_SEPARATOR. */
export function separatorOf(lines: readonly string[]): Separator {
  // An empty row of a spreadsheet (";;") and a row with one cell ("a;;") do not reveal the separator.
  const multiCellLines = lines.filter((line) => /[\s;|,]/.test(withoutQuotesAndEnd(line)));
  if (multiCellLines.length === 0) return ANY_SEPARATOR;
  const found = SEPARATORS.find((separator) =>
    multiCellLines.every((line) => withoutQuotesAndEnd(line).includes(separator)),
  );
  if (found === undefined) return ANY_SEPARATOR;
  // In "1 2 0,5", spaces separate the cells, and the comma is a decimal mark.
  const isDecimalComma =
    found === "," && multiCellLines.every((line) => STARTS_WITH_TWO_SPACED_INTEGERS.test(line));
  return isDecimalComma ? ANY_SEPARATOR : found;
}

/** Removes quoted text and trailing separators, which leaves only the separators that stand between two cells. */
function withoutQuotesAndEnd(line: string): string {
  return line.replace(/"[^"]*"|[\s;|,]+$/g, "");
}
