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

const entry = z.object({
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
    // Split "NAME_mean" into base and kind. Both stay "" without such a suffix, or in a newer file, which has run_name.
    const [, base = "", kind = ""] =
      (each.run_name === undefined && AGGREGATE.exec(each.name)) || [];
    // A suffix alone may be part of a benchmark's own name, so also require its runs, or its mean and stddev.
    const isAggregate =
      names.has(base) || (names.has(`${base}_mean`) && names.has(`${base}_stddev`));
    if (!isAggregate && !COMPLEXITY.includes(kind)) return each;
    return { ...each, run_name: base, run_type: "aggregate", aggregate_name: kind };
  });
}

export function readGoogle(name: string, value: unknown): ToolResults {
  const { context, benchmarks } = checked(name, file, value);
  const times = markAggregates(benchmarks).filter(
    ({ aggregate_name: kind = "" }) => !COMPLEXITY.includes(kind),
  );
  const lacksResult = (each: Entry): boolean =>
    each.skipped === true || each.error_occurred === true || each.real_time === null;
  const groups = Map.groupBy(
    times.filter((each) => !lacksResult(each)),
    (each) => each.run_name ?? each.name,
  );
  const empty = new Set(times.filter(lacksResult).map((each) => each.run_name ?? each.name));
  const { num_cpus: cores, mhz_per_cpu: mhz } = context;
  return {
    tool: "Google Benchmark",
    createdAt: context.date,
    machine: cores === undefined || mhz === undefined ? null : `${cores} CPUs of ${mhz} MHz`,
    benches: [...groups].map(([id, entries]) => benchOf(name, id, entries)),
    empty: [...empty].filter((id) => !groups.has(id)),
  };
}

function benchOf(name: string, id: string, entries: readonly Entry[]): ForeignBench {
  const place = `${name}: ${id}`;
  const runs = entries.filter((each) => each.run_type === "iteration");
  if (runs.length > 0)
    return fromSamples(
      id,
      runs.map((each) => timeOf(place, each)),
    );
  const aggregate = (kind: string): number | null => {
    const found = entries.find((each) => each.aggregate_name === kind);
    return found === undefined ? null : timeOf(place, found);
  };
  const meanNs = aggregate("mean");
  if (meanNs === null) throw new InputError(`${place} has neither runs nor a mean`);
  return fromStatistics(id, Math.max(1, entries[0]!.repetitions ?? 1), {
    meanNs,
    stddevNs: aggregate("stddev"),
    medianNs: aggregate("median"),
  });
}

function timeOf(place: string, { real_time: time, time_unit: unit }: Entry): number {
  if (time === undefined || time === null) throw new InputError(`${place} has no real_time`);
  return time * nsOf(place, unit);
}
