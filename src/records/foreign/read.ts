/** Reads another tool's results. The tool is detected from the file's content, not its name. */
import { InputError } from "../../shared/errors.js";
import { normalName } from "../../shared/text/decode.js";
import { checked, JSON_CHARS_MAX, parseJson, parseToolJson } from "../json-text.js";
import { RECORD_SCHEMA } from "../head.js";
import { foreignRunSchema, type ForeignRun, type ToolResults } from "./record.js";
import { readCriterionFolder, readCriterionMessages, type CriterionFiles } from "./criterion.js";
import { isGithubAction, readGithubAction } from "./github-action.js";
import { readGoogle } from "./google.js";
import { readHyperfine } from "./hyperfine.js";
import { readPytest } from "./pytest.js";
import { isTinybenchTable, printedRows, readTinybenchTable } from "./tinybench-table.js";
import { readTinybench, readVitestOutput, readVitestReport } from "./tinybench.js";

/**
 * A tool's file is recognised by its top-level `fields`. The last of them is a list, whose first entry has `inner`.
 */
const READERS: readonly {
  readonly fields: readonly string[];
  readonly inner: string;
  read(name: string, value: unknown): ToolResults;
}[] = [
  { fields: ["machine_info", "benchmarks"], inner: "stats", read: readPytest },
  { fields: ["context", "benchmarks"], inner: "name", read: readGoogle },
  { fields: ["results"], inner: "command", read: readHyperfine },
  { fields: ["files"], inner: "groups", read: readVitestOutput },
  { fields: ["testResults"], inner: "assertionResults", read: readVitestReport },
];

export const FOREIGN_TOOLS =
  "Google Benchmark, Criterion.rs, hyperfine, pytest-benchmark, github-action-benchmark, tinybench or vitest";

/**
 * @param name names the file in messages
 * @param report receives one line about benchmarks that the file has without a result
 * @throws InputError, one line
 */
export function readForeign(
  name: string,
  text: string,
  report: (line: string) => void = () => undefined,
): ForeignRun {
  // First the formats that are not a single JSON value: JSON Lines, and a printed table.
  const firstLine = text.trim().split("\n", 2)[0]!;
  if (firstLine.startsWith('{"reason"') || /^\{\s*"reason"/.test(text)) {
    return checkedRun(name, readCriterionMessages(name, messagesOf(name, text)), report);
  }
  if (firstLine.includes('"kind":"measure"')) {
    throw new InputError(
      `${name} is a hearsay timing record, which contains both sides: read it with hearsay explain`,
    );
  }
  const printed = text.includes("│ (index) │") ? printedRows(text) : null;
  if (printed !== null) return checkedRun(name, readTinybenchTable(name, printed), report);
  const value = parseToolJson(name, text);
  const isObject = typeof value === "object" && value !== null;
  // A result that hearsay has imported before.
  if (isObject && (value as { kind?: unknown }).kind === "import") {
    return checked(name, foreignRunSchema, value);
  }
  if (Array.isArray(value)) return checkedRun(name, readList(name, value), report);
  const reader = READERS.find(({ fields, inner }) => {
    if (!isObject || !fields.every((field) => Object.hasOwn(value, field))) return false;
    const entries = (value as Record<string, unknown>)[fields.at(-1)!];
    const first: unknown = Array.isArray(entries) ? entries[0] : null;
    return typeof first === "object" && first !== null && Object.hasOwn(first, inner);
  });
  if (reader === undefined)
    throw new InputError(`${name} is not a result file from ${FOREIGN_TOOLS}`);
  return checkedRun(name, reader.read(name, value), report);
}

function readList(name: string, value: readonly unknown[]): ToolResults {
  if (isGithubAction(value)) return readGithubAction(name, value);
  return isTinybenchTable(value) ? readTinybenchTable(name, value) : readTinybench(name, value);
}

export function readForeignFolder(name: string, files: readonly CriterionFiles[]): ForeignRun {
  return checkedRun(name, readCriterionFolder(files));
}

function messagesOf(name: string, text: string): unknown[] {
  if (text.length > JSON_CHARS_MAX) throw new InputError(`${name} is too large to read`);
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  return lines.map((line, index) => parseJson(`${name} line ${index + 1}`, line));
}

/** Builds the imported run. Reports and drops benchmarks without a result, and rejects duplicate names. */
function checkedRun(
  name: string,
  { tool, createdAt, machine, ...found }: ToolResults,
  report: (line: string) => void = () => undefined,
): ForeignRun {
  // A clock that is too coarse, or code that the compiler removed, gives only times of 0.
  const benches = found.benches
    .filter(({ meanNs }) => meanNs !== 0)
    .map((bench) => ({ ...bench, id: normalName(bench.id) }));
  const untimed = found.benches
    .filter(({ meanNs }) => meanNs === 0)
    .map(({ id }) => `${id} (all times are 0)`);
  const empty = [...(found.empty ?? []), ...untimed];
  const names =
    empty.slice(0, 3).join(", ") + (empty.length > 3 ? `, ${empty.length} in total` : "");
  if (benches.length === 0) {
    const why = empty.length === 0 ? "no benchmark in it" : `no result: ${names}`;
    throw new InputError(`${name} (${tool}) has ${why}`);
  }
  if (empty.length > 0) report(`${name} (${tool}) has no result for ${names}`);
  const seen = new Set<string>();
  for (const { id } of benches) {
    if (seen.has(id)) throw new InputError(`${name} (${tool}) names ${JSON.stringify(id)} twice`);
    seen.add(id);
  }
  return checked(name, foreignRunSchema, {
    schema: RECORD_SCHEMA,
    kind: "import",
    source: name,
    tool,
    createdAt: createdAt ?? null,
    machine: machine ?? null,
    quality: "low: order lost",
    benches,
  });
}
