/** Writes CSV (RFC 4180). Text that a spreadsheet would treat as a formula is prefixed with an apostrophe. */
import { printable } from "../escape.js";

export interface Csv {
  readonly columns: readonly string[];
  readonly rows: Iterable<readonly (string | number | boolean | null)[]>;
}

export function csvText({ columns, rows }: Csv): string {
  const lines = [columns, ...rows].map((cells) => cells.map(csvCell).join(","));
  return `${lines.join("\r\n")}\r\n`;
}

/** null (never reached) is an empty cell. */
export function csvCell(value: string | number | boolean | null): string {
  if (value === null) return "";
  if (typeof value !== "string") return String(value);
  // Control codes in a name would affect a terminal, and mean nothing in a cell.
  const plain = value.replace(/[^\r\n\t]+/g, printable);
  const text = /^\s*[=+\-@]|^[\t\r]/.test(value) ? `'${plain}` : plain;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
