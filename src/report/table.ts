/** A table as data, and as static markup that works without scripts. */
import { invariant } from "../shared/errors.js";
import { escape } from "./escape.js";
import { unbroken } from "./format.js";
import { legendOf, type Sign } from "./legend.js";
import { widthClass } from "./table-widths.js";

export interface Column {
  readonly title: string;
  readonly align: "left" | "right";
  /** The column identifies its row, so it is repeated when the terminal splits a wide table. */
  readonly isKey?: true;
  /** The column answers the table's question, so a stacked table stresses it. Of several, the last one counts. */
  readonly isDeciding?: true;
  /** What the notations in the column's cells mean, such as a range in brackets. The legend lists those that occur. */
  readonly signs?: readonly Sign[];
  /** The terminal shows only the columns that have this field, or all if none has it. */
  readonly short?: ShortColumn;
}

/** How a column appears in the terminal. */
export interface ShortColumn {
  readonly title: string;
  /** Prints the cell as a heading above its rows. Suits long names that several rows share. */
  readonly isHeading?: true;
}

const asShortColumn = (short: string | ShortColumn): ShortColumn =>
  typeof short === "string" ? { title: short } : short;

/** The text of a cell, not yet escaped. */
export type CellText = string | MarkedText;

/** A cell with more than plain text. */
export interface MarkedText {
  readonly text: string;
  /** Follows the text on a page. The terminal has no room for it. */
  readonly detail?: string | undefined;
  /** Makes the text a link on a page. */
  readonly href?: string;
  /** Gives the text its colour. */
  readonly verdict?: "better" | "worse" | undefined;
  /** How the value compares with another row's. A page shows it below the text. */
  readonly change?: Pick<MarkedText, "text" | "verdict"> | undefined;
}

export const asMarkedText = (cell: CellText): MarkedText =>
  typeof cell === "string" ? { text: cell } : cell;

export function wholeText(cell: CellText): string {
  const { text, detail = "" } = asMarkedText(cell);
  return text + detail;
}

export interface Table {
  /** Describes the rows; unique within a page. */
  readonly caption: string;
  readonly columns: readonly Column[];
  /** The first cell names the row. */
  readonly rows: readonly (readonly CellText[])[];
}

/** The first column is text and names the row, all others hold figures. */
export function figureColumns(first: string, ...others: readonly string[]): Column[] {
  return [
    { title: first, align: "left" },
    ...others.map((title): Column => ({ title, align: "right" })),
  ];
}

/**
 * The definition of a column: its title, and a function that formats its cell in a row. Figures are right-aligned; text
 * and the first column are left-aligned. "deciding" is a figure, and "verdict" a text, with `Column.isDeciding`.
 * `short`, the title in the terminal, selects the column for terminal output.
 */
export type ColumnDefinition<Row> = readonly [
  title: string,
  text: (row: Row, index: number) => CellText,
  kind?: "text" | "figure" | "deciding" | "verdict",
  short?: string | ShortColumn | undefined,
];

/** Builds a table from column definitions. Definitions that are `false` are left out. */
export function tableOf<Row>(
  caption: string,
  rows: readonly Row[],
  given: readonly (ColumnDefinition<Row> | false)[],
): Table {
  const definitions = given.filter((definition) => definition !== false);
  return {
    caption,
    columns: definitions.map(([title, , kind, short], index): Column => {
      const align = index === 0 || kind === "text" || kind === "verdict" ? "left" : "right";
      return {
        title,
        align,
        ...((kind === "deciding" || kind === "verdict") && { isDeciding: true }),
        ...(short !== undefined && { short: asShortColumn(short) }),
      };
    }),
    rows: rows.map((row, index) => definitions.map(([, text]) => text(row, index))),
  };
}

/**
 * Selects the columns that the terminal shows.
 * @param short maps each column's page title to its terminal title or ShortColumn
 */
export function withShort(
  table: Table,
  short: Readonly<Record<string, string | ShortColumn>>,
): Table {
  const columns = table.columns.map((column): Column => {
    if (!Object.hasOwn(short, column.title)) return column;
    return { ...column, short: asShortColumn(short[column.title]!) };
  });
  const missing = Object.keys(short).filter((name) => columns.every(({ title }) => title !== name));
  invariant(missing.length === 0, `a table has no column ${missing.join(", ")}`);
  return { ...table, columns };
}

/** Declares the notations of a table whose columns all use the same. */
export function withSigns(signs: readonly Sign[], table: Table): Table {
  return { ...table, columns: table.columns.map((column) => ({ ...column, signs })) };
}

/** The text of a cell that has no value. */
export const NO_VALUE = "–";

/** Removes numeric columns that have no value in any row. Text columns stay. */
export function withoutEmpty({ caption, columns, rows }: Table): Table {
  const isKept = (index: number): boolean =>
    columns[index]!.align === "left" ||
    rows.length === 0 ||
    rows.some((row) => row[index] !== NO_VALUE);
  return {
    caption,
    columns: columns.filter((_, index) => isKept(index)),
    rows: rows.map((row) => row.filter((_, index) => isKept(index))),
  };
}

/** Tables of more columns do not fit on a page. */
const COLUMNS_MAX = 7;

/**
 * Removes from a wide table the columns that have the same value in all rows, and returns them as
 * text: "Trials: 3".
 */
function splitOffShared(table: Table): readonly [table: Table, shared: readonly string[]] {
  const { caption, columns, rows } = table;
  if (columns.length <= COLUMNS_MAX || rows.length < 2) return [table, []];
  const first = rows[0]!.map(wholeText);
  // Columns shown in the terminal hold the main results, so keep them even if they are constant.
  const isShared = (index: number): boolean =>
    index > 0 &&
    columns[index]!.short === undefined &&
    rows.every((row) => wholeText(row[index]!) === first[index]);
  const varying = columns.filter((_, index) => !isShared(index));
  return [
    {
      caption,
      columns: varying,
      rows: rows.map((row) => row.filter((_, index) => !isShared(index))),
    },
    columns.flatMap(({ title }, index) => (isShared(index) ? [`${title}: ${first[index]}`] : [])),
  ];
}

/** Longer legends are collapsed. */
const LEGEND_MAX = 3;

/** Explains the column titles and signs that the table uses. */
function renderLegend({ caption, columns, rows }: Table): string {
  const texts = rows.map((row) => row.map(wholeText));
  // A caption that explains ± needs no entry for it.
  const entries = legendOf(columns, texts).filter(
    ([word]) => word !== "±" || !caption.includes("±"),
  );
  if (entries.length === 0) return "";
  const items = entries.map(
    ([word, meaning]) => `<div><dt>${escape(word)}</dt> <dd>${escape(meaning)}</dd></div>`,
  );
  const list = `<dl class="legend">${items.join("")}</dl>`;
  return entries.length <= LEGEND_MAX
    ? `\n${list}`
    : `\n<details class="data"><summary>Table legend</summary>${list}</details>`;
}

/** Where the columns do not fit side by side, the style sheet stacks the cells of each row, under their titles. */
export function htmlTable(table: Table): string {
  const [shown, shared] = splitOffShared(withoutEmpty(table));
  const { columns, rows } = shown;
  const caption = shared.length === 0 ? shown.caption : `${shown.caption}. ${shared.join(", ")}`;
  const deciding = columns.findLast(({ isDeciding }) => isDeciding);
  const classes = columns.map(
    (column) =>
      `${column.align === "right" ? "figure" : "text"}${column === deciding ? " deciding" : ""}`,
  );
  const head = columns.map(
    ({ title }, index) => `<th scope="col" class="${classes[index]}">${escape(title)}</th>`,
  );
  const body = rows.map((row, at) => {
    const cells = row.map((cell, index) => {
      const attributes = `class="${classes[index]}" data-title="${escape(columns[index]!.title)}"`;
      return (index === 0 ? nameCell : dataCell)(cell, attributes);
    });
    // Mark a row that has the same name as the previous one, so that they can be styled as a group.
    const repeatClass = rows[at - 1]?.[0] === row[0] ? ' class="again"' : "";
    return `<tr${repeatClass}>${cells.join("")}</tr>`;
  });
  const texts = columns.map(({ title }, at) => [title, ...rows.map((row) => wholeText(row[at]!))]);
  return `<div class="table ${widthClass(texts)}"><table>
<caption>${escape(caption)}</caption>
<thead><tr>${head.join("")}</tr></thead>
<tbody>
${body.join("\n")}
</tbody></table></div>${renderLegend(shown)}`;
}

/** The first cell of a row. A name such as merkle/build/fanout-2 may break after each slash. */
function nameCell(cell: CellText, attributes: string): string {
  const breakable = escape(wholeText(cell)).replaceAll("/", "/<wbr>");
  return `<th scope="row" ${attributes}>${withLink(cell, breakable)}</th>`;
}

function withLink(cell: CellText, markup: string): string {
  const { href } = asMarkedText(cell);
  return href === undefined ? markup : `<a href="${escape(href)}">${markup}</a>`;
}

function dataCell(cell: CellText, attributes: string): string {
  const { change } = asMarkedText(cell);
  const below = change
    ? ` <small class="${change.verdict ?? ""}">${escape(change.text)}</small>`
    : "";
  return `<td ${attributes}>${withLink(cell, escape(unbroken(wholeText(cell))))}${below}</td>`;
}
