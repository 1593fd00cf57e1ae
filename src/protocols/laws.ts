/**
 * Types for the correctness properties ("laws") that a protocol or node declares. Every run checks the invariants
 * (`always`). The others are checked only by `hearsay hunt`, which searches for faults that break them.
 */

export type LawKind = "always" | "eventually" | "eventuallyAlways" | "sometimes";

export interface Law {
  readonly kind: LawKind;
  readonly name: string;
  /**
   * Whether the property holds at the end of a step; undefined if this step does not check it. A failed assertion
   * counts as false.
   */
  readonly test: (state: LawState) => boolean | Error | undefined;
}

export interface LawState {
  readonly values: Cluster["values"];
  /** Returns undefined in steps where this kind of property is skipped because the cluster is large. */
  readonly cluster: (kind: LawKind) => Cluster | undefined;
  /** Only for TypeScript nodes. */
  readonly nodes:
    | {
        haveStarted(): boolean;
        happens(sometimes: string): boolean;
        /** The text of the failed assertion that currently makes this property false, if any. */
        assertionOf(eventually: string): readonly string[] | undefined;
      }
    | undefined;
}

/** The state of all nodes at the end of a step. */
export interface Cluster {
  readonly nodes: number;
  readonly parameters: Readonly<Record<string, number>>;
  /** The gauges and counts of the model, by their names. */
  readonly values: Readonly<Record<string, number>>;
  /** The nodes that are up and not paused. */
  readonly up: readonly number[];
  /** For a failure detector: the ids of the tracked nodes. */
  readonly tracked: () => readonly number[];
  /** One number of a node: `member(3, "peers", 2, "age")` is `peers[2].age` of node 3. true is 1, and null is -1. */
  readonly member: (node: number, name: string, ...path: readonly (number | string)[]) => number;
  /** A node's state as the message viewer (the "microscope") shows it; see `knows` in protocol.ts. */
  readonly view: (node: number) => Readonly<Record<string, string | number | boolean>>;
}

/** Conditions by their names, such as "all nodes know the leader". */
export type ClusterLaws = Readonly<Record<string, (cluster: Cluster) => boolean>>;

/** Resolves properties that depend on parameters, such as one that turns a repair off. */
export function lawsWith<Given>(
  laws: ClusterLaws | ((parameters: Given) => ClusterLaws) | undefined,
  parameters: Given,
): ClusterLaws {
  return typeof laws === "function" ? laws(parameters) : (laws ?? {});
}
