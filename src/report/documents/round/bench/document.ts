/** The report of `hearsay bench --run`: what a round costs, part by part, and how that changes with its settings. */
import { styleText } from "node:util";
import type { RoundRecord } from "../../../../records/round/record.js";
import { isSure } from "../../../../shared/statistics/interval.js";
import { listInWords } from "../../../../shared/words.js";
import { formatCount } from "../../../../shared/units.js";
import { busyRunNotes } from "../../../busy.js";
import { ofRecords, section, table, text } from "../../../content.js";
import type { Block, ReportContent } from "../../../content.js";
import type { Fact } from "../../../facts.js";
import { asSentence, pluralRange, titleWithSize } from "../../../format.js";
import { renderBlocks, type Screen } from "../../../formats/terminal.js";
import { wrapped } from "../../../formats/text-table.js";
import { ratioFact } from "../../../ratio-words.js";
import type { Table } from "../../../table.js";
import { caveatsOf } from "../../run/answer/answer.js";
import { runCases } from "../../run/exports/cases.js";
import { runCsv } from "../../run/exports/csv.js";
import { runFamilies } from "../../run/exports/families.js";
import { timedRoundOf } from "../../run/kernels.js";
import { memoryNote } from "../../run/speed.js";
import {
  accountChart,
  accountOf,
  accountTable,
  ONE_PROCESS_NOTE,
  spanSentence,
} from "../account.js";
import { nounOf } from "../parts.js";
import { definitionOf, isCost, phraseOf } from "../../run/values.js";
import { byRoundBlocks } from "../by-round.js";
import { baselineReport } from "./baseline.js";
import {
  backendOf,
  comparisonAnswer,
  outcomeNames,
  speedupClause,
  timeFact,
} from "./comparisons.js";
import { costFacts, costSentence, costTable } from "./node-cost.js";
import { outcomesTable, partsChart, partsTable, roundsTable, workersTable } from "./tables.js";
import { nodesOf, timedOf, timeText, workersOf, type Timed } from "./timed.js";

export function roundContent(
  records: readonly RoundRecord[],
  options: { readonly title?: string } = {},
): ReportContent {
  const record = records[0]!;
  const all = timedOf(record);
  const runs = all.map((timed) => timed.record);
  const body = all.length === 1 ? oneLoad(all[0]!) : severalLoads(record, all);
  const change = record.baseline && baselineReport(record, record.baseline, all);
  const sections = [
    ...section("times", "Times", [...body.tables.flatMap(table), ...body.charts]),
    ...(change ? section("baseline", ["Baseline", `Since ${change.since}`], change.blocks) : []),
    ...section("data", "Data", [{ kind: "downloads" }]),
  ];
  const hasOneSize = new Set(all.map(nodesOf)).size === 1;
  const title = hasOneSize ? titleWithSize(record.title, nodesOf(all[0]!)) : record.title;
  const method = methodText(all);
  const isPartial = record.status === "partial";
  const notes = [...body.notes, ...(change ? [change.sentence] : [])];
  const caveats = [...caveatsOf(all), ...busyRunNotes(runs)];
  const status = isPartial ? "The run ended early, so trials are missing." : "";
  const captioned = (each: Table): Block[] =>
    all.length === 1 ? table(each) : [text(`${each.caption}:`, "lead"), ...table(each)];
  return {
    ...ofRecords(records, sections),
    kind: "bench",
    question: options.title ?? (title.endsWith("?") ? body.question : `${title}. ${body.question}`),
    answer: body.answer,
    facts: body.facts,
    areFactsInTable: true,
    notes: [notes.join(" "), ...caveats, method, ONE_PROCESS_NOTE].filter(Boolean),
    state: isPartial ? "partial" : "fine",
    status: status || method,
    chart: body.chart,
    terminal: () => [
      ...[status, ...notes].filter(Boolean).map((line) => text(line)),
      ...body.tables.flatMap(captioned),
      ...(change?.blocks ?? []),
      text(`${method} ${ONE_PROCESS_NOTE}`, "lead"),
      ...caveats.map((line) => text(line)),
    ],
    csv: () => runCsv(runs),
    cases: () => runCases(all),
    families: () => runFamilies(runs),
  };
}

/** Unlike other reports, it begins with its answer, because it fits on one screen. */
export function roundText(record: RoundRecord, screen: Screen): string {
  const { answer, terminal } = roundContent([record]);
  const headline = wrapped(answer);
  const whole = renderBlocks([text(answer), ...terminal!()], screen);
  return styleText("bold", headline, { stream: screen }) + whole.slice(headline.length);
}

function oneLoad(timed: Timed) {
  const { speedup } = timed;
  const noun = nounOf(timed);
  const time = `Simulating a ${noun} takes ${timeText(timed, "whole")} on ${backendOf(timed)}${speedupClause(timed)}.`;
  const facts: Fact[] = [
    timeFact(timed, `A ${noun} on ${backendOf(timed)}`),
    ...(speedup ? [ratioFact("Speed-up", speedup)] : []),
    ...costFacts(timed),
  ];
  const outcomes = outcomeNames([timed]).filter(
    (name) => !isCost(definitionOf(timed.record, name)),
  );
  const notes = [
    ...(outcomes.length === 0
      ? []
      : [asSentence(`${listInWords(outcomes.map((name) => phraseOf(timed, name)))}.`)]),
    ...(speedup && !isSure(speedup) ? ["Neither backend is clearly faster."] : []),
  ];
  const common = {
    question: `What does a ${noun} cost?`,
    answer: `${costSentence(timed)} ${time}`.trim(),
    notes,
  };
  const round = timedRoundOf(timed);
  if (round === undefined) {
    const tables = [roundsTable([], [timed])];
    return { ...common, facts, chart: undefined, tables, charts: [] };
  }
  const [costliest] = accountOf(round)
    .filter(({ part }) => part !== "whole")
    .sort((a, b) => b.ms[0]! - a.ms[0]!);
  const isInLockstep = timed.record.comparison.speedup?.inLockstep === true;
  return {
    ...common,
    facts: [...facts, { name: "Costliest part", unit: "number", value: costliest!.name } as const],
    chart: speedup && accountChart(round, isInLockstep),
    tables: [accountTable(round)],
    charts: byRoundBlocks(round),
  };
}

function severalLoads({ settings }: RoundRecord, all: readonly Timed[]) {
  const tables = [partsTable, workersTable, roundsTable, outcomesTable, costTable].flatMap(
    (of) => of(settings, all) ?? [],
  );
  return {
    ...comparisonAnswer(settings, all),
    chart: partsChart(settings, all),
    tables,
    charts: [],
  };
}

/** "Geometric means over 5 trials with 200,000 nodes on 1 worker. Both backends gave equal digests." */
function methodText(all: readonly Timed[]): string {
  const first = all[0]!;
  const counts = all.map(({ trials }) => trials.length);
  const size = all.length === 1 ? ` with ${formatCount(nodesOf(first))} nodes` : "";
  const spans = {
    "loaded round": "Only loaded rounds are timed.",
    "mean round": "",
    trial: "Whole trials are timed, because a load is a burst.",
  };
  const isCompared = all.every(({ record }) => record.agreement.digestsEqual === true);
  return [
    `Geometric means over ${pluralRange(counts, "trial")}${size} on ${pluralRange(all.map(workersOf), "worker")}.`,
    all.length === 1 ? spanSentence(first.record, first.trials, first.span) : spans[first.span],
    all.length === 1 && first.pieces.length > 1 && memoryNote([first]),
    isCompared && "Both backends gave equal digests.",
  ]
    .filter(Boolean)
    .join(" ");
}
