/**
 * The record of `hearsay advise`. To keep secrets out, it stores only numbers, known key names and
 * line numbers: no paths, other text or hashes from the user's files. Files are numbered in reading
 * order.
 */
import * as z from "zod";
import { measuredFields, RECORD_SCHEMA } from "../head.js";
import { goalSchema, summarySchema } from "../run/record.js";

const place = { file: z.int().nullable(), line: z.int().nullable() };
const parametersSchema = z.record(z.string(), z.union([z.number(), z.string()]));

const hunkSchema = z.strictObject({
  /**
   * lines: whole lines; added ones go before `line`. value: a key and its value, without the rest of their line.
   * variable: a value from --env. command: for redis-cli.
   */
  kind: z.enum(["lines", "value", "variable", "command"]),
  ...place,
  removed: z.array(z.string()),
  added: z.array(z.string()),
  /** For lines that have no place in the user's files: where the system reads them. */
  target: z.string().optional(),
  /** The line after the hunk, if it can hold no secret. */
  context: z.string().optional(),
  /** crlf: the lines end in CR LF. open: the last line of the hunk ends the file, without a line end. */
  ends: z.strictObject({ crlf: z.boolean(), open: z.boolean() }).optional(),
});

/** Pauses of one length. `low` and `high` bound the share that causes an alarm, each with 95 % confidence. */
const pointSchema = z.strictObject({
  ms: z.number(),
  alarms: z.int(),
  trials: z.int(),
  low: z.number(),
  high: z.number(),
});

const curveSchema = z.strictObject({
  /** The longest pause that the timers prove to be safe when no message is lost. */
  safeMs: z.number(),
  /** The shortest first. Empty when no pause causes an alarm. */
  points: z.array(pointSchema),
  /** The trials of --longest-pause. null without it, and when its length is safe. */
  asked: pointSchema.nullable(),
});

/** Needless failovers in a week with the stalls of --stalls: the estimate, and its bounds. */
const perWeek = { perWeek: z.number(), low: z.number(), high: z.number() };
/** Stalls up to `harmlessMs` count as harmless. Above `safeMs` that is an assumption. */
const needlessSchema = z.strictObject({ ...perWeek, harmlessMs: z.number() });

/** Why no failover came in this many trials, or with `lateMs` why it came late. */
const causesSchema = z.array(
  z.strictObject({ text: z.string(), trials: z.int(), lateMs: z.number().nullable() }),
);

/** The first of `of` zones or hosts fails with its `nodes`. `ms.count` is the number of trials that recovered. */
const lossSchema = z.strictObject({
  unit: z.enum(["zone", "host"]),
  of: z.int(),
  nodes: z.int(),
  /** The layout is that of CLUSTER NODES, and the host is its worst. Otherwise the layout is assumed. */
  isRead: z.literal(true).optional(),
  measure: z.string(),
  label: z.string(),
  trials: z.int(),
  ms: summarySchema,
  causes: causesSchema,
  command: z.string(),
});

/** What is left after the loss of a host. The place is the line of one of its nodes in CLUSTER NODES. */
const hostRiskSchema = z.strictObject({ ...place, mastersUp: z.int(), shardsLost: z.int() });

const hostsSchema = z.strictObject({
  count: z.int(),
  masters: z.int(),
  /** The hosts whose loss takes a shard, or the majority of the masters. */
  risks: z.array(hostRiskSchema),
  /** CLUSTER FAILOVER on `replicas` leaves `risksLeft` such hosts. `loss` is then the loss of a former one. */
  fix: z
    .strictObject({
      replicas: z.array(z.strictObject(place)),
      risksLeft: z.int(),
      loss: lossSchema.optional(),
    })
    .optional(),
});

const tradeOffSchema = z.strictObject({
  key: z.string(),
  /** `ms` is the mean of the first of `times`. */
  points: z.array(
    z.strictObject({
      value: z.string(),
      role: z.enum(["today", "advised", "other"]),
      ms: z.number().nullable(),
      ...perWeek,
    }),
  ),
});

/** Old records lack the optional fields. */
const answersSchema = z.strictObject({
  trials: z.int(),
  /** The seed of the first trial. The answers of a change have seeds that the search did not use. */
  seed: z.int().optional(),
  /**
   * The times from a crash in ms, for each measure. The first is the main one. `count` is the number of trials that saw
   * the event.
   */
  times: z.array(z.strictObject({ measure: z.string(), label: z.string(), ms: summarySchema })),
  causes: causesSchema.optional(),
  /**
   * The longest pause without an alarm in the trials. It is not a guarantee: see `pause`. null: no
   * pause leads to a verdict.
   */
  longestPauseMs: z.number().nullable(),
  pause: curveSchema.optional(),
  needless: needlessSchema.optional(),
  losses: z.array(lossSchema).optional(),
  bytesPerNodeSecond: z.number(),
  /** Without a crash: false alarms per node and hour, or for etcd elections per hour. */
  alarms: z.array(
    z.strictObject({
      loss: z.number(),
      perHour: z.number(),
      hours: z.number(),
      nodeHours: z.number().optional(),
    }),
  ),
  /** The goals. --longest-pause adds a last one. */
  goals: z.array(goalSchema),
  /** The command that repeats the trials with a crash. */
  command: z.string(),
  /** The command that repeats the trials with the longest pause. */
  pauseCommand: z.string().nullable(),
});

const growthSchema = z.strictObject({
  nodes: z.int(),
  by: z.enum(["trials", "formula"]),
  /** Mean of the first of `times`. */
  ms: z.number().nullable(),
  longestPauseMs: z.number().nullable(),
  /** The number of trials behind `longestPauseMs`. */
  pauseTrials: z.int().optional(),
  bytesPerNodeSecond: z.number(),
  /** The limits that this size is the first to exceed. */
  crosses: z.array(z.string()),
});

export const adviceRecordSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("advise"),
  ...measuredFields,
  createdAt: z.iso.datetime(),
  read: z.strictObject({
    system: z.string(),
    protocol: z.string(),
    preset: z.string(),
    nodes: z.int(),
    /** The parameters of the preset, and those that the configuration sets. */
    parameters: parametersSchema,
    keys: z.array(
      z.strictObject({
        key: z.string(),
        value: z.string(),
        parameter: z.string(),
        /** "file", "default", or the flag that gave the value. */
        from: z.string(),
        ...place,
      }),
    ),
    unmodelled: z.array(z.strictObject({ key: z.string(), ...place })),
  }),
  seed: z.int(),
  /** The name of each file, if it has only usual words such as etcd.yaml. */
  fileNames: z.array(z.string().nullable()).optional(),
  /** Text for the node that crashes or pauses, and for the alarm that a pause must not cause. */
  words: z.strictObject({
    victim: z.string(),
    alarm: z.string(),
    alarms: z.string(),
    needless: z.string().optional(),
  }),
  /** What --stalls has read. */
  stalls: z
    .strictObject({
      form: z.enum(["column", "histogram"]),
      count: z.number(),
      overMs: z.number(),
      /** The nodes in the file, and the nodes of the cluster whose stall can cause an alarm. */
      nodes: z.int(),
      exposed: z.int(),
      /** The longest stall, or the upper edge of its bucket. `unbounded` stalls were longer than the last edge. */
      longestMs: z.number(),
      unbounded: z.number(),
      /** How often in a week the cluster has a stall that the file has once. */
      weekly: z.number(),
    })
    .optional(),
  tradeOff: tradeOffSchema.optional(),
  notes: z.array(z.strictObject({ text: z.string(), ...place })),
  answers: answersSchema,
  /** The real hosts of a Redis Cluster. */
  hosts: hostsSchema.optional(),
  growth: z.array(growthSchema),
  /**
   * met: the configuration meets all goals, or there are none. changed: it meets them with `change`. missed: it misses
   * them, and no change was searched. impossible: no allowed values meet the goals. undecided: trials or time were too
   * few.
   */
  outcome: z.enum(["met", "changed", "missed", "impossible", "undecided"]),
  /**
   * Why the search left it undecided. budget: it ran out of time. seeds: its values failed on new seeds. stalls: the
   * lengths of too many stalls are unknown.
   */
  undecidedBy: z.enum(["budget", "seeds", "stalls"]).optional(),
  /** The keys whose values were tried, each with its range. */
  searched: z.array(z.string()),
  change: z
    .strictObject({
      keys: z.array(z.strictObject({ key: z.string(), from: z.string(), to: z.string() })).min(1),
      parameters: parametersSchema,
      diff: z.array(hunkSchema),
      /** The goals also hold when pauses, stalls and times after a crash are longer by this share. */
      margin: z.number().optional(),
      answers: answersSchema,
    })
    .nullable(),
});

export type AdviceRecord = z.infer<typeof adviceRecordSchema>;
export type Answers = z.infer<typeof answersSchema>;
export type PausePoint = z.infer<typeof pointSchema>;
export type PauseCurve = z.infer<typeof curveSchema>;
export type Needless = z.infer<typeof needlessSchema>;
export type Loss = z.infer<typeof lossSchema>;
export type Hosts = z.infer<typeof hostsSchema>;
export type HostRisk = z.infer<typeof hostRiskSchema>;
export type TradeOff = z.infer<typeof tradeOffSchema>;
export type Growth = z.infer<typeof growthSchema>;
export type Hunk = z.infer<typeof hunkSchema>;
