/** The results that `ProgramHost` reports after a trial. */
import type { ClientsOutput } from "./clients/clients-output.js";
import type { WatchedWork } from "./declared/work.js";
import type { FaultsOutput } from "./faults.js";
import type { Death, RunnerOutput } from "./runner.js";
import type { ScriptOutput } from "./scripts.js";

/** A node that crashed by itself. */
export interface Crash extends Death {
  readonly node: number;
  readonly ms: number;
}

/** The latest exit of a supervised process that no fault explains. */
export interface CrashLoop extends Crash {
  /** A trial that ends before this time has not shown that the exits are over. */
  readonly untilMs: number;
}

/** What a trial of programs reports in addition to the engine's counts. */
export interface ProgramOutput extends RunnerOutput, ScriptOutput, WatchedWork, FaultsOutput {
  readonly crashes: readonly Crash[];
  readonly crashLoop?: CrashLoop;
  /** The default of each setting that a node read by calling `setting(name, default)`. */
  readonly settings: Readonly<Record<string, number>>;
  readonly log: readonly string[];
  /** Whether any node sent bytes on a TCP stream. */
  readonly usesStreams: boolean;
  /**
   * Faults can hold up bytes in TCP. This is the time at which TCP has caught up after the last fault, which may be
   * after the trial's end. It is absent if nothing was held.
   */
  readonly heldUntilMs?: number;
  /** Whether any node sent a datagram. */
  readonly usesDatagrams?: boolean;
  /** Whether any node read a skewed clock. */
  readonly sawSkew?: boolean;
  /** Whether any node lost data in a disk wipe. */
  readonly lostDisk?: boolean;
  /** Only with a workload. */
  readonly clients?: ClientsOutput;
}
