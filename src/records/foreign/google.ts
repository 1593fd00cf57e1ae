/**
 * Reads Google Benchmark's `--benchmark_format=json` (google/benchmark docs/user_guide.md, "Output Formats"). Each
 * repetition of a benchmark becomes a sample. If the file has only aggregates, such as the mean, these are used.
 */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { checked } from "../json-text.js";
import {
  fromSamples,
  nsOf,
  fromStatistics,
  type ForeignBench,
  type ToolResults,
} from "./record.js";

/** Either one repetition of a benchmark (`run_type` "iteration"), or one aggregate of its repetitions. */
const entry = z.object({
  /** The benchmark's name, plus a suffix for an aggregate: "BM_sort_mean". `run_name` is the name without it. */
  name: z.string(),
  run_name: z.string().optional(),
  run_type: z.enum(["iteration", "aggregate"]).default("iteration"),
  aggregate_name: z.string().optional(),
  repetitions: z.int().min(0).optional(),
  error_occurred: z.boolean().optional(),
  skipped: z.boolean().optional(),
  /** NaN is not valid JSON: it is read as null. */
  real_time: z.number().nullish(),
  time_unit: z.string().default("ns"),
});

const file = z.object({
  context: z.object({
    date: z.string().optional(),
    host_name: z.string().optional(),
    num_cpus: z.number().optional(),
    mhz_per_cpu: z.number().optional(),
  }),
  benchmarks: z.array(entry).min(1),
});

type Entry = z.infer<typeof entry>;

/** The suffix of an aggregate's name. The last two describe the complexity, and are not times. */
const AGGREGATE = /^(.+)_(mean|median|stddev|cv|min|max|BigO|RMS)$/;
const COMPLEXITY = ["BigO", "RMS"];

/** Files from before 2019 do not mark aggregates: only their names show them. */
function markAggregates(benchmarks: readonly Entry[]): Entry[] {
  const names = new Set(benchmarks.map((each) => each.name));
  return benchmarks.map((each) => {
    const isOldFormat = each.run_name === undefined;
    const suffixMatch = isOldFormat ? AGGREGATE.exec(each.name) : null;
    // "BM_sort_mean" has the base "BM_sort" and the kind "mean".
    // Without a match both are "", which fails the tests below, so the entry stays as it is.
    const [, base = "", kind = ""] = suffixMatch ?? [];
    // The suffix may be part of a benchmark's own name. So the file must also have the base's repetitions, or both its
    // mean and its stddev.
    const isAggregate =
      names.has(base) || (names.has(`${base}_mean`) && names.has(`${base}_stddev`));
    if (!isAggregate && !COMPLEXITY.includes(kind)) return each;
    return { ...each, run_name: base, run_type: "aggregate", aggregate_name: kind };
  });
}

export function readGoogle(fileName: string, value: unknown): ToolResults {
  const { context, benchmarks } = checked(fileName, file, value);
  const timeEntries = markAggregates(benchmarks).filter(
    ({ aggregate_name: kind = "" }) => !COMPLEXITY.includes(kind),
  );
  const lacksResult = (each: Entry): boolean =>
    each.skipped === true || each.error_occurred === true || each.real_time === null;
  const idOf = (each: Entry): string => each.run_name ?? each.name;
  const results = timeEntries.filter((each) => !lacksResult(each));
  const resultsById = Map.groupBy(results, idOf);
  const allIds = new Set(timeEntries.map(idOf));
  const idsWithoutResults = [...allIds].filter((id) => !resultsById.has(id));
  const { num_cpus: cores, mhz_per_cpu: mhz } = context;
  return {
    tool: "Google Benchmark",
    createdAt: context.date,
    machine: cores === undefined || mhz === undefined ? null : `${cores} CPUs of ${mhz} MHz`,
    benches: [...resultsById].map(([id, entries]) => benchOf(fileName, id, entries)),
    empty: idsWithoutResults,
  };
}

function benchOf(fileName: string, id: string, entries: readonly Entry[]): ForeignBench {
  const place = `${fileName}: ${id}`;
  const samplesNs = entries
    .filter((each) => each.run_type === "iteration")
    .map((each) => timeOf(place, each));
  if (samplesNs.length > 0) return fromSamples(id, samplesNs);
  const aggregate = (kind: string): number | null => {
    const found = entries.find((each) => each.aggregate_name === kind);
    return found === undefined ? null : timeOf(place, found);
  };
  const meanNs = aggregate("mean");
  if (meanNs === null) throw new InputError(`${place} has neither runs nor a mean`);
  const sampleCount = Math.max(1, entries[0]!.repetitions ?? 1);
  return fromStatistics(id, sampleCount, {
    meanNs,
    stddevNs: aggregate("stddev"),
    medianNs: aggregate("median"),
  });
}

/** The entry's wall-clock time in nanoseconds. */
function timeOf(place: string, { real_time: time, time_unit: unit }: Entry): number {
  if (time === undefined || time === null) throw new InputError(`${place} has no real_time`);
  return time * nsOf(place, unit);
}
