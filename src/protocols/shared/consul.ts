/** Maps Consul's gossip settings (agent/config/default.go, since July 2018) to the parameters of a model. */
import type { System } from "../system.js";

/**
 * The keys of one gossip pool, a group of agents that gossip with each other: the LAN pool within a data centre, or the
 * WAN pool between data centres. `sets` names the model's parameter, and `implies` overrides parameters afterwards.
 */
const KEYS: System["keys"] = {
  probe_interval: { sets: "probeInterval", form: "duration" },
  probe_timeout: { sets: "probeTimeout", form: "duration" },
  suspicion_mult: { sets: "suspicionMult" },
  gossip_interval: {
    sets: "gossipInterval",
    form: "duration",
    // An interval of 0 turns memberlist's gossip off, so news travels only with probes. The model expresses this as
    // gossip to 0 nodes at the default interval.
    implies: ({ gossipInterval }) =>
      gossipInterval === 0 ? { gossipInterval: 200, gossipNodes: 0 } : {},
  },
  gossip_nodes: { sets: "gossipNodes" },
  retransmit_mult: { sets: "retransmitMult" },
};

/** Describes Consul's configuration for a model. Keys are left out if they set a parameter that the model lacks. */
export function consul(parameters: object): System {
  const keys = Object.entries(KEYS).filter(([, { sets }]) => sets in parameters);
  const keysOfBothPools = ["gossip_lan", "gossip_wan"].flatMap((pool) =>
    keys.map(([name, key]) => [`${pool}.${name}`, key] as const),
  );
  return {
    name: "Consul",
    keys: Object.fromEntries(keysOfBothPools),
    unmodelled: [
      "reconnect_timeout",
      "reconnect_timeout_wan",
      "performance.raft_multiplier",
      "segments",
    ],
  };
}
