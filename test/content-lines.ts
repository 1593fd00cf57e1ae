/** The content of reports as text, for snapshots. */
import type { ChartWithTable } from "../src/report/chart.js";
import type { PageContent, ReportContent } from "../src/report/content.js";
import type { Table } from "../src/report/table.js";
import { addContent, addExports, tableLines } from "./documents/content.js";
import { numbersOf, Outputs } from "./documents/outputs.js";

const TABLE_ROWS_MAX = 20;
/** The table of a chart repeats its points. */
const CHART_ROWS_MAX = 2;

function firstRows(table: Table, most: number): string[] {
  const left = table.rows.length - most;
  const lines = tableLines({ ...table, rows: table.rows.slice(0, most) });
  return [...lines, ...(left > 0 ? [`… ${left} more rows`] : [])].map((line) => `  ${line}`);
}

/** Charts, tables and texts within a value, at any depth. */
export function partLines(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [];
  if ("model" in value) {
    const { model, table } = value as ChartWithTable;
    const head = `chart ${model.id} (points: ${numbersOf(model)}): ${model.title}`;
    return [head, `  ${model.summary}`, ...firstRows(table, CHART_ROWS_MAX)];
  }
  if ("caption" in value) return ["table", ...firstRows(value as Table, TABLE_ROWS_MAX)];
  if ("text" in value) return [String(value.text)];
  const title = "title" in value ? [`== ${String(value.title)}`] : [];
  return [...title, ...Object.values(value).flatMap(partLines)];
}

function headLines({ answer, state, status, notes }: PageContent): string[] {
  return [answer, `${state}: ${[status].flat().join("\n")}`, ...notes];
}

/** One report, whole. */
export function contentLines(content: PageContent | ReportContent): string {
  const exported = new Outputs();
  if ("csv" in content) addExports(exported, content);
  const parts = partLines([content.chart, content.sections]);
  return [content.question, ...headLines(content), ...parts, "", exported.text()].join("\n");
}

/**
 * Several reports: the answer of each, then one example of each wording in the rest.
 * @param texts other outputs for the same records
 */
export function briefLines(
  contents: readonly (PageContent | ReportContent)[],
  texts: readonly string[] = [],
): string {
  const outputs = new Outputs();
  const heads = contents.map((content) => headLines(content).join("\n  "));
  for (const content of contents) {
    addContent(outputs, { ...content, answer: "", notes: [], status: "" });
    if ("csv" in content) addExports(outputs, content);
  }
  for (const text of texts) outputs.add("texts", text);
  return [...heads, "", outputs.text()].join("\n");
}
