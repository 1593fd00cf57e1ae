/** Data that is passed between threads: plain data, shared memory and the compiled module, never a function. */
import type { PackedResult, TrialResult, TrialTask } from "../simulator/engine/trial-run.js";
import type { ProgramOutput } from "../optional/own-code/programs/output.js";
import type { Program } from "../protocols/program.js";
import type { Recording } from "../optional/microscope/records/record.js";
import type { Breach } from "../shared/errors.js";
import type { FilterFile } from "../shared/filter-file.js";
import type { NodeNotes } from "../shared/node-notes.js";
import type { LawLog, Watched } from "../simulator/watch/law-watch.js";

/** What one worker needs for its share of a trial. The omitted fields are functions, which it supplies itself. */
export interface TrialJob extends Omit<TrialTask, "now" | "waitedNs" | "afterStep" | "ownFilter"> {
  readonly backend: "wasm" | "ts";
  readonly memory: WebAssembly.Memory;
  readonly module: WebAssembly.Module;
  /** The build folder of a custom protocol; undefined for a built-in protocol. */
  readonly built?: string | undefined;
  /** The user's program that each node runs; undefined if the nodes follow a model of a protocol. */
  readonly program?: Program | undefined;
  readonly filterFile?: FilterFile | undefined;
  readonly samplerFile?: FilterFile | undefined;
  /** If set, the trial logs when its laws (invariants and liveness properties) hold, and returns that log as `laws`. */
  readonly watches?: Watched | undefined;
  /** Whether to record the trial. It then runs on the TypeScript backend, and the outcome has its `recording`. */
  readonly records?: boolean;
}

/** A job's setup: the part that all trials on one memory have in common. */
export type SharedSetup = Pick<TrialJob, "memory" | "module" | "built" | "program">;

/**
 * A job as it is sent to a thread. A thread caches the setup of its last job, because resending it
 * is expensive: each memory that a thread receives counts as a new allocation and triggers garbage
 * collection, and a node's bundle can be megabytes.
 */
export interface SentJob extends Omit<TrialJob, keyof SharedSetup> {
  /** Identifies the setup, so that a thread can tell whether it has it cached. */
  readonly setupId: number;
  readonly setup?: SharedSetup;
}

/** What a worker adds to the engine's result of a trial. */
interface Extras {
  /** Set when the nodes are programs. */
  readonly output?: ProgramOutput;
  /** Set when the job has `watches`. */
  readonly laws?: LawLog;
}

export type FinishedTrial = TrialResult & Extras;
/** A finished trial as a thread sends it back: its time series are run-length encoded. */
export type PackedTrial = PackedResult & Extras;

/** An error that ended a trial, as plain data, because an error loses its class between threads. */
export interface SentFailure extends NodeNotes {
  readonly name: string;
  readonly message: string;
  /** Which law was violated, and when, if that is what ended the trial. */
  readonly broken?: Breach;
  /** The last lines that the nodes printed. Set when the nodes are programs. */
  readonly log?: readonly string[] | undefined;
}

/**
 * A thread's reply to a job. `needsSetup` asks for the job again, with its setup. Only worker 0 has the trial's
 * `result`; the other workers reply with undefined.
 */
export type TrialOutcome =
  | { readonly needsSetup: true }
  | { readonly result: PackedTrial | undefined; readonly recording?: Recording | undefined }
  | { readonly failure: SentFailure; readonly recording?: Recording | undefined };
