/** The time of a gossip round in five parts: the four kernels that a model times, and the rest. */
import * as z from "zod";

const times = z.array(z.number().min(0));

/** Milliseconds in each part. The lists have equal lengths, and the five values at an index add up to one round. */
export const partTimesSchema = z.strictObject({
  sampling: times,
  dedup: times,
  merkleDiff: times,
  merkleUpdate: times,
  /** The model's own code, messages, and waiting for other workers. */
  model: times,
});

const share = z.number().min(0).max(1);

/** The parts of a run's rounds, reduced to what a report shows. */
export const roundPartsSchema = z.strictObject({
  /** What a time of `byTrial` covers. Absent before 4.0, when it was the mean round of a whole trial. */
  span: z.enum(["loaded round", "mean round", "trial"]).optional(),
  backends: z
    .array(
      z.strictObject({
        backend: z.enum(["wasm", "ts"]),
        /** A time for each trial. An index has the same seed on both backends. */
        byTrial: partTimesSchema,
        /** Each round, as the mean of the trials that ran it. Empty if the rounds were not timed. */
        byRound: partTimesSchema,
      }),
    )
    .min(1),
  /** After each round, as means over the trials: the nodes that have all updates, and the deliveries made. */
  progress: z.strictObject({ coverage: z.array(share), delivered: z.array(share) }),
});

export type PartTimes = z.infer<typeof partTimesSchema>;
export type Part = keyof PartTimes;
export type RoundParts = z.infer<typeof roundPartsSchema>;
export type Span = NonNullable<RoundParts["span"]>;
