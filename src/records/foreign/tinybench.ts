/**
 * Reads three formats based on tinybench: the task list of tinybench 2 to 6, `vitest bench --outputJson` (vitest 1 to
 * 4), and `vitest bench --reporter=json` (vitest 5). Their times are in milliseconds, and each sample is one call.
 */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { NS_PER_MS } from "../../shared/units.js";
import { checked } from "../json-text.js";
import { distinctIds } from "./names.js";
import { fromSamples, fromStatistics, type ForeignBench, type ToolResults } from "./record.js";

const milliseconds = z.number().min(0);

/**
 * The statistics of one benchmark, or in tinybench's terms the latency of a task. Versions differ: `p50` or `median`,
 * `samplesCount` or `sampleCount`, `samples` or none.
 */
const latency = z.object({
  mean: z.number().positive(),
  sd: z.number().min(0),
  min: milliseconds,
  max: milliseconds,
  p50: milliseconds.optional(),
  median: milliseconds.optional(),
  samples: z.array(milliseconds).nullish(),
  samplesCount: z.int().min(1).optional(),
  sampleCount: z.int().min(1).optional(),
});

type Latency = z.infer<typeof latency>;

const named = z.object({ name: z.string().min(1) });
/** A task's `result` has the statistics under `latency`. In tinybench 2 they are fields of the result itself. */
const result = z.union([z.object({ latency }), latency.transform((own) => ({ latency: own }))]);
/** A task that threw, or never ran, has a name and no statistics. */
const vitestTask = z.union([named.extend({ latency }), named]);
const tinybenchTask = z.union([named.extend({ latency }), named.extend({ result }), named]);

export function readTinybench(fileName: string, value: unknown): ToolResults {
  const tasks = checked(fileName, z.array(tinybenchTask).min(1), value).map((task) => {
    const id = task.name;
    if ("result" in task) return { id, stats: task.result.latency };
    if ("latency" in task) return { id, stats: task.latency };
    return { id, stats: null };
  });
  return { tool: "tinybench", ...splitByResult(fileName, tasks) };
}

/** Converts the tasks that have statistics to benches, and lists the names of those that have none. */
function splitByResult(
  fileName: string,
  tasks: readonly { readonly id: string; readonly stats: Latency | null }[],
): Pick<ToolResults, "benches" | "empty"> {
  return {
    benches: tasks.flatMap(({ id, stats }) =>
      stats === null ? [] : [benchOf(fileName, id, stats)],
    ),
    empty: tasks.flatMap(({ id, stats }) => (stats === null ? [id] : [])),
  };
}

const outputJson = z.object({
  files: z.array(
    z.object({
      groups: z.array(
        z.object({
          fullName: z.string(),
          // A task that threw has a name and no statistics.
          benchmarks: z.array(z.union([latency.extend(named.shape), named])),
        }),
      ),
    }),
  ),
});

/** vitest 1 to 4. */
export function readVitestOutput(fileName: string, value: unknown): ToolResults {
  const groups = checked(fileName, outputJson, value).files.flatMap((each) => each.groups);
  const tasks = groups.flatMap(({ fullName, benchmarks }) =>
    benchmarks.map((each) => {
      return { id: `${fullName} > ${each.name}`, stats: "mean" in each ? each : null };
    }),
  );
  return { tool: "vitest", ...splitByResult(fileName, tasks) };
}

const vitestReport = z.object({
  startTime: z.number().optional(),
  testResults: z.array(
    z.object({
      /** The file's path. */
      name: z.string().default(""),
      assertionResults: z.array(
        z.object({
          fullName: z.string(),
          benchmarks: z
            .array(z.object({ name: z.string().optional(), tasks: z.array(vitestTask) }))
            .default([]),
        }),
      ),
    }),
  ),
});

/** vitest 5. */
export function readVitestReport(fileName: string, value: unknown): ToolResults {
  const { startTime, testResults } = checked(fileName, vitestReport, value);
  const found = testResults.flatMap(({ name: file, assertionResults }) =>
    assertionResults.flatMap(({ fullName, benchmarks }) =>
      benchmarks.flatMap(({ name: comparison, tasks }) =>
        tasks.map((task) => ({ ...task, file, groups: [fullName], comparison })),
      ),
    ),
  );
  const ids = distinctIds(found);
  const tasks = found.map((task, at) => ({
    id: ids[at]!,
    stats: "latency" in task ? task.latency : null,
  }));
  const createdAt = startTime === undefined ? null : isoDate(fileName, startTime);
  return { tool: "vitest", createdAt, ...splitByResult(fileName, tasks) };
}

function isoDate(fileName: string, ms: number): string {
  // Date cannot format a larger value.
  if (Math.abs(ms) > 8.64e15) throw new InputError(`${fileName}: startTime is not a time`);
  return new Date(ms).toISOString();
}

function benchOf(fileName: string, id: string, stats: Latency): ForeignBench {
  const samples = stats.samples ?? [];
  // A coarse clock gives samples of 0. In that case, use the tool's statistics instead of the samples.
  if (samples.length > 0 && samples.every((ms) => ms > 0)) {
    return fromSamples(
      id,
      samples.map((ms) => ms * NS_PER_MS),
    );
  }
  const count = stats.samplesCount ?? stats.sampleCount ?? samples.length;
  if (count === 0) throw new InputError(`${fileName}: ${id} has no sample count`);
  const median = stats.p50 ?? stats.median;
  // A median or maximum of 0 was too short for the clock, so it counts as unknown.
  return fromStatistics(id, count, {
    meanNs: stats.mean * NS_PER_MS,
    stddevNs: stats.sd * NS_PER_MS,
    medianNs: median !== undefined && median > 0 ? median * NS_PER_MS : null,
    minNs: stats.min * NS_PER_MS,
    maxNs: stats.max > 0 ? stats.max * NS_PER_MS : null,
  });
}
