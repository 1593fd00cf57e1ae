/** What the host of programs reports about a trial. */
import type { ClientsOutput } from "./clients/clients.js";
import type { WatchedWork } from "./declared/work.js";
import type { FaultsOutput } from "./faults.js";
import type { Death, RunnerOutput } from "./runner.js";
import type { ScriptOutput } from "./scripts.js";

/** A node that stopped by a fault of its own. */
export interface Crash extends Death {
  readonly node: number;
  readonly ms: number;
}

/** The output of the nodes in a trial beside its counts. */
export interface ProgramOutput extends RunnerOutput, ScriptOutput, WatchedWork, FaultsOutput {
  readonly crashes: readonly Crash[];
  /** The settings that nodes asked for with `setting`, with their defaults. */
  readonly settings: Readonly<Record<string, number>>;
  readonly log: readonly string[];
  readonly usesStreams: boolean;
  /** When the bytes arrive that TCP held at the end of the last fault, even if the trial ends before. Absent without any. */
  readonly heldUntilMs?: number;
  /** Each is set if it happened: a node sent a datagram; read a skewed clock; lost data with its disk. */
  readonly usesDatagrams?: boolean;
  readonly sawSkew?: boolean;
  readonly lostDisk?: boolean;
  /** Only with a workload. */
  readonly clients?: ClientsOutput;
}
