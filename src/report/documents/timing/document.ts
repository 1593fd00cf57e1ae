/**
 * The report for paired base/head timings: which benchmarks changed, and with what certainty.
 *
 * A row is one metric of one benchmark. Its speed is either timed, or counted in executed steps (`--count`). The raw
 * times come in quads: four timed blocks of calls, two by the base (A) and two by the head (B). Other rows hold results
 * such as sizes. A row's "floor" is the smallest relative change that counts.
 */
import { isOfScenario, type TimingRecord, type TimingRow } from "../../../records/timing/record.js";
import type { TimingOptions } from "../../../records/timing/ending.js";
import {
  charts,
  folded,
  section,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import { escape } from "../../escape.js";
import { statusOf, wordsOf } from "./answer.js";
import { casesOf } from "./cases.js";
import { factsOf } from "./facts.js";
import { csvOf, familiesOf } from "./figures.js";
import { forestCharts } from "./forest.js";
import { listingsOf } from "./listings.js";
import { isOutcome, outcomeTable } from "./outcome.js";
import { packRaw, type PackedRaw } from "./pack.js";
import { partTables } from "./parts.js";
import { roundsTable } from "./row-charts.js";
import { worstFirst } from "./order.js";
import { judgedRows, timedRows, tableRows } from "./listed.js";
import { byWeight, isUndecided, isWrong, measuredRows, failsRun, type Measured } from "./rows.js";
import { suspectsOf } from "./suspects.js";
import {
  canaryTable,
  differencesTable,
  exactTable,
  factsTable,
  testTable,
  resultTables,
  verdictTable,
} from "./tables.js";
import { remarkBlocks, terminalBlocks } from "./remarks.js";
import { profileSection } from "../profile.js";
import { profilesOf } from "./profiles.js";
import { unmeasuredWords } from "./unmeasured.js";
import { usageSection } from "./usage.js";
import { COUNT_LIMITS, workRemarks, workSection } from "./work.js";
import { nextSteps } from "./next-steps.js";

/** Assembles the content from which the HTML page, the terminal output and the exports are rendered. */
export function pairedContent(
  records: readonly TimingRecord[],
  options: TimingOptions = {},
): ReportContent {
  const headers = records.map(({ header }) => header);
  const { accepted = [] } = options;
  const all = measuredRows(records, accepted);
  const timed = timedRows(all);
  const counted = all.filter(({ row }) => row.kind === "count");
  const { question, answer, findings, notes } = wordsOf(records, all, options.title);
  const isCountOnly = timed.length === 0 && counted.length > 0;
  const isPartial = headers.some(({ status }) => status === "partial");
  const [mainChart, ...otherCharts] = forestCharts(
    tableRows(all).filter(({ row }) => row.verdict.state !== "same"),
  );
  const results = resultTables(worstFirst(tableRows(all)));
  // The raw times are compressed on first use, because this is slow and only the HTML page embeds them.
  let packed: PackedRaw | undefined;
  const raw = (): PackedRaw => (packed ??= packRaw(records));
  return {
    kind: "measure",
    question,
    answer,
    facts: factsOf(all),
    areFactsInTable: true,
    notes: [...findings, ...notes],
    goals: [],
    state: stateOfRun(all, isPartial, options),
    status: statusOf(all, isPartial),
    origins: headers.map(originOf),
    chart: mainChart,
    get sections() {
      return [
        ...section("parts", "Parts of a round", partTables(all).flatMap(table)),
        ...section("differences", "What differs", table(differencesTable(records))),
        ...nextSteps(records, all, options),
        ...section("outcome", "Speed and outcome", table(outcomeTable(all))),
        ...workSection(all),
        ...profileSection(profilesOf(all)),
        ...section("changes", ["Changes", "More benchmarks"], charts("wide", otherCharts)),
        ...section("verdicts", "All benchmarks", [
          ...results.flatMap(table),
          ...table(testTable(timed)).map((block) => folded("p-values", [block])),
          ...workRemarks(all).map((line) => text(line)),
          ...remarkBlocks(judgedRows(all), accepted),
        ]),
        ...rowSection(records, timed, raw()),
        ...listingSections(all),
        ...section("canaries", "Noise check", table(canaryTable(records))),
        ...environmentSection(records, counted.length > 0),
        ...section("data", "Data and method", dataBlocks(raw(), records, isCountOnly)),
      ];
    },
    terminal: () => terminalBlocks(records, all, accepted),
    tables: (results.length > 0 ? results : [verdictTable([])]).map(
      (each) => ["All benchmarks", each] as const,
    ),
    get data() {
      return { measured: raw().packed };
    },
    // The script that the page runs in the browser.
    client: "measure",
    records,
    csv: () => csvOf(records),
    cases: () => casesOf(records, options),
    families: () => familiesOf(records),
  };
}

/** The question names the measured commits. That of the environment may be neither. */
function originOf({ command, environment }: TimingRecord["header"]) {
  return { command, environment: { ...environment, commit: null } };
}

function environmentSection(records: readonly TimingRecord[], hasCountedRows: boolean): Section[] {
  const lead = hasCountedRows
    ? "Base and head were counted with the same Node and flags."
    : "Base and head were interleaved on the same machine, with the same Node and flags.";
  return section(
    "environment",
    ["Environment", "Base, head, environment"],
    [text(lead, "lead"), folded("Commits, settings and machine", table(factsTable(records)))],
  );
}

function stateOfRun(
  all: readonly Measured[],
  isPartial: boolean,
  { requireAll }: TimingOptions,
): ReportContent["state"] {
  if (all.some(isWrong)) return "wrong";
  // "missed" is a report's word for a failed requirement.
  if (all.some(failsRun)) return "missed";
  if (requireAll === true && all.some(({ row }) => row.status === "missing-head")) return "missed";
  if (isPartial) return "partial";
  const timedAndCountedRows = judgedRows(all);
  const records = [...new Set(all.map(({ record }) => record))];
  if (records.some(({ header }) => header.leftOut?.some(({ isRefused }) => isRefused)))
    return "missed";
  const isNothingDecided = isUndecided(timedAndCountedRows) || unmeasuredWords(records) !== null;
  const undecidedThatLookSlower = suspectsOf(all);
  return isNothingDecided || undecidedThatLookSlower.length > 0 ? "undecided" : "fine";
}

/** The rounds of an exact row are seeds, and those of a scenario have one time for each side. */
function hasQuads(row: TimingRow): boolean {
  return (
    row.kind !== "exact" && !isOfScenario(row) && row.rounds.some(({ quads }) => quads.length > 0)
  );
}

/** This many rows get a table of their rounds, which works without scripts. */
const ROUND_TABLES = 8;

/** The detail section. The page's script draws the charts for the selected benchmark. */
function rowSection(
  records: readonly TimingRecord[],
  rows: readonly Measured[],
  { packed }: PackedRaw,
): readonly Section[] {
  const optionTags = packed.rows.flatMap((packedRow, index) => {
    // A packed row refers to its original by two indices. Its `quads` are null if they did not fit in the page.
    const row = records[packedRow.record]!.rows[packedRow.place]!;
    const isOfBenchmark = row.scope !== "canary" && hasQuads(row);
    if (packedRow.quads === null || !isOfBenchmark) return [];
    return [`<option value="${index}">${escape(packedRow.name)}</option>`];
  });
  if (optionTags.length === 0) return [];
  const mostImportantFirst = byWeight(rows);
  const tables = mostImportantFirst
    .filter(({ row }) => hasQuads(row))
    .slice(0, ROUND_TABLES)
    .map(({ row, name }) => folded(`Rounds of ${name}`, table(roundsTable(row, name))));
  const choice = `<p class="row-choice live-only"><label for="row-name">Benchmark</label> <select id="row-name">${optionTags.join("")}</select> <button type="button" id="row-before">Previous</button> <button type="button" id="row-next">Next</button></p>
<div class="charts live-only" id="row-charts"></div>
<p class="note" id="row-note"></p>`;
  return section("row", "One benchmark in detail", [
    text(
      "Base and head alternate in blocks of many calls. A group of four blocks, called a quad, gives one estimate of the change. Each round uses two fresh processes.",
      "lead",
    ),
    { kind: "html", html: choice },
    ...tables,
  ]);
}

/** A section for each kind of result other than speed. `listingsOf` names and summarises the kinds that the run has. */
function listingSections(all: readonly Measured[]): readonly Section[] {
  const allRows = all.map(({ row }) => row);
  const ofKind = (kind: TimingRow["kind"]) =>
    all.filter(({ row }) => row.kind === kind && !isOutcome(row));
  return listingsOf(allRows).flatMap(({ name, summary }) => {
    if (name === "Memory and loading") return usageSection(allRows, summary);
    if (name === "Sizes") return exactSection(name, summary, ofKind("size"));
    // What remains is "Behaviour": protocol metrics that are compared for equality.
    return exactSection(name, summary, ofKind("exact"));
  });
}

/** A section for values that have no noise. The changed ones come first, and the rest are collapsed. */
function exactSection(name: string, summary: string, rows: readonly Measured[]): Section[] {
  const same = rows.filter(({ row }) => row.verdict.state === "same");
  const changed = rows.filter(({ row }) => row.verdict.state !== "same");
  return section(name.toLowerCase(), name, [
    text(`${summary}. These values are exact and do not depend on the machine's speed.`, "lead"),
    ...table(exactTable(`${name}: what changed`, changed)),
    folded(`${same.length} unchanged`, table(exactTable(`${name}: unchanged`, same))),
  ]);
}

/**
 * The download buttons, and a description of the method: counting steps, or timing.
 * @param isCountOnly whether speed is judged by counts alone. Rows may then still have times, from a brief cross-check
 */
function dataBlocks(
  raw: PackedRaw,
  records: readonly TimingRecord[],
  isCountOnly: boolean,
): readonly Block[] {
  const rows = records.flatMap((record) => record.rows);
  const hasTimes = rows.some(hasQuads);
  const ofScenarios = rows.some((row) => isOfScenario(row) && row.rounds.length > 0)
    ? [text(SCENARIO_METHOD)]
    : [];
  const quadsButton = hasTimes
    ? ' <button type="button" id="download-quads">Download every quad (CSV)</button>'
    : "";
  const downloads: Block = {
    kind: "html",
    html: `<p class="downloads"><button type="button" id="download-record">Download records (JSON Lines)</button>${quadsButton}</p>`,
  };
  if (isCountOnly) return [downloads, ...countingMethod(hasTimes)];
  if (hasTimes) return [downloads, ...timingMethod(raw), ...ofScenarios];
  return [downloads, ...(ofScenarios.length > 0 ? ofScenarios : [text("Nothing was timed.")])];
}

const SCENARIO_METHOD =
  "A scenario is timed in pairs of fresh processes, one for the base and one for the head. After a warm-up, both run the same seeds, and take turns every few rounds. Of a stream, the loaded rounds are timed, and also the whole trial; of a burst, the whole trial. Each pair gives one log ratio of head time to base time. From the fourth pair on, a time regresses if the mean of these is beyond its floor and certainly above zero, by Student's t. The change is then that mean; otherwise it leaves out the lowest and highest fifth. A kernel that takes less than twice as long does not regress if the other parts have surely gained as much.";

function countingMethod(isAlsoTimed: boolean): Block[] {
  const countingText =
    "Both sides made the same calls, and every step of JavaScript and WebAssembly was counted. A benchmark regresses when its step count grows by more than its floor.";
  const crossCheckText =
    "Each benchmark that changed was also timed briefly. It stays undecided if the time contradicts the counts, and regresses if it takes twice as long.";
  return [text(countingText), text(COUNT_LIMITS), ...(isAlsoTimed ? [text(crossCheckText)] : [])];
}

function timingMethod({
  packed,
  quads: rowsWithQuads,
  warmUps: rowsWithWarmUps,
}: PackedRaw): Block[] {
  const count = packed.rows.length;
  const includedText =
    rowsWithWarmUps === count
      ? "This page includes all raw block times and warm-up times"
      : `The record has ${count} rows, including any noise checks. This page includes the raw block times of the ${rowsWithQuads} most important ones and the warm-up times of ${rowsWithWarmUps}`;
  const precision = packed.isExact
    ? "exactly as in the record"
    : "with block times rounded to the nanosecond";
  return [
    text(`${includedText}, ${precision}.`),
    text(
      "A round starts one fresh process each for the base and the head, warms both up, and times groups of four blocks (quads) in the order ABBA or BAAB. Each quad gives a log ratio of head time to base time, and the median over a round's quads is one sample. The reported change is the mean over rounds without their lowest and highest fifth (a trimmed mean), with a Student's t confidence interval. A benchmark regresses when its slowdown exceeds its floor, at a false discovery rate of 5 % across all benchmarks, and new rounds confirm it. A large change that appears in every round needs fewer rounds, and so does a trial of a million nodes. The head's time in the tables is the base's median times this ratio.",
    ),
  ];
}
