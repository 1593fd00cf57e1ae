/** Renders a table as LaTeX. The output requires only the booktabs package. */
import { printable } from "../escape.js";
import { wholeText, type Table } from "../table.js";

/** A header that spans the columns from `first` onwards. */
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

/** Longer headers are wrapped, so that the table fits the page. */
const HEAD_MAX = 16;

/** Without a title the result is a `tabular`, for the user's own `table` environment. */
export function renderLatex(table: GroupedTable, title?: string): string {
  const { caption, columns, rows, group } = table;
  const line = (cells: readonly string[]): string => `${cells.join(" & ")} \\\\`;
  // A wrapped header is a nested tabular. `align[0]` is LaTeX's column type, "l" or "r".
  const heads = columns.map(({ title: head, align }) => {
    const lines = head.match(new RegExp(`\\S.{0,${HEAD_MAX - 1}}(?=\\s|$)|\\S+`, "gu")) ?? [""];
    if (lines.length === 1) return escapeLatex(head);
    return `\\begin{tabular}[b]{@{}${align[0]}@{}}${lines.map(escapeLatex).join(" \\\\ ")}\\end{tabular}`;
  });
  const groupHeaderLines = ({ title: words, first }: Group) => [
    line([
      ...Array<string>(first).fill(""),
      `\\multicolumn{${columns.length - first}}{c}{${escapeLatex(words)}}`,
    ]),
    `\\cmidrule(l){${first + 1}-${columns.length}}`,
  ];
  const tabular = [
    `\\begin{tabular}{${columns.map(({ align }) => align[0]).join("")}}`,
    "\\toprule",
    ...(group === undefined ? [] : groupHeaderLines(group)),
    line(heads),
    "\\midrule",
    ...rows.map((row) => line(row.map(wholeText).map(escapeLatex))),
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
