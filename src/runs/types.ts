/** The hooks that show the progress of a run. */
import type { Pacing } from "../shared/lockstep.js";
import type { BackendName } from "../simulator/scenario/scenario.js";
import type { ProgramOutput } from "../optional/own-code/programs/output.js";

/** Progress of one trial, for display. */
export interface TrialProgress {
  readonly backend: BackendName;
  /** The index of the trial. */
  readonly trial: number;
  /** The number of trials, including the "traced" one, which collects extra data for the report, such as hop counts. */
  readonly trials: number;
  /** Completed rounds and the share informed so far. */
  readonly round: number;
  readonly coverage: number;
  /** Set while both backends take turns. Only the first one then reports. */
  readonly isInLockstep?: true;
  /** Set during warm-up trials, which are not recorded. Their `trial` is 0. */
  readonly isWarmUp?: true;
  /** TypeScript's time divided by WASM's, over the finished pairs of a run that compares them. */
  readonly speedup?: number;
}

export interface RunHooks {
  /** Called at most ten times a second and once at the end of each trial. */
  readonly onProgress?: (progress: TrialProgress) => void;
  /**
   * Called once with the cause, in one line, when a trial fails. The record is then partial. Without this hook, the run
   * throws.
   */
  readonly onFailure?: (cause: string, error?: Error) => void;
  /** Called after each trial whose nodes are programs, with what they "said": their output, such as their crashes. */
  readonly onSaid?: (seed: number, output: ProgramOutput) => void;
  /** Called after each recorded trial, with the wall time of each of its rounds. */
  readonly onRoundTimes?: (backend: BackendName, roundMs: readonly number[]) => void;
  /** Aborting ends the run within a second; the record then has status "partial". */
  readonly signal?: AbortSignal;
  /** Command line to store in the record. */
  readonly command?: string;
}

/** For the gate. It is not part of the public API. */
export interface PacedHooks extends RunHooks {
  /** Makes the trials of a single backend take turns with another process. They run one at a time. A warm-up takes no turns. */
  readonly pacing?: Pacing | undefined;
}
