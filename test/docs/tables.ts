/**
 * Tables of the docs whose rows come from the program. A comment is above each of them:
 *
 *     <!-- generated: table run raft | leaderBytesPerEntry bytesPerEntry | ^raft-(plain|gossip) -->
 *
 * It has the command, the measure of each column, and optionally a pattern for the names of the scenarios.
 * "slow table" marks a command that takes more than about 3 s. The author writes the head of the table.
 */
import { findProtocol } from "../../src/protocols/registry.js";
import type { TaggedRecord } from "../../src/cli/records/kinds.js";
import {
  labelOf,
  resultsOf,
  distinguishingSettings,
} from "../../src/report/documents/paper/results.js";
import { someTrials, valueOf, valueText } from "../../src/report/documents/run/values.js";
import type { Result } from "../../src/report/documents/paper/results.js";
import { rangeTitle } from "../../src/simulator/scenario/ranges.js";
import { partsOf, withPart } from "../../tools/docs/generated.ts";

export interface DocTable {
  /** Of its part of the page. */
  readonly name: string;
  readonly head: readonly string[];
  readonly isSlow: boolean;
  /** The command without the word "hearsay". */
  readonly command: string;
  readonly measures: readonly string[];
  readonly scenarios: RegExp;
}

export function findTables(page: string): DocTable[] {
  return partsOf(page).flatMap(([name, text]) => {
    const [, slow, rest] = /^(slow )?table (.*)/.exec(name) ?? [];
    if (rest === undefined) return [];
    const [command = "", measures = "", scenarios = ""] = rest.split(" | ");
    const columns = { head: text.split("\n", 2), measures: measures.split(" ") };
    return {
      name,
      isSlow: slow !== undefined,
      command,
      ...columns,
      scenarios: new RegExp(scenarios),
    };
  });
}

/** The page with new rows in every table of this command. */
export function fillTables(
  page: string,
  command: string,
  records: readonly TaggedRecord[],
): string {
  const fill = (text: string, table: DocTable): string =>
    withPart(text, table.name, [...table.head, formatRows(table, records)].join("\n"));
  return findTables(page)
    .filter((table) => table.command === command)
    .reduce(fill, page);
}

function formatRows(
  { command, measures, scenarios }: DocTable,
  records: readonly TaggedRecord[],
): string {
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
      ? labelOf(distinguishingSettings(results, swept), row)
      : (row.record.scenario.title ?? row.label);
  return rows
    .map((row) => `| ${[label(row), ...measures.map((name) => cell(row, name))].join(" | ")} |`)
    .join("\n")
    .replaceAll("\u00a0", " ");
}

function cell(row: Result, measure: string): string {
  if (valueOf(row, measure) === undefined) return "–";
  return `${valueText(row, measure)} ${someTrials(row, measure)}`.trim();
}
