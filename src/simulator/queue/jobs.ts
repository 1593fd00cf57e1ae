/**
 * The jobs of the queue. A job is a trial with all its inputs, and later its result. The id of a job is a hash of its
 * content, so the same trial is never run twice.
 */
import { packageVersion } from "../../shared/artifacts.js";
import type { TrialRecord } from "../../records/run/record.js";
import { sha256 } from "../../shared/sha256.js";
import type { Examination } from "../hunt/examine.js";
import type { PlainSettings } from "../scenario/schema.js";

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
  /** The key of the combination of settings. */
  readonly key: string;
  /** The label that `hearsay queue` shows: the scenario's name, or settings such as "fanout 3, 5 % loss". */
  readonly title: string;
  readonly settings: PlainSettings;
  readonly trial: number;
  readonly parcels: Parcels;
  /** Set for a case of a hunt. `settings` then replace those of the case. */
  readonly hunt?: Omit<Examination, "protocol">;
}

/**
 * The result of a job: a trial's record, the outcome of a hunt case (`examined`), or the reason why the trial can never
 * succeed (`failure`). `examined` is JSON text, because PostgreSQL would reorder an object's keys and reject some
 * characters that a node's view may contain.
 */
export type TrialOutcome =
  | { readonly trial: TrialRecord }
  | { readonly seed: number; readonly examined: string }
  | { readonly failure: string; readonly isLimit?: true };

/** The failure of a trial whose files are not in the queue. A sender that waits for it adds the trial and its files again. */
export const FILES_MISSING = "the queue no longer has the files of this run: rerun the command";

/** Memory in MiB that a runner must have. Each size has its own queue. */
export const SIZES_MIB = [256, 1024, 4096] as const;
/** The retry limit. A trial is requeued when its runner is lost, and fails after this many retries. */
export const RUNNERS_LOST_MAX = 20;

const DAY_S = 86_400;
export const TRIAL_QUEUE = {
  retryLimit: RUNNERS_LOST_MAX,
  heartbeatSeconds: 30,
  expireInSeconds: DAY_S,
  retentionSeconds: 30 * DAY_S,
  deleteAfterSeconds: 30 * DAY_S,
} as const;
export const PARCEL_QUEUE = "parcels";
export const PARCEL_QUEUE_OPTIONS = { retentionSeconds: 60 * DAY_S } as const;

/** What a runner advertises to other processes connected to the queue. */
export interface RunnerName {
  readonly engine: string;
  /** The memory limit for the trials that it accepts. */
  readonly memoryMib: number;
}

export function runnerName({ engine, memoryMib }: RunnerName): string {
  return `runner ${engine} ${memoryMib}`;
}

/** @returns undefined when the name is not that of a runner */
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

export function jobId(key: string, trial: number): string {
  return uuidOf(sha256(`${key} ${trial}`));
}

/** The first 32 hex digits in the form of a UUID. */
export function uuidOf(hex: string): string {
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20, 32),
  ].join("-");
}
