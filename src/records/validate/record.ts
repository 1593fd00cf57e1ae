/**
 * The record of a validation, which compares published figures with measured ones, case by case. A measure passes when
 * |measured - expected| <= reach (its tolerance), and reach is less than half of the expected value.
 */
import * as z from "zod";
import { measuredFields, RECORD_SCHEMAS } from "../head.js";

/**
 * The verdicts of a case, the best first. A single measure can have any of them except "skipped". Besides "pass" and
 * "fail", there are "open" (too few trials to decide), "off" (a near miss) and "shown" (reported but not judged).
 */
export const CASE_VERDICTS = ["pass", "open", "off", "fail", "shown", "skipped"] as const;
const [pass, open, off, fail, shown] = CASE_VERDICTS;

const validatedMeasureSchema = z.strictObject({
  /** Name in the source's file: "mean_rounds", or for a series "ratio_series.3". */
  name: z.string(),
  expected: z.number(),
  /** Standard error of the expected value, if that value was measured too: on a real system, or by an exact run. */
  expectedError: z.number().min(0).optional(),
  measured: z.number().nullable(),
  standardError: z.number().min(0),
  runs: z.int().min(1),
  /**
   * The largest difference that passes. Null if the source gives no tolerance, in which case the measure is only shown.
   */
  reach: z.number().min(0).nullable(),
  /**
   * A measure is "open" if it fits, but half of the expected value would fit too. The trials are then too few to
   * decide.
   */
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
  /** A "soft" case is "off" if it is beyond its tolerance, but within three times the tolerance. */
  verdict: z.enum(CASE_VERDICTS),
  /**
   * Why the case was skipped or could not be measured. For a measured case, how its settings differ from the published
   * ones.
   */
  note: z.string().nullable(),
  /** Sentences on what was fitted to its figures, and on why it is off. */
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

/** Whether the cases of a validation are compared with exact runs of the same model, not with publications. */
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
