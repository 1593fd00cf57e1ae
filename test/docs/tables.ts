/**
 * Tables of the docs whose rows come from the program. A comment is above each of them:
 *
 *     <!-- table: run raft | leaderBytesPerEntry bytesPerEntry | ^raft-(plain|gossip) -->
 *
 * It has the command, the measure of each column, and optionally a pattern for the names of the scenarios.
 * "slow table" marks a command that takes more than about 3 s. The author writes the head of the table.
 */
import { findProtocol } from "../../src/protocols/registry.js";
import type { Found } from "../../src/cli/records/kinds.js";
import { labelOf, resultsOf, separating } from "../../src/report/documents/paper/results.js";
import { someTrials, valueOf, valueText } from "../../src/report/documents/run/values.js";
import type { Result } from "../../src/report/documents/paper/results.js";
import { rangeTitle } from "../../src/simulator/scenario/ranges.js";

export interface DocTable {
  readonly isSlow: boolean;
  /** The command without the word "hearsay". */
  readonly command: string;
  readonly measures: readonly string[];
  readonly scenarios: RegExp;
}

/** The comment, the two lines of the head, and the rows. */
const TABLE = /^(<!-- (slow )?table: (.*) -->\n\|.*\n\|.*\n)(?:\|.*\n)*/gm;

function parseComment(slow: string | undefined, text: string): DocTable {
  const [command = "", measures = "", scenarios = ""] = text.split(" | ");
  const isSlow = slow !== undefined;
  return { isSlow, command, measures: measures.split(" "), scenarios: new RegExp(scenarios) };
}

export function findTables(page: string): DocTable[] {
  return [...page.matchAll(TABLE)].map(([, , slow, text]) => parseComment(slow, text!));
}

/** The page with new rows in every table of this command. */
export function fillTables(page: string, command: string, records: readonly Found[]): string {
  return page.replace(TABLE, (all, head: string, slow: string | undefined, text: string) => {
    const table = parseComment(slow, text);
    return table.command === command ? head + formatRows(table, records) : all;
  });
}

function formatRows({ command, measures, scenarios }: DocTable, records: readonly Found[]): string {
  const runs = records.flatMap((each) => (each.kind === "run" ? [each.record] : []));
  const sweeps = records.flatMap((each) => (each.kind === "sweep" ? [each.record] : []));
  const results = resultsOf(runs, sweeps, (field, protocol) =>
    rangeTitle(field, findProtocol(protocol)?.parameters ?? {}),
  );
  const rows = results.all.filter(({ record }) => scenarios.test(record.scenario.name));
  const missing = measures.find((name) => rows.every((row) => valueOf(row, name) === undefined));
  if (missing !== undefined) throw new Error(`${command}: no row has the measure ${missing}`);
  const swept = results.settings.slice(0, sweeps[0]?.settings.length);
  const label = (row: Result): string =>
    sweeps.length > 0
      ? labelOf(separating(results, swept), row)
      : (row.record.scenario.title ?? row.label);
  return rows
    .map((row) => `| ${[label(row), ...measures.map((name) => cell(row, name))].join(" | ")} |\n`)
    .join("")
    .replaceAll("\u00a0", " ");
}

function cell(row: Result, measure: string): string {
  if (valueOf(row, measure) === undefined) return "–";
  return `${valueText(row, measure)} ${someTrials(row, measure)}`.trim();
}
