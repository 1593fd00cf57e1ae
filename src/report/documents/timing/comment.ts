/**
 * Renders timing records as one Markdown comment for a pull request. It always fits: GitHub refuses a
 * comment of more than 65 536 characters, so each text has a limit, and the full table gets the remaining space.
 *
 * From top to bottom, a comment has the outcome, the findings, a short table of the largest changes, a collapsed full
 * table of all benchmarks (rows), further details, and the commands that reproduce the run.
 */
import { escapeMarkdown, printable } from "../../escape.js";
import { plural } from "../../format.js";
import { machineLine } from "../../heading.js";
import { codeBlock, renderMarkdownTable } from "../../formats/markdown.js";
import { tableOf, wholeText, type Table } from "../../table.js";
import { acceptedText, type Accepted } from "../../../records/timing/accept.js";
import { endingOf, type Ending, type TimingOptions } from "../../../records/timing/ending.js";
import type { TimingHeader, TimingRecord } from "../../../records/timing/record.js";
import { countsOf, wordsOf } from "./answer.js";
import { taskWarnings } from "../tasks/warnings.js";
import { listingsOf } from "./listings.js";
import { outcomeTable } from "./outcome.js";
import { isNotable, worstFirst } from "./order.js";
import { judgedRows, tableRows } from "./listed.js";
import {
  isUndecided,
  isWrong,
  failsRun,
  measuredRows,
  rank,
  stateOf,
  type Measured,
} from "./rows.js";
import { partTables } from "./parts.js";
import { suspectsOf } from "./suspects.js";
import {
  cellsOf,
  hasOutcomes,
  isCounted,
  nameColumn,
  OUTCOMES_CAPTION,
  resultTables,
} from "./tables.js";
import { unmeasuredWords } from "./unmeasured.js";
import { workFindings, workRemarks } from "./work.js";

/** The marker by which a bot finds its earlier comment. Record text cannot forge it, because `<` is escaped. */
export const COMMENT_MARKER = "<!-- hearsay: paired measuring -->";

/** Below GitHub's 65 536, so that a bot may add a line. */
export const COMMENT_CHARS_MAX = 60_000;

const PART_SEPARATOR = "\n\n";

/** The limit on rows of the short table, and on entries of each list. */
const ROWS_MAX = 20;
const ENTRIES_MAX = 10;
const COMMANDS_MAX = 3;
const MACHINES_MAX = 3;
const PART_TABLES_MAX = 3;
/**
 * Limits on the characters of a cell, a sentence and a command, before escaping. Escaping makes
 * them up to 5 times as long.
 */
const CELL_CHARS_MAX = 80;
const LINE_CHARS_MAX = 220;
const COMMAND_CHARS_MAX = 1500;

/** The heading for each outcome (ending) of a run, the worst first. */
const ENDINGS: Readonly<Record<Ending, string>> = {
  wrong: "✗ Wrong results, or nothing measured",
  interrupted: "△ Cut short",
  regressed: "▲ Regression",
  refused: "✗ A benchmark file could not run",
  missing: "✗ The head lacks a benchmark",
  undecided: "? Undecided",
  passed: "✓ No regression found",
};

/** @returns fewer than COMMENT_CHARS_MAX characters, whatever the records contain */
export function renderTimingComment(
  records: readonly TimingRecord[],
  options: TimingOptions = {},
): string {
  const { accepted = [] } = options;
  const all = measuredRows(records, accepted);
  const { question, answer, findings, notes } = wordsOf(records, all, options.title);
  const rows = worstFirst(tableRows(all));
  const headers = records.map(({ header }) => header);
  const shortTableRows = mostChanged(rows.filter(isNotable));
  const outcome = outcomeTable([
    ...mostChanged(rows.filter(({ row }) => row.hasOtherResults)),
    ...all.filter(({ row }) => row.kind === "exact"),
  ]);
  const aboveFullTable = [
    COMMENT_MARKER,
    `### ${endingText(records, judgedRows(all), options)} · ${safeLine(question)}`,
    [`**${safeLine(answer)}**`, ...findings.map(safeLine)].join("  \n"),
    // With a minimum count of 0, every verdict is listed.
    countsOf(all, 0).join(" · "),
    ...(outcome.rows.length === 0 ? [] : [renderMarkdownTable(withShortCells(outcome))]),
    ...markdownTables(shortTableRows),
    ...partTables(all)
      .slice(0, PART_TABLES_MAX)
      .map((table) => renderMarkdownTable(withShortCells(table))),
    ...adviceParts(options),
  ];
  const belowFullTable = [
    ...detailParts(all, accepted),
    [...limitList(machineLines(headers), "machines", MACHINES_MAX), ...notes]
      .map(safeLine)
      .join("  \n"),
    ...commandBlocks(headers.map(({ command }) => printable(command))),
  ];
  const charsUsed = [...aboveFullTable, ...belowFullTable].reduce(
    (sum, part) => sum + part.length + PART_SEPARATOR.length,
    0,
  );
  const needsFullTable = shortTableRows.length < rows.length;
  const fullTable = needsFullTable ? [renderFullTable(rows, COMMENT_CHARS_MAX - charsUsed)] : [];
  return `${[...aboveFullTable, ...fullTable, ...belowFullTable].join(PART_SEPARATOR)}\n`;
}

/**
 * In order: the functions whose work (executed steps) changed, remarks, results other than speed such as file sizes,
 * and the entries of the accept file, in which a user lists intended slowdowns.
 */
function detailParts(all: readonly Measured[], accepted: readonly Accepted[]): string[] {
  const rows = all.map(({ row }) => row);
  const parts = workFindings(all).map(({ heading, lines }) =>
    [safeLine(heading), ...lines.map((each) => `- ${safeLine(each)}`)].join("\n"),
  );
  const remarks = [...workRemarks(all), ...taskWarnings(rows)];
  if (remarks.length > 0) parts.push(list("Remarks", remarks));
  for (const { name, summary, changes } of listingsOf(rows)) {
    const heading = `${name}: ${summary}`;
    parts.push(changes.length === 0 ? `${heading}.` : list(heading, changes));
  }
  if (accepted.length > 0) parts.push(list("Accept file", accepted.map(acceptedText)));
  return parts;
}

function adviceParts({ advice }: TimingOptions): string[] {
  if (advice === undefined) return [];
  // Like a command, an entry must not be shortened.
  const yaml = advice.lines.map(printable).join("\n");
  return yaml.length > COMMAND_CHARS_MAX
    ? ["The log has the entries that would accept this change."]
    : [safeLine(advice.lead), codeBlock(yaml, "yaml")];
}

/** Describes each machine once. A record merged from shards has the environment of each shard in `parts`. */
function machineLines(headers: readonly TimingHeader[]): string[] {
  const runs = headers.flatMap((header) => [header, ...(header.parts ?? [])]);
  return [...new Set(runs.map(({ environment }) => machineLine(environment)))];
}

function endingText(
  records: readonly TimingRecord[],
  rows: readonly Measured[],
  options: TimingOptions,
): string {
  const endings = records.map((record) => endingOf(record, options));
  const worst = (Object.keys(ENDINGS) as Ending[]).find((ending) => endings.includes(ending));
  // A suspect is an undecided benchmark that looks slower. It may not fail the run, so the heading must name it.
  const [suspect] = suspectsOf(rows);
  if (suspect !== undefined && (worst === "passed" || worst === "undecided")) {
    return `? ${safeLine(truncate(suspect.name, CELL_CHARS_MAX))} may be slower`;
  }
  const isOnlyChanged =
    rows.some(isWrong) &&
    records.every((record) => record.rows.every((row) => stateOf(row) !== "wrong"));
  if (isOnlyChanged) return "✗ Results have changed";
  if (worst === "passed" && unmeasuredWords(records) !== null) return "? Change not measured";
  // A run also passes when no row was decided.
  if (worst === "passed" && isUndecided(rows)) return "? Nothing decided";
  return ENDINGS[worst ?? "wrong"];
}

/** The rows that changed most in either direction, in their original order. */
function mostChanged(rows: readonly Measured[]): readonly Measured[] {
  const size = (measured: Measured): number => {
    // `rank` is the change in multiples of the row's floor, which is the smallest change that counts.
    const changeInFloors = rank(measured.row);
    const hasNoEstimate = changeInFloors === -Infinity;
    // An outcome that the head has lost fails without an estimate.
    if (hasNoEstimate && failsRun(measured)) return Infinity;
    return hasNoEstimate ? -1 : Math.abs(changeInFloors);
  };
  const chosen = new Set(rows.toSorted((a, b) => size(b) - size(a)).slice(0, ROWS_MAX));
  return rows.filter((row) => chosen.has(row));
}

function markdownTables(rows: readonly Measured[]): string[] {
  return resultTables(rows, verdictTable).map((table) =>
    renderMarkdownTable(withShortCells(table)),
  );
}

function verdictTable(rows: readonly Measured[]): Table {
  const workColumn = isCounted(rows) ? ["Work"] : [];
  return tableOf(
    hasOutcomes(rows)
      ? OUTCOMES_CAPTION
      : "Benchmarks, sorted by change relative to their floor. Detectable: the smallest change this run could detect with 80 % power",
    rows,
    [
      nameColumn(rows),
      ...cellsOf("Base", "Head", ...workColumn, "Change", "95 % interval", "Detectable", "Verdict"),
    ],
  );
}

function withShortCells(table: Table): Table {
  const short = table.rows.map((cells) =>
    cells.map((cell) => truncate(wholeText(cell), CELL_CHARS_MAX)),
  );
  return { ...table, rows: short };
}

/** A collapsed table with as many rows as fit in `charsLeft`. */
function renderFullTable(rows: readonly Measured[], charsLeft: number): string {
  const render = (count: number): string => {
    const missing = rows.length - count;
    const rest =
      missing === 0
        ? ""
        : `\n\n${plural(missing, "benchmark")} omitted for length. See the record.`;
    const shown = markdownTables(rows.slice(0, count)).join(PART_SEPARATOR);
    return `<details><summary>All ${rows.length} ${hasOutcomes(rows) ? "results" : "benchmarks"}</summary>\n\n${shown}${rest}\n\n</details>`;
  };
  // A binary search finds the most rows that fit.
  let fits = 0;
  let tooMany = rows.length + 1;
  while (tooMany - fits > 1) {
    const count = (fits + tooMany) >> 1;
    if (render(count).length + PART_SEPARATOR.length < charsLeft) fits = count;
    else tooMany = count;
  }
  return render(fits);
}

function list(heading: string, entries: readonly string[]): string {
  const items = limitList(entries).map((entry) => `- ${safeLine(entry)}`);
  return `#### ${heading}\n\n${items.join("\n")}`;
}

/** The reader has hearsay among the project's packages, and not on the PATH. */
function commandBlocks(all: readonly string[]): string[] {
  const commands = [...new Set(all)];
  if (commands.length === 0) return [];
  // Never shorten a command, because it would run something else.
  const blocks = commands
    .slice(0, COMMANDS_MAX)
    .map((command) =>
      command.length > COMMAND_CHARS_MAX
        ? `The command is too long to show (${command.length} characters). See the record.`
        : codeBlock(`npx ${command}`),
    );
  const others = commands.length - blocks.length;
  return ["To reproduce:", ...blocks, ...(others === 0 ? [] : [`and ${others} more commands`])];
}

/** Truncates a list, ending it with "and N more". */
function limitList(texts: readonly string[], nouns = "", max = ENTRIES_MAX): readonly string[] {
  const others = texts.length - max;
  return others <= 0 ? texts : [...texts.slice(0, max), `and ${others} more ${nouns}`.trimEnd()];
}

/** One line of text within its limit, escaped. */
function safeLine(text: string): string {
  return escapeMarkdown(truncate(text, LINE_CHARS_MAX));
}

function truncate(text: string, max: number): string {
  return text.length > max ? `${text.slice(0, max - 1)}…` : text;
}
