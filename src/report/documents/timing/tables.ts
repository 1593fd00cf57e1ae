/**
 * The tables of a timing report, which compares benchmarks between a base and a head commit.
 *
 * A `ColumnDefinition` defines a whole column: [title, function that formats a row's cell, alignment?, title in the terminal?].
 * The alignment is "text" (left) or "figure" (right). The terminal shows only columns that have a title for it.
 */
import { clockChange, estimateOf } from "../../../records/timing/estimate.js";
import { isOfScenario, type TimingRecord, type Verdict } from "../../../records/timing/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import { environmentFacts } from "../../environment-facts.js";
import { formatValue } from "../../format.js";
import { GAP, TERMINAL_COLUMNS, widest } from "../../formats/text-table.js";
import {
  asMarkedText,
  tableOf,
  wholeText,
  type ColumnDefinition,
  type CellText,
  type MarkedText,
  type Table,
  withShort,
} from "../../table.js";
import { clusterValue } from "./clusters.js";
import { fileName } from "./listings.js";
import {
  changeText,
  formatOf,
  intervalText,
  isSteady,
  metricLabel,
  pairedTime,
  STATE_WORDS,
  stateOf,
  stateText,
  statusWord,
  type Measured,
  type RowState,
} from "./rows.js";
import { workText } from "./work.js";

const sideText = ({ row }: Measured, side: "base" | "head"): string =>
  row.kind === "cluster"
    ? clusterValue(row, side)
    : formatValue(pairedTime(row, side), formatOf(row));

export function hasOutcomes(rows: readonly Measured[]): boolean {
  return rows.some(({ row }) => row.kind === "cluster");
}

/** The ID of the simulation to which all these rows belong, if there is one. Their labels then tell them apart. */
export function soleSimulation(rows: readonly Measured[]): string | undefined {
  const [first] = rows;
  const isSole = rows.every(
    ({ row, record }) =>
      row.id === first!.row.id &&
      record === first!.record &&
      (row.kind === "cluster" || isOfScenario(row)),
  );
  return isSole ? first?.row.id : undefined;
}

export function nameColumn(rows: readonly Measured[]): ColumnDefinition<Measured> {
  const id = soleSimulation(rows);
  return id === undefined ? COLUMNS[0]! : [id, ({ row }) => metricLabel(row)];
}

/**
 * All columns of a row that was timed. Each format takes the columns that it has room for.
 * - Work: the change in the count of executed steps.
 * - Detectable: the smallest change that this run could have detected.
 * - Floor: the smallest change that counts.
 */
const COLUMNS: readonly ColumnDefinition<Measured>[] = [
  ["Benchmark", ({ name }) => name],
  ["Base", (measured) => sideText(measured, "base")],
  ["Head", (measured) => sideText(measured, "head")],
  ["Work", workText],
  ["Change", ({ row }) => changeText(estimateOf(row).delta)],
  ["95 % interval", ({ row }) => intervalText(estimateOf(row).ci95)],
  ["Detectable", ({ row }) => detectableText(row.verdict)],
  ["Verdict", verdictText, "verdict"],
  ["Floor", ({ row }) => `±${formatValue(row.verdict.floor, "percent")}`],
  ["p slower", ({ row }) => probability(row.verdict.pRegressed)],
  ["p faster", ({ row }) => probability(row.verdict.pImproved)],
  ["p equal", ({ row }) => probability(row.verdict.pEquivalent)],
  ["Rounds", ({ row }) => String(row.verdict.rounds)],
  ["Scope", ({ row }) => row.scope, "text"],
];

/** How to fill a row's cells under these titles: the definitions of those columns, in this order. */
export function cellsOf(...titles: readonly string[]): readonly ColumnDefinition<Measured>[] {
  return titles.map((title) => COLUMNS.find(([name]) => name === title)!);
}

/** The detectable change as text. A very large one shows only that there were too few rounds. */
function detectableText({ detectable }: Verdict): string {
  return detectable !== null && detectable >= 10 ? "> 999 %" : formatValue(detectable, "percent");
}

const COLOUR_BY_STATE: Readonly<Partial<Record<RowState, MarkedText["verdict"]>>> = {
  wrong: "worse",
  regressed: "worse",
  improved: "better",
};

/** "▲ regressed, accepted", "? inconclusive: budget", "✗ failed: its process ended". */
function verdictText({ row, isAccepted }: Measured): MarkedText {
  const { note, verdict, bench } = row;
  const reason = row.skipped ? note : (verdict.note ?? note);
  const marks: string[] = [];
  if (row.hasOtherResults) marks.push("other results");
  if (isAccepted) marks.push("accepted");
  // `bench` says how the benchmark's own definition differs between base and head.
  if (bench?.renamedFrom !== undefined) marks.push("renamed");
  if (bench?.differs !== undefined) marks.push("bench differs");
  return {
    text: [stateText(row), ...marks].join(", "),
    detail: reason === null ? "" : `: ${reason}`,
    verdict: COLOUR_BY_STATE[stateOf(row)],
  };
}

/** The terminal leaves at least this much room for a benchmark's name. */
const NAME_WIDTH_MIN = 16;

export const OUTCOMES_CAPTION =
  "Times and outcomes, worst first. An outcome is a mean over the same seeds on both sides, in simulated time";

/** The table of verdicts, and that of the rows which are judged by their steps. Either may be missing. */
export function resultTables(rows: readonly Measured[], tableOfTimes = verdictTable): Table[] {
  const groups = Map.groupBy(rows, ({ row }) => (row.kind === "count" ? countTable : tableOfTimes));
  return [...groups].map(([tableOfGroup, group]) => tableOfGroup(group));
}

export function verdictTable(rows: readonly Measured[]): Table {
  const names = nameColumn(rows);
  const table: Table = tableOf(
    hasOutcomes(rows)
      ? OUTCOMES_CAPTION
      : "Time per call and its change, sorted by slowdown relative to the floor",
    rows,
    [
      names,
      ...COLUMNS.slice(1).filter(
        ([title]) => !P_TITLES.includes(title) && (title !== "Work" || isCounted(rows)),
      ),
    ],
  );
  return showingInTerminal(table, [names[0], ...terminalFigures(rows)]);
}

const P_TITLES = ["p slower", "p faster", "p equal"];

/** The p-values of the rows that were tested. */
export function testTable(rows: readonly Measured[]): Table {
  return tableOf(
    "One-sided tests: slower or faster by more than the floor, and within the floor",
    rows.filter(({ row }) => row.verdict.pRegressed !== null),
    cellsOf("Benchmark", ...P_TITLES),
  );
}

/** Selects the columns that the terminal shows. Each keeps the title that it has in the page. */
function showingInTerminal(table: Table, titles: readonly string[]): Table {
  const terminalTitleByPageTitle = Object.fromEntries(titles.map((title) => [title, title]));
  return withShort(table, terminalTitleByPageTitle);
}

/** The titles of the columns that the terminal shows after the benchmark's name. */
function terminalFigures(rows: readonly Measured[]): string[] {
  const titles = ["Base", "Head", "Change", "95 % interval", "Verdict"];
  const width = sum(cellsOf(...titles), (column) => columnWidth(column, rows) + GAP.length);
  const nameWidth = Math.max(NAME_WIDTH_MIN, widest(rows.map(({ row }) => row.label ?? "")));
  if (nameWidth + width <= TERMINAL_COLUMNS) return titles;
  // Drop the interval rather than split the table.
  return titles.filter((title) => title !== "95 % interval");
}

function columnWidth(
  [title, formatCell]: ColumnDefinition<Measured>,
  rows: readonly Measured[],
): number {
  return rows.reduce(
    (widest, row, index) => Math.max(widest, asMarkedText(formatCell(row, index)).text.length),
    title.length,
  );
}

/** Whether any row has step counts, which the "Work" column shows. */
export function isCounted(rows: readonly Measured[]): boolean {
  return rows.some(({ row }) => row.work !== undefined);
}

/** The table for `--count`, which judges by steps. `clockChange` is the result of a brief timing that checks them. */
function countTable(rows: readonly Measured[]): Table {
  const isTimed = rows.some(({ row }) => row.rounds.length > 0);
  const caption = `Counted steps per call, largest increase first${isTimed ? ", with the change in time from a short timed run" : ""}`;
  return tableOf(caption, rows, [
    ["Benchmark", ({ name }) => name, "text", "Benchmark"],
    ["Base steps", ({ row }) => formatValue(row.work?.base, "count")],
    ["Head steps", ({ row }) => formatValue(row.work?.head, "count"), "figure", "Steps"],
    ["Work", workText, "figure", "Work"],
    isTimed && ["Time", ({ row }) => changeText(clockChange(row)), "figure", "Time"],
    ["Verdict", verdictText, "verdict", "Verdict"],
  ]);
}

/** Formats a p-value to four decimals. */
function probability(p: number | null): string {
  if (p === null) return "–";
  return p < 1e-4 ? "< 0.0001" : String(Number(p.toFixed(4)));
}

/** Exact metrics, of protocols or of files: one value per side. */
export function exactTable(caption: string, rows: readonly Measured[]): Table {
  return tableOf(caption, rows, [
    ["Subject", ({ row }) => (row.kind === "size" ? fileName(row) : row.id)],
    ["Metric", ({ row }) => row.metric, "text"],
    ["Base", ({ row }) => formatValue(row.exact?.base, "count")],
    ["Head", ({ row }) => formatValue(row.exact?.head, "count")],
    ["Change", ({ row }) => changeText(row.verdict.delta)],
    ["95 % interval over seeds", ({ row }) => intervalText(row.verdict.ci95)],
    ["State", exactState, "verdict"],
  ]);
}

/** The words for the states of a size. They differ from those for speed. */
const SIZE_WORDS: Readonly<Partial<Record<RowState, string>>> = {
  regressed: "▲ larger",
  advisory: "◇ larger",
  improved: "▼ smaller",
  equivalent: "= within 0.5 %",
};

function exactState({ row }: Measured): CellText {
  if (row.status !== "measured") return statusWord(row);
  const state = stateOf(row);
  const word = (row.kind === "size" ? SIZE_WORDS[state] : undefined) ?? STATE_WORDS[state];
  const text = row.verdict.note === null ? word : `${word}, ${row.verdict.note}`;
  return { text, verdict: COLOUR_BY_STATE[state] };
}

/** A canary is a benchmark that compares identical code, so any change in it is the machine's noise. */
export function canaryTable(records: readonly TimingRecord[]): Table {
  const canaries = records.flatMap(({ header }) =>
    header.canaries.map((canary) => ({ ...canary, record: header.id })),
  );
  return tableOf(
    "Noise check: small kernels compared with themselves, which should show no change",
    canaries,
    [
      ["Kernel", ({ id }) => id],
      ["Record", ({ record }) => record, "text"],
      ["Moved by", ({ delta }) => changeText(delta)],
      ["State", canaryState, "verdict"],
    ],
  );
}

function canaryState(canary: TimingRecord["header"]["canaries"][number]): string {
  // A canary is `stable` unless it changed significantly. A large change can be insignificant if the times vary a lot.
  if (!canary.stable) return "✗ moved: timings are unreliable";
  const isChangeSmall = isSteady([canary]);
  return isChangeSmall ? "= held" : "? open";
}

/** The facts of each record (its commits, settings and machine): one row per fact, one column per record. */
export function factsTable(records: readonly TimingRecord[]): Table {
  const facts = records.map(({ header }) => factsOf(header));
  return tableOf(
    "What was measured, and where",
    [...new Set(facts.flatMap((each) => [...each.keys()]))],
    [
      ["Setting", (key) => key],
      ...records.map(({ header }, index): ColumnDefinition<string> => [
        `${header.purpose} ${header.id}`,
        (key) => facts[index]!.get(key) ?? "–",
        "text",
      ]),
    ],
  );
}

function factsOf(header: TimingRecord["header"]): ReadonlyMap<string, string> {
  const { id, createdAt, status, purpose, commits, looks, quads, seed, shard } = header;
  const titled = (side: "base" | "head"): string =>
    `${commits[side] ?? "–"} ${header.titles?.[side] ?? ""}`.trimEnd();
  return new Map([
    ["record", id],
    ["created", createdAt],
    ["status", status],
    ["purpose", purpose],
    ["base", titled("base")],
    ["head", titled("head")],
    ...scriptFacts(header),
    ["verdicts checked after rounds", looks.join(", ")],
    ["quads per round", String(quads)],
    ["seed", String(seed)],
    ["shard", `${shard.index} of ${shard.count}`],
    ["settings", header.configHash],
    // The checkout that ran hearsay is neither the base nor the head.
    ...[...environmentFacts(header.environment)]
      .filter(([key]) => key !== "commit" && key !== "changes")
      .map(([key, value]): [string, string] => [key, String(value)]),
  ]);
}

function scriptFacts({ scripts = [], chosen }: TimingRecord["header"]): [string, string][] {
  const facts = [...Map.groupBy(scripts, ({ file }) => file)].map(
    ([file, sides]): [string, string] => {
      const texts = sides.map(({ name, applied }) => `"${name}" ${applied.join(" ")}`.trimEnd());
      const bySide = sides.map(({ side }, at) => `${side}: ${texts[at]}`).join("; ");
      return [`script of ${file}`, new Set(texts).size === 1 ? texts[0]! : bySide];
    },
  );
  return chosen?.build === undefined ? facts : [["build", chosen.build], ...facts];
}

/** Facts whose difference says nothing: the ID, the date, and "class", a hash of other facts about the machine. */
const IGNORED_FACTS = new Set(["record", "created", "class"]);

/** The facts that differ between the records. Empty for one record. */
export function differencesTable(records: readonly TimingRecord[]): Table {
  const { columns, rows } = factsTable(records);
  return {
    caption: "Differences between these records",
    columns,
    rows: rows.filter(([factName = "", ...valuePerRecord]) => {
      const doValuesDiffer = new Set(valuePerRecord).size > 1;
      return doValuesDiffer && !IGNORED_FACTS.has(wholeText(factName));
    }),
  };
}
