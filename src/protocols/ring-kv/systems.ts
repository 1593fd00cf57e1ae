/** Maps the memberlist and ingester settings of Loki, Mimir and Tempo, which all use dskit, to model parameters. */
import { section, type System } from "../system.js";

const memberlist = section("memberlist", {
  gossip_interval: "gossipInterval",
  gossip_nodes: "fanout",
  retransmit_factor: "retransmitMult",
  pull_push_interval: "pushPullInterval",
  rejoin_interval: "rejoinInterval",
  left_ingesters_timeout: "tombstone",
});

const lifecycler = section("ingester.lifecycler", {
  heartbeat_period: "heartbeatInterval",
  "ring.heartbeat_timeout": "heartbeatTimeout",
  num_tokens: "tokens",
});

const ring = section("ingester.ring", {
  heartbeat_period: "heartbeatInterval",
  heartbeat_timeout: "heartbeatTimeout",
  num_tokens: "tokens",
});

export const systems: readonly System[] = [
  { name: "Loki", presets: ["loki", "loki-common"], keys: { ...memberlist, ...lifecycler } },
  { name: "Mimir", presets: ["mimir", "mimir-helm"], keys: { ...memberlist, ...ring } },
  { name: "Tempo", presets: ["tempo"], keys: { ...memberlist, ...lifecycler } },
];
