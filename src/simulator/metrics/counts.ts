/** What the engine counts during a trial: the only input of coverage and traffic metrics. */

/**
 * Counts of one trial. The arrays have the same length, at least 1; entry i describes the step that finished at
 * time[i]. A series may begin with the state at time 0, in which nothing has been sent.
 */
export interface TrialCounts {
  readonly nodes: number;
  /** Rounds, or simulated ms on an event clock; ascending. */
  readonly time: readonly number[];
  /** Nodes informed at time[i], the origin included: cumulative, never falling, 1 .. nodes. */
  readonly informed: readonly number[];
  /** On an event clock: the times at which coverage changed, with the counts of `informed` and `live` then. */
  readonly spread?: Readonly<Record<"time" | "informed" | "live", readonly number[]>>;
  /** Nodes that were up or temporarily down at time[i]. Coverage is a share of these. Absent if all nodes were up. */
  readonly live?: readonly number[];
  /** Rumor copies sent in step i: pushes and replies, lost ones included. */
  readonly sent: readonly number[];
  /** Messages without the rumor sent in step i: requests and digests. */
  readonly requests: readonly number[];
  /** Rumor copies of step i that were lost on the way. */
  readonly lost: readonly number[];
  /** Bytes that step i sent in addition to the fixed sizes of its messages. */
  readonly bytes?: readonly number[];
  /** The number of rumor copies that the network duplicated. */
  readonly duplicates?: number | undefined;
  /** How often a node was informed. Default: once for each informed node but the origin. */
  readonly informings?: number;
}

/** Measures by name, as a record stores them; null where a trial has none. */
export type Metrics = Record<string, number | null>;
