/**
 * The record of `hearsay views`: how peer-sampling overlays develop round by round, and how they heal after a crash.
 * A node's view is its list of peers, and the overlay is the directed graph of all views.
 * Figures cover live nodes only. Times are in ms, and exclude the analysis of the graph.
 */
import * as z from "zod";
import { measuredFields, RECORD_SCHEMA } from "../head.js";

const digest = z.string().regex(/^[0-9a-f]{16}$/);

/** One measurement of an overlay. */
const viewPointSchema = z.strictObject({
  round: z.int().min(0),
  /** Standard deviation of the in-degree over the nodes. */
  inDegreeSd: z.number(),
  /** Mean clustering coefficient of a sample of nodes. */
  clustering: z.number(),
  /** Mean length of shortest paths from a sample of nodes to all they reach. */
  pathLength: z.number(),
  components: z.int().min(1),
});

/** The state of the links some rounds after the crash. Round 0 is the moment of the crash. */
const healingPointSchema = z.strictObject({
  round: z.int().min(0),
  deadLinksPerNode: z.number().min(0),
  components: z.int().min(1),
  /** Share of the live nodes in the largest component. */
  largestShare: z.number().min(0).max(1),
});

/** An "arm": the result of a trial on one backend. */
const viewArmSchema = z.strictObject({
  backend: z.enum(["wasm", "ts"]),
  /** The digests of all views before the crash and at the end. */
  digests: z.tuple([digest, digest]),
  elapsedMs: z.number().min(0),
  nsPerNodeRound: z.number().min(0),
});

const viewTrialSchema = z.strictObject({
  seed: z.int().min(0).max(0xffffffff),
  arms: z.array(viewArmSchema).min(1),
  points: z.array(viewPointSchema).min(1),
  /** inDegree[d] = the number of nodes that are in d views, before the crash. */
  inDegree: z.array(z.int().min(0)),
  healing: z.array(healingPointSchema),
  /** The share of the trial in which it waited for a core. Absent before 1.8. */
  waitedShare: z.number().min(0).optional(),
});

const overlaySchema = z.strictObject({
  name: z.string(),
  protocol: z.string(),
  parameters: z.record(z.string(), z.union([z.number(), z.string()])),
  bytesPerNode: z.number(),
  trials: z.array(viewTrialSchema),
  /** null where only one backend ran. */
  digestsEqual: z.boolean().nullable(),
});

export const viewsRecordSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("views"),
  ...measuredFields,
  nodes: z.int().min(2),
  rounds: z.int().min(0),
  /** Share of the nodes that die at once after `rounds`; 0 = none. */
  crash: z.number().min(0).max(1),
  healRounds: z.int().min(0),
  trials: z.int().min(1),
  seed: z.int(),
  /** The number of random nodes from which paths are measured. 20 if it is not stored. */
  pathSources: z.int().min(1).optional(),
  overlays: z.array(overlaySchema),
});

export type ViewTrial = z.infer<typeof viewTrialSchema>;
export type Overlay = z.infer<typeof overlaySchema>;
export type ViewsRecord = z.infer<typeof viewsRecordSchema>;
