/** Presets of real systems with their defaults: a protocol, its parameters, and its usual network. */
import type { Preset } from "./preset-places.js";
import type { ScenarioSettings } from "./schema.js";

/** Consul's agent/config/default.go gives its WAN pool the gossip_nodes of the LAN; `serf agent -profile=wan` has 4. */
const CONSUL_WAN_NODES = 3;

const MEMBERLIST_LAN = {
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

/** ReconnectInterval of Serf's config.go. */
const SERF_RECONNECTS = { reconnectInterval: 30_000 };

/** Links within a data centre, and between several. */
const DATA_CENTRE = { latency: "lognormal", latencyMs: 0.5, latencySigma: 0.6 } as const;
const BETWEEN_CENTRES = {
  latency: "lognormal",
  latencyMs: 40,
  latencySigma: 0.6,
  lossRatio: 0.001,
} as const;
const GOSSIPSUB_NETWORK = {
  topology: "k-out",
  degree: 8,
  latency: "lognormal",
  latencyMs: 60,
  latencySigma: 0.6,
} as const;
/** Home links, whose delays differ widely. */
const HOMES: ScenarioSettings["network"] = {
  latency: "lognormal",
  latencyMs: 60,
  latencySigma: 0.6,
  lossRatio: 0.01,
};

/** The pages in docs/systems give the source of each value of Akka, Redis and chitchat. */
const AKKA = {
  protocol: "phi-accrual",
  parameters: {
    spreading: "direct",
    law: "akka",
    threshold: 8,
    acceptedPause: 3000,
    deviationMin: 0.1,
    windowSize: 1000,
    longest: 8,
  },
  network: DATA_CENTRE,
  clock: { tickMs: 5, periodMs: 1000 },
  usualNodes: 10,
} satisfies Partial<Preset>;
const REDIS_CLUSTER = {
  protocol: "redis-cluster",
  parameters: { nodeTimeout: 15_000, replicas: 1 },
  network: DATA_CENTRE,
  clock: { tickMs: 10 },
} satisfies Partial<Preset>;
const CONSUL_LAN = {
  protocol: "swim-lifeguard",
  parameters: { ...MEMBERLIST_LAN, ...SERF_RECONNECTS },
  network: DATA_CENTRE,
} satisfies Partial<Preset>;
const CHITCHAT = {
  protocol: "chitchat-scuttlebutt",
  parameters: { fanout: 3, seeds: 3, threshold: 8, graceRounds: 7200, resets: "on" },
  network: DATA_CENTRE,
  clock: { tickMs: 5, periodMs: 1000 },
} satisfies Partial<Preset>;
/** The model has dskit's defaults. */
const RING = {
  protocol: "ring-kv",
  network: DATA_CENTRE,
  usualNodes: 30,
} satisfies Partial<Preset>;

export const SYSTEMS: Readonly<Record<string, Preset>> = {
  "redis-cluster": {
    summary: "a Redis Cluster in one data centre: the defaults of its config.c",
    ...REDIS_CLUSTER,
  },
  valkey: {
    summary: "a Valkey cluster in one data centre, with the rules and election delays of Redis",
    ...REDIS_CLUSTER,
    usualNodes: 6,
  },
  akka: {
    summary: "the failure detector of Akka Cluster: a heartbeat a second, 3 s of pause accepted",
    ...AKKA,
  },
  pekko: {
    summary: "the failure detector of Pekko Cluster: the same as akka",
    ...AKKA,
  },
  cometbft: {
    summary:
      "CometBFT's validators with the defaults of config.toml: 10 peers dialled, 40 ms apart",
    protocol: "cometbft-reactor",
    network: {
      topology: "k-out",
      degree: 10,
      latency: "lognormal",
      latencyMs: 40,
      latencySigma: 0.6,
    },
    usualNodes: 30,
  },
  etcd: {
    summary: "etcd's members in one data centre: heartbeats of 100 ms, timeouts of 1 to 2 s",
    protocol: "raft-gossip",
    parameters: {
      relay: "off",
      heartbeatInterval: 100,
      clockStep: 100,
      quorumCheck: "on",
      electionTimeoutMin: 1000,
      electionTimeoutMax: 2000,
      tellCommits: "at once",
      // server/etcdserver/raft.go: maxInflightMsgs.
      inFlightMax: 512,
      // Since etcd 3.5: server/embed/config.go.
      preVote: "on",
    },
    network: DATA_CENTRE,
    usualNodes: 3,
  },
  dynamo: {
    summary:
      "the store of the Dynamo paper: three replicas of each key, two for each read and write",
    protocol: "dynamo-kv",
    parameters: { replicas: 3, readQuorum: 2, writeQuorum: 2, membershipInterval: 1000 },
    network: DATA_CENTRE,
  },
  // The three sets of defaults in memberlist's config.go.
  "consul-lan": {
    summary: "members of one data centre as Consul and Serf run them: memberlist's LAN defaults",
    ...CONSUL_LAN,
  },
  consul: {
    summary: "Consul's agents in one data centre: the same as consul-lan",
    ...CONSUL_LAN,
    usualNodes: 100,
  },
  "consul-wan": {
    summary: "servers of all data centres in one pool, as Consul sets memberlist up for the WAN",
    protocol: "swim-lifeguard",
    parameters: {
      probeInterval: 5000,
      probeTimeout: 3000,
      indirectChecks: 3,
      suspicionMult: 6,
      gossipInterval: 500,
      gossipNodes: CONSUL_WAN_NODES,
      gossipToTheDeadTime: 60_000,
      ...SERF_RECONNECTS,
      retransmitMult: 4,
      pushPullInterval: 60_000,
    },
    network: BETWEEN_CENTRES,
    clock: { tickMs: 5 },
  },
  "serf-lan": {
    summary: "user events of Serf and Consul in one data centre, over memberlist's LAN defaults",
    protocol: "serf-event",
    parameters: {
      gossipInterval: 200,
      gossipNodes: 3,
      retransmitMult: 4,
      probeInterval: 1000,
      pushPullInterval: 30_000,
    },
    network: DATA_CENTRE,
  },
  // An intent of 34 bytes, and memberlist's news of the death with 57. Consul's LeavePropagateDelay is 3 s.
  "consul-leaves": {
    summary: "150 Consul agents leave within 3 s: their intents wait in Serf's queues",
    protocol: "serf-event",
    parameters: {
      leaves: "on",
      events: 150,
      eventInterval: 20,
      eventBytes: 91,
      activeEvents: 256,
      leavePropagateDelay: 3000,
    },
    network: DATA_CENTRE,
    usualNodes: 3600,
  },
  "serf-wan": {
    summary: "user events in the pool of all data centres' servers, as Consul sets it up",
    protocol: "serf-event",
    parameters: {
      gossipInterval: 500,
      gossipNodes: CONSUL_WAN_NODES,
      retransmitMult: 4,
      probeInterval: 5000,
      pushPullInterval: 60_000,
    },
    network: BETWEEN_CENTRES,
    clock: { tickMs: 5 },
  },
  // The source of each value of these three: src/protocols/k8s-endpoint-churn/README.md.
  kubernetes: {
    summary:
      "kube-proxies that watch one API server: silent nodes are removed after 50 s, slices of 100 endpoints",
    protocol: "k8s-endpoint-churn",
    parameters: { mode: "watch", hubs: 1, reportInterval: 10_000, leaseDuration: 50_000 },
    network: DATA_CENTRE,
    clock: { tickMs: 5 },
  },
  "endpoint-gossip": {
    summary: "the same endpoints spread by gossip: memberlist's LAN defaults",
    protocol: "k8s-endpoint-churn",
    parameters: {
      mode: "gossip",
      gossipInterval: 200,
      fanout: 3,
      retransmitMult: 4,
      pushPullInterval: 30_000,
      suspicionMult: 4,
    },
    network: DATA_CENTRE,
    clock: { tickMs: 5 },
  },
  "consul-catalog": {
    summary:
      "the same endpoints in Consul's catalog: agents, three servers, each node follows 2 % of all services",
    protocol: "k8s-endpoint-churn",
    parameters: {
      mode: "consul",
      hubs: 3,
      reportInterval: 60_000,
      suspicionMult: 4,
      watchShare: 0.02,
    },
    network: DATA_CENTRE,
    clock: { tickMs: 5 },
  },
  metallb: {
    summary: "MetalLB's speakers, one a node: memberlist's LAN defaults as failure detector",
    protocol: "metallb-memberlist",
    parameters: MEMBERLIST_LAN,
    network: DATA_CENTRE,
  },
  weave: {
    summary:
      "a mesh of Weave's peers, three links each: changes after a second, everything every 30 s",
    protocol: "weave-mesh-topology",
    parameters: { gossipInterval: 30_000, broadcast: "on" },
    network: {
      topology: "k-out",
      degree: 3,
      latency: "lognormal",
      latencyMs: 5,
      latencySigma: 0.6,
    },
  },
  chitchat: {
    summary:
      "Quickwit's nodes: gossip with three peers and sometimes a seed each second, tombstones for 2 hours",
    ...CHITCHAT,
  },
  quickwit: {
    summary: "a Quickwit cluster in one data centre: the same as chitchat",
    ...CHITCHAT,
    usualNodes: 30,
  },
  "memberlist-local": {
    summary: "members on one machine: memberlist's defaults for loopback",
    protocol: "swim-lifeguard",
    parameters: {
      probeInterval: 1000,
      probeTimeout: 200,
      indirectChecks: 1,
      suspicionMult: 3,
      gossipInterval: 100,
      gossipNodes: 3,
      gossipToTheDeadTime: 15_000,
      retransmitMult: 2,
      pushPullInterval: 15_000,
    },
    network: { latency: "constant", latencyMs: 1 },
  },
  // 8 full-relay links: MAX_OUTBOUND_FULL_RELAY_CONNECTIONS of net.h. Reachable nodes: 10,000 of 110,000, as in Hyperion's
  // published runs. Latency and rates are assumptions: the median between cities, a common home line, and a small server for
  // a reachable node with its 88 inbound peers. A message is dropped when it would wait for more than a minute.
  bitcoin: {
    summary:
      "Bitcoin's network: each node dials 8 of the 9 % that can be reached; 20 and 100 Mbit/s",
    protocol: "bitcoin-tx-trickle",
    network: {
      topology: "reachable",
      degree: 8,
      reachable: 0.0909,
      latency: "lognormal",
      latencyMs: 60,
      latencySigma: 0.6,
    },
    environment: { uplinkKbps: 20_000, reachableKbps: 100_000, queueMs: 60_000 },
  },
  // Values of the specification, of each implementation's defaults, and of Ethereum's consensus p2p-interface.
  "gossipsub-v1.1": {
    summary: "one topic of gossipsub v1.1 with the specification's settings, 16 peers, 60 ms",
    protocol: "gossipsub",
    parameters: { version: "v1.1", dLow: 4, scores: "on" },
    network: GOSSIPSUB_NETWORK,
  },
  "gossipsub-v1.2": {
    summary: "the same with IDONTWANT for messages of 1 kB and more",
    protocol: "gossipsub",
    parameters: { version: "v1.2", dLow: 4, scores: "on" },
    network: GOSSIPSUB_NETWORK,
  },
  "gossipsub-go": {
    summary: "gossipsub with the defaults of go-libp2p-pubsub: meshes of 5 to 11 links",
    protocol: "gossipsub",
    // gossipsub.go at 41b11d5. Flood publishing needs the option WithFloodPublish.
    parameters: { version: "v1.2", dLow: 5, dHigh: 12, floodPublish: "off" },
    network: GOSSIPSUB_NETWORK,
  },
  "gossipsub-js": {
    summary:
      "gossipsub with the defaults of @libp2p/gossipsub: meshes of 4 to 12 links, IDONTWANT from 512 bytes",
    protocol: "gossipsub",
    parameters: {
      version: "v1.2",
      dLow: 4,
      dHigh: 12,
      keepHigh: "on",
      graftAtOnce: "on",
      skipSenders: "on",
      dontWantFrom: 512,
      idBytes: 32,
    },
    network: GOSSIPSUB_NETWORK,
  },
  "ethereum-consensus": {
    summary:
      "blocks on Ethereum's consensus layer: gossipsub with 8 links, heartbeats of 0.7 s, 100 kB",
    protocol: "gossipsub",
    parameters: {
      version: "v1.2",
      d: 8,
      dLow: 6,
      dHigh: 12,
      heartbeat: 700,
      messageBytes: 100_000,
      // Prysm does not set WithFloodPublish (beacon-chain/p2p/pubsub.go).
      floodPublish: "off",
      // Lighthouse, Nimbus and Lodestar skip senders. Prysm, on go-libp2p-pubsub, does not.
      skipSenders: "on",
      // With this and the uplink 95 % of the nodes have a block after 0.8 s, as measured in August 2025 (ethresear.ch 23016).
      checkMs: 50,
      interval: 12_000,
      // Prysm's topic of blocks (beacon-chain/p2p/gossip_scoring_params.go, July 2026). It does not use P3.
      scores: "on",
      meshWeight: 0,
      firstDecayMs: 7_680_000,
      penaltyDecayMs: 3_840_000,
    },
    network: { ...GOSSIPSUB_NETWORK, degree: 25 },
    environment: { uplinkKbps: 100_000, queueMs: 60_000 },
  },
  alertmanager: {
    summary:
      "Alertmanager's peers: a wait of 15 s for each position, gossip every 200 ms to half of them, at least 3",
    protocol: "alertmanager-ha",
    parameters: { peerTimeout: 15_000, gossipInterval: 200 },
    network: DATA_CENTRE,
  },
  // The source of each value of these rings: docs/systems/ring-kv.md.
  loki: {
    summary: "Loki's ring of ingesters: heartbeats every 5 s, 128 tokens, exchanges every 30 s",
    ...RING,
    parameters: { heartbeatInterval: 5000, tokens: 128, pushPullInterval: 30_000 },
  },
  "loki-common": {
    summary: "the same with a common.ring block in Loki's configuration: heartbeats every 15 s",
    ...RING,
    parameters: { heartbeatInterval: 15_000 },
  },
  mimir: {
    summary: "Mimir's ring of ingesters: heartbeats every 15 s, 128 tokens",
    ...RING,
    parameters: { heartbeatInterval: 15_000, tokens: 128, pushPullInterval: 30_000 },
  },
  "mimir-helm": {
    summary:
      "the same as Mimir's Helm chart sets it: heartbeats every 2 min, unhealthy after 10 min, 512 tokens",
    ...RING,
    parameters: {
      heartbeatInterval: 120_000,
      heartbeatTimeout: 600_000,
      tokens: 512,
      rejoinInterval: 60_000,
    },
  },
  tempo: {
    summary: "Tempo's ring of ingesters: gossip each second to 2 nodes, unhealthy after 5 min",
    ...RING,
    parameters: { gossipInterval: 1000, fanout: 2, retransmitMult: 2, heartbeatTimeout: 300_000 },
  },
  // libtorrent 2.1: connections_limit, max_peerlist_size and max_pex_peers of settings_pack.cpp, max_peer_entries of
  // ut_pex.cpp. The limit of connections is for all torrents of a client. The unreachable share is an assumption.
  bittorrent: {
    summary: "a BitTorrent swarm with libtorrent's defaults: 200 connections, a report each minute",
    protocol: "bt-pex",
    parameters: {
      connections: 200,
      candidates: 3000,
      pexMs: 60_000,
      added: 100,
      accepted: 50,
      unreachable: 0.5,
    },
    network: HOMES,
    clock: { tickMs: 5 },
  },
  bep5: {
    summary: "BitTorrent's DHT as BEP 5 describes it: 8 contacts a bucket, refreshed after 15 min",
    protocol: "kad-dht",
    parameters: { k: 8, alpha: 3, rounds: "on", upkeep: "buckets", refreshMs: 900_000 },
    network: HOMES,
    clock: { tickMs: 5 },
  },
  libtorrent: {
    summary:
      "BitTorrent's DHT as libtorrent runs it: 5 queries at once, one more after a second of silence",
    protocol: "kad-dht",
    parameters: {
      k: 8,
      wideBuckets: "on",
      alpha: 5,
      rounds: "off",
      slowMs: 1000,
      timeoutMs: 15_000,
      failures: 20,
      upkeep: "oldest",
      refreshMs: 900_000,
    },
    network: HOMES,
    clock: { tickMs: 5 },
  },
  webtorrent: {
    summary: "BitTorrent's DHT as WebTorrent runs it: 20 contacts a bucket, 16 queries at once",
    protocol: "kad-dht",
    parameters: {
      k: 20,
      alpha: 16,
      rounds: "off",
      timeoutMs: 2000,
      failures: 1,
      upkeep: "contacts",
      refreshMs: 900_000,
    },
    network: HOMES,
    clock: { tickMs: 5 },
  },
  // go-libp2p-kad-dht of August 2026: amino/defaults.go, and dhtReadMessageTimeout of message_manager.go. A new connection
  // takes four round trips here: TCP, the choice of the encryption, its handshake, and identify.
  ipfs: {
    summary:
      "the DHT of IPFS: 20 contacts a bucket, 10 dialled at once, until the 20 nearest have answered",
    protocol: "kad-dht",
    parameters: {
      k: 20,
      alpha: 10,
      rounds: "off",
      settled: 3,
      followUp: "on",
      transport: "libp2p",
      timeoutMs: 10_000,
      failures: 1,
      upkeep: "cycle",
      refreshMs: 600_000,
      republishMs: 79_200_000,
      expiryMs: 172_800_000,
    },
    environment: { connections: "new", handshakeRtts: 4 },
    // The servers that dennis-tra/optimistic-provide counted.
    usualNodes: 7000,
    network: HOMES,
    clock: { tickMs: 5 },
  },
};
