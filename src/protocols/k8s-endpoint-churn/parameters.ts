/** The parameters of service discovery under churn. */
import type { ParameterSpec } from "../protocol.js";
import { diskParameter } from "../shared/disk.js";
import { choice, real, whole } from "../shared/parameters.js";
import { fanout } from "../shared/rumor.js";

export const HUBS_MAX = 7;
/** Indexes among the choices of `mode`. */
export const WATCH = 0;
export const GOSSIP = 1;
export const CONSUL = 2;
export const TRACKED_NODES_MAX = 32;

/** Each triple is [default, minimum, maximum]. */
export const parameters = {
  subjects: {
    ...whole(
      "nodes whose crash and return are tracked; they represent all nodes",
      [32, 1, TRACKED_NODES_MAX],
      "nodes",
    ),
    distinctPeers: true,
    countsSelf: true,
  },
  mode: choice(
    "watch: an API server notifies all nodes; gossip: over memberlist; consul: agents and servers",
    ["watch", "gossip", "consul"],
  ),
  fanout: { ...fanout, description: "peers to gossip to per interval", default: 3 },
  hubs: {
    ...whole("number of API servers or Consul servers (the lowest ids)", [1, 1, HUBS_MAX], "nodes"),
    distinctPeers: true,
  },
  hubMbps: whole("uplink of each server", [10_000, 1, 1_000_000], "Mbit/s"),
  changes: whole(
    "changes per trial, alternately adding and removing an endpoint",
    [64, 1, 256],
    "changes",
  ),
  changeInterval: whole(
    "mean time between changes, or between the four batches of a rolling update",
    [500, 1, 3_600_000],
    "ms",
  ),
  pattern: choice("poisson: changes at random times; rolling: four equal batches", [
    "poisson",
    "rolling",
  ]),
  services: whole(
    "number of services; their sizes follow Zipf's law",
    [1000, 1, 10_000_000],
    "services",
  ),
  endpointsPerNode: whole("service pods per node", [30, 1, 1000], "endpoints"),
  endpointBytes: whole("size of an endpoint in a message", [100, 1, 10_000], "bytes"),
  sliceSize: whole(
    "endpoints per slice; a slice is always sent in full",
    [100, 1, 1000],
    "endpoints",
  ),
  proxySync: whole(
    "a proxy updates at once, but on average at most this often; sets the clock period except in gossip mode",
    [1000, 10, 60_000],
    "ms",
  ),
  reportInterval: whole(
    "watch: lease renewal interval; consul: minimum time between an agent's full syncs",
    [10_000, 10, 3_600_000],
    "ms",
  ),
  leaseDuration: whole(
    "silence after which a node counts as down (node-monitor-grace-period)",
    [50_000, 10, 3_600_000],
    "ms",
  ),
  monitorInterval: whole("time between lease checks", [5000, 10, 600_000], "ms"),
  gossipInterval: whole(
    "time between gossip packets; sets the clock period in gossip mode",
    [200, 10, 60_000],
    "ms",
  ),
  retransmitMult: whole(
    "a node sends each change retransmitMult * ceil(log10(n + 1)) times",
    [4, 1, 20],
    "times",
  ),
  pushPullInterval: whole(
    "time between full state syncs, scaled up above 32 nodes",
    [30_000, 200, 3_600_000],
    "ms",
  ),
  packetBytes: whole("maximum bytes of endpoints per gossip packet", [1300, 100, 65_000], "bytes"),
  suspicionMult: whole(
    "the minimum suspicion timeout is suspicionMult * log10(n) seconds",
    [4, 1, 20],
    "times",
  ),
  watchShare: real("share of all services that a node watches", [1, 0.0001, 1]),
  disk: diskParameter("store, if it is a server"),
} satisfies Record<string, ParameterSpec>;
export type Name = keyof typeof parameters;
