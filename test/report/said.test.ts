/**
 * All that reports and the terminal say of records that stay the same: a value in the wrong place, a wrong unit or a lost
 * line shows as a difference. Who changes a text on purpose runs it with -u, and reads what else has changed.
 */
import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it } from "vitest";
import { renderBenchSummary } from "../../src/cli/bench/summary.js";
import { renderMeasureSummary } from "../../src/cli/gate/summary.js";
import { readRecords } from "../../src/cli/records/read.js";
import { formatsOf, rendererOf, type Found, type Kind } from "../../src/cli/records/kinds.js";
import { renderSummary } from "../../src/cli/run/summary.js";
import { renderSweep } from "../../src/cli/run/sweep/summary.js";
import { renderValidation } from "../../src/cli/validate/summary.js";
import { renderViewsSummary } from "../../src/cli/views/summary.js";
import { renderWasmSummary } from "../../src/cli/wasm/summary.js";
import {
  comparedRecords,
  demoRecords,
  goalRecords,
  manyRecords,
  networkRecord,
  partialRecord,
  suiteRecords,
} from "./fixture.js";
import { measured } from "./states.js";

const AT = { generatedAt: "2026-03-14T09:20:00.000Z" };
/** Beyond it a text is kept as the hash of each of its parts, and a table as that of its other rows. */
const LINES_MAX = 40;
const ROWS_MAX = 3;
const stored = join(import.meta.dirname, "../promises/stored");

const hashOf = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 12);

const runs = (records: ReturnType<typeof demoRecords>): Found[] =>
  records.map((record) => ({ kind: "run", record }));

const DRAWN: Readonly<Record<string, () => Found[]>> = {
  "a comparison": () => runs(demoRecords(3000, 4)),
  "a run without an end": () => runs([partialRecord()]),
  "a suite": () => runs(suiteRecords()),
  "many runs": () => runs(manyRecords(14)),
  "a run beside another": () => runs(comparedRecords().slice(0, 2)),
  "runs beside one": () => runs(comparedRecords().slice(0, 4)),
  "pairs of runs": () => runs(comparedRecords()),
  "runs with goals": () => runs(goalRecords()),
  "a run with its network": () => runs([networkRecord()]),
  "a measurement with evidence": () => [{ kind: "measure", record: measured() }],
};

/** What a reader sees of a page, line by line; long tables and data for charts by their parts. */
function wordsOf(html: string): string {
  const data = [
    ...html.matchAll(/<script type="application\/json" id="([^"]+)">(.*?)<\/script>/gs),
  ];
  const plain = html
    .replaceAll("<wbr>", "")
    .replace(/<(script|style)\b.*?<\/\1>/gs, "")
    .replace(/<table\b.*?<\/table>/gs, (table) => `<p>${shortTable(table)}</p>`);
  const words = plain
    .replace(/<(?:span|b|code|a|time|option|button|label)\b[^>]*>/g, " ")
    .replace(/<\/(?:span|b|code|a|time|option|button|label)>/g, "")
    .replace(/<[^>]+>/g, "\n")
    .replace(/[^\S\n]+/g, " ")
    .replace(/(?:\s*\n\s*)+/g, "\n");
  return [words, ...data.map(([, id, text]) => `${id!}: ${partsOf(text!)}`)].join("\n");
}

function shortTable(table: string): string {
  const rows = table.split("<tr").slice(1);
  const lines = rows.map((row) =>
    `<tr${row}`.replace(/<t[dh]\b/g, " | <td").replace(/<[^>]+>|\s+/g, " "),
  );
  const rest = lines.slice(ROWS_MAX);
  const end = rest.length === 0 ? [] : [`… ${rest.length} rows ${hashOf(rest.join("\n"))}`];
  return [...lines.slice(0, ROWS_MAX), ...end].join("\n");
}

function partsOf(text: string): string {
  const value = JSON.parse(text) as unknown;
  if (!Array.isArray(value)) return hashOf(text);
  const parts = value as readonly { readonly id?: string }[];
  return parts.map((part) => `\n  ${part.id ?? "-"} ${hashOf(JSON.stringify(part))}`).join("");
}

function kept(text: string): string {
  const lines = text.split(/\r?\n/);
  if (lines.length <= LINES_MAX) return lines.join("\n");
  const parts = Map.groupBy(lines.slice(1), (line) => /^(?:#|[^,{"]*)/.exec(line)![0]);
  return [
    lines[0],
    ...[...parts].map(([name, own]) => `${name} … ${own.length} lines ${hashOf(own.join("\n"))}`),
  ].join("\n");
}

/** No terminal: texts without colours. */
const PIPE = new PassThrough() as unknown as NodeJS.WriteStream;

function terminal(found: readonly Found[]): string {
  const { kind, record } = found[0]!;
  switch (kind) {
    case "run":
      return renderSummary(
        found.flatMap((each) => (each.kind === "run" ? [each.record] : [])),
        PIPE,
      );
    case "sweep":
      return renderSweep(record);
    case "bench":
      return renderBenchSummary(record, PIPE);
    case "validate":
      return renderValidation(record, PIPE);
    case "views":
      return renderViewsSummary(record);
    case "wasm":
      return renderWasmSummary(record);
    case "measure":
      return renderMeasureSummary(record, "record.jsonl", [], PIPE);
    case "import":
    case "messages":
      return "";
  }
}

async function saidOf(found: readonly Found[]): Promise<string> {
  const kind: Kind = found[0]!.kind;
  const parts = [`-- terminal`, terminal(found)];
  for (const format of formatsOf(kind).filter((each) => each !== "json")) {
    // Only JSON comes in pieces.
    const text = (await rendererOf(kind, format)!(found, AT)) as string;
    parts.push(`-- ${format}`, format === "html" ? wordsOf(text) : kept(text));
  }
  return parts.join("\n");
}

describe("what is said of", () => {
  it.each(readdirSync(stored).filter((name) => /\.jsonl?$/.test(name)))("%s", async (name) => {
    expect(await saidOf(await readRecords(join(stored, name)))).toMatchSnapshot();
  });

  it.each(Object.keys(DRAWN))("%s", async (name) => {
    expect(await saidOf(DRAWN[name]!())).toMatchSnapshot();
  });
});
