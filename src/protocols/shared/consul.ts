/** Consul's keys for memberlist, since July 2018: agent/config/default.go. */
import { section, type System } from "../system.js";

const KEYS = {
  probe_interval: "probeInterval",
  probe_timeout: "probeTimeout",
  suspicion_mult: "suspicionMult",
  gossip_interval: "gossipInterval",
  gossip_nodes: "gossipNodes",
  retransmit_mult: "retransmitMult",
};

/** @param parameters of a model; keys for others are left out */
export function consul(parameters: object): System {
  const keys = Object.fromEntries(Object.entries(KEYS).filter(([, name]) => name in parameters));
  return {
    name: "Consul",
    keys: { ...section("gossip_lan", keys), ...section("gossip_wan", keys) },
  };
}
