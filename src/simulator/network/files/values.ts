/** Reads the cells of a table: missing values, numbers with their units, and names of nodes. */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { TWO_WAYS as AMBIGUOUS_NUMBER } from "../../../shared/text/cells.js";

/**
 * The decimal mark of a table. "either" means that both marks are accepted. It is for tables with semicolons between
 * the columns, as is usual in countries with a decimal comma, in which no cell shows that the mark is a comma.
 */
export type Decimals = "point" | "comma" | "either";

/** Texts for a missing value in any column, such as NaN, null, a dash, or a spreadsheet error like #DIV/0!. */
const MISSING =
  /^(nan|n\/a|n\.a\.|<na>|null|none|nil|undefined|\\N|-{1,2}|[–—]|\?|#[A-Z0-9/]+[!?]?)$/i;

/** Further texts for a missing value in a numeric column. In a column of names, "NA" may be the code of Namibia. */
const MISSING_NUMBER = /^(na|\.|[-+]?(inf|infinity|∞))$/i;

/** A number such as 12 or 12.5. Most cells have this form, and need no other test. */
const PLAIN = /^\d+(\.\d+)?$/;

/** Whether a cell in a numeric column denotes a missing value. */
export function isMissing(cell: string): boolean {
  if (PLAIN.test(cell)) return false;
  return cell === "" || MISSING.test(cell) || MISSING_NUMBER.test(cell);
}

/** Infers a table's decimal mark from its cells, or else from its column separator. */
export function decimalsOf(
  rows: readonly { readonly cells: readonly string[] }[],
  separator: string,
): Decimals {
  // 0,5 shows a decimal comma. An ambiguous number such as 1,250 does not: it can mean 1.25 or 1250.
  const showsComma = (cell: string): boolean =>
    /^-?[\d.]+,\d+$/.test(cell) && !AMBIGUOUS_NUMBER.test(cell);
  if (rows.some(({ cells }) => cells.some(showsComma))) return "comma";
  return separator === ";" ? "either" : "point";
}

export interface Quantity {
  readonly number: number;
  /** In lower case; "" without a unit. */
  readonly unit: string;
}

/**
 * The integer part of a number, if its separators can only be thousands separators. The five alternatives are:
 *
 *     1 250 or 1'250    spaces or apostrophes
 *     1,250,000         several commas
 *     1.250.000         several points
 *     1,250.5           a comma before a decimal point
 *     1.250,5           a point before a decimal comma
 */
const GROUPED_DIGITS =
  /^[-+]?\d{1,3}(?:(?:[ \u00a0\u202f'’]\d{3})+|(?:,\d{3}){2,}|(?:\.\d{3}){2,}|,\d{3}(?=\.\d)|\.\d{3}(?=,\d))(?!\d)/;
/** Captures a number in JavaScript's notation, and any letters after it: "1.5e3 ms". */
const NUMBER_AND_UNIT = /^([-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*(\p{L}*)$/iu;

/** Parses a cell such as 12.5, "10 ms" or "0,5". A single comma or point is taken as the decimal mark. */
export function quantityOf(cell: string): Quantity | undefined {
  if (PLAIN.test(cell)) return { number: Number(cell), unit: "" };
  const withAsciiMinus = cell.replace(/^−/, "-");
  const ungrouped = withAsciiMinus.replace(GROUPED_DIGITS, (digits) =>
    digits.replace(/[^-+\d]/g, ""),
  );
  const withDecimalPoint = ungrouped.replace(/^([-+]?\d+),(\d)/, "$1.$2");
  const [, number, unit = ""] = NUMBER_AND_UNIT.exec(withDecimalPoint) ?? [];
  return number === undefined ? undefined : { number: Number(number), unit: unit.toLowerCase() };
}

/**
 * Rejects a number whose comma or point could be either a decimal mark or a thousands separator.
 * @param place names the cell
 * @throws InputError for a number such as 1,250, unless its mark is the table's decimal mark
 */
export function checkOneReading(cell: string, decimals: Decimals, place: () => string): void {
  // The pattern captures the number's comma or point.
  const mark = AMBIGUOUS_NUMBER.exec(cell)?.[1];
  if (mark === undefined || decimals === "either") return;
  const decimalMark = decimals === "comma" ? "," : ".";
  if (mark === decimalMark) return;
  const advice = `write it without a ${mark === "," ? "comma" : "point"}`;
  throw new InputError(`${place()} ${shown(cell)} is ambiguous; ${advice}`);
}

/** The first character of every text that `MISSING` or one of the two patterns below matches. */
const STARTS_LIKE_NUMBER_OR_MISSING = /^[\d#?nu<\\–—-]/i;
/** A whole number with a decimal point: 12.0. */
const WHOLE_WITH_POINT = /^(\d+)\.0*$/;
/** Scientific notation such as 1.23E+11. Captures the fraction ("23"), the prefix ("E+") and the exponent ("11"). */
const SCIENTIFIC = /^\d(?:\.(\d+))?(e\+)(\d{1,2})$/i;

/**
 * The node name in a cell. An integer becomes plain digits: 1.0 gives "1", and 1e+05 gives "100000".
 * A missing value gives "". Otherwise all the rows that lack a name would link to one node called NaN.
 * @throws InputError for a long id that a spreadsheet has rounded
 */
export function nodeName(cell: string, place: () => string): string {
  if (!STARTS_LIKE_NUMBER_OR_MISSING.test(cell)) return cell;
  if (MISSING.test(cell)) return "";
  const whole = WHOLE_WITH_POINT.exec(cell)?.[1];
  if (whole !== undefined) return whole;
  const [, fractionDigits = "", exponentPrefix, exponent] = SCIENTIFIC.exec(cell) ?? [];
  if (exponentPrefix === undefined) return cell;
  const isWhole = Number.isInteger(Number(cell));
  if (!isWhole) return cell;
  // R writes an exact 1e+05. A spreadsheet writes 1.23E+11, which is exact only if it shows all digits.
  const isWrittenByR = exponentPrefix === "e+";
  const showsAllDigits = fractionDigits.length >= Number(exponent);
  if (isWrittenByR || showsAllDigits) return `${BigInt(Number(cell))}`;
  throw new InputError(
    `${place()}: a spreadsheet has rounded a node id to ${cell}; format the column as text and save again`,
  );
}
