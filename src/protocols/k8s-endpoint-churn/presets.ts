/** Presets for three ways to spread endpoints. */
import type { Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

export const presets: Presets = {
  // README.md gives the source of each value.
  kubernetes: {
    summary:
      "kube-proxies that watch one API server: silent nodes are removed after 50 s, slices of 100 endpoints",
    parameters: { mode: "watch", hubs: 1, reportInterval: 10_000, leaseDuration: 50_000 },
    network: DATA_CENTRE,
    clock: { tickMs: 5 },
  },
  "endpoint-gossip": {
    summary: "service endpoints spread by gossip: memberlist's LAN defaults",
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
      "service endpoints in Consul's catalog: agents, three servers, each node watches 2 % of all services",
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
};
