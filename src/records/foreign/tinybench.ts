/**
 * tinybench and the tools that use it: a list of tasks (name and result, as tinybench 2 to 6 has them), vitest 1 to 4
 * (`vitest bench --outputJson`) and vitest 5 (`vitest bench --reporter=json`). Milliseconds; calls timed one by one.
 */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { checked } from "../json-text.js";
import { fromSamples, fromStatistics, type ForeignBench, type ToolResults } from "./record.js";

const milliseconds = z.number().min(0);

/** Names differ between versions: sd and samplesCount, p50 or median, samples kept or not. */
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
const timed = z.union([named.extend({ latency }), named]);
const task = z.union([named.extend({ latency }), named.extend({ result }), named]);

export function readTinybench(name: string, value: unknown): ToolResults {
  const tasks = checked(name, z.array(task).min(1), value).map((each) => {
    const found = "result" in each ? each.result.latency : "latency" in each ? each.latency : null;
    return { id: each.name, found };
  });
  return { tool: "tinybench", ...foundOf(name, tasks) };
}

/** Tasks with figures, and the names of the others. */
function foundOf(
  name: string,
  tasks: readonly { readonly id: string; readonly found: Latency | null }[],
): Pick<ToolResults, "benches" | "empty"> {
  return {
    benches: tasks.flatMap(({ id, found }) => (found === null ? [] : [benchOf(name, id, found)])),
    empty: tasks.flatMap(({ id, found }) => (found === null ? [id] : [])),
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
      return { id: `${fullName} > ${each.name}`, found: "mean" in each ? each : null };
    }),
  );
  return { tool: "vitest", ...foundOf(name, tasks) };
}

const reported = z.object({
  startTime: z.number().optional(),
  testResults: z.array(
    z.object({
      assertionResults: z.array(
        z.object({
          fullName: z.string(),
          benchmarks: z.array(z.object({ tasks: z.array(timed) })).default([]),
        }),
      ),
    }),
  ),
});

/** vitest 5. */
export function readVitestReport(name: string, value: unknown): ToolResults {
  const { startTime, testResults } = checked(name, reported, value);
  const tests = testResults.flatMap((each) => each.assertionResults);
  const tasks = tests.flatMap(({ fullName, benchmarks }) =>
    benchmarks.flatMap((one) =>
      one.tasks.map((each) => {
        return {
          id: `${fullName} > ${each.name}`,
          found: "latency" in each ? each.latency : null,
        };
      }),
    ),
  );
  const createdAt = startTime === undefined ? null : isoDate(name, startTime);
  return { tool: "vitest", createdAt, ...foundOf(name, tasks) };
}

function isoDate(name: string, ms: number): string {
  // Date cannot format a larger value.
  if (Math.abs(ms) > 8.64e15) throw new InputError(`${name}: startTime is not a time`);
  return new Date(ms).toISOString();
}

function benchOf(name: string, id: string, found: Latency): ForeignBench {
  const samples = found.samples ?? [];
  // A clock that is too coarse gives zeros: their figures are kept, but not their samples.
  if (samples.length > 0 && samples.every((ms) => ms > 0)) {
    return fromSamples(
      id,
      samples.map((ms) => ms * 1e6),
    );
  }
  const count = found.samplesCount ?? found.sampleCount ?? samples.length;
  if (count === 0) throw new InputError(`${name}: ${id} has no sample count`);
  const median = found.p50 ?? found.median ?? 0;
  return fromStatistics(id, count, {
    meanNs: found.mean * 1e6,
    stddevNs: found.sd * 1e6,
    medianNs: median > 0 ? median * 1e6 : null,
    minNs: found.min * 1e6,
    maxNs: found.max > 0 ? found.max * 1e6 : null,
  });
}
