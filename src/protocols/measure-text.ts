/**
 * Types that describe a protocol's measures: the named numbers that each trial yields, such as the time to detect a
 * crash. A report opens with a "headline", a sentence that states the main ones.
 */

/**
 * The units that need explaining:
 * - "time": rounds on the round clock, and ms on the event clock.
 * - "share": a fraction from 0 to 1.
 * - "per hour": events per node and hour.
 * - "number": any other quantity, which the measure's `meaning` explains.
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
  /** If true, the value may be negative, like a change or an error. Otherwise a negative value is stored as null. */
  readonly signed?: true;
  /**
   * The key of the raw value from which the measure is converted. A protocol's `Measures.summary` returns the raw
   * values at the end of a trial. Default: the measure's own name.
   * - For a time, the key must contain the raw unit, "Steps" or "Ticks", as in "decisionTicksP99".
   * - For "per hour", the raw value counts the events of the tracked nodes, a sample that all nodes monitor.
   */
  readonly from?: string;
  /** What a mean, share or percentile is taken over, in the plural: "nodes", "deliveries", "successful writes". */
  readonly population?: string;
  /**
   * Which percentile the measure is: 0.99 for p99. A p99 over the population "nodes" has no value if more than 1 % of
   * the nodes were never reached. The first measure in `unfinished` gives that share.
   */
  readonly quantile?: number;
  /**
   * For a time: the names of other measures that give the share of the work that the trial left unfinished. If more
   * than 1 % is unfinished, the time is only a lower bound, and cannot meet a goal that sets an upper limit.
   * A listed measure with `better: "higher"` is read as the finished share instead.
   */
  readonly unfinished?: readonly string[];
  /** The fault without which the measure has no value: a node that stays down, or one that returns. */
  readonly needs?: "crash" | "return";
  /**
   * The text for headlines, with # for the value: "all nodes know of a crash after #". `one`, `never`, `otherwise` and
   * `none` replace it in special cases.
   */
  readonly says?: string;
  /** Replaces `says` for a count of exactly 1. Default: the label, then the value. */
  readonly one?: string;
  /** The headline when the event never happened: "not all nodes learn of a crash". */
  readonly never?: string;
  /** Replaces `never` where it is harmless that the event did not happen: "no new leader is needed". */
  readonly otherwise?: string;
  /**
   * The name of a second measure, which shows that the event was needed by reaching 1 in any trial. A headline without
   * the event then has `never` instead of `otherwise`. For example, with "leaderless", it says "no new leader is
   * needed" unless a trial was leaderless. Default: "residue", the share of the nodes never reached.
   */
  readonly unless?: string;
  /**
   * For a measure of the protocol's mistakes, the text for a run without any: "without a false alarm". Such a run has
   * the value 0, or 1 if higher is better.
   */
  readonly none?: string;
  /** If true, the measure is also sampled during a trial, and pages draw it over time. */
  readonly hasCurve?: true;
  /** If true, it is one of a model's own `gauges` or `counts`, so its name may mean something else in another model. */
  readonly isDeclared?: true;
  /** Set if the measure belongs to a condition that a model waits for, such as "all nodes have one colour". */
  readonly condition?: {
    readonly name: string;
    readonly meaning: string;
    /** The share of the live nodes that must meet the condition. Absent if it tests the cluster as a whole. */
    readonly share?: number | undefined;
    /**
     * Which of the condition's four measures this is:
     * - first: the time until it first holds.
     * - lasting: the time from which it stays true.
     * - lost: how often it stopped being true.
     * - afterFault: the longest time from the start or end of a fault until it holds.
     */
    readonly part: "first" | "lasting" | "lost" | "afterFault";
  };
}

/**
 * The names of a run's main measures, most important first, for each kind of node failure that the run may have. A
 * report shows them in its headline, its first table and its first chart. Lost messages do not count as a failure.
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
   * If true, tables and charts show how the share of informed nodes grows. This is the default if the main measures
   * include a spreading time, such as timeTo99.
   */
  readonly spreads?: boolean;
}

type ParameterValues = Readonly<Record<string, number>>;

/** The part of a model's `Measures` that does not come from its cells. */
export interface HostMeasures {
  /**
   * Notes for the user on measures that are easy to misread with these settings.
   * @param goals the measures that have a goal
   * @param losesState whether nodes return from a fault without their state
   */
  readonly notes?: (
    parameters: ParameterValues,
    goals: readonly string[],
    losesState: boolean,
    clock: "round" | "event",
  ) => string[];
  /**
   * Shares and means that the calm time before a fault would dilute. For models of the event clock.
   * - `subject` names them in a note, with its verb: "the mean reach is".
   * - `summary` gives their raw values over the steps after `step`.
   */
  readonly sinceFault?: {
    readonly subject: string;
    summary(
      series: Readonly<Record<string, readonly number[]>>,
      step: number,
    ): Readonly<Record<string, number | null>>;
  };
  /**
   * The series with the share of the planned work that is unfinished. If it stops falling, the simulator reports a
   * standstill (src/shared/standstill.ts).
   */
  readonly progress?: string;
  /**
   * Measures that are rates of the model's stream, each with the series of running totals that it adds up. The unit
   * "bytes/s" is per second, and any other per round.
   */
  readonly streamRates?: Readonly<Record<string, readonly string[]>>;
  /** Series that only serve a summary. Records leave them out. */
  readonly unrecorded?: readonly string[];
  /** The model's own times that wait for a level of coverage, with that level in percent: { timeToEqual: 100 }. */
  readonly coverageTimes?: Readonly<Record<string, number>>;
  /** If true, the model has a `kernelTimesField`. Its kernel times are then measures, and its sweeps are timed. */
  readonly timesKernels?: true;
  /** What a sweep shows of a model whose settings select the design of a kernel. */
  readonly tradeOffs?: (parameters: ParameterValues) => TradeOffs;
}

/** Every list but `fields` has names of measures. */
export interface TradeOffs {
  /** The outcomes that every sweep shows. */
  readonly outcomes: readonly string[];
  /** For each kernel: the settings that select its design, such as "parameters.filter", and what these affect. */
  readonly kernels: readonly Readonly<
    Record<"fields" | "times" | "memory" | "outcomes", readonly string[]> & {
      /** A caveat on its times, for a sweep over its designs. */
      timeNote?: string;
    }
  >[];
}
