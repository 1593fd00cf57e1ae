/**
 * A report as one offline HTML page. From top to bottom, it has:
 *
 *     header     the question, the answer, a tile for each fact (key figure), and the first note
 *     overview   the goals and the main chart, with the command and the other notes beside them
 *     sections   a menu, then the details
 *     origin     "How this page was made"
 */
import { renderChart } from "../chart-markup.js";
import { isWorthDrawing } from "../chart-worth.js";
import type { Block, PageContent, Section, TextLook } from "../content.js";
import { diffMarkup } from "../diff.js";
import { clientScript, renderDocument, type PageAbout } from "../document.js";
import { escape, escapeJson } from "../escape.js";
import { factTiles } from "../facts.js";
import { hasFlameGraph } from "../flame-graph.js";
import { minuteText } from "../format.js";
import { factOfGoal, goalItems } from "../goals.js";
import { commandMarkup, machineLines, MARKS, renderCommands } from "../heading.js";
import { htmlTable } from "../table.js";

/** The first note is under the answer. The others are beside the chart. */
const NOTES_ABOVE = 1;

/** A longer answer gets a smaller font, so that the chart stays on the first screen. */
const LONG_ANSWER = 110;

export function renderPage(content: PageContent, generatedAt: string): string {
  const { question, sections, data, client } = content;
  const links = sections.map(
    ({ id, name }) => `<li><a href="#${escape(id)}">${escape(name)}</a></li>`,
  );
  // The page's script finds its data in these elements.
  const dataElements = Object.entries(data).map(
    ([id, value]) => `<script type="application/json" id="${id}">${escapeJson(value)}</script>`,
  );
  // A page with its own `opening` markup shows that first, and moves the overview below the sections.
  const body = `${renderHeader(content, generatedAt)}
<main>
${content.table ? htmlTable(content.table) : ""}${content.opening ?? renderOverview(content)}
${links.length === 0 ? "" : `<nav aria-label="Sections"><ul>${links.join("")}</ul></nav>`}
${sections.map((each) => renderSection(each, content.chart?.model.id)).join("\n")}
${content.opening === undefined ? "" : renderOverview(content)}${renderOrigin(content)}
</main>
${dataElements.join("\n")}`;
  // `client` names the script to embed. The "panel" script adds a small playground, which runs trials in the page.
  const hasPlayground = client === "panel";
  return renderDocument({
    title: `${question} · hearsay`,
    body,
    script: clientScript(client),
    look: hasPlayground ? "playground" : undefined,
    hasFlameGraph: hasFlameGraph(body),
    runsWasm: hasPlayground,
    about: indexEntry(content, generatedAt),
  });
}

/** What the index of all reports shows for this page. */
function indexEntry(content: PageContent, generatedAt: string): PageAbout {
  const { kind, question, answer, facts } = { ...content, ...content.lead };
  const values = facts?.map(({ value }) =>
    typeof value === "number" ? Number(value.toPrecision(3)) : value,
  );
  return { kind, question, answer, values, createdAt: generatedAt, state: stateOf(content) };
}

/** The report's own state if something is amiss, such as missing trials. Otherwise, the state of its worst goal. */
function stateOf({ state, goals }: PageContent): PageAbout["state"] {
  if (state !== "fine" || goals.length === 0) return state;
  if (goals.some((goal) => goal.state === "missed")) return "missed";
  if (goals.some((goal) => goal.state === "undecided")) return "undecided";
  return "met";
}

/** Whether the page draws the chart as a "race": large bars of time, with their speed-ups. */
function isRace(chart: PageContent["chart"]): boolean {
  return isWorthDrawing(chart) && chart.model.kind === "dots" && chart.model.speedups !== undefined;
}

/** The status is one or more lines on how complete the run is, and how it was measured. */
function statusMarkup(status: PageContent["status"]): string {
  return [status].flat().map(escape).join("<br>\n");
}

/** The summary for a reader in a hurry, without the chart. */
function renderHeader(content: PageContent, generatedAt: string): string {
  const { question, answer, notes, state, status } = { ...content, ...content.lead };
  // The bars of a race already show the key figures, so tiles would repeat them.
  const facts = content.lead !== undefined || isRace(content.chart) ? [] : (content.facts ?? []);
  const notesAbove = notes
    .slice(0, NOTES_ABOVE)
    .map((note) => `<p class="but">${escape(note)}</p>`);
  // The first line of the status is about the state. The others may be good news.
  const [problem = "", ...others] = [status].flat();
  const warning =
    state === "fine"
      ? ""
      : `<p class="status ${state}"><span aria-hidden="true">${MARKS[state]}</span> ${escape(problem)}</p>${others.length === 0 ? "" : `<p class="but">${statusMarkup(others)}</p>`}`;
  return `<header>
<p class="brand">hearsay <span><time datetime="${escape(generatedAt)}">${escape(minuteText(generatedAt))}</time></span></p>
<p class="ask">${escape(question)}</p>
<h1 class="answer${answer.length > LONG_ANSWER ? " long" : ""}">${escape(answer)}</h1>
${factTiles(facts)}${warning}
${notesAbove.join("\n")}
</header>`;
}

/** The CSS classes of the overview, and of the box in it that holds the visuals: the chart and the animation. */
const LAYOUTS = {
  noVisuals: { overview: "first alone", visuals: "" },
  ordinary: { overview: "first", visuals: "charts why" },
  /** The visuals take the full width, and the command and the notes move below them. */
  wide: { overview: "first staged", visuals: "stages why" },
};

function renderOverview(content: PageContent): string {
  const { notes, aside = [], picture: animation = "", facts = [], origins } = content;
  // A goal that belongs to a fact is part of that fact's tile, so only the other goals are listed.
  const goals = content.goals.filter((goal) => factOfGoal(goal, facts) === undefined);
  const chartMarkup = isWorthDrawing(content.chart) ? renderChart(content.chart, "h2") : "";
  const visuals = chartMarkup + animation;
  let layout = LAYOUTS.ordinary;
  if (visuals === "") layout = LAYOUTS.noVisuals;
  else if (animation !== "" || isRace(content.chart)) layout = LAYOUTS.wide;
  // A lead has taken the place of the answer in the header.
  const hasLead = content.lead !== undefined;
  const displaced = hasLead
    ? `<section><h2>${escape(content.answer)}</h2>${factTiles(facts)}</section>\n`
    : "";
  const beside = [...notes.slice(hasLead ? 0 : NOTES_ABOVE), ...aside].map(
    (note) => `<li>${escape(note)}</li>`,
  );
  return `${displaced}<div class="${layout.overview}">
${goals.length === 0 ? "" : `<ul class="goals">${goalItems(goals)}</ul>`}
${visuals === "" ? "" : `<div class="${layout.visuals}">${visuals}</div>`}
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

/** The last section: the status, and the machines that produced the records. */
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
