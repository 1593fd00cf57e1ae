/** Reads another tool's results. The tool is detected from the file's content, not its name. */
import { stripVTControlCharacters } from "node:util";
import { InputError } from "../../shared/errors.js";
import { normalName } from "../../shared/text/decode.js";
import { checked, JSON_CHARS_MAX, parseToolJson } from "../json-text.js";
import { RECORD_SCHEMA } from "../head.js";
import { foreignRunSchema, type ForeignRun, type ToolResults } from "./record.js";
import { readCriterionFolder, readCriterionMessages, type CriterionFiles } from "./criterion.js";
import { isGithubAction, readGithubAction } from "./github-action.js";
import { readGoogle } from "./google.js";
import { readHyperfine } from "./hyperfine.js";
import { NODE_BENCH_EVENT, readNodeBench } from "./node-bench.js";
import { readPytest } from "./pytest.js";
import { isTinybenchTable, printedRows, readTinybenchTable } from "./tinybench-table.js";
import { readTinybench, readVitestOutput, readVitestReport } from "./tinybench.js";

/** A format whose file is one JSON object. For example, hyperfine writes `{ "results": [{ "command": … }] }`. */
interface ObjectFormat {
  /** The top-level field that lists the results. */
  readonly listField: string;
  /** A field that the first entry of that list must have. */
  readonly entryField: string;
  /** Another top-level field that the file must have. */
  readonly extraField?: string;
  read(name: string, value: unknown): ToolResults;
}

const OBJECT_FORMATS: readonly ObjectFormat[] = [
  { listField: "benchmarks", entryField: "stats", extraField: "machine_info", read: readPytest },
  { listField: "benchmarks", entryField: "name", extraField: "context", read: readGoogle },
  { listField: "results", entryField: "command", read: readHyperfine },
  { listField: "files", entryField: "groups", read: readVitestOutput },
  { listField: "testResults", entryField: "assertionResults", read: readVitestReport },
];

export const FOREIGN_TOOLS =
  "Google Benchmark, Criterion.rs, hyperfine, pytest-benchmark, github-action-benchmark, node:bench, tinybench or vitest";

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
  const firstLine = text.trim().split("\n", 2)[0]!;
  // cargo-criterion prints one JSON message per line, and each starts with the field "reason".
  if (firstLine.startsWith('{"reason"') || /^\{\s*"reason"/.test(text)) {
    if (text.length > JSON_CHARS_MAX) throw new InputError(`${name} is too large to read`);
    return checkedRun(name, readCriterionMessages(name, text), report);
  }
  if (NODE_BENCH_EVENT.test(text)) return checkedRun(name, readNodeBench(name, text), report);
  if (firstLine.includes('"kind":"measure"')) {
    throw new InputError(
      `${name} is a hearsay timing record, which already contains both sides of a comparison: read it with hearsay explain`,
    );
  }
  // tinybench's results can be a table printed by console.table, which always has this column.
  const printed = text.includes("│ (index) │") ? printedRows(stripVTControlCharacters(text)) : null;
  if (printed !== null) return checkedRun(name, readTinybenchTable(name, printed), report);

  // Every other format is a single JSON value.
  const value = parseToolJson(name, text);
  const isAlreadyImported = isObject(value) && value["kind"] === "import";
  if (isAlreadyImported) return checked(name, foreignRunSchema, value);
  if (Array.isArray(value)) return checkedRun(name, readList(name, value), report);
  const format = OBJECT_FORMATS.find((each) => hasFormat(value, each));
  if (format === undefined)
    throw new InputError(`${name} is not a result file from ${FOREIGN_TOOLS}`);
  return checkedRun(name, format.read(name, value), report);
}

function hasFormat(value: unknown, { listField, entryField, extraField }: ObjectFormat): boolean {
  if (!isObject(value) || !Object.hasOwn(value, listField)) return false;
  if (extraField !== undefined && !Object.hasOwn(value, extraField)) return false;
  const entries = value[listField];
  return Array.isArray(entries) && isObject(entries[0]) && Object.hasOwn(entries[0], entryField);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

function readList(name: string, value: readonly unknown[]): ToolResults {
  if (isGithubAction(value)) return readGithubAction(name, value);
  return isTinybenchTable(value) ? readTinybenchTable(name, value) : readTinybench(name, value);
}

export function readForeignFolder(name: string, files: readonly CriterionFiles[]): ForeignRun {
  return checkedRun(name, readCriterionFolder(files));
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
  const dropped = [...(found.empty ?? []), ...untimed];
  const droppedText =
    dropped.slice(0, 3).join(", ") + (dropped.length > 3 ? `, ${dropped.length} in total` : "");
  if (benches.length === 0) {
    const why = dropped.length === 0 ? "no benchmark in it" : `no result: ${droppedText}`;
    throw new InputError(`${name} (${tool}) has ${why}`);
  }
  if (dropped.length > 0) report(`${name} (${tool}) has no result for ${droppedText}`);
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
    // Other tools do not measure two versions in alternating order, so machine drift can look like a change.
    quality: "low: order lost",
    benches,
  });
}
