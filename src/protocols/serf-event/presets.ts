/** Presets for Serf's and Consul's user events. */
import type { Presets } from "../../simulator/settings/preset.js";
import { BETWEEN_CENTRES, CONSUL_WAN_NODES, DATA_CENTRE } from "../shared/presets.js";

export const presets: Presets = {
  "serf-lan": {
    summary: "user events of Serf and Consul in one data centre, over memberlist's LAN defaults",
    parameters: {
      gossipInterval: 200,
      gossipNodes: 3,
      retransmitMult: 4,
      probeInterval: 1000,
      pushPullInterval: 30_000,
    },
    network: DATA_CENTRE,
  },
  // A leave is 91 bytes: 34 for Serf's intent, 57 for memberlist's dead message. Consul's LeavePropagateDelay is 3 s.
  "consul-leaves": {
    summary: "150 Consul agents leave within 3 s, so their leave messages wait in Serf's queues",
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
    summary: "user events in Consul's WAN pool of servers",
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
};
