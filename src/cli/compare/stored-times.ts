/**
 * Reads one program's benchmark times from a file: another tool's results, a `hearsay bench` record, or the head side
 * of a record that compares a base with a head.
 */
import { classOf } from "../../records/classes.js";
import { statSync } from "node:fs";
import { checked } from "../../records/json-text.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { benchRecordSchema, type BenchRecord } from "../../records/bench/record.js";
import { fromSamples, type ForeignRun } from "../../records/foreign/record.js";
import { blocksOfSide } from "../../records/timing/estimate.js";
import { rowName, type TimingRecord } from "../../records/timing/record.js";
import { RECORD_SCHEMA } from "../../records/head.js";
import { upgradeBench } from "../../records/upgrade/bench.js";
import { mappingIn } from "../../shared/json.js";
import { median } from "../../shared/statistics/quantile.js";
import { loadForeign } from "../import/files.js";
import { loadWholeTiming, readRecordText } from "../gate/files.js";

export interface StoredTimes extends ForeignRun {
  /** The machine class, if the tool reports it. */
  readonly class?: string;
}

/**
 * Converts hearsay's own records to the form of another tool's results ("foreign"), so that all compare alike.
 * @throws InputError, one line
 */
export function loadTimes(path: string): StoredTimes {
  // A folder can only hold the results of another tool (Criterion.rs). `loadForeign` also reports a missing path.
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return loadForeign(path);
  const text = readRecordText(path);
  const kind = kindOf(text);
  if (kind === "measure") return timesOfTimingRecord(path, loadWholeTiming(path));
  if (kind === "bench")
    return timesOfBenchRecord(
      path,
      upgradeBench(checked(shown(path), benchRecordSchema, JSON.parse(text))),
    );
  if (kind === "run") {
    throw new InputError(
      `${shown(path)} is a run record: use hearsay report A B to compare two runs`,
    );
  }
  return loadForeign(path);
}

/** The kind that a hearsay record declares; undefined for anything else. */
function kindOf(text: string): unknown {
  // A timing record (kind "measure") is JSON Lines: it starts with `{"`, and its first line has the kind. Other records
  // are one indented JSON value, with a line break after the `{`, and are parsed whole.
  const isJsonLines = text.startsWith('{"');
  const firstValue = isJsonLines ? text.split("\n", 1)[0]! : text;
  return mappingIn(firstValue)?.["kind"];
}

/** Takes one sample per round. A benchmark that ran at several sizes gets the size appended to its name. */
function timesOfBenchRecord(
  path: string,
  { createdAt, environment, rows }: BenchRecord,
): StoredTimes {
  const hasOneSize = (id: string): boolean => rows.filter((row) => row.id === id).length === 1;
  const benches = rows.flatMap(({ id, size, arms: variants }) =>
    variants
      .filter(({ nsPerOperation }) => nsPerOperation.length > 0)
      .map(({ name, nsPerOperation }) =>
        fromSamples(`${id}/${name}${hasOneSize(id) ? "" : ` ${size}`}`, nsPerOperation),
      ),
  );
  return timesOf(path, "hearsay bench", { createdAt, environment, benches });
}

/**
 * Takes one sample per round: the median time of the head, which the record calls side "B". Includes the canaries
 * (control benchmarks), which show how the machines differ.
 */
function timesOfTimingRecord(path: string, record: TimingRecord): StoredTimes {
  const { header, rows } = record;
  const benches = rows
    .filter(({ unit, rounds }) => unit.startsWith("ns") && rounds.length > 0)
    .map((row) => {
      // Omit the extra rounds that were run to confirm a slowdown.
      const rounds = row.rounds.filter(({ confirms }) => !confirms);
      const headTimesByRound = blocksOfSide({ ...row, rounds }, "B");
      return fromSamples(rowName(row), headTimesByRound.map(median));
    });
  return { ...timesOf(path, "paired measuring", { ...header, benches }), class: classOf(record) };
}

function timesOf(
  path: string,
  tool: string,
  {
    createdAt,
    environment,
    benches,
  }: Pick<BenchRecord, "createdAt" | "environment"> & Pick<ForeignRun, "benches">,
): StoredTimes {
  if (benches.length === 0) throw new InputError(`${shown(path)} has no times`);
  return {
    schema: RECORD_SCHEMA,
    kind: "import",
    source: path,
    tool,
    createdAt,
    benches,
    machine: environment.cpu,
    // Times from separate files were not taken in alternating order, so comparing them is only advisory.
    quality: "low: order lost",
    class: environment.class,
  };
}
