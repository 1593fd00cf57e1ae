/**
 * The record of `hearsay advise`, which reads the configuration of a real cluster, simulates failures in it, and
 * proposes new values for its settings ("keys"). The whole record is `adviceRecordSchema`, at the end of this file.
 *
 * To keep secrets out, the record takes little from the user's files: known keys with their values, line numbers, and
 * those lines of a diff and file names that can hold no secret. It has no paths or hashes of the files, which are
 * numbered in reading order.
 *
 * An "alarm" is the system's reaction to a node that it believes has failed. A "pause" is a simulated freeze of a node,
 * and a "stall" is a real one, read from --stalls. A "loss" is that of a whole zone or host, except in `alarms`, where
 * it is packet loss.
 */
import * as z from "zod";
import { measuredFields, RECORD_SCHEMA } from "../../../records/head.js";
import { goalSchema, summarySchema } from "../../../records/run/record.js";

/** A location in the user's files: the file's number, and a line. */
const place = { file: z.int().nullable(), line: z.int().nullable() };
/** Parameters of the simulated protocol, by name. */
const parametersSchema = z.record(z.string(), z.union([z.number(), z.string()]));

/** One edit in the diff that turns the user's configuration into the proposed one. */
const hunkSchema = z.strictObject({
  /**
   * What the hunk changes:
   * - "lines": whole lines. Added ones go before `line`.
   * - "value": a key and its value, without the rest of their line.
   * - "variable": a value that came from --env.
   * - "command": a command to run with redis-cli.
   */
  kind: z.enum(["lines", "value", "variable", "command"]),
  ...place,
  removed: z.array(z.string()),
  added: z.array(z.string()),
  /** Where to put lines that do not belong in any of the user's files. */
  target: z.string().optional(),
  /** The line after the hunk, if it can hold no secret. */
  context: z.string().optional(),
  /** `crlf` is true if lines end in CR LF. `open` is true if the hunk ends the file without a final line break. */
  ends: z.strictObject({ crlf: z.boolean(), open: z.boolean() }).optional(),
});

/**
 * The trials with pauses of one length. `low` and `high` are 95 % bounds on the share of pauses that cause an alarm.
 */
const pointSchema = z.strictObject({
  ms: z.number(),
  alarms: z.int(),
  trials: z.int(),
  low: z.number(),
  high: z.number(),
});

/** How the share of pauses that cause an alarm depends on their length. */
const curveSchema = z.strictObject({
  /** The longest pause that the timers prove to be safe when no message is lost. */
  safeMs: z.number(),
  /** Sorted by pause length. Empty if no pause causes an alarm. */
  points: z.array(pointSchema),
  /** The trials with the pause given by --longest-pause. Null without that flag, or if such a pause is proved safe. */
  asked: pointSchema.nullable(),
});

/** An alarm is "needless" if the node only stalled. These fields estimate their number per week, with bounds. */
const needlessRateFields = { perWeek: z.number(), low: z.number(), high: z.number() };
/**
 * The needless alarms of one configuration. The estimate counts stalls up to `harmlessMs` as harmless. Where that
 * exceeds the curve's `safeMs`, it is an assumption rather than a proof.
 */
const needlessSchema = z.strictObject({ ...needlessRateFields, harmlessMs: z.number() });

/** The reasons why a failover did not happen (or came late, if `lateMs` is set), each with its number of trials. */
const causesSchema = z.array(
  z.strictObject({ text: z.string(), trials: z.int(), lateMs: z.number().nullable() }),
);

/** The trials in which the cluster loses a whole zone or host. */
const lossSchema = z.strictObject({
  unit: z.enum(["zone", "host"]),
  /** The number of zones or hosts in the cluster. */
  of: z.int(),
  /** The number of nodes in the one that is lost. */
  nodes: z.int(),
  /**
   * Set if the placement of nodes on hosts was read from Redis's CLUSTER NODES. The most critical host is then the one
   * that is lost. Otherwise the placement is assumed.
   */
  isRead: z.literal(true).optional(),
  /** The name of the timed quantity in the simulator, and its label in the report. */
  measure: z.string(),
  label: z.string(),
  trials: z.int(),
  /** Statistics of that time. Their `count` is the number of trials in which the cluster recovered. */
  ms: summarySchema,
  causes: causesSchema,
  command: z.string(),
});

/** What remains after a host is lost. `file` and `line` point to one of its nodes in the output of CLUSTER NODES. */
const hostRiskSchema = z.strictObject({ ...place, mastersUp: z.int(), shardsLost: z.int() });

/** The real hosts of a Redis Cluster. */
const hostsSchema = z.strictObject({
  count: z.int(),
  masters: z.int(),
  /** The critical hosts: those whose loss would take down a shard, or the majority of the masters. */
  risks: z.array(hostRiskSchema),
  /**
   * The proposed fix: after CLUSTER FAILOVER on `replicas`, `risksLeft` critical hosts remain. `loss` simulates losing
   * a formerly critical host after the fix.
   */
  fix: z
    .strictObject({
      replicas: z.array(z.strictObject(place)),
      risksLeft: z.int(),
      loss: lossSchema.optional(),
    })
    .optional(),
});

/** How the value of one key trades a fast reaction to a crash against needless alarms. */
const tradeOffSchema = z.strictObject({
  key: z.string(),
  /** One per value of `key`. `ms` is the mean of the main time after a crash, `answers.times[0]`. */
  points: z.array(
    z.strictObject({
      value: z.string(),
      role: z.enum(["today", "advised", "other"]),
      ms: z.number().nullable(),
      ...needlessRateFields,
    }),
  ),
});

/** The simulated results for one configuration: the user's, or a proposed one. Old records lack the optional fields. */
const answersSchema = z.strictObject({
  trials: z.int(),
  /** The seed of the first trial. A proposed change is verified with seeds that the search did not use. */
  seed: z.int().optional(),
  /**
   * The times from a crash to later events, such as its detection. The first is the main one. `ms.count` is the number
   * of trials in which the event happened.
   */
  times: z.array(z.strictObject({ measure: z.string(), label: z.string(), ms: summarySchema })),
  causes: causesSchema.optional(),
  /**
   * The longest pause that caused no alarm in the trials. It is not a guarantee; see `pause`. Null if no pause causes
   * an alarm.
   */
  longestPauseMs: z.number().nullable(),
  pause: curveSchema.optional(),
  needless: needlessSchema.optional(),
  losses: z.array(lossSchema).optional(),
  bytesPerNodeSecond: z.number(),
  /** Alarms in runs without a crash: false alarms per node per hour, or for etcd, elections per hour. */
  alarms: z.array(
    z.strictObject({
      /** The share of packets that the network dropped in this run. */
      loss: z.number(),
      perHour: z.number(),
      /** The simulated time. `nodeHours` multiplies it by the number of nodes, and is set if the rate is per node. */
      hours: z.number(),
      nodeHours: z.number().optional(),
    }),
  ),
  /** The user's goals for this configuration. If --longest-pause is given, it is the last one. */
  goals: z.array(goalSchema),
  /** The command that repeats the trials with a crash. */
  command: z.string(),
  /** The command that repeats the trials with the longest pause. */
  pauseCommand: z.string().nullable(),
});

/** The results at another cluster size. */
const growthSchema = z.strictObject({
  nodes: z.int(),
  by: z.enum(["trials", "formula"]),
  /** The mean of the main time after a crash, `answers.times[0]`. */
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
  /** What was read from the user's configuration. */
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
  /** The name of each file, or null unless the name consists of common words, as etcd.yaml does. */
  fileNames: z.array(z.string().nullable()).optional(),
  /**
   * The words that the report uses for the node that crashes or pauses, and for the alarm that a pause must not cause.
   */
  words: z.strictObject({
    victim: z.string(),
    alarm: z.string(),
    alarms: z.string(),
    needless: z.string().optional(),
  }),
  /** A summary of the --stalls file. */
  stalls: z
    .strictObject({
      form: z.enum(["column", "histogram"]),
      count: z.number(),
      /** The length of time that the file covers. */
      overMs: z.number(),
      /** `nodes` counts the nodes in the file. `exposed` counts the cluster's nodes whose stall can cause an alarm. */
      nodes: z.int(),
      exposed: z.int(),
      /** The longest stall, or the upper edge of its bucket. `unbounded` stalls were longer than the last edge. */
      longestMs: z.number(),
      unbounded: z.number(),
      /** Converts a count of stalls in the file to stalls per week in the cluster. */
      weekly: z.number(),
    })
    .optional(),
  tradeOff: tradeOffSchema.optional(),
  notes: z.array(z.strictObject({ text: z.string(), ...place })),
  answers: answersSchema,
  hosts: hostsSchema.optional(),
  growth: z.array(growthSchema),
  /**
   * - "met": the configuration meets all goals, or there are none.
   * - "changed": it meets them with `change`.
   * - "missed": it misses them, and no search for a change was made.
   * - "impossible": no allowed values meet the goals.
   * - "undecided": there were too few trials, or too little time.
   */
  outcome: z.enum(["met", "changed", "missed", "impossible", "undecided"]),
  /**
   * Why the search ended undecided: it ran out of time ("budget"), its values failed on new seeds ("seeds"), or too
   * many stalls have an unknown length ("stalls").
   */
  undecidedBy: z.enum(["budget", "seeds", "stalls"]).optional(),
  /** The keys whose values were tried, each with its range. */
  searched: z.array(z.string()),
  change: z
    .strictObject({
      keys: z.array(z.strictObject({ key: z.string(), from: z.string(), to: z.string() })).min(1),
      parameters: parametersSchema,
      diff: z.array(hunkSchema),
      /** The goals still hold if pauses, stalls and times after a crash grow by this share. */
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
