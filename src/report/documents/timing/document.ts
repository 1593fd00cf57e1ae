/** The report of timing records: the rows that changed, and how certain that is. */
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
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
import { clusterSection } from "./clusters.js";
import { factsOf } from "./facts.js";
import { csvOf, familiesOf } from "./figures.js";
import { forestCharts } from "./forest.js";
import { listingsOf } from "./listings.js";
import { packRaw, type PackedRaw } from "./pack.js";
import { roundsTable } from "./row-charts.js";
import {
  byWeight,
  isUndecided,
  judgedRows,
  measuredRows,
  stateOf,
  timedRows,
  type Measured,
} from "./rows.js";
import { suspectsOf } from "./suspects.js";
import {
  canaryTable,
  countTable,
  differencesTable,
  exactTable,
  factsTable,
  verdictTable,
} from "./tables.js";
import { remarkBlocks, terminalBlocks } from "./remarks.js";
import { profileSection, profilesOf } from "./profiles.js";
import { usageSection } from "./usage.js";
import { COUNT_LIMITS, workRemarks, workSection } from "./work.js";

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
  const isPartial = headers.some(({ status }) => status === "partial");
  const [first, ...others] = forestCharts(timed.length > 0 ? timed : counted);
  // Only a page has the raw quads, and packing them takes a while.
  let packed: PackedRaw | undefined;
  const raw = (): PackedRaw => (packed ??= packRaw(records));
  return {
    kind: "measure",
    question,
    answer,
    facts: factsOf(all),
    notes: [...findings, ...notes],
    goals: [],
    state: stateOfRun(all, isPartial),
    status: statusOf(all, isPartial),
    origins: headers,
    chart: first,
    get sections() {
      return [
        ...section("differences", "What differs", table(differencesTable(records))),
        ...workSection(all),
        ...profileSection(profilesOf(all)),
        ...section("changes", ["Changes", "Further rows"], charts("wide", others)),
        ...section("verdicts", "Every row", [
          ...table(verdictTable(timed)),
          ...table(countTable(counted)),
          ...workRemarks(all).map((line) => text(line)),
          ...remarkBlocks(judgedRows(all), accepted),
        ]),
        ...rowSection(records, timed, raw()),
        ...exactSections(all),
        ...section("canaries", "Noise check", table(canaryTable(records))),
        ...environmentSection(records, counted.length > 0),
        ...section(
          "data",
          "Data and method",
          dataBlocks(raw(), records, timed.length === 0 && counted.length > 0),
        ),
      ];
    },
    terminal: () => terminalBlocks(records, all, accepted),
    tables: [["Every row", counted.length > 0 ? countTable(counted) : verdictTable(timed)]],
    get data() {
      return { measured: raw().packed };
    },
    client: "measure",
    records,
    csv: () => csvOf(records),
    cases: () => casesOf(records, options),
    families: () => familiesOf(records),
  };
}

function environmentSection(records: readonly TimingRecord[], isCount: boolean): Section[] {
  const lead = isCount
    ? "Base and head were counted with the same Node and flags."
    : "Base and head of a row took turns. Both had the same machine, Node and flags.";
  return section(
    "environment",
    ["Environment", "Base, head, environment"],
    [text(lead, "lead"), folded("Commits, settings and machine", table(factsTable(records)))],
  );
}

function stateOfRun(all: readonly Measured[], isPartial: boolean): ReportContent["state"] {
  const has = (state: "wrong" | "regressed"): boolean =>
    all.some(({ row, isAccepted }) => stateOf(row) === state && !isAccepted);
  if (has("wrong")) return "wrong";
  if (has("regressed")) return "missed";
  if (isPartial) return "partial";
  return isUndecided(judgedRows(all)) || suspectsOf(all).length > 0 ? "undecided" : "fine";
}

/** This many rows get a table of their rounds, which works without scripts. */
const ROUND_TABLES = 8;

/** The client fills the charts of the chosen row. */
function rowSection(
  records: readonly TimingRecord[],
  rows: readonly Measured[],
  { packed }: PackedRaw,
): readonly Section[] {
  const hasQuads = ({ rounds }: TimingRow): boolean => rounds.some(({ quads }) => quads.length > 0);
  const options = packed.rows.flatMap(({ name, quads, record, place }, index) => {
    const row = records[record]!.rows[place]!;
    const isShown = quads !== null && row.scope !== "canary" && hasQuads(row);
    return isShown ? [`<option value="${index}">${escape(name)}</option>`] : [];
  });
  if (options.length === 0) return [];
  const tables = byWeight(rows)
    .filter(({ row }) => hasQuads(row))
    .slice(0, ROUND_TABLES)
    .map(({ row, name }) => folded(`Rounds of ${name}`, table(roundsTable(row, name))));
  const choice = `<p class="row-choice live-only"><label for="row-name">Row</label> <select id="row-name">${options.join("")}</select> <button type="button" id="row-before">Previous</button> <button type="button" id="row-next">Next</button></p>
<div class="charts live-only" id="row-charts"></div>
<p class="note" id="row-note"></p>`;
  return section("row", "One row in detail", [
    text(
      "Base and head take turns, four blocks at a time, each of many calls: such a quad gives one change. Every round does this in two fresh processes.",
      "lead",
    ),
    { kind: "html", html: choice },
    ...tables,
  ]);
}

/**
 * Sections for memory and loading, protocol behaviour and file sizes. Changes come first, and the rest is collapsed.
 */
function exactSections(all: readonly Measured[]): readonly Section[] {
  const plain = all.map(({ row }) => row);
  return listingsOf(plain).flatMap(({ name, summary }) => {
    if (name === "Clusters") return clusterSection(plain, summary);
    if (name === "Memory and loading") return usageSection(plain, summary);
    const rows = all.filter(({ row }) => row.kind === (name === "Sizes" ? "size" : "exact"));
    const [same, changed] = [true, false].map((isSame) =>
      rows.filter(({ row }) => (row.verdict.state === "same") === isSame),
    ) as [Measured[], Measured[]];
    return section(name.toLowerCase(), name, [
      text(`${summary}. This is exact, and independent of speed.`, "lead"),
      ...table(exactTable(`${name}: what changed`, changed)),
      folded(`${same.length} the same`, table(exactTable(`${name}: what is the same`, same))),
    ]);
  });
}

/** @param isCount true: the verdicts come from counts */
function dataBlocks(
  { packed, quads, warmUps }: PackedRaw,
  records: readonly TimingRecord[],
  isCount: boolean,
): readonly Block[] {
  const count = packed.rows.length;
  const extent =
    warmUps === count
      ? `The raw quads and warm-ups of all ${count} rows are in this page`
      : `Of ${count} rows the page has the raw quads of ${quads} and the warm-ups of ${warmUps}, the most important first; the rest is in the record`;
  const precision = packed.isExact
    ? "exactly as in the record"
    : "times of a block rounded to the nanosecond";
  const isTimed = records.some(({ rows }) =>
    rows.some(({ kind, rounds }) => kind !== "exact" && rounds.length > 0),
  );
  const quadsButton = isTimed
    ? ' <button type="button" id="download-quads">Download every quad (CSV)</button>'
    : "";
  const downloads: Block = {
    kind: "html",
    html: `<p class="downloads"><button type="button" id="download-record">Download records (JSON Lines)</button>${quadsButton}</p>`,
  };
  const counting =
    "Both sides made the same calls, and every step of JavaScript and WebAssembly was counted. A row regresses when its steps grew by more than its floor.";
  const checking =
    "Each row that changed was also timed briefly. It stays undecided if the time contradicts the counts, and regresses if it takes twice as long.";
  if (isCount)
    return [downloads, text(counting), text(COUNT_LIMITS), ...(isTimed ? [text(checking)] : [])];
  if (!isTimed) return [downloads, text("Nothing was timed.")];
  return [
    downloads,
    text(`${extent}, ${precision}.`),
    text(
      "A round starts a fresh process for base and head, warms both up and times quads of four blocks, ABBA or BAAB. A quad's change is half the difference of the logarithms of its blocks; the median of a round's quads is one sample, and the mean of the rounds with Student's interval is the change of the row. A row regresses when it is slower than its floor at a false discovery rate of 5 % over all rows, and again in new rounds. A large change that each round shows needs fewer rounds. The head's time in the tables is the base's median times this ratio.",
    ),
  ];
}
