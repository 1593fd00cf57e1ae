/**
 * The record of `hearsay bench --run`. A "load" is what the text of --run describes. It has one combination, or several
 * if a setting has several values, and each combination has the record of an ordinary timed run.
 */
import * as z from "zod";
import { environmentSchema, measuredFields, RECORD_SCHEMA } from "../head.js";
import { recordSchema, type RunRecord } from "../run/record.js";
import { sweepRecordSchema } from "../sweep/record.js";

const combinationSchema = z.strictObject({
  /** Identifies it within its load, as `loadKey` does the load. */
  key: z.string(),
  /** One value for each of the record's `settings`. */
  values: z.array(z.union([z.number(), z.string(), z.boolean()])),
  /** This combination as `gate --run` takes it. Null if no flag can select one of a scenario file's values. */
  text: z.string().nullable(),
  run: recordSchema.refine(
    ({ arms }) => arms.length > 0 && arms.every(({ trials }) => trials.length > 0),
    "each backend must have a trial",
  ),
});

export const roundRecordSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("round"),
  ...measuredFields,
  title: z.string(),
  /** The text of --run. */
  load: z.string(),
  /** Equal for equal loads, however they were typed, and whatever the version of the code that ran them. */
  loadKey: z.string(),
  /** The settings with several values. */
  settings: sweepRecordSchema.shape.settings,
  /** A partial record lacks those that had no trial yet. */
  combinations: z.array(combinationSchema).min(1),
  /** An earlier run of the same load on this kind of machine. */
  baseline: z
    .strictObject({
      /** Null for the last such run. */
      name: z.string().nullable(),
      createdAt: z.string(),
      environment: environmentSchema,
      combinations: z.array(combinationSchema),
    })
    .optional(),
});

export type StoredRound = z.infer<typeof roundRecordSchema>;

export interface RoundCombination extends z.infer<typeof combinationSchema> {
  run: RunRecord;
}

export interface Baseline extends NonNullable<StoredRound["baseline"]> {
  combinations: RoundCombination[];
}

export interface RoundRecord extends StoredRound {
  combinations: RoundCombination[];
  baseline?: Baseline | undefined;
}
