/** Combines reports of different kinds into one page, with each report's answer, first chart and first table. */
import {
  charts,
  table,
  text,
  type PageContent,
  type ReportContent,
  type Section,
} from "../content.js";
import { plural } from "../format.js";

/** The most serious state comes first. */
const PROBLEM_STATES = ["wrong", "partial", "missed", "undecided"] as const;

export function overviewContent(
  parts: readonly ReportContent[],
  title?: string,
): PageContent & Pick<ReportContent, "tables"> {
  const statesOf = ({ state, goals }: ReportContent): string[] => [
    state,
    ...goals.map((goal) => goal.state),
  ];
  const worst = PROBLEM_STATES.find((state) => parts.flatMap(statesOf).includes(state));
  // The headline comes from the report in the worst state, since that state is also the page's.
  const lead = parts.find((part) => worst && statesOf(part).includes(worst)) ?? parts[0]!;
  return {
    kind: "overview",
    question: title ?? plural(parts.length, "report"),
    answer: lead.answer,
    facts: lead.facts ?? [],
    notes: parts.filter((part) => part !== lead).map(({ answer }) => answer),
    goals: parts.flatMap(({ goals }) => goals),
    state: worst ?? "fine",
    status: (worst ? [lead] : parts).flatMap(({ status }) => status),
    origins: parts.flatMap(({ origins }) => origins),
    sections: parts.map((part, index) =>
      sectionOf(part === lead ? { ...part, facts: [] } : part, index),
    ),
    tables: parts.flatMap(({ question, tables }) =>
      tables.slice(0, 1).map(([, first]) => [question, first] as const),
    ),
    // The page's script expects this element, even if it is empty.
    data: { records: [] },
    client: "client",
  };
}

function sectionOf(
  { kind, question, answer, facts = [], notes, chart, tables }: ReportContent,
  index: number,
): Section {
  const id = `report-${index + 1}`;
  return {
    id,
    name: `${index + 1}. ${kind}`,
    title: question,
    blocks: [
      text(answer, "lead"),
      { kind: "facts", facts },
      ...notes.map((note) => text(note, "note")),
      ...charts("wide", [chart && { ...chart, model: { ...chart.model, id: `${id}-chart` } }]),
      ...table(tables[0]?.[1]),
    ],
  };
}
