/**
 * Reads and writes the file of kept failures: regression cases that `hearsay hunt` runs first on the code under test
 * (the "subject"). docs/optional/hunt.md describes it.
 */
import { dirname, extname, join, relative, resolve, sep } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import { InputError } from "../../../shared/errors.js";
import { FAULT_KINDS } from "../../../shared/fault-kinds.js";
import { isFile, isFolder, isThere } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { withFolderLock } from "../../../records/folder-lock.js";
import { checked, parseJson } from "../../../records/json-text.js";
import { replaceWhole } from "../../../records/whole-file.js";
import type { Case, Failure } from "./record.js";

const SCHEMA = "hearsay.failures/1";
/** The file's name inside a project folder. It is fixed, because the folder's own name can differ between clones. */
const INNER_NAME = "hearsay.failures.json";

/** The stored form of a `Fault`, such as a crash of `count` nodes starting at node `first`, at the time `from`. */
const faultSchema = z.strictObject({
  kind: z.enum(FAULT_KINDS),
  first: z.int().min(0),
  count: z.int().min(0),
  from: z.number().min(0),
  until: z.number().min(0).exactOptional(),
  amount: z.number().exactOptional(),
  direction: z.enum(["in", "out"]).exactOptional(),
  others: z.strictObject({ first: z.int().min(0), count: z.int().min(1) }).exactOptional(),
});

const keptSchema = z.strictObject({
  /** The property that the case violated when it was saved. Only people read this and `note`. */
  law: z.string(),
  note: z.string().exactOptional(),
  workload: z.string().nullable().exactOptional(),
  args: z.array(z.string()).exactOptional(),
  nodes: z.int().min(1),
  seed: z.int().min(0),
  unit: z.enum(["ms", "rounds"]),
  faults: z.array(faultSchema),
  settings: z.record(z.string(), z.unknown()),
});

export const keptFileSchema = z.strictObject({
  schema: z.literal(SCHEMA),
  failures: z.array(keptSchema),
});

/** The values of `--workload` and `--arg` with which a case failed. */
export interface KeptWorkload {
  /**
   * A name, or a path relative to the file's folder. If null, the workload that the subject declares is used. If
   * absent, the hunt's workload is used.
   */
  readonly workload?: string | null;
  readonly args?: readonly string[];
}

interface KeptFailure extends Case, KeptWorkload {
  readonly law: string;
  readonly note?: string;
}

export interface KeptFile {
  readonly file: string;
  /** Empty when there is no file. */
  readonly failures: readonly KeptFailure[];
  /**
   * A second file with cases, which is read but never written. For the file my-gossip/hearsay.failures.json, it is
   * my-gossip.failures.json beside that folder.
   */
  readonly older?: KeptFile;
}

/**
 * Reads the file beside a subject: raft.node.failures.json for raft.node.ts, my-gossip.failures.json for a folder or
 * a built-in model. A folder that is the project itself has the file inside it, where it can be committed.
 * @throws InputError for a file of that name with any other content, so that it is neither ignored nor replaced
 */
export function readKept(subject: string): KeptFile {
  const path = resolve(subject);
  const extension = isFile(path) ? extname(path) : "";
  const file = relative("", `${path.slice(0, path.length - extension.length)}.failures.json`);
  const beside = { file, failures: failuresIn(file) };
  if (!storesFileInside(path)) return beside;
  const inner = relative("", join(path, INNER_NAME));
  return {
    file: inner,
    failures: failuresIn(inner),
    ...(beside.failures.length > 0 && { older: beside }),
  };
}

/** True for a folder that is or contains the working directory, is a Git root, or already has the file inside it. */
function storesFileInside(path: string): boolean {
  if (!isFolder(path)) return false;
  // The trailing separators keep /a/b from matching /a/bc.
  const containsWorkingDirectory = join(resolve(), sep).startsWith(join(path, sep));
  return containsWorkingDirectory || [".git", INNER_NAME].some((name) => isThere(join(path, name)));
}

function failuresIn(file: string): KeptFailure[] {
  if (!isThere(file)) return [];
  const text = readTextFile(file);
  if (/^<{7} /m.test(text))
    throw new InputError(`${file} has a merge conflict: keep the cases from both sides`);
  const content = parseJson(file, text);
  const schema = z.object({ schema: z.string() }).safeParse(content).data?.schema;
  if (schema === undefined || !schema.startsWith("hearsay.failures/"))
    throw new InputError(
      `${file} is not a hearsay failures file, but its name is reserved for one: rename the file`,
    );
  if (schema !== SCHEMA)
    throw new InputError(`${file} needs a newer hearsay: this version reads only ${SCHEMA}`);
  return checked(file, keptFileSchema, content).failures.map(withCurrentSettings);
}

/** Up to version 1.10.0, the settings of a case could name an outage's effect by these words. */
const OLD_EFFECTS = new Map(
  Object.entries({ down: "crash", paused: "pause", skewed: "skew", duplicating: "duplicate" }),
);

function withCurrentSettings(kept: KeptFailure): KeptFailure {
  const settings = JSON.parse(JSON.stringify(kept.settings), (key, value: string) =>
    key === "effect" ? (OLD_EFFECTS.get(value) ?? value) : value,
  ) as { clock?: { periodMs?: unknown } };
  // Those versions also ignored a period on a round clock.
  if (kept.unit === "rounds") delete settings.clock?.periodMs;
  return { ...kept, settings };
}

export function caseOf({ nodes, seed, unit, faults, settings }: Case): Case {
  return { nodes, seed, unit, faults, settings };
}

/**
 * Appends the failures whose cases the file lacks. It reads the file again, because a hunt may take hours.
 * @param outdated a case to remove from the file, because `failures` replace it
 * @returns how many it added; without a change it writes nothing
 */
export function keepFailures(
  file: string,
  failures: readonly (Pick<Failure, "law" | "case"> & KeptWorkload)[],
  outdated?: Case & KeptWorkload,
): number {
  if (failures.length === 0 && outdated === undefined) return 0;
  const isSame = (a: Case, b: Case): boolean =>
    isDeepStrictEqual(definingFields(a), definingFields(b));
  return withFolderLock(dirname(file), () => {
    const stored = failuresIn(file);
    const updated = stored.filter((kept) => outdated === undefined || !isSame(kept, outdated));
    const retainedCount = updated.length;
    for (const failure of failures) {
      // A failure has its workload next to its `case`, but the file stores the fields of both on one level.
      const fields = definingFields({ ...failure, ...failure.case });
      if (!updated.some((kept) => isSame(kept, fields)))
        updated.push({ law: failure.law, ...fields });
    }
    const addedCount = updated.length - retainedCount;
    const removedCount = stored.length - retainedCount;
    if (addedCount > 0 || removedCount > 0) replaceWhole(file, keptText(updated));
    return addedCount;
  });
}

/** The stored fields that determine the outcome of a case. The JSON round trip drops undefined ones. */
function definingFields({
  workload,
  args,
  ...caseFields
}: Case & KeptWorkload): Case & KeptWorkload {
  return JSON.parse(JSON.stringify({ workload, args, ...caseOf(caseFields) })) as Case &
    KeptWorkload;
}

/**
 * Formats the file for short diffs: each field and each fault has its own line, and nothing depends on the time or the
 * machine. A shortened example:
 *
 *     {
 *       "schema": "hearsay.failures/1",
 *       "failures": [
 *         {
 *           "law": "one leader",
 *           "faults": [
 *             { "kind": "stop", "first": 0, "count": 1, "from": 500 }
 *           ],
 *           "settings": {}
 *         }
 *       ]
 *     }
 */
function keptText(failures: readonly KeptFailure[]): string {
  const fieldText = ([name, value]: [string, unknown]): string => {
    const isList = Array.isArray(value) && value.length > 0;
    const text = isList ? `[\n${indentedList(8, value.map(oneLine))}\n      ]` : oneLine(value);
    return `"${name}": ${text}`;
  };
  const entries = failures.map(
    (failure) => `{\n${indentedList(6, Object.entries(failure).map(fieldText))}\n    }`,
  );
  return `{\n  "schema": "${SCHEMA}",\n  "failures": [\n${indentedList(4, entries)}\n  ]\n}\n`;
}

function indentedList(indent: number, texts: readonly string[]): string {
  return texts.map((text) => " ".repeat(indent) + text).join(",\n");
}

/** JSON on one line, but with spaces: `{ "first": 0, "count": 1 }`. */
function oneLine(value: unknown): string {
  return JSON.stringify(value, null, 1).replaceAll(/\n */g, " ");
}
