/** Presets for memberlist and Consul. */
import type { Preset, Presets } from "../../simulator/settings/preset.js";
import {
  BETWEEN_CENTRES,
  CONSUL_WAN_NODES,
  DATA_CENTRE,
  MEMBERLIST_LAN,
} from "../shared/presets.js";

/** ReconnectInterval of Serf's config.go. */
const SERF_RECONNECTS = { reconnectInterval: 30_000 };
const CONSUL_LAN = {
  parameters: { ...MEMBERLIST_LAN, ...SERF_RECONNECTS },
  network: DATA_CENTRE,
} satisfies Partial<Preset>;

export const presets: Presets = {
  // The values follow the LAN, WAN and local defaults in memberlist's config.go.
  "consul-lan": {
    summary: "Consul or Serf members in one data centre: memberlist's LAN defaults",
    ...CONSUL_LAN,
  },
  consul: {
    summary: "Consul's agents in one data centre: the same as consul-lan",
    ...CONSUL_LAN,
    usualNodes: 100,
  },
  "consul-wan": {
    summary:
      "Consul's WAN pool: the servers of all data centres, with Consul's memberlist settings",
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
  "memberlist-local": {
    summary: "members on one machine: memberlist's defaults for loopback",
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
};
