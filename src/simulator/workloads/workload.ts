/** What a workload is: a generator of client operations, and checkers of their history. docs/workloads.md describes it. */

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
  /** failed: it has certainly had no effect. unknown: it may have had its effect, or may have it at any later time. */
  readonly outcome: "ok" | "failed" | "unknown";
  /** The body of the reply, also of an error. Absent when none came. */
  readonly reply?: Readonly<Record<string, unknown>>;
  /** True for the requests that follow the load, when the cluster has had time to recover. */
  readonly isFinal?: true;
}

/** Why a history does not pass. */
export interface Violation {
  readonly message: string;
  /** The few operations that show it. */
  readonly proof: readonly Operation[];
  /** true: the checker cannot tell whether the history is right. */
  readonly isUndecided?: true;
}

/** Checkers by property name. Each receives all operations in start order, and returns nothing if its property holds. */
type Checkers = Readonly<Record<string, (history: readonly Operation[]) => Violation | undefined>>;

/** The types that a field of a reply can be required to have. */
export const FIELD_TYPES = ["any", "integer", "array"] as const;

/** A duration that is measured many times in a trial. */
export interface WorkloadTime {
  /** The words after "time": "until a value is everywhere". */
  readonly meaning: string;
  /** Each sample has the time to which it belongs, and its duration. */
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
  /** true: the final requests only add to the history. They are not repeated, and need not succeed. */
  readonly finalMayFail?: boolean;
  /** Invariants, which must hold under any faults. */
  readonly always?: Checkers;
  /** Liveness properties, which must hold once all faults have ended. */
  readonly eventually?: Checkers;
  /** `stable` gives the measures stableMsP50, stableMsP95, stableMsP99 and stableMsMax. */
  readonly times?: Readonly<Record<string, WorkloadTime>>;
  /** true: each node gets a `topology` request before the load. */
  readonly hasTopology?: boolean;
  /** Default: 1. */
  readonly clientsPerNode?: number;
}
