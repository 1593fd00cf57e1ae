/**
 * The record of a sweep, which runs a scenario for every combination of the values of some settings. A "run" holds the
 * summarised trials of one combination. Its key is a hash of all its inputs, so it is the same on every machine.
 */
import * as z from "zod";
import { environmentSchema, printedFactsSchema } from "../head.js";
import {
  comparisonSchema,
  goalSchema,
  measureTextSchema,
  nodeIncidentsSchema,
  overflowSchema,
  scenarioSchema,
  summarySchema,
  type ScenarioRecord,
} from "../run/record.js";

export const SWEEP_SCHEMA = "hearsay.sweep/1";

/** A sweep with more trials than this keeps only their summaries, because its record must fit into one file. */
export const TRIALS_KEPT_MAX = 100_000;

const value = z.union([z.number(), z.string(), z.boolean()]);

/** A setting that takes several values: a column of the table. */
const sweptSettingSchema = z.strictObject({
  /**
   * The dotted path in a scenario file, such as "nodes" or "parameters.fanout". It is "scenario" when a suite is swept.
   */
  field: z.string(),
  /** The display name, such as "fanout" or "loss". */
  name: z.string(),
  unit: z.string(),
  values: z.array(value).min(1),
});

/** One series over all trials of a run; see src/records/curves.ts. All lists have the length of `time`. */
const curveSchema = z.strictObject({
  time: z.array(z.number()),
  /** null where more than half of the trials have ended. */
  median: z.array(z.number().nullable()),
  mean: z.array(z.number()),
  /** The 10th and the 90th percentile. */
  low: z.array(z.number()),
  high: z.array(z.number()),
  /** The trials that have not ended before this time. */
  running: z.array(z.number()),
  /** Set if some times are left out, because a trial had no finite value there. */
  hasGaps: z.literal(true).optional(),
});

/** What a timed sweep measured for a combination, with one trial at a time and after a warm-up. */
const timingSchema = z.strictObject({
  /** The number of workers used, which may be fewer than the user asked for. */
  workers: z.int().min(1),
  /** Memory laid out for a trial. It is the same on both backends. */
  memoryBytes: z.number(),
  /** The time of a trial. */
  elapsedMs: z.strictObject({ wasm: summarySchema.optional(), ts: summarySchema.optional() }),
  /** Set if the combinations took turns, so that their trials of one seed ran at about the same time. */
  inTurns: z.literal(true).optional(),
  ...comparisonSchema.shape,
});

export const sweptRunSchema = z.strictObject({
  /** A hash of the settings, the files that they name, and the module that runs them: 32 hex digits. */
  key: z.string(),
  /** The combination: one value for each of the record's `settings`, in their order. */
  values: z.array(value),
  nodes: z.int().min(2),
  /** The number of trials behind the summaries. */
  trials: z.int().min(1),
  /** Time of all trials, added up. */
  elapsedMs: z.number(),
  /** Trials that stopped at the round limit. */
  atRoundLimit: z.int().min(0),
  /** Set if a trial ended because its coverage had levelled off under churn. */
  levelledOff: z.literal(true).optional(),
  ...nodeIncidentsSchema.shape,
  /** The caps of the model that overflowed, counted over all trials. Absent when there were none. */
  overflows: z.array(overflowSchema).optional(),
  /** Why the model could not determine a measure, from the first trial with such a reason. */
  unsure: z.string().optional(),
  /** The warnings of its trials; see run/warnings.ts. Absent when there were none, and in old records. */
  warnings: z.array(z.strictObject({ kind: z.string(), text: z.string() })).optional(),
  /** The hash of the digests of all trials. Absent in old records. */
  digest: z.string().optional(),
  /** The summary of each measure, by name. A measure that no trial has is left out, unless it is withheld. */
  summary: z.record(z.string(), summarySchema),
  /** The value of each trial, for the names of `summary`. Old records and very large sweeps have none. */
  trialValues: z.record(z.string(), z.array(z.number().nullable())).optional(),
  /** Gauges, counts and conditions over time. A large sweep has none. */
  curves: z.record(z.string(), curveSchema).optional(),
  timing: timingSchema.optional(),
  goals: z.array(goalSchema).optional(),
  /** The entries in which its scenario differs from that of the sweep, such as the clock. Old records have none. */
  scenario: scenarioSchema.partial().optional(),
});

/** A search for the cheapest combination that meets all goals. Combinations have as many trials as they needed. */
const tuneSchema = z.strictObject({
  /** The measure to optimise. */
  least: z.string(),
  /** The key of the chosen combination. Null when none is known to meet all goals. */
  choice: z.string().nullable(),
  /** The keys of undecided combinations that may be better than the choice. */
  undecided: z.array(z.string()),
  budgetMs: z.number(),
  /** An undecided goal on a rare event, and the number of trials without that event that would decide it. */
  unseen: z.strictObject({ goal: z.string(), trials: z.number() }).optional(),
  /** The command that repeats the choice. */
  repeat: z.string().nullable(),
  /** Set if the machine was busy during timed trials: the share of their time in which they waited for a core. */
  waitedShare: z.number().optional(),
  /** Set with it if their times exclude that wait. */
  clock: z.literal("running").optional(),
});

/** What to show of the designs that a sweep varies. It is taken from the model's `tradeOffs`. */
const tradeOffSchema = z.strictObject({
  /** The swept settings that select a design. */
  fields: z.array(z.string()),
  /** The measures of their kernels' time and memory. */
  times: z.array(z.string()),
  memory: z.array(z.string()),
  /** The measures of the outcome, beginning with the user's `answer`, or else what the designs affect most directly. */
  outcomes: z.array(z.string()).min(1),
  notes: z.array(z.string()),
});

export const sweepRecordSchema = z.strictObject({
  schema: z.literal(SWEEP_SCHEMA),
  kind: z.literal("sweep"),
  /** Made from the keys of all runs: the same sweep has the same id. */
  id: z.string(),
  createdAt: z.string(),
  /** A sweep is "partial" if it was interrupted. Running the same command again resumes it. */
  status: z.enum(["complete", "partial"]),
  command: z.string(),
  title: z.string(),
  settings: z.array(sweptSettingSchema),
  /** The complete scenario of the first combination. It provides the values that all combinations share. */
  scenario: scenarioSchema,
  /** For each protocol the texts of its own measures. */
  measures: z.record(z.string(), z.record(z.string(), measureTextSchema)).optional(),
  backend: z.enum(["wasm", "ts", "both"]),
  environment: environmentSchema,
  facts: printedFactsSchema,
  /** In the order of the values, the last setting varying fastest. */
  runs: z.array(sweptRunSchema),
  tune: tuneSchema.optional(),
  tradeOff: tradeOffSchema.optional(),
});

export type SweptSetting = z.infer<typeof sweptSettingSchema>;
export type TimeCurve = z.infer<typeof curveSchema>;
export type SweptTiming = z.infer<typeof timingSchema>;
export type SweptRun = z.infer<typeof sweptRunSchema>;
/** What any release wrote. `upgradeSweep` gives it today's form. */
export type StoredSweep = z.infer<typeof sweepRecordSchema>;

export interface SweepRecord extends StoredSweep {
  scenario: ScenarioRecord;
}
