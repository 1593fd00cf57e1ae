/**
 * What the clients of a workload report at the end of a trial.
 *
 * In a set workload (`broadcast` or `g-set`), clients add values to a replicated set and read it back. They read too
 * rarely to see exactly when a value has spread. So run/probed-trial.ts may repeat the trial with probe reads: extra
 * reads that only serve to measure this.
 */
import type { SetLog } from "../../workloads/set-log.js";
import type { Measured } from "../../workloads/verdict.js";
import type { Operation } from "../../workloads/workload.js";

export interface ClientsOutput extends Measured {
  /** The name of the workload. */
  readonly workload: string;
  /** The number of operations that succeeded. */
  readonly successes: number;
  /** Describes a reply that hearsay accepts, but Maelstrom would reject. */
  readonly warning?: string | undefined;
  /** The number of requests and replies between clients and nodes. */
  readonly messages: number;
  /** Present only for a set workload. */
  readonly set?: SetSummary;
  /** The names of measures whose true values may be higher. */
  readonly lowerBounds?: string[];
  /** The names of measures that the trial cannot determine, and a note for the user. */
  readonly unsure?: { measures: string[]; why: string };
  /**
   * Why the trial is inconclusive although no property was violated. `isIdle` is set if the only reason is that some
   * type of request never succeeded.
   */
  readonly undecided?: { readonly reason: string; readonly isIdle?: true } | undefined;
}

/** The facts from which a repetition with probe reads is planned. */
interface SetSummary {
  /** The nodes that got a final read after the load. */
  readonly liveNodes: readonly number[];
  /** The number of values that clients tried to add. */
  readonly values: number;
}

export function summarizeSet(setLog: SetLog, history: readonly Operation[]): SetSummary {
  const finals = history.filter(({ isFinal }) => isFinal);
  const liveNodes = [...new Set(finals.map(({ node }) => node))];
  return { liveNodes, values: setLog.values.length };
}
