/**
 * The common format of results imported from other benchmark tools. These tools measure one program after the other
 * instead of alternating, so machine drift cannot be told from a real change. Such a result never fails a CI gate.
 */
import * as z from "zod";
import { InputError } from "../../shared/errors.js";
import { quantityIn, shortUnitMs } from "../../shared/units.js";
import { RECORD_SCHEMAS } from "../head.js";
import { sum } from "../../shared/statistics/sum.js";

const time = z.number().positive();
/** A coarse clock measures 0 for some calls. */
const sample = z.number().min(0);

const foreignBenchSchema = z.strictObject({
  id: z.string().min(1),
  /** Nanoseconds for one call, one value for each sample of the file. Empty when the file has only statistics. */
  samplesNs: z.array(sample),
  /** The number of samples behind the statistics, as the tool counts them. */
  count: z.int().min(1),
  meanNs: time,
  /** The standard deviation of the samples. Null when there is only one, or the tool does not report it. */
  stddevNs: z.number().min(0).nullable(),
  medianNs: sample.nullable(),
  minNs: sample.nullable(),
  maxNs: time.nullable(),
});

/** An imported result, as a record of hearsay stores it. */
export const foreignRunSchema = z.strictObject({
  schema: z.enum(RECORD_SCHEMAS),
  kind: z.literal("import"),
  /** Name of the file it comes from. */
  source: z.string(),
  tool: z.string(),
  createdAt: z.string().nullable(),
  /** The machine, as far as the tool reports it. */
  machine: z.string().nullable(),
  /** Marks the result as less reliable, because it was not measured in alternating order. */
  quality: z.literal("low: order lost"),
  benches: z.array(foreignBenchSchema).min(1),
});

export type ForeignBench = z.infer<typeof foreignBenchSchema>;
export type ForeignRun = z.infer<typeof foreignRunSchema>;

/** The result of reading a file. */
export interface ToolResults {
  readonly tool: string;
  readonly createdAt?: string | null | undefined;
  readonly machine?: string | null | undefined;
  readonly benches: readonly ForeignBench[];
  /** Names of benchmarks that the file has without a result: they failed, or were skipped. */
  readonly empty?: readonly string[];
}

/** Builds a bench from a file that has statistics but no samples. Values that the tool does not report are null. */
export function fromStatistics(
  id: string,
  count: number,
  known: Pick<ForeignBench, "meanNs"> & Partial<ForeignBench>,
): ForeignBench {
  const { meanNs, stddevNs = null, medianNs = null, minNs = null, maxNs = null } = known;
  return { id, samplesNs: [], count, meanNs, stddevNs, medianNs, minNs, maxNs };
}

/**
 * A bench from its samples.
 * @param samplesNs at least one
 */
export function fromSamples(id: string, samplesNs: readonly number[]): ForeignBench {
  const count = samplesNs.length;
  const meanNs = sum(samplesNs) / count;
  const sumOfSquares = sum(samplesNs, (ns) => (ns - meanNs) ** 2);
  const sorted = samplesNs.toSorted((a, b) => a - b);
  const middleIndex = (count - 1) / 2;
  return {
    id,
    samplesNs: [...samplesNs],
    count,
    meanNs,
    stddevNs: count > 1 ? Math.sqrt(sumOfSquares / (count - 1)) : null,
    medianNs: (sorted[Math.floor(middleIndex)]! + sorted[Math.ceil(middleIndex)]!) / 2,
    minNs: sorted[0]!,
    maxNs: sorted.at(-1)!,
  };
}

/**
 * The number of nanoseconds in one `unit`.
 * @param place where the unit was read, for the error message
 * @throws InputError for a unit that is not a time
 */
export function nsOf(place: string, unit: string): number {
  if (shortUnitMs(unit) !== undefined) return quantityIn("ns", `1 ${unit}`)!;
  throw new InputError(`${place}: the unit must be ns, us, ms or s`);
}
