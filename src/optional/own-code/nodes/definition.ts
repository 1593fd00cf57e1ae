/** Types for a TypeScript node's default export and the context passed to its `start`. See docs/optional/typescript-nodes.md. */
import type { Workload } from "../workloads/workload.js";

/** A store that survives a crash of its node. Values are copied as by `structuredClone`. */
export interface NodeDisk {
  get<Value = unknown>(key: string): Value | undefined;
  set(key: string, value: unknown): void;
  has(key: string): boolean;
  delete(key: string): boolean;
  keys(): string[];
}

/** Events that a node reports for measurement. The rumor is the message whose spread a run measures. */
interface NodeReports {
  /** Reports that this node has received the rumor. Requires `rumorAt` in the definition. */
  informed(): void;
  /** Reports that this node considers node `id` up again. Requires `reportsMembers` in the definition. */
  up(id: number): void;
  /** Reports that this node considers node `id` down. Requires `reportsMembers` in the definition. */
  down(id: number): void;
}

/** What a node knows when it starts. */
export interface NodeContext {
  /** The id of this node, from 0 to `nodes - 1`. */
  readonly id: number;
  /** The number of nodes in the cluster. */
  readonly nodes: number;
  /** The IPv4 address of this node. */
  readonly address: string;
  readonly addressOf: (id: number) => string;
  /** The id of the node with this address. */
  readonly nodeOf: (address: string) => number;
  readonly disk: NodeDisk;
  /** Feeds the node's `process.stdin`. */
  readonly stdin: { write(data: string | Uint8Array): void; end(): void };
  /** Redirects the node's standard output from the log to `listener`, line by line. */
  readonly onStdout: (listener: (line: string) => unknown) => void;
  /** Returns the value of `--set name=value`, or the default `otherwise`, which must be a constant. */
  readonly setting: (name: string, otherwise: number) => number;
  readonly report: NodeReports;
  /** The listener is called if the rumor begins at this node. */
  readonly onRumor: (listener: () => unknown) => void;
  /**
   * Starts serving a workload's requests (docs/optional/workloads.md). Pass a handler per request type, or a function that
   * imports a Maelstrom program. Has no effect without a workload.
   */
  readonly serve: (server: NodeHandlers | (() => Promise<unknown>)) => void;
}

/** A handler gets the body of a request, and returns the fields of the reply, or a promise of them. */
// oxlint-disable-next-line typescript/no-explicit-any -- The fields depend on the workload.
type NodeHandlers = Readonly<Record<string, (request: any) => unknown>>;

/**
 * Properties by name. A property is a check on the whole cluster, which returns a boolean or uses assertions. It
 * receives the views and ids of the running nodes. A view is the state that a node exposes for these checks.
 */
type NodeProperties<View> = Readonly<
  Record<string, (views: View[], ids: number[]) => boolean | void>
>;

/** A value shared by all nodes, or a function that computes it per node. */
type ForEachNode<Value> = Value | ((context: NodeContext) => Value);

/** The result of `start`: a function that returns the node's view, or nothing. */
type Started<View> = (() => View) | void;

/** The default export of NAME.node.ts. */
export interface NodeDefinition<View = unknown> {
  /** Starts or restarts a node. May return a function that returns the node's current view. */
  start(context: NodeContext): Started<View> | Promise<Started<View>>;
  /** The arguments in `process.argv`, after the program. They are set just before `start`. */
  readonly argv?: ForEachNode<readonly (string | number)[]>;
  /** The variables in `process.env`. They are set just before `start`. */
  readonly env?: ForEachNode<Readonly<Record<string, string | number | undefined>>>;
  /** Project files and folders to copy to each node, relative to the nearest package.json. Use string literals. */
  readonly files?: readonly string[];
  /** Restart the node this long after it exits or has an uncaught error. Numbers are in seconds. */
  readonly restartAfter?: number | string;
  /** Invariants, which must hold at all times. */
  readonly always?: NodeProperties<View>;
  /** Liveness properties, which must eventually hold. A run measures the time until each does. */
  readonly eventually?: NodeProperties<View>;
  /** Like `eventually`, but a hunt (a search for faults that break a property) also requires them to stay true. */
  readonly eventuallyAlways?: NodeProperties<View>;
  /** Properties that must be true at least once in a hunt, to show that it reached the interesting states. */
  readonly sometimes?: NodeProperties<View>;
  /** Named values that a run plots over time. Each receives the same arguments as a property. */
  readonly gauges?: Readonly<Record<string, (views: View[], ids: number[]) => number>>;
  /** Kinds of faults that the node does not claim to survive, such as "wipe". A hunt leaves them out. */
  readonly excludedFaults?: readonly string[];
  /** How long a trial continues after the last fault or the rumor's start. Numbers are in seconds. Default: "60 s". */
  readonly within?: number | string;
  /** The cluster size, unless a run overrides it. Default: 16. */
  readonly nodes?: number;
  /** When the rumor starts, in seconds. If set, a run measures how it spreads. */
  readonly rumorAt?: number;
  /** Set this if the nodes call `report.down` and `report.up`. A run then measures them as a failure detector. */
  readonly reportsMembers?: boolean;
  /** The load that clients put on the nodes, such as "broadcast". `--workload` replaces it. */
  readonly workload?: string | Workload;
}
