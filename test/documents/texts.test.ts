/**
 * The terminal text and every format of fixed records, in one file for each kind: texts/KIND.txt.
 * After an intended change run this test with -u, and read the difference.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { renderTimingSummary } from "../../src/cli/gate/summary.js";
import { readRecords } from "../../src/cli/records/read.js";
import {
  formatsOf,
  rendererOf,
  type Format,
  type TaggedRecord,
} from "../../src/cli/records/kinds.js";
import { roundText } from "../../src/report/documents/round/bench/document.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import {
  comparedRecords,
  demoRecords,
  goalRecords,
  manyRecords,
  networkRecord,
  partialRecord,
  suiteRecords,
} from "../report/fixture.js";
import { measured } from "../report/evidence-fixture.js";
import { terminalText } from "../terminal.js";
import { benchContent } from "../../src/report/documents/bench/document.js";
import { validateContent } from "../../src/report/documents/validate/document.js";
import { viewsContent } from "../../src/report/documents/views/document.js";
import { wasmContent } from "../../src/report/documents/wasm/document.js";

const AT = { generatedAt: "2026-03-14T09:20:00.000Z" };
/**
 * The rows that are kept of a page's table and of CSV. The terminal and Markdown have whole tables.
 */
const ROWS_MAX = 3;
const stored = join(import.meta.dirname, "../promises/stored");

const runs = (records: ReturnType<typeof demoRecords>): TaggedRecord[] =>
  records.map((record) => ({ kind: "run", record }));

const FIXTURES: Readonly<Record<string, () => TaggedRecord[]>> = {
  "a comparison": () => runs(demoRecords(3000, 4)),
  "a run without an end": () => runs([partialRecord()]),
  "a suite": () => runs(suiteRecords()),
  "many runs": () => runs(manyRecords(14)),
  "a run beside another": () => runs(comparedRecords().slice(0, 2)),
  "runs beside one": () => runs(comparedRecords().slice(0, 4)),
  "pairs of runs": () => runs(comparedRecords()),
  "runs with goals": () => runs(goalRecords()),
  "a run with its network": () => runs([networkRecord()]),
};

/** The words that a reader sees in a page, line by line. */
function wordsOf(html: string): string {
  return html
    .replaceAll("<wbr>", "")
    .replace(/<(script|style)\b.*?<\/\1>/gs, "")
    .replace(/<table\b.*?<\/table>/gs, (table) => `<p>${shortTable(table)}</p>`)
    .replace(/<(?:span|b|code|a|time|option|button|label|dd)\b[^>]*>/g, " ")
    .replace(/<\/(?:span|b|code|a|time|option|button|label|dt)>/g, "")
    .replace(/<[^>]+>/g, "\n")
    .replace(/[^\S\n]+/g, " ")
    .replace(/\s*\n\s*/g, "\n")
    .trim();
}

function shortTable(table: string): string {
  const [caption, ...rows] = table.split(/(?=<tr\b)/);
  const lines = rows.map((row) => row.replace(/<t[dh]\b/g, " | <td").replace(/<[^>]+>|\s+/g, " "));
  return [caption, firstLines(lines)].join("\n");
}

function firstLines(lines: readonly string[]): string {
  const left = lines.length - ROWS_MAX;
  return [...lines.slice(0, ROWS_MAX), ...(left > 0 ? [`… ${left} more rows`] : [])].join("\n");
}

/** The first sample of each metric. */
function shortMetrics(text: string): string {
  const lines = text.trim().split("\n");
  const name = (line = ""): string => /^[^{]*/.exec(line)![0];
  return lines.filter((line, at) => name(line) !== name(lines[at - 1])).join("\n");
}

const SHORTEN: Readonly<Partial<Record<Format, (text: string) => string>>> = {
  html: wordsOf,
  csv: (text) => firstLines(text.trim().split(/\r?\n/)),
  openmetrics: shortMetrics,
};

/** No terminal: texts without colours. */
const PIPE = new PassThrough() as unknown as NodeJS.WriteStream;

function terminal(found: readonly TaggedRecord[]): string {
  const { kind, record } = found[0]!;
  switch (kind) {
    case "run":
      return terminalText(
        runContent(found.flatMap((each) => (each.kind === "run" ? [each.record] : []))),
      );
    case "sweep":
      return terminalText(sweepContent([record]));
    case "bench":
      return terminalText(benchContent([record]));
    case "round":
      return roundText(record, PIPE);
    case "validate":
      return terminalText(validateContent([record]));
    case "views":
      return terminalText(viewsContent([record]));
    case "wasm":
      return terminalText(wasmContent([record]));
    case "measure":
      return renderTimingSummary(record, "record.jsonl", [], PIPE);
    case "advise":
    case "import":
    case "messages":
      return "";
  }
}

/** The first record of a file has every format. Later ones have only the lines of text that are new. */
async function textOf(
  cases: readonly (readonly [name: string, found: TaggedRecord[]])[],
): Promise<string> {
  const parts: string[] = [];
  const seen = new Set<string>();
  for (const [index, [name, found]] of cases.entries()) {
    const { kind } = found[0]!;
    parts.push(`==== ${name}: terminal\n${terminal(found)}`);
    const formats = formatsOf(kind).filter((each) => each !== "json");
    for (const format of formats.filter(
      (each) => index === 0 || each === "html" || each === "md",
    )) {
      // Only JSON comes in pieces.
      const whole = (await rendererOf(kind, format)!(found, AT)) as string;
      const lines = (SHORTEN[format]?.(whole) ?? whole).split("\n");
      // Markdown has the rows of the page's tables.
      const isRow = (line: string): boolean => format === "html" && line.startsWith("| ");
      const shown = lines.filter((line) => index === 0 || !(seen.has(line) || isRow(line)));
      for (const line of lines) seen.add(line);
      parts.push(`==== ${name}: ${format}${index === 0 ? "" : ", new lines"}\n${shown.join("\n")}`);
    }
  }
  return `${parts.join("\n\n")}\n`;
}

const files = readdirSync(stored).filter((name) => /-\d+\.jsonl?$/.test(name));
const byKind = Map.groupBy(files.sort().reverse(), (name) => name.replace(/-\d+\.\w+$/, ""));

it.each([...byKind])("stored records of %s have the stored texts", async (kind, names) => {
  const cases = await Promise.all(
    names.map(async (name) => [name, await readRecords(join(stored, name))] as const),
  );
  if (kind === "measure") cases.push(["with evidence", [{ kind, record: measured() }]]);
  await expect(await textOf(cases)).toMatchFileSnapshot(`texts/${kind}.txt`);
});

it("pages of several runs have the stored texts", async () => {
  const cases = Object.entries(FIXTURES).map(([name, make]) => [name, make()] as const);
  await expect(await textOf(cases)).toMatchFileSnapshot("texts/several-runs.txt");
});
