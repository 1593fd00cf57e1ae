/** Reads records from a file or stdin, validates each against the schema of its kind, and gives it today's form. */
import { statSync } from "node:fs";
import { InputError } from "../../shared/errors.js";
import { isMapping, mappingIn } from "../../shared/json.js";
import { readTextStream } from "../../shared/text/file.js";
import { parseToolJson, refuseNewer } from "../../records/json-text.js";
import { readRecordText } from "../gate/files.js";
import type { TaggedRecord } from "./kinds.js";

/**
 * The results of another benchmarking tool are called "foreign". They become a record of the kind "import".
 * @param file a file, a folder of foreign results, or "-" for stdin
 * @throws InputError, one line, for input that is not a record
 */
export async function readRecords(file: string): Promise<TaggedRecord[]> {
  const name = file === "-" ? "stdin" : file;
  const { loadForeign } = await import("../import/files.js");
  if (file !== "-" && statSync(file, { throwIfNoEntry: false })?.isDirectory() === true) {
    return [{ kind: "import", record: loadForeign(file) }];
  }
  const text = file === "-" ? await readTextStream(process.stdin) : readRecordText(file);
  // Records in JSON Lines declare their kind in the first line.
  const firstLineEnd = text.indexOf("\n");
  const header = firstLineEnd < 0 ? undefined : mappingIn(text.slice(0, firstLineEnd));
  const firstLineKind = header?.["kind"];
  if (firstLineKind === "measure") {
    const { parseTimingRecords } = await import("../../records/timing/record.js");
    return parseTimingRecords(name, text).map((record) => ({ kind: "measure", record }));
  }
  if (firstLineKind === "messages") {
    const { parseRecording } = await import("../../optional/microscope/records/record.js");
    return [{ kind: "messages", record: parseRecording(name, text) }];
  }
  return readJsonValue(name, text);
}

/** Reads a text that is one JSON value: a record, a list of records, or foreign results. */
async function readJsonValue(name: string, text: string): Promise<TaggedRecord[]> {
  const { readForeign } = await import("../../records/foreign/read.js");
  const content = parseToolJson(name, text);
  const schemas = await schemasByKind();
  const values = Array.isArray(content) ? (content as unknown[]) : [content];
  // hearsay's records have a field `schema` or `scenario`; anything else may be another tool's.
  const isOurs = (value: unknown): boolean =>
    isMapping(value) && ("schema" in value || "scenario" in value);
  if (values.length > 0 && !values.some(isOurs)) {
    return [{ kind: "import", record: readForeign(name, text) }];
  }
  return values.map((value) => validateRecord(name, value, schemas));
}

type Schemas = Awaited<ReturnType<typeof schemasByKind>>;

/** Validates a value against the schema of the kind that it declares. Without a known kind, it must be a run. */
function validateRecord(name: string, value: unknown, schemas: Schemas): TaggedRecord {
  const declaredKind = (value as { kind?: unknown } | null)?.kind;
  const isKnown = typeof declaredKind === "string" && Object.hasOwn(schemas, declaredKind);
  const reader = schemas[isKnown ? (declaredKind as keyof Schemas) : "run"];
  const result = reader.parse.safeParse(value);
  if (result.success) {
    // --json adds a report's key figures as `facts`. Drop them, because each report computes them anew.
    const { facts: _, ...original } = result.data as { facts?: unknown };
    const record = "upgrade" in reader ? reader.upgrade(original as never) : original;
    return { kind: reader.as, record, original } as TaggedRecord;
  }
  refuseNewer(name, value, result.error);
  const { path, message } = result.error.issues[0]!;
  const field = path.length === 0 ? "the file" : path.map(String).join(".");
  throw new InputError(
    `${name}: ${field} does not match the format of a hearsay record: ${message}`,
  );
}

/**
 * For each kind that a record may declare: its zod schema (`parse`), the kind that commands treat it as (`as`), and an
 * `upgrade` if it has had other forms. A "fidelity" record is a validation whose expected values come from real systems.
 */
export async function schemasByKind() {
  const { recordSchema } = await import("../../records/run/record.js");
  const { sweepRecordSchema } = await import("../../records/sweep/record.js");
  const { adviceRecordSchema } = await import("../../optional/advice/records/record.js");
  const { benchRecordSchema } = await import("../../records/bench/record.js");
  const { roundRecordSchema } = await import("../../records/round/record.js");
  const { foreignRunSchema } = await import("../../records/foreign/record.js");
  const { viewsRecordSchema } = await import("../../records/views/record.js");
  const { validateRecordSchema } = await import("../../records/validate/record.js");
  const { wasmRecordSchema } = await import("../../records/wasm/record.js");
  const { upgradeRun } = await import("../../records/upgrade/run.js");
  const { upgradeSweep } = await import("../../records/upgrade/sweep.js");
  const { upgradeBench } = await import("../../records/upgrade/bench.js");
  const { upgradeRound } = await import("../../records/upgrade/round.js");
  return {
    run: { parse: recordSchema, as: "run", upgrade: upgradeRun },
    sweep: { parse: sweepRecordSchema, as: "sweep", upgrade: upgradeSweep },
    advise: { parse: adviceRecordSchema, as: "advise" },
    bench: { parse: benchRecordSchema, as: "bench", upgrade: upgradeBench },
    validate: { parse: validateRecordSchema, as: "validate" },
    views: { parse: viewsRecordSchema, as: "views" },
    wasm: { parse: wasmRecordSchema, as: "wasm" },
    import: { parse: foreignRunSchema, as: "import" },
    round: { parse: roundRecordSchema, as: "round", upgrade: upgradeRound },
    fidelity: { parse: validateRecordSchema, as: "validate" },
  } as const;
}
