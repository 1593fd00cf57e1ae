/** Reads the cells of a table: missing values, numbers with their units, and names of nodes. */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { TWO_WAYS } from "../../../shared/text/cells.js";

/**
 * The decimal mark of a table. "comma": a cell such as 0,5 proves it. "either": no cell is
 * conclusive, and the separator is a semicolon, as is usual in countries with a decimal comma.
 */
export type Decimals = "point" | "comma" | "either";

/** Texts for a missing value. R's "NA" is not among them, because it is also the code of Namibia. */
const MISSING =
  /^(nan|n\/a|n\.a\.|<na>|null|none|nil|undefined|\\N|-{1,2}|[–—]|\?|#[A-Z0-9/]+[!?]?)$/i;

/** Most cells have this form, and need no other test. */
const PLAIN = /^\d+(\.\d+)?$/;

/** Whether a cell in a numeric column denotes a missing value. */
export function isMissing(cell: string): boolean {
  if (PLAIN.test(cell)) return false;
  return cell === "" || MISSING.test(cell) || /^(na|\.|[-+]?(inf|infinity|∞))$/i.test(cell);
}

const VALUE = /^([-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*(\p{L}*)$/iu;
/** Groups of thousands that cannot be decimals: "1 250", "1'250", "1,250.5", "1.250.000". */
const GROUPED =
  /^[-+]?\d{1,3}(?:(?:[ \u00a0\u202f'’]\d{3})+|(?:,\d{3}){2,}|(?:\.\d{3}){2,}|,\d{3}(?=\.\d)|\.\d{3}(?=,\d))(?!\d)/;

/** Infers a table's decimal mark from its cells, or else from its column separator. */
export function decimalsOf(
  rows: readonly { readonly cells: readonly string[] }[],
  separator: string,
): Decimals {
  // TWO_WAYS matches a number such as 1,250, which proves nothing: it can mean 1.25 or 1250.
  const showsComma = (cell: string): boolean => /^-?[\d.]+,\d+$/.test(cell) && !TWO_WAYS.test(cell);
  if (rows.some(({ cells }) => cells.some(showsComma))) return "comma";
  return separator === ";" ? "either" : "point";
}

export interface Quantity {
  readonly number: number;
  /** In lower case; "" without a unit. */
  readonly unit: string;
}

/** Parses a cell such as 12.5, "10 ms" or "0,5". A single comma or point is taken as the decimal mark. */
export function quantityOf(cell: string): Quantity | undefined {
  if (PLAIN.test(cell)) return { number: Number(cell), unit: "" };
  const plain = cell
    .replace(/^−/, "-")
    .replace(GROUPED, (digits) => digits.replace(/[^-+\d]/g, ""))
    .replace(/^([-+]?\d+),(\d)/, "$1.$2");
  const [, number, unit = ""] = VALUE.exec(plain) ?? [];
  return number === undefined ? undefined : { number: Number(number), unit: unit.toLowerCase() };
}

/**
 * Rejects a number whose comma or point could be either a decimal mark or a thousands separator.
 * @param place names the cell
 * @throws InputError for a number such as 1,250, unless its mark is the table's decimal mark
 */
export function checkOneReading(cell: string, decimals: Decimals, place: () => string): void {
  // TWO_WAYS matches only such ambiguous numbers, and captures their comma or point.
  const mark = TWO_WAYS.exec(cell)?.[1];
  if (mark === undefined || decimals === "either") return;
  const decimalMark = decimals === "comma" ? "," : ".";
  if (mark === decimalMark) return;
  const advice = `write it without a ${mark === "," ? "comma" : "point"}`;
  throw new InputError(`${place()} ${shown(cell)} is ambiguous; ${advice}`);
}

/** A whole number with a decimal point: 12.0. */
const FLOAT = /^(\d+)\.0*$/;
/** Scientific notation such as 1.23E+11. Captures the decimals, the "e+" in its original case, and the exponent. */
const EXPONENT = /^\d(?:\.(\d+))?(e\+)(\d{1,2})$/i;

/**
 * The node name in a cell, with integers such as 1.0 and 1e+05 normalised. Returns "" for a missing value, which would
 * otherwise become a hub called NaN.
 * @throws InputError for a long id that a spreadsheet has rounded
 */
export function nodeName(cell: string, place: () => string): string {
  // Only a cell that starts like a number or a missing value needs the tests below.
  if (!/^[\d#?nu<\\–—-]/i.test(cell)) return cell;
  if (MISSING.test(cell)) return "";
  const whole = FLOAT.exec(cell)?.[1];
  if (whole !== undefined) return whole;
  const [, fractionDigits = "", exponentPrefix, exponent] = EXPONENT.exec(cell) ?? [];
  if (exponentPrefix === undefined) return cell;
  const isWhole = Number.isInteger(Number(cell));
  if (!isWhole) return cell;
  // R writes an exact 1e+05. A spreadsheet writes 1.23E+11, which is exact only if it shows all digits.
  const isWrittenByR = exponentPrefix === "e+";
  const showsAllDigits = fractionDigits.length >= Number(exponent);
  if (isWrittenByR || showsAllDigits) return `${BigInt(Number(cell))}`;
  throw new InputError(
    `${place()}: a spreadsheet has rounded node ${cell}; format the column as text and save again`,
  );
}
