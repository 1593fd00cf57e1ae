/** All parts of a report, and all its formats. */
import type { ChartWithTable } from "../../src/report/chart.js";
import type { Block, PageContent, ReportContent } from "../../src/report/content.js";
import { factText, runLabelsText, type Fact } from "../../src/report/facts.js";
import { csvText } from "../../src/report/formats/csv.js";
import { renderJunit } from "../../src/report/formats/junit.js";
import { renderMarkdown } from "../../src/report/formats/markdown.js";
import { renderOpenMetrics } from "../../src/report/formats/openmetrics.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { wholeText, type Table } from "../../src/report/table.js";
import { CELLS, type Outputs } from "./outputs.js";

const AT = "2026-03-14T09:20:00.000Z";

export function tableLines({ caption, columns, rows }: Table): string[] {
  return [
    caption,
    ...[columns.map(({ title }) => title), ...rows].map((row) => row.map(wholeText).join(CELLS)),
  ];
}

export function addChart(outputs: Outputs, chart: ChartWithTable | undefined): void {
  if (chart === undefined) return;
  const name = `chart ${/^[a-z]+/.exec(chart.model.id)![0]}`;
  outputs.add(name, chart.model);
  outputs.add(name, tableLines(chart.table).join("\n"));
}

export function addFacts(outputs: Outputs, facts: readonly Fact[] = []): void {
  for (const fact of facts)
    outputs.add("facts", [fact.name, runLabelsText(fact), factText(fact)].join(CELLS));
}

function addBlock(outputs: Outputs, name: string, block: Block): void {
  if (block.kind === "text") outputs.add(name, block.text);
  if (block.kind === "table") outputs.add(name, tableLines(block.table).join("\n"));
  if (block.kind === "diff") outputs.add(name, block.lines.map(({ text }) => text).join("\n"));
  if (block.kind === "html") outputs.addMarkup(name, block.html);
  if (block.kind === "charts") for (const chart of block.charts) addChart(outputs, chart);
  if (block.kind !== "folded") return;
  outputs.add(name, block.title);
  for (const each of block.blocks) addBlock(outputs, name, each);
}

export function addContent(outputs: Outputs, content: PageContent | ReportContent): void {
  const { question, answer, notes, goals, state, status, client } = content;
  outputs.add("answer", [question, answer, ...notes].join("\n"));
  addFacts(outputs, content.facts);
  outputs.add("state", { state, status, goals, client, data: Object.keys(content.data) });
  addChart(outputs, content.chart);
  if (content.picture !== undefined) outputs.addMarkup("section picture", content.picture);
  for (const { id, name, title, blocks } of content.sections) {
    outputs.add(`section ${id}`, `${name}\n${title}`);
    for (const block of blocks) addBlock(outputs, `section ${id}`, block);
  }
  if (!("tables" in content)) return;
  for (const [heading, table] of content.tables) {
    outputs.add("tables", [heading, ...tableLines(table)].join("\n"));
  }
}

/** The formats for programs. */
export function addExports(outputs: Outputs, content: ReportContent): void {
  outputs.addMarkup("junit", renderJunit(content.kind, content.cases()));
  outputs.add("csv", csvText(content.csv()).replaceAll(",", CELLS));
  outputs.add("openmetrics", renderOpenMetrics(content.families()));
}

export function addFormats(outputs: Outputs, content: ReportContent): void {
  outputs.addMarkup("html", renderPage({ ...content, data: {} }, AT));
  outputs.add("markdown", renderMarkdown(content));
  addExports(outputs, content);
}
