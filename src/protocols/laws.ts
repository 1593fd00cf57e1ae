/**
 * Types for "laws": the correctness properties that a protocol or node declares. Every run checks the `always` laws.
 * The others are checked only by `hearsay hunt`, which searches for faults that break them.
 */

/**
 * When a law must hold:
 * - always: at every check.
 * - eventually: by a deadline after the last fault.
 * - eventuallyAlways: by that deadline, and from then on.
 * - sometimes: at least once, in at least one trial of a hunt.
 */
export type LawKind = "always" | "eventually" | "eventuallyAlways" | "sometimes";

export interface Law {
  readonly kind: LawKind;
  readonly name: string;
  /**
   * Whether the law holds at the end of a simulation step. An Error is a failed assertion, and counts as false.
   * undefined means that the law was not checked in this step.
   */
  readonly test: (state: LawState) => boolean | Error | undefined;
}

/** What the test of a law can read. */
export interface LawState {
  readonly values: Cluster["values"];
  /** The state of all nodes. In a large cluster, some steps skip laws of this kind, and it returns undefined. */
  readonly cluster: (kind: LawKind) => Cluster | undefined;
  /** Queries for nodes that a user wrote as a TypeScript program; undefined for any other protocol. */
  readonly nodes:
    | {
        /** Whether no node is still inside its `start()`. */
        haveStarted(): boolean;
        /** Whether the `sometimes` law of this name holds now. */
        happens(lawName: string): boolean;
        /** The text of the failed assertion, if any, that makes this `eventually` or `eventuallyAlways` law false. */
        assertionOf(lawName: string): readonly string[] | undefined;
      }
    | undefined;
}

/** The state of all nodes at the end of a step. */
export interface Cluster {
  /** The number of nodes. */
  readonly nodes: number;
  readonly parameters: Readonly<Record<string, number>>;
  /** The model's current measurements by name: gauges (values sampled from the nodes) and counts of events. */
  readonly values: Readonly<Record<string, number>>;
  /** The nodes that are up and not paused. */
  readonly up: readonly number[];
  /** For a failure detector: the ids of the sample of nodes whose failures the others must detect. */
  readonly tracked: () => readonly number[];
  /** One number of a node: `member(3, "peers", 2, "age")` is `peers[2].age` of node 3. true is 1, and null is -1. */
  readonly member: (node: number, name: string, ...path: readonly (number | string)[]) => number;
  /** A node's state as the message viewer (the "microscope") shows it; see `knows` in protocol.ts. */
  readonly view: (node: number) => Readonly<Record<string, string | number | boolean>>;
}

/** Laws as a protocol declares them: predicates by name, such as "all nodes know the leader". */
export type ClusterLaws = Readonly<Record<string, (cluster: Cluster) => boolean>>;

/**
 * The laws that apply with these parameters. A protocol may declare its laws as a function of its parameters, for
 * example to promise convergence only when repair is turned on.
 */
export function lawsWith<Given>(
  laws: ClusterLaws | ((parameters: Given) => ClusterLaws) | undefined,
  parameters: Given,
): ClusterLaws {
  return typeof laws === "function" ? laws(parameters) : (laws ?? {});
}
