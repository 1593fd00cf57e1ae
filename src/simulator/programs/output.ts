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

/** What a trial of programs reports in addition to the engine's counts. */
export interface ProgramOutput extends RunnerOutput, ScriptOutput, WatchedWork, FaultsOutput {
  readonly crashes: readonly Crash[];
  /** The settings that nodes asked for with `setting`, with their defaults. */
  readonly settings: Readonly<Record<string, number>>;
  readonly log: readonly string[];
  readonly usesStreams: boolean;
  /** When TCP delivers the bytes that it held at the end of the last fault, if any. May be after the trial's end. */
  readonly heldUntilMs?: number;
  /** These three flags record whether any node sent a datagram, read a skewed clock, or lost data in a disk wipe. */
  readonly usesDatagrams?: boolean;
  readonly sawSkew?: boolean;
  readonly lostDisk?: boolean;
  /** Only with a workload. */
  readonly clients?: ClientsOutput;
}
