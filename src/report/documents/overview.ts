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
  reports: readonly ReportContent[],
  title?: string,
): PageContent & Pick<ReportContent, "tables"> {
  const states = reports.flatMap(statesOf);
  const worst = PROBLEM_STATES.find((state) => states.includes(state));
  // The headline comes from the report in the worst state, since that state is also the page's.
  const headlined =
    worst === undefined ? reports[0]! : reports.find((report) => statesOf(report).includes(worst))!;
  return {
    kind: "overview",
    question: title ?? plural(reports.length, "report"),
    answer: headlined.answer,
    facts: headlined.facts ?? [],
    notes: reports.filter((report) => report !== headlined).map(({ answer }) => answer),
    goals: reports.flatMap(({ goals }) => goals),
    state: worst ?? "fine",
    status: (worst === undefined ? reports : [headlined]).flatMap(({ status }) => status),
    origins: reports.flatMap(({ origins }) => origins),
    // The headlined report's facts are already at the top of the page, so its section omits them.
    sections: reports.map((report, index) =>
      sectionOf(report === headlined ? { ...report, facts: [] } : report, index),
    ),
    tables: reports.flatMap(({ question, tables }) =>
      tables.slice(0, 1).map(([, first]) => [question, first] as const),
    ),
    // The page's script expects this element, even if it is empty.
    data: { records: [] },
    client: "client",
  };
}

/** The state of a report itself, and the states of its goals. */
function statesOf({ state, goals }: ReportContent): string[] {
  return [state, ...goals.map((goal) => goal.state)];
}

function sectionOf(
  { kind, question, answer, facts = [], notes, chart, tables }: ReportContent,
  index: number,
): Section {
  const id = `report-${index + 1}`;
  // Two reports may use the same chart id, but ids must be unique within the page.
  const chartWithOwnId = chart && { ...chart, model: { ...chart.model, id: `${id}-chart` } };
  // Each entry of `tables` is a heading and its table.
  const [, firstTable] = tables[0] ?? [];
  return {
    id,
    name: `${index + 1}. ${kind}`,
    title: question,
    blocks: [
      text(answer, "lead"),
      { kind: "facts", facts },
      ...notes.map((note) => text(note, "note")),
      ...charts("wide", [chartWithOwnId]),
      ...table(firstTable),
    ],
  };
}
