/** A report as one offline HTML page: question, answer, goals and first chart, then everything else. */
import { renderChart } from "../chart-markup.js";
import { isWorthDrawing } from "../chart-worth.js";
import type { Block, PageContent, Section, TextLook } from "../content.js";
import { diffMarkup } from "../diff.js";
import { clientScript, renderDocument, type PageAbout } from "../document.js";
import { escape, escapeJson } from "../escape.js";
import { factTiles } from "../facts.js";
import { minuteText } from "../format.js";
import { factOfGoal, goalItems } from "../goals.js";
import { commandMarkup, machineLines, MARKS, renderCommands } from "../heading.js";
import { htmlTable } from "../table.js";

/** The first note is under the answer. The others are beside the chart. */
const NOTES_ABOVE = 1;

/** A longer answer gets a smaller font, so that the chart stays on the first screen. */
const LONG_ANSWER = 110;

export function renderPage(content: PageContent, generatedAt: string): string {
  const { kind, question, answer, sections, data, client } = content;
  const links = sections.map(
    ({ id, name }) => `<li><a href="#${escape(id)}">${escape(name)}</a></li>`,
  );
  const scripts = Object.entries(data).map(
    ([id, value]) => `<script type="application/json" id="${id}">${escapeJson(value)}</script>`,
  );
  // A page with its own `opening` markup shows that first, and moves the overview below the sections.
  const body = `${renderHeader(content, generatedAt)}
<main>
${content.opening ?? renderOverview(content)}
${links.length === 0 ? "" : `<nav aria-label="Sections"><ul>${links.join("")}</ul></nav>`}
${sections.map((each) => renderSection(each, content.chart?.model.id)).join("\n")}
${content.opening === undefined ? "" : renderOverview(content)}${renderOrigin(content)}
</main>
${scripts.join("\n")}`;
  const values = content.facts?.map(({ value }) =>
    typeof value === "number" ? Number(value.toPrecision(3)) : value,
  );
  return renderDocument({
    title: `${question} · hearsay`,
    body,
    script: clientScript(client),
    look: client === "panel" ? "playground" : undefined,
    runsWasm: client === "panel",
    about: { kind, question, answer, values, createdAt: generatedAt, state: stateOf(content) },
  });
}

/** An error takes priority over goals, and a missed goal over an undecided one. */
function stateOf({ state, goals }: PageContent): PageAbout["state"] {
  if (state !== "fine" || goals.length === 0) return state;
  const worst = (["missed", "undecided"] as const).find((each) =>
    goals.some((goal) => goal.state === each),
  );
  return worst ?? "met";
}

/** Whether the chart uses large ratio bars. These already show the key figures, so the tiles are omitted. */
function isRace(chart: PageContent["chart"]): boolean {
  return isWorthDrawing(chart) && chart.model.kind === "dots" && chart.model.look === "race";
}

function statusMarkup(status: PageContent["status"]): string {
  return [status].flat().map(escape).join("<br>\n");
}

/** The summary for a reader in a hurry, without the chart. */
function renderHeader(content: PageContent, generatedAt: string): string {
  const { question, answer, notes, state, status } = content;
  const facts = isRace(content.chart) ? [] : (content.facts ?? []);
  const above = notes.slice(0, NOTES_ABOVE).map((note) => `<p class="but">${escape(note)}</p>`);
  const warning =
    state === "fine"
      ? ""
      : `<p class="status ${state}"><span aria-hidden="true">${MARKS[state]}</span> ${statusMarkup(status)}</p>`;
  return `<header>
<p class="brand">hearsay <span><time datetime="${escape(generatedAt)}">${escape(minuteText(generatedAt))}</time></span></p>
<p class="ask">${escape(question)}</p>
<h1 class="answer${answer.length > LONG_ANSWER ? " long" : ""}">${escape(answer)}</h1>
${factTiles(facts)}${warning}
${above.join("\n")}
</header>`;
}

/** The overview: the goals that have no tile, and the answer's chart, with the command and further notes beside it. */
function renderOverview(content: PageContent): string {
  const { notes, aside = [], picture = "", facts = [], origins } = content;
  const goals = content.goals.filter((goal) => factOfGoal(goal, facts) === undefined);
  const chart = isWorthDrawing(content.chart) ? content.chart : undefined;
  // The node picture and the race chart use the "stage" layout instead of the ordinary chart layout.
  const isStage = picture !== "" || isRace(chart);
  const visuals = `${chart === undefined ? "" : renderChart(chart, "h2")}${picture}`;
  const beside = [...notes.slice(NOTES_ABOVE), ...aside].map((note) => `<li>${escape(note)}</li>`);
  return `<div class="first${visuals === "" ? " alone" : isStage ? " staged" : ""}">
${goals.length === 0 ? "" : `<ul class="goals">${goalItems(goals)}</ul>`}
${visuals === "" ? "" : `<div class="${isStage ? "stages" : "charts"} why">${visuals}</div>`}
<div class="side">
${renderCommands(origins)}
${beside.length === 0 ? "" : `<ul class="also">${beside.join("")}</ul>`}
</div>
</div>`;
}

function renderSection(
  { id, title, blocks }: Section,
  overviewChartId: string | undefined,
): string {
  return `<section id="${escape(id)}">
<h2>${escape(title)}</h2>
${blocks.map((block) => renderBlock(block, overviewChartId)).join("\n")}
</section>`;
}

/** @param overviewChartId the chart that the overview shows, which is not repeated */
function renderBlock(block: Block, overviewChartId: string | undefined): string {
  switch (block.kind) {
    case "text":
      return renderText(block.text, block.look);
    case "table":
      return htmlTable(block.table);
    case "facts":
      return factTiles(block.facts);
    case "diff":
      return diffMarkup(block.lines);
    case "charts": {
      const remaining = block.charts.filter(({ model }) => model.id !== overviewChartId);
      if (remaining.length === 0) return "";
      return `<div class="charts ${block.layout}">${remaining.map((chart) => renderChart(chart)).join("\n")}</div>`;
    }
    case "folded": {
      const inner = block.blocks.map((each) => renderBlock(each, overviewChartId)).join("\n");
      return `<details${block.isOpen ? " open" : ""}><summary>${escape(block.title)}</summary>\n${inner}\n</details>`;
    }
    case "downloads":
      return `<p class="downloads"><button type="button" id="download-json">Download records (JSON)</button>${block.hasCsv === true ? ' <button type="button" id="download-csv">Download every trial (CSV)</button>' : ""}</p>`;
    case "html":
      return block.html;
  }
}

function renderText(words: string, look: TextLook | undefined): string {
  if (look === undefined) return `<p>${escape(words)}</p>`;
  if (look === "command") return commandMarkup(words);
  if (look !== "wrong") return `<p class="${look}">${escape(words)}</p>`;
  return `<p class="status wrong"><span aria-hidden="true">${MARKS.wrong}</span> ${escape(words)}</p>`;
}

/** The section on how the page was made. It comes last. */
function renderOrigin({ origins, status }: PageContent): string {
  return `<section id="made">
<details><summary>How this page was made</summary>
<p>${statusMarkup(status)}</p>
${machineLines(origins)
  .map((line) => `<p class="note">${escape(line)}</p>`)
  .join("\n")}
</details>
</section>`;
}
