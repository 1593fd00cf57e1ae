/**
 * Reads pytest-benchmark's JSON, whose times are in seconds. It has raw samples only if it was written with
 * `--benchmark-json` or `--benchmark-save-data`; otherwise its statistics are used.
 */
import * as z from "zod";
import { checked } from "../json-text.js";
import { fromSamples, fromStatistics, type ForeignBench, type ToolResults } from "./record.js";

const seconds = z.number().min(0);

const stats = z.object({
  min: seconds,
  max: seconds,
  mean: seconds,
  median: seconds,
  stddev: z.number().min(0),
  rounds: z.int().min(1),
  data: z.array(seconds).optional(),
});

const file = z.object({
  machine_info: z.object({ cpu: z.object({ brand_raw: z.string().optional() }).optional() }),
  datetime: z.string().optional(),
  benchmarks: z.array(z.object({ fullname: z.string(), stats })).min(1),
});

export function readPytest(name: string, value: unknown): ToolResults {
  const { machine_info: machine, datetime, benchmarks } = checked(name, file, value);
  return {
    tool: "pytest-benchmark",
    createdAt: datetime,
    machine: machine.cpu?.brand_raw,
    benches: benchmarks.map(({ fullname, stats: found }): ForeignBench => {
      const { data = [] } = found;
      if (data.length > 0)
        return fromSamples(
          fullname,
          data.map((each) => each * 1e9),
        );
      return fromStatistics(fullname, found.rounds, {
        meanNs: found.mean * 1e9,
        stddevNs: found.rounds > 1 ? found.stddev * 1e9 : null,
        medianNs: found.median * 1e9,
        minNs: found.min * 1e9,
        maxNs: found.max * 1e9,
      });
    }),
  };
}
