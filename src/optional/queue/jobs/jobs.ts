/**
 * The jobs through which trials run on other machines. A "sender" adds jobs to queues in PostgreSQL (with pg-boss), and
 * a "runner" takes them and stores their results. A job is either one trial of a run, or one case of a hunt (a
 * randomised search for bugs).
 */
import { packageVersion } from "../../../shared/artifacts.js";
import { LimitReached } from "../../../shared/errors.js";
import { sha256 } from "../../../shared/sha256.js";
import type { Examination } from "../../hunt/search/examination.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";

/** The ids of a run's input files ("parcels"). Each is stored once in the queue, under a hash of its content. */
export interface Parcels {
  /** The network file. */
  readonly network?: string;
  /** A trace of which nodes are up. */
  readonly churn?: string;
  /** The compiled folder of a user's protocol. */
  readonly protocol?: string;
  /** The program that each node runs. */
  readonly program?: string;
  /** Modules that some of the nodes run, each with the text that selects the nodes and the time; see --mix. */
  readonly mixed?: readonly { readonly id: string; readonly when: string }[];
}

export interface TrialJob {
  /** Identifies the combination of settings. All trials of one run have the same key. */
  readonly key: string;
  /** The label that `hearsay queue` shows: the scenario's name, or settings such as "fanout 3, 5 % loss". */
  readonly title: string;
  readonly settings: PlainSettings;
  /** What the sender has decided from more than the settings: from their origin, and from the sweep's other runs. */
  readonly decided?: Pick<Scenario, "hasShippedTimes" | "countsLoad">;
  /** The index of the trial in its run. */
  readonly trial: number;
  readonly parcels: Parcels;
  /** Set for a case of a hunt. The runner uses the job's `settings`, and ignores those inside the case. */
  readonly hunt?: Omit<Examination, "protocol">;
}

/** The result of a job. It is JSON text, because PostgreSQL reorders the keys of an object, and rejects NUL in one. */
export type TrialOutcome =
  // The record of a run's trial.
  | { readonly seed: number; readonly trial: string }
  // The outcome of a hunt's case.
  | { readonly seed: number; readonly examined: string }
  // Why the job can never succeed. `isLimit` is set if it reached a limit, such as that on memory.
  | { readonly failure: string; readonly isLimit?: true };

/** The outcome of a job that has thrown. The message may quote a node's data, so it loses what PostgreSQL rejects. */
export function failureOutcome(error: unknown): TrialOutcome {
  const message = error instanceof Error ? error.message : String(error);
  const failure = message.replace(/[\0\p{Cs}]/gu, "\ufffd");
  return { failure, ...(error instanceof LimitReached && { isLimit: true }) };
}

/** The failure of a job whose parcels are missing. A sender that is still waiting adds the job and its parcels anew. */
export const FILES_MISSING = "the queue no longer has the files of this run: rerun the command";

/** The sizes of trials, as MiB of memory. Each size has its own queue, so that a runner takes only what fits. */
export const SIZES_MIB = [256, 1024, 4096] as const;
/** The retry limit. A trial is requeued when its runner is lost, and fails after this many retries. */
export const RUNNERS_LOST_MAX = 20;

const DAY_S = 86_400;
/** The pg-boss options of each queue of trials. */
export const TRIAL_QUEUE = {
  retryLimit: RUNNERS_LOST_MAX,
  heartbeatSeconds: 30,
  expireInSeconds: DAY_S,
  retentionSeconds: 30 * DAY_S,
  deleteAfterSeconds: 30 * DAY_S,
} as const;
/** The name of a queue that serves only as storage: each of its jobs holds one parcel, and is never run. */
export const PARCEL_QUEUE = "parcels";
export const PARCEL_QUEUE_OPTIONS = { retentionSeconds: 60 * DAY_S } as const;

/** What a runner advertises to other processes connected to the queue. */
export interface RunnerName {
  /** The runner's build of hearsay, from `engineName`. */
  readonly engine: string;
  /** The memory limit for the trials that it accepts. */
  readonly memoryMib: number;
}

export function runnerName({ engine, memoryMib }: RunnerName): string {
  return `runner ${engine} ${memoryMib}`;
}

/** Parses a text from `runnerName`. Returns undefined for the name of any other process. */
export function runnerOf(name: string): RunnerName | undefined {
  const [kind, engine = "", memory] = name.split(" ");
  return kind === "runner" ? { engine, memoryMib: Number(memory) } : undefined;
}

/** Identifies this build. Results are comparable only with the same package version and WebAssembly module. */
export function engineName(wasmHash: string): string {
  return `${packageVersion()}-${wasmHash.slice(0, 8)}`;
}

export function queueName(engine: string, sizeMib: number): string {
  return `${engine}/${sizeMib}`;
}

/** The smallest of `SIZES_MIB` that holds this many bytes, or undefined if none does. */
export function sizeOf(bytes: number): number | undefined {
  return SIZES_MIB.find((size) => bytes <= size * 2 ** 20);
}

/** The id of a run's trial. It is a hash, so a trial that is sent twice runs only once. */
export function jobId(key: string, trial: number): string {
  return uuidOf(sha256(`${key} ${trial}`));
}

/** The first 32 hex digits in the form of a UUID, which pg-boss requires of a job's id. */
export function uuidOf(hex: string): string {
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20, 32),
  ].join("-");
}
