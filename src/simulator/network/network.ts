/**
 * The types that describe a simulated network: possible peers, delays, losses and faults. `Network`, near the end, puts
 * them together. The engine copies it into shared memory, where the simulation reads it.
 *
 * A trial runs on one of two clocks. A round clock counts only rounds, and each message takes one. An event clock
 * counts milliseconds, and there a "round" means one period of the protocol.
 */
import type { LiveViews } from "../../library/views/overlay.js";
import type { Effect } from "../settings/faults.js";

/** Directed adjacency, compressed sparse rows; neighbours of v are targets[offsets[v] .. offsets[v + 1]). */
export interface Csr {
  /** u32[nodes + 1], ascending, offsets[0] = 0. */
  readonly offsets: Uint32Array;
  /** u32[offsets[nodes]]; no self-loops, no repeats, ascending within a row. */
  readonly targets: Uint32Array;
  /** One-way delay in ms of each entry of `targets`, where it is known. */
  readonly latencyMs?: Float32Array;
  /** Only in an undirected graph. One bit per entry of `targets`: 1 if that neighbour dialled (opened) the link. */
  readonly callers?: Uint8Array;
}

export type Topology =
  | { readonly kind: "complete"; readonly nodes: number }
  | {
      readonly kind: "graph";
      readonly nodes: number;
      readonly csr: Csr;
      /** True if each node is known to reach all others. */
      readonly isConnected?: boolean;
      /** An overlay that changes during a trial. The graph is its first state. */
      readonly views?: LiveViews;
    };

/**
 * Data centres and racks: ranges of "positions" of equal length. The last one may be shorter. A node's position is its
 * id, unless nodes are `moved`.
 */
export interface Zones {
  readonly dcs: number;
  /** Racks of each data centre. */
  readonly racks: number;
  readonly moved?: Moved;
  /** The ids of a committee, in an order in which consecutive members are in different zones (places.ts). */
  readonly members?: readonly number[];
}

/** Node `ids[i]` is at `positions[i]`. The other nodes take the free positions, in the order of their ids. */
export interface Moved {
  readonly ids: readonly number[];
  readonly positions: readonly number[];
}

/** One-way delay of a message. */
export type Latency =
  // Every message takes one round of a round clock.
  | { readonly kind: "round" }
  | { readonly kind: "constant"; readonly ms: number }
  // The delay is sampled for each message.
  | {
      readonly kind: "quantiles";
      /** Entry i is the delay at probability (i + 0.5) / length. */
      readonly quantilesMs: Float64Array;
      /**
       * Finer quantiles of the longest delays, for a distribution without an upper limit. The array holds two tables:
       * the first subdivides the last entry of `quantilesMs`, and the second subdivides the last entry of the first.
       */
      readonly tailMs?: Float64Array;
    }
  // Like "quantiles", with one distribution within a data centre and another between two. Needs `Network.zones`.
  | {
      readonly kind: "zones";
      readonly withinMs: Float64Array;
      readonly acrossMs: Float64Array;
      readonly tailsMs?: readonly [within: Float64Array, across: Float64Array];
    }
  // Each edge has its own delay, in `Csr.latencyMs`.
  | { readonly kind: "edge" }
  // The delay follows from the distance between two places on the globe (geography.ts).
  | {
      readonly kind: "distance";
      /** Four numbers per node: x, y and z of a vector of length 16384 from the Earth's centre to it, and a zero. */
      readonly places: Int16Array;
      /** The delay by the dot product of two places, which measures their distance. Index: (dot + 2^28) >>> 15. */
      readonly delayMsByDot: Float64Array;
      /** 256 factors that model detours. Each pair of nodes always multiplies its delay by the same one of them. */
      readonly inflation: Float64Array;
    };

/** A span of time. Milliseconds need an event clock. */
export type Duration = { readonly rounds: number } | { readonly ms: number };

/** The ids from `first` to `end - 1`. */
export interface Ids {
  readonly first: number;
  readonly end: number;
}

/** Consecutive ids, or several ranges in ascending order, such as those of a zone into which nodes were moved. */
export type FixedNodes =
  | ({ readonly kind: "range" } & Ids)
  | { readonly kind: "ranges"; readonly ranges: readonly Ids[] };

/**
 * Cuts a group of nodes off: from `from` until `until` (null: for ever), messages between the group and the other nodes
 * are lost. The group is the ids from `first` to `end - 1`, unless `holders` is set.
 */
export interface Partition {
  readonly from: Duration;
  readonly until: Duration | null;
  readonly first: number;
  readonly end: number;
  /**
   * The group is the nodes that hold a role, such as leader, when the partition begins, or several ranges of ids.
   * `first` and `end` are 0.
   */
  readonly holders?: Outage["nodes"] & { readonly kind: "role" | "ranges" };
  /** A partial partition: only the links between the group and these ids are cut. */
  readonly others?: Ids;
  /** Blocks only the messages from the group ("out") or to it ("in"). By default both are blocked. */
  readonly direction?: "out" | "in";
  /** If set, only datagrams are blocked, and connections keep working. */
  readonly isOfDatagrams?: true;
}

/**
 * A fault that affects some nodes from `from` until `until` (null: for ever). It repeats with the period `every`,
 * unless that is null. Most optional fields apply only to certain effects.
 */
export interface Outage {
  readonly from: Duration;
  readonly until: Duration | null;
  readonly every: Duration | null;
  /** What happens, such as a crash, a slow node or a skewed clock. src/shared/fault-kinds.ts lists the effects. */
  readonly effect: Effect;
  /** The delay that a slow node adds to each message from it or to it, or a slow disk to each operation. */
  readonly delay?: Duration;
  /** The probability that a message is lost or duplicated. These effects act on all links, so `nodes` is empty. */
  readonly ratio?: number;
  /** How far skewed clocks are ahead. */
  readonly offsetMs?: number;
  /** For a connection reset: only the connections to these ids break. */
  readonly others?: Ids;
  /** The nodes lose their disks too. */
  readonly diskLost?: true;
  /** A rolling restart: this many groups of the ids fail in turn. `from` and `until` are those of the first group. */
  readonly batches?: number;
  /** The nodes per batch, for a restart by role or in one batch. The last batches are empty if few nodes have the role. */
  readonly batchSize?: number;
  /** The engine splits a rolling restart into outages of its batches. In those, this is the whole restart. */
  readonly partOf?: Outage;
  /** How long before the outage the nodes know that they will leave. */
  readonly notice: Duration | null;
  /**
   * The affected nodes: a random share of the nodes, racks or data centres; given ids; or the nodes that have a
   * role when the outage begins, optionally limited to a random subset.
   */
  readonly nodes:
    | { readonly kind: "share"; readonly share: number; readonly of: "nodes" | "racks" | "dcs" }
    | FixedNodes
    | {
        readonly kind: "role";
        readonly role: string;
        readonly share?: number;
        readonly count?: number;
      };
  /** Whether a node that comes back has forgotten everything. */
  readonly stateLost: boolean;
  /**
   * A model of a failure detector tracks only a sample of the nodes. If true, up to half of that sample is drawn from
   * the nodes that this outage affects.
   */
  readonly tracked?: boolean;
}

/** Nodes come and go. */
export type Churn =
  // Each node is up and down in turn, for random times. The process starts in its steady state.
  | {
      readonly kind: "sessions";
      /** Mean time up, mean time down (null: a node that leaves does not return). */
      readonly up: Duration;
      readonly down: Duration | null;
      /** Shape of the Weibull distribution of both; 1 = exponential (Poisson churn). */
      readonly shape: number;
      readonly stateLost: boolean;
    }
  // Node i replays the recorded sessions of host i. Further nodes reuse the hosts, at another time of the trace.
  | {
      readonly kind: "trace";
      /** The changes of host h are timesMs[offsets[h] .. offsets[h + 1]): up, down, up, … in ms of the trace. */
      readonly offsets: Uint32Array;
      readonly timesMs: Float64Array;
      readonly lengthMs: number;
      /** How long an hour of the trace lasts in the trial. */
      readonly hour: Duration;
      readonly stateLost: boolean;
    };

/** kbit/s; 0 = no limit. */
export interface Rates {
  readonly uplinkKbps: number;
  readonly downlinkKbps: number;
}

/** How connections carry messages, on an event clock; see assembly/runtime/network/connections.ts. */
export interface Connections {
  /**
   * The state in which a message finds its connection.
   * - "warm": open, with a large congestion window.
   * - "idle": open, but in slow start at first and after being idle.
   * - "new": like "idle", but the first message waits for a handshake.
   */
  readonly state: "warm" | "idle" | "new";
  /** The round trips that a handshake takes. */
  readonly handshakeRtts: number;
  /** The most bytes in flight on a connection; 0 = no limit. */
  readonly windowBytes: number;
  /** If set, a sender with a full window waits until all of it has arrived. By default the window slides, as in TCP. */
  readonly windowUpdates?: "whole";
  /** The number of connections that a node keeps open. By default the engine chooses it. */
  readonly kept?: number;
}

/** A node's access link, on an event clock; see assembly/runtime/network/rates.ts. */
export interface Bandwidth extends Rates {
  /** Replaces the two rates: node i has entry i mod length. */
  readonly nodeRates?: readonly Rates[];
  /** The uplink and downlink rate of nodes that accept incoming connections. */
  readonly reachableKbps?: number;
  /** If set, large messages over connections use a link one after the other. By default they share it equally. */
  readonly sharing?: "queue";
  /** A datagram that would wait longer than this is lost. */
  readonly queueMs: number;
  /** If set, so is a message over a connection. */
  readonly queueLimits?: "all messages";
}

/** Events at nodes and links during a trial, for any protocol. */
export interface Environment {
  /** Probability that a datagram arrives twice. */
  readonly duplicateRatio: number;
  /** If set, messages over connections are duplicated too. */
  readonly duplicatesAll?: true;
  /** If set, programs that restart together start in the same tick. */
  readonly restartsTogether?: true;
  readonly partitions: readonly Partition[];
  readonly outages: readonly Outage[];
  readonly churn?: Churn;
  readonly bandwidth?: Bandwidth;
  /** Default: connections are already open and have no limit. */
  readonly connections?: Connections;
  /** A connection breaks after this time without an acknowledgement. Default: the model's own timeout. */
  readonly breakAfter?: Duration;
  readonly energy?: Energy;
}

/** A node's energy use: a constant power while awake, plus a cost per byte sent. */
export interface Energy {
  /** Share of its time for which a node is awake. */
  readonly awakeShare: number;
  readonly awakeMilliwatts: number;
  /** Per byte. */
  readonly sendMicrojoules: number;
}

/**
 * How nodes choose their peers, where the choice is not uniform. Each `table` is for Walker's alias method, which makes
 * a weighted random choice in constant time from two numbers per item (alias-rows.ts).
 */
export type SelectionRule =
  // A node chooses among its neighbours by weight. The table has an item for each entry of `Csr.targets`.
  | { readonly kind: "weighted"; readonly table: Uint32Array }
  // The given shares of the peers are outside the node's data centre or rack. Needs `Network.zones`.
  | { readonly kind: "zones"; readonly outsideDc: number; readonly outsideRack: number }
  // A node samples `candidates` peers uniformly, and chooses the nearest.
  | { readonly kind: "nearest"; readonly candidates: number }
  // Nodes lie on a torus with rows of `rowNodes` (a ring has one row), and choose by distance. All nodes share the
  // table, which has an item for each of the nodes - 1 positions that a peer can have relative to a node.
  | { readonly kind: "spatial"; readonly table: Uint32Array; readonly rowNodes: number };

export interface Selection {
  readonly rule: SelectionRule;
  /** The rule applies for this many rounds, and then peers are chosen uniformly. 0 = the rule always applies. */
  readonly directedRounds: number;
}

/** A city's location in degrees, and its number of nodes. */
export interface CityPlace {
  readonly lat: number;
  readonly lon: number;
  readonly nodes: number;
}

export interface Network {
  readonly topology: Topology;
  readonly latency: Latency;
  /** Probability that one transmission of a rumor is lost, 0 .. 0.99. */
  readonly lossRatio: number;
  /** Without zones, all nodes are in the same zone. */
  readonly zones?: Zones;
  /** Without an environment nodes never fail, and links lose messages only by lossRatio. */
  readonly environment?: Environment;
  /** Without a selection all peers are equally likely. */
  readonly selection?: Selection;
  /** The settings that made this network, as the record stores them. */
  readonly description: Readonly<Record<string, number | string | boolean>>;
  /** The id or name of each node in a user's file. */
  readonly names?: Uint32Array | readonly string[];
  /** Assumptions about a user's file, one sentence each. */
  readonly notes?: readonly string[];
  /** How node ids follow places: "hilbert" when neighbours in id are neighbours on the map. */
  readonly order: "id" | "hilbert";
  /** Cities of the nodes, in the order of the nodes' ids, for a network of cities. */
  readonly cityPlaces?: readonly CityPlace[];
  /** For a network of cities: the seed from which its cities were drawn, and whether each trial draws its own. */
  readonly cityDraw?: { readonly seed: number; readonly isPerTrial: boolean };
  /** Set when each trial has its own random graph, or its own cities. */
  readonly graphs?: Graphs;
}

/** The parts of a network that may depend on a seed. */
export type Graph = Pick<Network, "topology" | "selection"> &
  Partial<Pick<Network, "latency" | "cityPlaces">>;

export interface Graphs {
  /** The seed of the graph that the network has now. */
  readonly seed: number;
  /** Builds the graph of another seed. */
  readonly of: (seed: number) => Graph;
}
