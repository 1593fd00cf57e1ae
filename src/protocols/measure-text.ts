/** Types that describe a protocol's measures and select its headline measures. */

/**
 * "time": rounds on a round clock, else ms. "share": from 0 to 1. "per hour": events for each node and hour. "number":
 * any other count, which `meaning` explains.
 */
export type MeasureUnit =
  | "time"
  | "ms"
  | "ns"
  | "rounds"
  | "share"
  | "bytes"
  | "bytes/s"
  | "per hour"
  | "per second"
  | "joules"
  | "number";

/** The description of a measure, for `hearsay list measures`, pages and goals. */
export interface MeasureText {
  readonly unit: MeasureUnit;
  /** A few words that can follow the name and a value, without a full stop. */
  readonly meaning: string;
  /** A short noun phrase for column heads and comparisons: "time until all know of a crash". Plural only for counts. */
  readonly label?: string;
  /** If true, the measure adds up over a trial. Trials of a fixed length are then compared by its rate. */
  readonly total?: boolean;
  /** The good direction. Default: neither is better. */
  readonly better?: "lower" | "higher";
  /** A change or an error that can be negative. A negative value of any other measure is stored as null. */
  readonly signed?: true;
  /**
   * The name of the value of `summary` that the measure comes from, if it differs. For a time, this name must contain
   * "Steps" or "Ticks", which declares its unit. For "per hour", the value counts events of tracked nodes.
   */
  readonly from?: string;
  /** What a mean, share or percentile is taken over, in the plural: "nodes", "deliveries", "successful writes". */
  readonly population?: string;
  /**
   * For a percentile: 0.99. With the population "nodes" it has no value unless this share of them was reached, according
   * to the first measure of `unfinished`.
   */
  readonly quantile?: number;
  /**
   * For a time: the measures that give the share of unfinished work (or of finished work, if higher is better for
   * them). If more than 1 % is unfinished, the time is only a lower bound and cannot satisfy an upper limit.
   */
  readonly unfinished?: readonly string[];
  /** The event that it measures: a node that stays down, or one that returns. */
  readonly needs?: "crash" | "return";
  /** The text for headlines, with # for the value: "all nodes know of a crash after #". */
  readonly says?: string;
  /** Replaces `says` for a count of exactly 1. Default: the label, then the value. */
  readonly one?: string;
  /** The headline when the event never happened: "not all nodes learn of a crash". */
  readonly never?: string;
  /** The headline when a trial without a value is not a failure: "no new leader is needed". */
  readonly otherwise?: string;
  /**
   * The measure that overrides `otherwise`: where it is 1 or more, the trial is a failure and `never` applies.
   * Default: `residue`.
   */
  readonly unless?: string;
  /**
   * Marks a measure that counts faults. This text describes runs without any: "without a false alarm". Such runs have
   * the value 0, or 1 where higher is better.
   */
  readonly none?: string;
  /** If true, pages draw the series of this name over time. */
  readonly hasCurve?: true;
  /** If true, a user-defined gauge or count. Another protocol may use the same name for something else. */
  readonly isDeclared?: true;
  /** For the measures of a named condition (shared/conditions.ts). `share` is absent where it tests gauges. */
  readonly condition?: {
    readonly name: string;
    readonly meaning: string;
    readonly share?: number | undefined;
    readonly part: "first" | "lasting" | "lost" | "afterFault";
  };
}

/**
 * The main measures of a run, for each kind of node failure. The most important comes first. The first sentence, the
 * first table and the first chart show them. Lost messages do not count as a failure.
 */
export interface Answers {
  /** No node fails. */
  readonly calm: readonly string[];
  /** Nodes go down and stay down. Default: `calm`. */
  readonly crash?: readonly string[];
  /** Nodes are paused, or a partition cuts them off. Default: `calm`. */
  readonly pause?: readonly string[];
  /** Nodes go down and return. Default: `pause`. */
  readonly restart?: readonly string[];
  /** Nodes come and go all the time. Default: `pause`. */
  readonly churn?: readonly string[];
  /**
   * If true, tables and charts show how coverage grows. This is the default where an answer names a time such as timeTo99.
   */
  readonly spreads?: boolean;
}
