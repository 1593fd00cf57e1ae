/** The results of a command as rows of a Markdown table, with a column for each measure. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { readRecords } from "../../src/cli/records/read.js";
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
import { words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

interface Table {
  /** The command without the word "hearsay". */
  readonly command: string;
  readonly measures: readonly string[];
}

export async function recordsOf(command: string): Promise<readonly TaggedRecord[]> {
  const folder = emptyFolder();
  const flags = ["--backend", "wasm", "--no-observe", "--no-report", "--json", "--quiet"];
  const { code, stdout, stderr } = await hearsayHere([...words(command), ...flags], folder);
  expect(code, stderr).toBe(0);
  writeFileSync(join(folder, "all.json"), stdout);
  return readRecords(join(folder, "all.json"));
}

export function formatRows({ command, measures }: Table, records: readonly TaggedRecord[]): string {
  const runs = records.flatMap((each) => (each.kind === "run" ? [each.record] : []));
  const sweeps = records.flatMap((each) => (each.kind === "sweep" ? [each.record] : []));
  const results = resultsOf(runs, sweeps, (field, protocol) =>
    rangeTitle(field, findProtocol(protocol)?.parameters ?? {}),
  );
  const rows = results.all;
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
