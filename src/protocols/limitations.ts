/**
 * Known differences between a model and its real system. A limitation names the measures that it makes wrong, and
 * those are withheld: they are null in the record, and "not modelled" in reports.
 */

export interface Limitation {
  /**
   * Names of measures and series, and the groups below. A measure takes along its raw value (`from`), its series, and
   * its variants under a fault. An empty list gives only a note, for a difference that changes no figure by a fifth.
   */
  readonly measures: readonly string[];
  /** A clause without a full stop: what the real system does differently, and how to get an answer. */
  readonly why: string;
  /** If only this share of the samples is wrong, the percentiles and means that so few cannot move are kept. */
  readonly wrongShare?: number;
}

/** The shares of the nodes that were reached and missed. */
export const REACH = "(reach)";
/** The times until a share of the nodes or deliveries is reached. */
export const SPREAD_TIMES = "(times to coverage)";
/** All simulated durations, which include SPREAD_TIMES. */
export const TIMES = "(times)";
/** The bytes and messages that nodes send, in all and by kind, and their energy. */
export const TRAFFIC = "(traffic)";
/** Everything but the length of a trial and the time that it took to simulate. */
export const ALL_MEASURES = "(all)";

/** A partition or an outage. A rolling restart has one for each batch. */
export interface PlannedFault {
  /** "partition", or an outage's effect, such as "crash" or "pause". */
  readonly kind: string;
  readonly startMs: number;
  /** Infinity if it never ends. */
  readonly endMs: number;
  readonly repeats: boolean;
  /** How many nodes it hits or cuts off; an upper bound for a role or a share. */
  readonly nodes: number;
  /** The lowest id that it may hit, which is 0 for a role or a share. */
  readonly lowest: number;
}

/** What a model knows when it states its limitations. A duration is 0 if there is no such fault. */
export interface LimitedRun<Name extends string = never> {
  readonly nodes: number;
  readonly parameters: Readonly<Record<string, number>> & { readonly [name in Name]: number };
  readonly preset: string | undefined;
  readonly faults: readonly PlannedFault[];
  /** The longest partition. */
  readonly cutMs: number;
  /** The longest crash; Infinity if a node does not return. */
  readonly crashMs: number;
  /** The longest crash after which the nodes return. */
  readonly restartMs: number;
  readonly pauseMs: number;
  /** If true, a node returns from a crash while another is down, or during a partition. */
  readonly restartsInFault: boolean;
  /** The nodes of all crashes and pauses together. */
  readonly nodesHit: number;
  /** The lowest id that a crash may hit; Infinity without crashes. */
  readonly lowestCrashed: number;
  readonly hasChurn: boolean;
  /** If true, some nodes return without their disk. */
  readonly losesDisk: boolean;
  /** The number of data centres. */
  readonly dcs: number;
  /** The constant loss, or `highestLoss` if a temporary loss has met a large message of the trial. */
  readonly lossRatio: number;
  /** The loss while all temporary ones add to the constant one. Before the first trial both are the constant loss. */
  readonly highestLoss: number;
  /** Searches the graph for the most hops from node 0 to another node. */
  readonly farthestHops: () => number;
  /** The time that a round or period stands for. */
  readonly roundMs: number;
  /** The slowest uplink and downlink in kbit/s; Infinity without a limit. */
  readonly uplinkKbps: number;
  readonly downlinkKbps: number;
  /** The measures and series of a trial. Both are empty when the question is asked before the first trial. */
  readonly measured: Readonly<Record<string, number | null | undefined>>;
  readonly series: Readonly<Record<string, readonly number[]>>;
}

/** Entries that are `false` or undefined do not apply, so each can be written as `condition && { … }`. */
export type Limitations<Name extends string = never> = (
  run: LimitedRun<Name>,
) => readonly (Limitation | false | undefined)[];
