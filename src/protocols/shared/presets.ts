/** Values that the presets of several models use. */

/**
 * The `gossipNodes` of Consul's WAN pool: the number of peers to which a node gossips in each interval.
 * Consul uses the same value as in its LAN pool (agent/config/default.go), whereas `serf agent -profile=wan` uses 4.
 */
export const CONSUL_WAN_NODES = 3;

/** DefaultLANConfig of memberlist's config.go. */
export const MEMBERLIST_LAN = {
  probeInterval: 1000,
  probeTimeout: 500,
  indirectChecks: 3,
  suspicionMult: 4,
  gossipInterval: 200,
  gossipNodes: 3,
  gossipToTheDeadTime: 30_000,
  retransmitMult: 4,
  pushPullInterval: 30_000,
};

/** Links within a data centre. */
export const DATA_CENTRE = { latency: "lognormal", latencyMs: 0.5, latencySigma: 0.6 } as const;

/** Links between data centres. */
export const BETWEEN_CENTRES = {
  latency: "lognormal",
  latencyMs: 40,
  latencySigma: 0.6,
  lossRatio: 0.001,
} as const;

/** Home links, whose delays differ widely. */
export const HOMES = {
  latency: "lognormal",
  latencyMs: 60,
  latencySigma: 0.6,
  lossRatio: 0.01,
} as const;
