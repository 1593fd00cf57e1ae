/** The types of a workload: a generator of client operations, and checkers for their history. See docs/optional/workloads.md. */

/** The body of a request, as in Maelstrom's protocol, without its `msg_id`. */
export interface WorkloadRequest {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** One request of a client, and what became of it. Times are simulated milliseconds since the start of the trial. */
export interface Operation {
  readonly client: number;
  readonly node: number;
  readonly request: WorkloadRequest;
  readonly start: number;
  /** When the reply came, or the client gave up. An operation precedes another only if it ends before that one starts. */
  readonly end: number;
  /** "failed" means that it definitely had no effect. "unknown" means that it may have taken effect, or still may. */
  readonly outcome: "ok" | "failed" | "unknown";
  /** The reply's body, which may be an error. Absent if no reply arrived. */
  readonly reply?: Readonly<Record<string, unknown>>;
  /** True for the requests that follow the load, when the cluster has had time to recover. */
  readonly isFinal?: true;
}

/** Why a history does not pass. */
export interface Violation {
  readonly message: string;
  /** A few operations that demonstrate the violation. */
  readonly proof: readonly Operation[];
  /** Set if the checker cannot tell whether the history is valid. */
  readonly isUndecided?: true;
}

/** Checkers by property name. Each receives all operations in start order, and returns nothing if its property holds. */
type Checkers = Readonly<Record<string, (history: readonly Operation[]) => Violation | undefined>>;

/** The types that a field of a reply can be required to have. */
export const FIELD_TYPES = ["any", "integer", "array"] as const;

/** A duration that is measured many times in a trial. */
export interface WorkloadTime {
  /** Completes a label that starts with "time", such as "until a value is everywhere". */
  readonly meaning: string;
  /** Returns the measured durations (`ms`), each with its position on the trial's timeline (`at`). */
  samples(history: readonly Operation[]): { readonly at: number; readonly ms: number }[];
}

export interface Workload {
  /** For each type of request, the fields that its reply must have. */
  readonly replies: Readonly<
    Record<string, Readonly<Record<string, (typeof FIELD_TYPES)[number]>>>
  >;
  /**
   * Called once for each trial. `random(n)` gives a whole number below n, from the seed.
   * @returns the function that makes the next request of a client
   */
  generator(load: {
    readonly clients: number;
    readonly random: (below: number) => number;
  }): (client: number) => WorkloadRequest;
  /** The request that each node gets at the end, from `clientsPerNode` clients at once. It is repeated if it fails. */
  readonly final?: WorkloadRequest;
  /** If true, the final requests are only recorded in the history. They are not retried and need not succeed. */
  readonly finalMayFail?: boolean;
  /** Invariants, which must hold under any faults. */
  readonly always?: Checkers;
  /** Liveness properties, which must hold once all faults have ended. */
  readonly eventually?: Checkers;
  /** Durations to measure. A key such as `stable` yields stableMsP50, stableMsP95, stableMsP99 and stableMsMax. */
  readonly times?: Readonly<Record<string, WorkloadTime>>;
  /** Whether each node receives a `topology` request before the load starts. */
  readonly hasTopology?: boolean;
  /** Default: 1. */
  readonly clientsPerNode?: number;
}
