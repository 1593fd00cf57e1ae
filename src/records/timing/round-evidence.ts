/**
 * Evidence of how reliable the timing of a benchmark is: garbage collections, machine load and V8's optimisation.
 * A block is a timed batch of calls on one side, the base or the head. A round is a series of blocks in new processes,
 * and a row holds all rounds of one benchmark.
 */
import * as z from "zod";

const count = z.int().min(0);

/** Garbage collections of one side, base or head, in the timed blocks of a round. */
const collectionsSchema = z.strictObject({
  /** The time in ms that collections of any kind took within blocks. */
  ms: z.number().min(0),
  /** Blocks of this side that contain a full collection, counted from 0 in their order. */
  majorBlocks: z.array(count),
});

export const roundEvidenceSchema = z.strictObject({
  /** The number of blocks, and how many of them began before the previous one had finished, by the monotonic clock. */
  order: z.strictObject({ blocks: count, overlaps: count }),
  collections: z.strictObject({ base: collectionsSchema, head: collectionsSchema }),
  /** Share of CPU time that the hypervisor kept for others; null where the system does not report. */
  steal: z.number().min(0).max(1).nullable(),
  /** The share of the blocks' duration in which other work had the processor. The times of the blocks exclude it. */
  waited: z.number().min(0).max(1).optional(),
  /** Whether the main threads of both sides were pinned to the same core. */
  isPinned: z.boolean().optional(),
  /** Set if the sides ran one at a time. Stored records fix this name. The quads then say nothing about the round's error. */
  isInTurns: z.literal(true).optional(),
  /** Share of the round in which a CPU quota throttled the processes. Null when there is no quota. */
  throttled: z.number().min(0).nullable(),
});

const isAtTopTier = z.union([z.boolean(), z.literal("unknown")]);

/**
 * How far V8 optimised one side. V8 compiles code in tiers, of which TurboFan is the top one. A probe reads the tiers
 * in a separate process, with V8's native syntax enabled.
 */
const variantTiersSchema = z.strictObject({
  /**
   * Whether the timed function has its own code at the top tier. One that is inlined into its loop may never get any.
   */
  run: isAtTopTier,
  /** Whether the loop that calls it runs at the top tier. */
  loop: isAtTopTier,
  /** How many of the called WASM exports TurboFan has compiled. Null if there is no WASM. */
  exports: z.strictObject({ top: count, all: count }).nullable(),
  /** How often the function or its loop left the top tier. */
  deopts: count,
  /** The number of blocks until the tiers stopped changing. */
  blocks: count,
});

export const rowEvidenceSchema = z.strictObject({
  /** Bytes on the heap that one call allocates; null when it was not measured. */
  allocated: z.strictObject({ base: z.number(), head: z.number() }).nullable(),
  /** A side is null if no probe of V8's tiers ran for it. */
  tiers: z.strictObject({
    base: variantTiersSchema.nullable(),
    head: variantTiersSchema.nullable(),
  }),
});

export type Collections = z.infer<typeof collectionsSchema>;
export type VariantTiers = z.infer<typeof variantTiersSchema>;
export type RowEvidence = z.infer<typeof rowEvidenceSchema>;

/** Whether any round of these rows was pinned to one core, or undefined if the record does not say. */
export function isPinned(
  rows: readonly {
    readonly rounds: readonly { evidence?: z.infer<typeof roundEvidenceSchema> | undefined }[];
  }[],
): boolean | undefined {
  const known = rows
    .flatMap(({ rounds }) => rounds)
    .map(({ evidence }) => evidence?.isPinned)
    .filter((pinned) => pinned !== undefined);
  return known.length === 0 ? undefined : known.includes(true);
}
