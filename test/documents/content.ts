/** All parts of a report, and all its formats. */
import { PassThrough } from "node:stream";
import type { ChartWithTable } from "../../src/report/chart.js";
import type { Block, ReportContent } from "../../src/report/content.js";
import { csvText } from "../../src/report/formats/csv.js";
import { renderJunit } from "../../src/report/formats/junit.js";
import { renderMarkdown } from "../../src/report/formats/markdown.js";
import { renderOpenMetrics } from "../../src/report/formats/openmetrics.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import type { Outputs } from "./outputs.js";

export const AT = "2026-03-14T09:20:00.000Z";
/** No terminal: texts have no colours. */
export const PIPE = new PassThrough() as unknown as NodeJS.WriteStream;

export function addContent(outputs: Outputs, content: ReportContent): void {
  const { question, answer, notes, goals, state, status, client, tables } = content;
  const addChart = (chart: ChartWithTable): void =>
    outputs.add(`chart ${/^[a-z]+/.exec(chart.model.id)![0]}`, chart);
  const shapeOf = (block: Block): unknown => {
    if (block.kind === "folded") return { ...block, blocks: block.blocks.map(shapeOf) };
    if (block.kind !== "charts") return block;
    block.charts.forEach(addChart);
    return [block.layout, ...block.charts.map(({ model }) => model.id)];
  };
  outputs.add("answer", [question, answer, ...notes].join("\n"));
  outputs.add("state", { state, status, goals, client, data: Object.keys(content.data) });
  outputs.add("first chart", content.chart);
  outputs.add(
    "tables",
    tables.map(([heading, { caption, rows }]) => [heading, caption, rows.length]),
  );
  for (const { id, name, title, blocks } of content.sections) {
    outputs.add(`section ${id}`, [name, title, blocks.map(shapeOf)]);
  }
  outputs.add("junit", renderJunit(content.kind, content.cases()));
}

/** The caller replaces the shell of a page: its scripts change with each build. */
export function addFormats(outputs: Outputs, content: ReportContent): void {
  const page = renderPage({ ...content, data: {} }, AT);
  outputs.add("html", page.replace(/(data-model="[^"]*">).*/g, "$1"));
  outputs.add("markdown", renderMarkdown(content));
  outputs.add("csv", csvText(content.csv()));
  outputs.add("openmetrics", renderOpenMetrics(content.families()));
}
