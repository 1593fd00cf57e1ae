/** Renders a table as LaTeX. The output requires only the booktabs package. */
import { printable } from "../escape.js";
import { wholeText, type Column, type Table } from "../table.js";

/** An extra header that spans the columns from index `first` to the last. */
interface Group {
  readonly title: string;
  readonly first: number;
}

export type GroupedTable = Table & { readonly group?: Group };

/** Characters that LaTeX reads as commands, prints as other signs, or lacks in its default fonts. */
const SIGNS: Readonly<Record<string, string>> = {
  "\\": "\\textbackslash{}",
  "~": "\\textasciitilde{}",
  "^": "\\textasciicircum{}",
  "<": "\\textless{}",
  ">": "\\textgreater{}",
  "|": "\\textbar{}",
  '"': '\\texttt{"}',
  "`": "\\textasciigrave{}",
  // At the start of a row these two would be read as part of the line break before it.
  "[": "{[}",
  "*": "{*}",
  "\u00a0": "~",
  "–": "--",
  "−": "$-$",
  "±": "$\\pm$",
  "×": "$\\times$",
  "≤": "$\\le$",
  "≥": "$\\ge$",
  "≈": "$\\approx$",
  "▲": "$\\uparrow$",
  "▼": "$\\downarrow$",
  "✓": "$\\surd$",
  "✗": "$\\times$",
  µ: "$\\mu$",
};

function escapeLatex(text: string): string {
  return printable(text.replace(/[\t\n\r]+/g, " ")).replace(
    /./gsu,
    (sign, at: number, all: string) => {
      // Two hyphens would become a dash.
      if (all.startsWith("--", at)) return "-{}";
      return "&%$#_{}".includes(sign) ? `\\${sign}` : (SIGNS[sign] ?? sign);
    },
  );
}

/**
 * The table's own caption becomes a LaTeX comment.
 * @param title the printed caption. Without it the result is a bare `tabular`, for the user's own `table` environment.
 */
export function renderLatex(table: GroupedTable, title?: string): string {
  const { caption, columns, rows, group } = table;
  const tabular = [
    `\\begin{tabular}{${columns.map(({ align }) => COLUMN_TYPES[align]).join("")}}`,
    "\\toprule",
    ...(group === undefined ? [] : groupHeaderLines(group, columns.length)),
    rowLine(columns.map(headerCell)),
    "\\midrule",
    ...rows.map((row) => rowLine(row.map(wholeText).map(escapeLatex))),
    "\\bottomrule",
    "\\end{tabular}",
  ];
  const body =
    title === undefined
      ? tabular
      : [
          "\\begin{table}",
          "\\centering",
          `\\caption{${escapeLatex(title)}}`,
          ...tabular,
          "\\end{table}",
        ];
  return [`% ${escapeLatex(caption)}`, "% Needs \\usepackage{booktabs}", ...body, ""].join("\n");
}

const COLUMN_TYPES = { left: "l", right: "r" } as const;

function rowLine(cells: readonly string[]): string {
  return `${cells.join(" & ")} \\\\`;
}

/** A row with the group's title centred over its columns, and a rule below these columns. */
function groupHeaderLines({ title, first }: Group, columnCount: number): string[] {
  const emptyCells = Array<string>(first).fill("");
  const titleCell = `\\multicolumn{${columnCount - first}}{c}{${escapeLatex(title)}}`;
  return [rowLine([...emptyCells, titleCell]), `\\cmidrule(l){${first + 1}-${columnCount}}`];
}

/** Headers with more characters are wrapped, so that the table fits the page. */
const HEADER_WIDTH = 16;
/** One line of a wrapped header: as many whole words as fit or, failing that, a single longer word. */
const HEADER_LINE = new RegExp(`\\S.{0,${HEADER_WIDTH - 1}}(?=\\s|$)|\\S+`, "gu");

function headerCell({ title, align }: Column): string {
  const lines = title.match(HEADER_LINE) ?? [];
  if (lines.length <= 1) return escapeLatex(title);
  // A cell cannot break lines, so it holds a nested tabular that is bottom-aligned ([b]) and unpadded (@{}).
  const stackedLines = lines.map(escapeLatex).join(" \\\\ ");
  return `\\begin{tabular}[b]{@{}${COLUMN_TYPES[align]}@{}}${stackedLines}\\end{tabular}`;
}
