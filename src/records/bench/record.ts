/**
 * The record of `hearsay bench`, which times each kernel in several implementations ("variants").
 *
 * The timing is repeated in rounds, which are not gossip rounds. Each round of a kernel has a fresh process, in which
 * the variants take turns to run timed blocks of calls. Times are in nanoseconds per operation, such as per key inserted.
 */
import * as z from "zod";
import { measuredFields, RECORD_SCHEMAS } from "../head.js";
import { roundPartsSchema } from "../round-parts.js";

const time = z.number().positive();

const benchVariantSchema = z.strictObject({
  /** "wasm", "ts", "c", or the package name and version of another library. */
  name: z.string(),
  /**
   * A variant is "wrong" if its result differs, in which case it is not timed, and "missing" if it is not installed.
   */
  status: z.enum(["timed", "wrong", "missing"]),
  /** Why the variant is wrong, or how to install a missing one. For a timed variant, why it has no ratio. */
  note: z.string().nullable(),
  /** A hash of the result. Null for another library whose results cannot equal ours and were checked in another way. */
  digest: z
    .string()
    .regex(/^[0-9a-f]{16}$/)
    .nullable(),
  /** The time per operation in each round, in time order. */
  nsPerOperation: z.array(time),
  summary: z.strictObject({ p50: time, min: time, max: time }).nullable(),
  /** Time of this variant divided by the time of WASM, paired by round; null where either was not timed. */
  overWasm: z
    .strictObject({ ratio: time, ci95: z.tuple([time.nullable(), time.nullable()]) })
    .nullable(),
  /**
   * Percentiles of many short timings ("samples"). Each sample is the mean time of about `operations` consecutive
   * operations. p99 is null if there are too few samples.
   */
  samples: z
    .strictObject({
      count: z.int().min(1),
      operations: z.int().min(1),
      p50: time,
      p99: time.nullable(),
      /** Up to 100 evenly spaced quantiles, ascending, which give the distribution. Absent in old records. */
      quantiles: z.array(time).optional(),
    })
    .optional(),
  /** `summary.p50` in the record's previous run. */
  previousNs: time.optional(),
});

/** One bench at one size. `arms` holds its variants. */
export const benchRowSchema = z.strictObject({
  id: z.string(),
  title: z.string(),
  /**
   * What the time includes:
   * - "compute": only the kernel, on data that is already in its memory.
   * - "call": also one call per operation, with its arguments.
   * - "end-to-end": everything that a user of the kernel's class pays for.
   */
  scope: z.enum(["compute", "call", "end-to-end"]),
  /** The name of one operation, such as "key" or "node". */
  operation: z.string(),
  size: z.int().min(1),
  /** Whether this is the bench's main size. */
  headline: z.boolean(),
  /** The operations that one run of the bench does, and the bytes that it reads or writes. */
  operations: z.int().min(1),
  workingSetBytes: z.number().min(0),
  /**
   * The number of worker threads. Present only if the row times a whole simulated gossip round instead of a kernel.
   * `size` is then the number of nodes, and each time comes from one trial.
   */
  workers: z.int().min(1).optional(),
  /** For the largest whole round: its time by part and by round. */
  parts: roundPartsSchema.optional(),
  /** The number of processes that the times come from. Old records lack it, and had one. */
  processes: z.int().min(1).optional(),
  /** The share of processor time that other programs took. */
  busyShare: z.number().min(0).optional(),
  arms: z.array(benchVariantSchema),
});

/** Cost of finding the difference of two sets, by method. */
const reconcileRowSchema = z.strictObject({
  method: z.string(),
  /** Items that each side holds. */
  items: z.int().min(0),
  differences: z.int().min(0),
  bytes: z.number().min(0),
  roundTrips: z.number().min(0),
});

export const benchRecordSchema = z.strictObject({
  schema: z.enum(RECORD_SCHEMAS),
  kind: z.literal("bench"),
  ...measuredFields,
  /** The number of rounds per bench. */
  rounds: z.int().min(1),
  /** About how long each variant runs in one round. */
  blockMs: z.number().positive(),
  seed: z.int(),
  rows: z.array(benchRowSchema),
  reconciliation: z.array(reconcileRowSchema),
  /** The last comparable run on this machine. Its commit is null outside a clone of hearsay. */
  previous: z
    .strictObject({
      id: z.string(),
      createdAt: z.string(),
      commit: z.string().nullable(),
      dirty: z.boolean(),
      busyShare: z.number().min(0),
    })
    .optional(),
});

export type BenchVariant = z.infer<typeof benchVariantSchema>;
export type ReconcileRow = z.infer<typeof reconcileRowSchema>;
/** What any release wrote. `upgradeBench` gives it today's form. */
export type StoredBench = z.infer<typeof benchRecordSchema>;
export type BenchRow = StoredBench["rows"][number] & { processes: number };
export type BenchRecord = Omit<StoredBench, "rows"> & { rows: BenchRow[] };

/** The rounds for which a row has times. */
export function roundsOf({ arms }: BenchRow): number {
  return Math.max(0, ...arms.map(({ nsPerOperation }) => nsPerOperation.length));
}
