/** The record of a sweep -> what a report of it says: parameters as columns, the cheapest combination that does it. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { formatCount } from "../../../shared/units.js";
import { charts, section, table, tablesOf, text, type ReportContent } from "../../content.js";
import { asSentence, formatValue, plural } from "../../format.js";
import { listed } from "../run/certainty.js";
import { cellText, headOf, textOf } from "../run/values.js";
import type { Table } from "../../table.js";
import { answerOf } from "./answer.js";
import { combinationOf, isChoice, namesOf, type Combination } from "./combinations.js";
import { frontChart } from "./front.js";
import { parameterChart } from "./parameter-chart.js";

export function sweepContent(
  records: readonly SweepRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const record = records[0]!;
  const all = record.runs.map((run) => combinationOf(record, run));
  const names = namesOf(record, all);
  const { answer, notes, goals = [] } = answerOf(record, all, names);
  const left = record.status === "partial";
  const sections = [
    ...section(
      "results",
      ["Results", `All ${formatCount(all.length)} combinations`],
      [...table(resultsTable(record, all, names))],
    ),
    ...section(
      "front",
      ["Speed and cost", "Speed against cost"],
      [...charts("wide", [frontChart(all, names)])],
    ),
    ...section(
      "data",
      ["Data", "Data"],
      [text(`Each combination has seeds from ${record.scenario.seed} on.`), { kind: "downloads" }],
    ),
  ];
  return {
    kind: "sweep",
    question: title ?? questionOf(record),
    answer: asSentence(`${answer}.`),
    notes: notes.map((note) => asSentence(`${note}.`)),
    goals,
    state: left ? "partial" : "fine",
    status: `${plural(all.length, "combination")}${left ? "; interrupted: the same command goes on" : ""}.`,
    origins: records,
    // The first measure may be the same in all combinations.
    chart: names.map((name) => parameterChart(record, all, name)).find((each) => each),
    sections,
    tables: tablesOf(sections),
    data: { records },
    client: "client",
    records,
    csv: () => {
      const { columns, rows } = resultsTable(record, all, names);
      return { columns: columns.map((each) => each.title), rows };
    },
    cases: () =>
      all.map(({ label, run, state }) => ({
        suite: record.scenario.protocol,
        name: label,
        seconds: run.elapsedMs / 1000,
        outcome: state === "missed" ? "failure" : "passed",
        message: state === "missed" ? "a goal is missed" : "",
      })),
    families: () => [
      {
        name: "hearsay_sweep_measure",
        help: "Every measure of a combination, mean over its trials.",
        samples: all.flatMap(({ label, run }) =>
          Object.entries(run.summary).map(([measure, { mean }]) => ({
            labels: { record: record.id, combination: label, measure },
            value: mean,
          })),
        ),
      },
    ],
  };
}

function questionOf({ title, settings, runs }: SweepRecord): string {
  // Nobody asks for a loss: a choice is asked for, where there is one.
  const choices = settings.filter(isChoice);
  const asked = choices.length > 0 ? choices : settings;
  const names = listed(asked.map(({ name }) => name));
  const goals = [...new Set((runs[0]?.goals ?? []).map(({ text: goal }) => goal))];
  if (goals.length === 0)
    return `${title}: what ${asked.length > 1 ? "do" : "does"} ${names} change?`;
  return `${title}: which ${names} gives ${listed(goals)}?`;
}

function resultsTable(
  { settings }: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): Table {
  const hasGoals = all.some(({ run }) => run.goals !== undefined);
  const first = all[0];
  return {
    caption: "Means over the trials, ± half of the 95 % interval",
    columns: [
      ...settings.map(({ name, unit }) => ({
        title: unit === "" || unit === name ? name : `${name}, ${unit}`,
        align: "right" as const,
      })),
      ...names.map((name) => ({
        title: first === undefined ? name : headOf(textOf(first.record, name)),
        align: "right" as const,
      })),
      ...(hasGoals ? [{ title: "Goals", align: "left" as const }] : []),
      { title: "Trials", align: "right" },
    ],
    rows: all.map((each) => [
      ...each.run.values.map((value, index) =>
        settings[index]!.field === "network.lossRatio"
          ? formatValue(Number(value), "percent")
          : String(value),
      ),
      ...names.map((name) => cellText(each, name)),
      ...(hasGoals ? [each.state] : []),
      String(each.run.trials),
    ]),
  };
}
