/**
 * The network between the nodes: possible peers, delays and losses. The engine copies it into shared memory, where
 * portable code reads it.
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
  /** A bit for each entry of `targets`, where edges go both ways: 1 when that neighbour dialled this node. */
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

/** Data centres and racks: ranges of node ids of equal length. The last one may be shorter. */
export interface Zones {
  readonly dcs: number;
  /** Racks of each data centre. */
  readonly racks: number;
}

/**
 * One-way delay of a message.
 * `round`: no time, every message takes one tick of a round clock.
 * `quantiles`: sampled per message; quantilesMs[i] is the delay at probability (i + 0.5) / length. A distribution
 * without an upper limit also has `tailMs`: two finer tables, each of which subdivides the previous table's last entry.
 * `zones`: two such tables, for messages within a data centre and for those between two (needs zones).
 * `edge`: the delay of the edge that is used (needs csr.latencyMs).
 * `distance`: from places on the globe, see geography.ts.
 */
export type Latency =
  | { readonly kind: "round" }
  | { readonly kind: "constant"; readonly ms: number }
  | {
      readonly kind: "quantiles";
      readonly quantilesMs: Float64Array;
      readonly tailMs?: Float64Array;
    }
  | {
      readonly kind: "zones";
      readonly withinMs: Float64Array;
      readonly acrossMs: Float64Array;
      readonly tailsMs?: readonly [within: Float64Array, across: Float64Array];
    }
  | { readonly kind: "edge" }
  | {
      readonly kind: "distance";
      /** i16[4 * nodes]: x, y, z of the unit vector scaled by 16384, and a zero. */
      readonly places: Int16Array;
      /** One-way ms by (dot + 2^28) >>> 15, where dot is the integer product of two places: f64[16385]. */
      readonly delayMsByDot: Float64Array;
      /** 256 factors of route inflation, one picked per unordered pair and kept for that pair. */
      readonly inflation: Float64Array;
    };

/** A span of time: rounds (periods of an event clock), or milliseconds on an event clock. */
export type Duration = { readonly rounds: number } | { readonly ms: number };

/** The ids from `first` to `end - 1`. */
export interface Ids {
  readonly first: number;
  readonly end: number;
}

/** From `from` until `until` (null: for ever), messages between [first, end) and the other ids are lost. */
export interface Partition {
  readonly from: Duration;
  readonly until: Duration | null;
  readonly first: number;
  readonly end: number;
  /** Replaces the range of ids, which is then empty: the nodes that have a role when the partition begins. */
  readonly holders?: Outage["nodes"] & { readonly kind: "role" };
  /** A partial partition: only the links to these ids are cut. */
  readonly others?: Ids;
  /** Blocks only the messages from these nodes ("out") or to them ("in"). By default both are blocked. */
  readonly direction?: "out" | "in";
  /** If set, only datagrams are blocked, and connections keep working. */
  readonly isOfDatagrams?: true;
}

/**
 * From `from` until `until`, and again at every multiple of `every` after that, an effect acts on some nodes. The
 * effects are in src/shared/fault-kinds.ts.
 */
export interface Outage {
  readonly from: Duration;
  readonly until: Duration | null;
  readonly every: Duration | null;
  readonly effect: Effect;
  /** The delay that a slow node adds to each message from it or to it, or a slow disk to each operation. */
  readonly delay?: Duration;
  /**
   * The probability, for loss or duplicates on all links. Such an outage has an empty node range.
   */
  readonly ratio?: number;
  /** How far skewed clocks are ahead. */
  readonly offsetMs?: number;
  /** For a reset: only the connections to these ids break. */
  readonly others?: Ids;
  /** The nodes lose their disks too. */
  readonly diskLost?: true;
  /** A rolling restart: this many groups of the ids fail in turn. `from` and `until` are those of the first group. */
  readonly batches?: number;
  /** The nodes per batch, for a restart by role. The last batches are empty if few nodes have the role. */
  readonly batchSize?: number;
  /** The rolling restart of which this outage is one batch. */
  readonly partOf?: Outage;
  /** How long before the outage the nodes know that they will leave. */
  readonly notice: Duration | null;
  /**
   * The affected nodes: a random share of the nodes, racks or data centres; a range of ids; or the nodes that have a
   * role when the outage begins, optionally limited to a random subset.
   */
  readonly nodes:
    | { readonly kind: "share"; readonly share: number; readonly of: "nodes" | "racks" | "dcs" }
    | { readonly kind: "range"; readonly first: number; readonly end: number }
    | {
        readonly kind: "role";
        readonly role: string;
        readonly share?: number;
        readonly count?: number;
      };
  /** Whether a node that comes back has forgotten everything. */
  readonly stateLost: boolean;
  /** A failure detector's model tracks only a sample of the nodes. If true, up to half of it is drawn from `nodes`. */
  readonly tracked?: boolean;
}

/**
 * Nodes come and go. `sessions`: time up and time down alternate, sampled anew each time; the process starts in its
 * steady state. `trace`: recorded sessions, host i for node i; further nodes reuse the hosts at another time of the
 * trace.
 */
export type Churn =
  | {
      readonly kind: "sessions";
      /** Mean time up, mean time down (null: a node that leaves does not return). */
      readonly up: Duration;
      readonly down: Duration | null;
      /** Shape of the Weibull distribution of both; 1 = exponential (Poisson churn). */
      readonly shape: number;
      readonly stateLost: boolean;
    }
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
  readonly state: "warm" | "idle" | "new";
  readonly handshakeRtts: number;
  /** 0 = no limit. */
  readonly windowBytes: number;
  /** Default: the window slides. */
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
  /** Default: large messages over connections share a link in equal parts. */
  readonly sharing?: "queue";
  /** A message that would wait longer than this is lost. */
  readonly queueMs: number;
}

/** Events at nodes and links during a trial, for any protocol. */
export interface Environment {
  /** Probability that a datagram arrives twice. */
  readonly duplicateRatio: number;
  /** If set, messages over connections are duplicated too. */
  readonly duplicatesAll?: true;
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
  readonly sendMicrojoules: number;
}

/**
 * How nodes choose their peers, where the choice is not uniform.
 * `weighted`: neighbours by an alias table for each row, u32[2 * half-edges]; see alias-rows.ts.
 * `zones`: given shares of the peers are outside the data centre or the rack, and the rest within it; needs zones.
 * `nearest`: the nearest of `candidates` uniform samples.
 * `spatial`: peers by distance on a torus with rows of `rowNodes` (a ring has one row). All nodes share one alias table
 * of the offsets to a peer, u32[2 * (nodes - 1)].
 */
export type SelectionRule =
  | { readonly kind: "weighted"; readonly table: Uint32Array }
  | { readonly kind: "zones"; readonly outsideDc: number; readonly outsideRack: number }
  | { readonly kind: "nearest"; readonly candidates: number }
  | { readonly kind: "spatial"; readonly table: Uint32Array; readonly rowNodes: number };

export interface Selection {
  readonly rule: SelectionRule;
  /** Rounds (periods on an event clock) after which peers are uniform; 0 = never. */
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
  /**
   * Set when each trial has its own random graph. Otherwise all trials use `topology` and
   * `selection`.
   */
  readonly graphs?: Graphs;
}

/** The parts of a network that may depend on a seed. */
export type Graph = Pick<Network, "topology" | "selection">;

export interface Graphs {
  /** The seed of the graph that the network has now. */
  readonly seed: number;
  /** Builds the graph of another seed. */
  readonly of: (seed: number) => Graph;
}
