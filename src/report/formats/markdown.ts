/** A report as GitHub-flavoured Markdown: for an issue, a pull request, a CI log. */
import type { PageContent, ReportContent } from "../content.js";
import { escapeMarkdown, printable } from "../escape.js";
import { factText, ownersText, type Fact } from "../facts.js";
import { machineLines } from "../heading.js";
import { wholeText, type Table } from "../table.js";

export function renderMarkdown(content: PageContent & Pick<ReportContent, "tables">): string {
  const { question, answer, facts = [], notes, goals, status, tables, origins } = content;
  const commands = [...new Set(origins.map(({ command }) => printable(command)))];
  const parts = [
    `# ${escapeMarkdown(question)}`,
    `**${escapeMarkdown(answer)}**`,
    ...(facts.length === 0 ? [] : [markdownFacts(facts)]),
    ...notes.map(escapeMarkdown),
    ...(goals.length === 0
      ? []
      : [goals.map(({ text, state }) => `- ${escapeMarkdown(text)}: ${state}`).join("\n")]),
    ...[status].flat().map(escapeMarkdown),
    ...tables.map(
      ([heading, table]) => `## ${escapeMarkdown(heading)}\n\n${renderMarkdownTable(table)}`,
    ),
    ...(commands.length === 0 ? [] : ["## How to reproduce"]),
    ...commands.map((command) => codeBlock(command)),
    ...machineLines(origins).map(escapeMarkdown),
  ];
  return `${parts.join("\n\n")}\n`;
}

/** A list with one item for each fact. */
function markdownFacts(facts: readonly Fact[]): string {
  return facts
    .map((fact) => {
      const owners = ownersText(fact);
      return `- ${escapeMarkdown(`${fact.name}${owners && ` (${owners})`}: ${factText(fact)}`)}`;
    })
    .join("\n");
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

/** A fence longer than any run of backticks inside it. */
export function codeBlock(command: string): string {
  const longest = Math.max(2, ...[...command.matchAll(/`+/g)].map(([run]) => run.length));
  const fence = "`".repeat(longest + 1);
  return `${fence}sh\n${command}\n${fence}`;
}
