/**
 * Reads Criterion.rs results, in either of two forms:
 * - The output of `cargo criterion --message-format=json`, one message per line. The "benchmark-complete" messages
 *   carry the samples (Criterion.rs book, "External Tools").
 * - target/criterion/NAME/new/{benchmark,estimates,sample}.json. This format is private, but is all that `cargo bench`
 *   writes.
 */
import * as z from "zod";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { checked, jsonLinesOf, parseJson } from "../json-text.js";
import {
  fromSamples,
  nsOf,
  fromStatistics,
  type ForeignBench,
  type ToolResults,
} from "./record.js";

const message = z.object({
  reason: z.string(),
  id: z.string().optional(),
  iteration_count: z.array(z.number().positive()).optional(),
  measured_values: z.array(z.number().positive()).optional(),
  unit: z.string().optional(),
});

/** @param text one JSON message per line */
export function readCriterionMessages(name: string, text: string): ToolResults {
  const benches = jsonLinesOf(text).flatMap((line) => {
    const place = `${name} line ${line.number}`;
    const found = checked(place, message, parseJson(place, line.text));
    if (found.reason !== "benchmark-complete") return [];
    const { id, iteration_count: calls, measured_values: values, unit } = found;
    if (id === undefined || calls === undefined || values === undefined || unit === undefined) {
      throw new InputError(`${place} lacks id, iteration_count, measured_values or unit`);
    }
    return [benchOf(place, id, calls, values, nsOf(place, unit))];
  });
  return { tool: "Criterion.rs", benches };
}

/** The files of one benchmark; sample.json and raw.csv may be missing. */
export interface CriterionFiles {
  readonly place: string;
  readonly benchmark: unknown;
  readonly estimates: unknown;
  readonly sample: unknown;
  /** The text of raw.csv, the only file that names the unit. Its lines end with VALUE,UNIT,ITERATIONS. */
  readonly raw: string | null;
}

const benchmark = z.object({ full_id: z.string() });
const sample = z.object({
  iters: z.array(z.number().positive()),
  times: z.array(z.number().positive()),
});
const estimate = z.object({ point_estimate: z.number() });
const estimates = z.object({ mean: estimate, median: estimate, std_dev: estimate });

export function readCriterionFolder(files: readonly CriterionFiles[]): ToolResults {
  const benches = files.map((each): ForeignBench => {
    const { full_id: id } = checked(each.place, benchmark, each.benchmark);
    const unit = each.raw?.trim().split(",").at(-2) ?? "ns";
    if (unit !== "ns")
      throw new InputError(`${each.place}: the unit must be ns, got ${shown(unit)} in raw.csv`);
    if (each.sample !== null) {
      const { iters, times } = checked(each.place, sample, each.sample);
      const nsPerUnit = 1;
      return benchOf(each.place, id, iters, times, nsPerUnit);
    }
    const { mean, median, std_dev: spread } = checked(each.place, estimates, each.estimates);
    // estimates.json has no sample count, so the estimates count as one sample.
    return fromStatistics(id, 1, {
      meanNs: mean.point_estimate,
      stddevNs: spread.point_estimate,
      medianNs: median.point_estimate,
    });
  });
  return { tool: "Criterion.rs", benches };
}

/** Sample i took `values[i]` for `calls[i]` iterations. Converts each to nanoseconds per iteration. */
function benchOf(
  place: string,
  id: string,
  calls: readonly number[],
  values: readonly number[],
  nsPerUnit: number,
): ForeignBench {
  if (calls.length !== values.length || calls.length === 0) {
    throw new InputError(`${place}: ${calls.length} iteration counts for ${values.length} times`);
  }
  return fromSamples(
    id,
    values.map((value, index) => (value * nsPerUnit) / calls[index]!),
  );
}
