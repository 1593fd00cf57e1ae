/** What the file of a TypeScript node exports, and what its `start` gets. docs/typescript-nodes.md describes both. */
import type { Workload } from "../workloads/workload.js";

/** A store that survives a crash of its node. Values are copied as by `structuredClone`. */
export interface NodeDisk {
  get<Value = unknown>(key: string): Value | undefined;
  set(key: string, value: unknown): void;
  has(key: string): boolean;
  delete(key: string): boolean;
  keys(): string[];
}

/** Events of a node that are measured. */
interface NodeReports {
  /** The node has the rumor. It needs `rumorAt` in the definition. */
  informed(): void;
  /** The node believes that another one is up again. It needs `reportsMembers` in the definition. */
  up(id: number): void;
  /** The node believes that another one is down. It needs `reportsMembers` in the definition. */
  down(id: number): void;
}

/** What a node knows when it starts. */
export interface NodeContext {
  /** The number of this node, from 0 to `nodes - 1`. */
  readonly id: number;
  readonly nodes: number;
  /** The IPv4 address of this node. */
  readonly address: string;
  readonly addressOf: (id: number) => string;
  /** The number of the node with this address. */
  readonly nodeOf: (address: string) => number;
  readonly disk: NodeDisk;
  /** Feeds the node's `process.stdin`. */
  readonly stdin: { write(data: string | Uint8Array): void; end(): void };
  /** The listener gets each line that the node writes to its standard output from now on, instead of the log. */
  readonly onStdout: (listener: (line: string) => unknown) => void;
  /** The value of `--set name=value`, else `otherwise`, which must be a constant. */
  readonly setting: (name: string, otherwise: number) => number;
  readonly report: NodeReports;
  /** The listener is called if the rumor begins at this node. */
  readonly onRumor: (listener: () => unknown) => void;
  /**
   * From now on the node takes the requests of a workload (docs/workloads.md). Give it a handler for each type of
   * request, or a function that imports a Maelstrom program. Without a workload it does nothing.
   */
  readonly serve: (server: NodeHandlers | (() => Promise<unknown>)) => void;
}

/** A handler gets the body of a request, and returns the fields of the reply, or a promise of them. */
// oxlint-disable-next-line typescript/no-explicit-any -- The fields depend on the workload.
type NodeHandlers = Readonly<Record<string, (request: any) => unknown>>;

/** Properties by name. Each receives the views and ids of the running nodes, and returns a boolean or uses assertions. */
type NodeLaws<View> = Readonly<Record<string, (views: View[], ids: number[]) => boolean | void>>;

/** A value for all nodes, or a function that gives one for each. */
type ForEachNode<Value> = Value | ((context: NodeContext) => Value);

type Started<View> = (() => View) | void;

/** The default export of NAME.node.ts. */
export interface NodeDefinition<View = unknown> {
  /** Starts or restarts a node. May return a function for the node's view, which is all that properties can see of it. */
  start(context: NodeContext): Started<View> | Promise<Started<View>>;
  /** The arguments in `process.argv`, after the program. They are set just before `start`. */
  readonly argv?: ForEachNode<readonly (string | number)[]>;
  /** The variables in `process.env`. They are set just before `start`. */
  readonly env?: ForEachNode<Readonly<Record<string, string | number | undefined>>>;
  /** Files and folders of the project that each node gets, relative to the nearest package.json. Use string literals. */
  readonly files?: readonly string[];
  /** A supervisor restarts the node this long after `process.exit` or an uncaught error. A number counts seconds. */
  readonly restartAfter?: number | string;
  /** Invariants, which must hold at all times. */
  readonly always?: NodeLaws<View>;
  /** Liveness properties, which must eventually hold. A run measures the time until each does. */
  readonly eventually?: NodeLaws<View>;
  /** Like `eventually`, but a hunt also requires them to stay true. */
  readonly eventuallyAlways?: NodeLaws<View>;
  /** Properties that must be true at least once in a hunt, to show that it reached the interesting states. */
  readonly sometimes?: NodeLaws<View>;
  /** Named values that a run plots over time. Each receives the same arguments as a property. */
  readonly gauges?: Readonly<Record<string, (views: View[], ids: number[]) => number>>;
  /** Kinds of faults that the node does not claim to survive, such as "wipe". A hunt leaves them out. */
  readonly excludedFaults?: readonly string[];
  /** How long a trial goes on after the last fault, or after the rumor began. A number counts seconds. Default: "60 s". */
  readonly within?: number | string;
  /** The number of nodes, unless a run names another. Default: 16. */
  readonly nodes?: number;
  /** The second at which a rumor begins. With it, a run measures how the rumor spreads. */
  readonly rumorAt?: number;
  /** true: the nodes call `report.down` and `report.up`, and a run has the measures of a failure detector. */
  readonly reportsMembers?: boolean;
  /** The load that clients put on the nodes, such as "broadcast". `--workload` replaces it. */
  readonly workload?: string | Workload;
}
