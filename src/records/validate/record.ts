/**
 * The record of a validation, which compares expected figures with those that hearsay measures.
 *
 * A source, usually a paper, has a file that lists its cases. A case is one set of parameters, with one or more
 * measures. A measure is one figure, such as the mean number of rounds.
 */
import * as z from "zod";
import { measuredFields, RECORD_SCHEMAS } from "../head.js";

/** The verdicts of a case, the best first. A single measure can have any of them except "skipped". */
export const CASE_VERDICTS = [
  // The measured value is within the tolerance of the expected value.
  "pass",
  // It is within the tolerance, but half of the expected value would be too. More trials are needed to decide.
  "open",
  // A near miss in an approximate ("soft") case: beyond the tolerance, but within three times the tolerance.
  "off",
  "fail",
  // Reported, but not judged.
  "shown",
  "skipped",
] as const;
const [pass, open, off, fail, shown] = CASE_VERDICTS;

const validatedMeasureSchema = z.strictObject({
  /** Name in the source's file: "mean_rounds", or for a series "ratio_series.3". */
  name: z.string(),
  expected: z.number(),
  /** Standard error of the expected value, if that value was measured too: on a real system, or by a simulation. */
  expectedError: z.number().min(0).optional(),
  measured: z.number().nullable(),
  standardError: z.number().min(0),
  runs: z.int().min(1),
  /** The tolerance for |measured - expected|. Null if the source gives none, in which case the verdict is "shown". */
  reach: z.number().min(0).nullable(),
  verdict: z.enum([pass, open, off, fail, shown]),
});

const validatedCaseSchema = z.strictObject({
  source: z.string(),
  /** Position in the source's file, from zero. */
  index: z.int().min(0),
  label: z.string(),
  parameters: z.record(z.string(), z.unknown()),
  /** How the case is judged: strictly ("hard"), approximately ("soft") or not at all. */
  acceptance: z.enum(["hard", "soft", "reference-only"]),
  measures: z.array(validatedMeasureSchema),
  verdict: z.enum(CASE_VERDICTS),
  /**
   * Why the case was skipped or could not be measured. For a measured case, how its settings differ from the published
   * ones.
   */
  note: z.string().nullable(),
  /** Sentences for the report: what was tuned to match the expected values, and why the case misses them. */
  remarks: z.array(z.string()).optional(),
  elapsedMs: z.number().min(0),
});

export const validateRecordSchema = z.strictObject({
  schema: z.enum(RECORD_SCHEMAS),
  /** In a "fidelity" record, the expected values were measured on real systems instead of taken from publications. */
  kind: z.enum(["validate", "fidelity"]),
  ...measuredFields,
  effort: z.enum(["quick", "normal", "full"]),
  /** The citation of each source. */
  sources: z.record(z.string(), z.string()),
  cases: z.array(validatedCaseSchema),
});

/**
 * Whether the expected values come from exact runs instead of publications. An exact run simulates a protocol without
 * the model's simplifications, such as tracking only some of the nodes.
 */
export function areExactRuns(
  kind: ValidateRecord["kind"],
  cases: readonly ValidatedCase[],
): boolean {
  const measures = cases.flatMap((each) => each.measures);
  // Only an expected value that was itself measured has a standard error.
  const isMeasured = measures.every(({ expectedError }) => expectedError !== undefined);
  return kind === "validate" && measures.length > 0 && isMeasured;
}

export type ValidatedMeasure = z.infer<typeof validatedMeasureSchema>;
export type ValidatedCase = z.infer<typeof validatedCaseSchema>;
export type ValidateRecord = z.infer<typeof validateRecordSchema>;
