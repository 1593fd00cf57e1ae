/**
 * Reads three formats based on tinybench: the task list of tinybench 2 to 6, `vitest bench --outputJson` (vitest 1 to
 * 4), and `vitest bench --reporter=json` (vitest 5). Their times are in milliseconds, and each sample is one call.
 */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { checked } from "../json-text.js";
import { fromSamples, fromStatistics, type ForeignBench, type ToolResults } from "./record.js";

const milliseconds = z.number().min(0);

/** A task's statistics. Versions differ: `p50` or `median`, `samplesCount` or `sampleCount`, `samples` or none. */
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
/** tinybench 2 has the figures in the result itself. */
const result = z.union([z.object({ latency }), latency.transform((own) => ({ latency: own }))]);
/** A task that threw, or never ran, has a name and no figures. */
const vitestTask = z.union([named.extend({ latency }), named]);
const tinybenchTask = z.union([named.extend({ latency }), named.extend({ result }), named]);

export function readTinybench(name: string, value: unknown): ToolResults {
  const tasks = checked(name, z.array(tinybenchTask).min(1), value).map((each) => {
    const stats = "result" in each ? each.result.latency : "latency" in each ? each.latency : null;
    return { id: each.name, stats };
  });
  return { tool: "tinybench", ...splitByResult(name, tasks) };
}

/** Converts the tasks that have statistics to benches, and lists the names of those that have none. */
function splitByResult(
  name: string,
  tasks: readonly { readonly id: string; readonly stats: Latency | null }[],
): Pick<ToolResults, "benches" | "empty"> {
  return {
    benches: tasks.flatMap(({ id, stats }) => (stats === null ? [] : [benchOf(name, id, stats)])),
    empty: tasks.flatMap(({ id, stats }) => (stats === null ? [id] : [])),
  };
}

const outputJson = z.object({
  files: z.array(
    z.object({
      groups: z.array(
        z.object({
          fullName: z.string(),
          // A task that threw has a name, and no figures.
          benchmarks: z.array(z.union([latency.extend(named.shape), named])),
        }),
      ),
    }),
  ),
});

/** vitest 1 to 4. */
export function readVitestOutput(name: string, value: unknown): ToolResults {
  const groups = checked(name, outputJson, value).files.flatMap((each) => each.groups);
  const tasks = groups.flatMap(({ fullName, benchmarks }) =>
    benchmarks.map((each) => {
      return { id: `${fullName} > ${each.name}`, stats: "mean" in each ? each : null };
    }),
  );
  return { tool: "vitest", ...splitByResult(name, tasks) };
}

const vitestReport = z.object({
  startTime: z.number().optional(),
  testResults: z.array(
    z.object({
      assertionResults: z.array(
        z.object({
          fullName: z.string(),
          benchmarks: z.array(z.object({ tasks: z.array(vitestTask) })).default([]),
        }),
      ),
    }),
  ),
});

/** vitest 5. */
export function readVitestReport(name: string, value: unknown): ToolResults {
  const { startTime, testResults } = checked(name, vitestReport, value);
  const tests = testResults.flatMap((each) => each.assertionResults);
  const tasks = tests.flatMap(({ fullName, benchmarks }) =>
    benchmarks.flatMap((one) =>
      one.tasks.map((each) => {
        return {
          id: `${fullName} > ${each.name}`,
          stats: "latency" in each ? each.latency : null,
        };
      }),
    ),
  );
  const createdAt = startTime === undefined ? null : isoDate(name, startTime);
  return { tool: "vitest", createdAt, ...splitByResult(name, tasks) };
}

function isoDate(name: string, ms: number): string {
  // Date cannot format a larger value.
  if (Math.abs(ms) > 8.64e15) throw new InputError(`${name}: startTime is not a time`);
  return new Date(ms).toISOString();
}

function benchOf(name: string, id: string, stats: Latency): ForeignBench {
  const samples = stats.samples ?? [];
  // A coarse clock gives samples of 0. In that case, use the tool's statistics instead of the samples.
  if (samples.length > 0 && samples.every((ms) => ms > 0)) {
    return fromSamples(
      id,
      samples.map((ms) => ms * 1e6),
    );
  }
  const count = stats.samplesCount ?? stats.sampleCount ?? samples.length;
  if (count === 0) throw new InputError(`${name}: ${id} has no sample count`);
  const median = stats.p50 ?? stats.median ?? 0;
  return fromStatistics(id, count, {
    meanNs: stats.mean * 1e6,
    stddevNs: stats.sd * 1e6,
    medianNs: median > 0 ? median * 1e6 : null,
    minNs: stats.min * 1e6,
    maxNs: stats.max > 0 ? stats.max * 1e6 : null,
  });
}
