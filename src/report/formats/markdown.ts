/** A report as GitHub-flavoured Markdown: for an issue, a pull request, a CI log. */
import type { PageContent, ReportContent } from "../content.js";
import { escapeMarkdown, printable } from "../escape.js";
import { factText, runLabelsText, type Fact } from "../facts.js";
import { machineLines } from "../heading.js";
import { wholeText, type Table } from "../table.js";

export function renderMarkdown(content: PageContent & Pick<ReportContent, "tables">): string {
  const { question, answer, facts = [], notes, goals, status, tables, origins } = content;
  const paragraphs = [`# ${escapeMarkdown(question)}`, `**${escapeMarkdown(answer)}**`];
  if (facts.length > 0 && content.areFactsInTable !== true)
    paragraphs.push(facts.map(factItem).join("\n"));
  paragraphs.push(...notes.map(escapeMarkdown));
  if (goals.length > 0) {
    const items = goals.map(({ text, state }) => `- ${escapeMarkdown(text)}: ${state}`);
    paragraphs.push(items.join("\n"));
  }
  const statusLines = typeof status === "string" ? [status] : status;
  paragraphs.push(...statusLines.map(escapeMarkdown));
  for (const [heading, table] of tables) {
    paragraphs.push(`## ${escapeMarkdown(heading)}\n\n${renderMarkdownTable(table)}`);
  }
  // An origin is the command and the machine that produced one of the report's records.
  const commands = [...new Set(origins.map(({ command }) => printable(command)))];
  if (commands.length > 0)
    paragraphs.push("## How to reproduce", ...commands.map((command) => codeBlock(command)));
  paragraphs.push(...machineLines(origins).map(escapeMarkdown));
  return `${paragraphs.join("\n\n")}\n`;
}

/** A list item for a fact, which is a key figure of the report: "- Time (fanout 1 → fanout 3): 12.4 s → 7.9 s". */
function factItem(fact: Fact): string {
  const runLabels = runLabelsText(fact);
  const title = runLabels === "" ? fact.name : `${fact.name} (${runLabels})`;
  return `- ${escapeMarkdown(`${title}: ${factText(fact)}`)}`;
}

export function renderMarkdownTable({ caption, columns, rows }: Table): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [
    `${escapeMarkdown(caption)}.`,
    "",
    line(columns.map(({ title }) => escapeMarkdown(title))),
    line(columns.map(({ align }) => (align === "right" ? "---:" : ":---"))),
    ...rows.map((row) => line(row.map(wholeText).map(escapeMarkdown))),
  ].join("\n");
}

const FENCE_LENGTH_MIN = 3;

/** A shell command as a code block. The fence is longer than any sequence of backticks in the command. */
export function codeBlock(command: string, language = "sh"): string {
  const innerLengths = [...command.matchAll(/`+/g)].map(([backticks]) => backticks.length);
  const fence = "`".repeat(Math.max(FENCE_LENGTH_MIN, Math.max(0, ...innerLengths) + 1));
  return `${fence}${language}\n${command}\n${fence}`;
}
