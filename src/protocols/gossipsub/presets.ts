/**
 * Presets for gossipsub's versions and implementations. A node starts to prune its mesh at `dHigh` links. So with a
 * `dHigh` of 12 it keeps at most 11, or 12 if `keepHigh` is on.
 */
import type { Presets } from "../../simulator/settings/preset.js";

const GOSSIPSUB_NETWORK = {
  topology: "k-out",
  degree: 8,
  latency: "lognormal",
  latencyMs: 60,
  latencySigma: 0.6,
} as const;

export const presets: Presets = {
  // Values of the specification, of each implementation's defaults, and of Ethereum's consensus p2p-interface.
  "gossipsub-v1.1": {
    summary: "one topic of gossipsub v1.1 with the specification's settings, 16 peers, 60 ms",
    parameters: { version: "v1.1", dLow: 4, scores: "on" },
    network: GOSSIPSUB_NETWORK,
  },
  "gossipsub-v1.2": {
    summary: "one topic of gossipsub v1.2: adds IDONTWANT for messages of 1 kB or more",
    parameters: { version: "v1.2", dLow: 4, scores: "on" },
    network: GOSSIPSUB_NETWORK,
  },
  "gossipsub-go": {
    summary: "gossipsub with the defaults of go-libp2p-pubsub: meshes of 5 to 11 links",
    // gossipsub.go at 41b11d5. Flood publishing needs the option WithFloodPublish.
    parameters: { version: "v1.2", dLow: 5, dHigh: 12, floodPublish: "off" },
    network: GOSSIPSUB_NETWORK,
  },
  "gossipsub-js": {
    summary:
      "gossipsub with the defaults of @libp2p/gossipsub: meshes of 4 to 12 links, IDONTWANT from 512 bytes",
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
      "blocks on Ethereum's consensus layer: gossipsub with 8 links, 0.7 s heartbeats, 100 kB",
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
      // The time to validate a block. Together with `uplinkKbps` below, it gives the spread that was measured in
      // August 2025: 95 % of the nodes have a block after 0.8 s (ethresear.ch 23016).
      checkMs: 50,
      interval: 12_000,
      // Prysm's topic of blocks (beacon-chain/p2p/gossip_scoring_params.go, July 2026).
      scores: "on",
      // Prysm does not use the score term P3, the penalty for a mesh peer that delivers too few messages.
      meshWeight: 0,
      firstDecayMs: 7_680_000,
      penaltyDecayMs: 3_840_000,
    },
    network: { ...GOSSIPSUB_NETWORK, degree: 25 },
    environment: { uplinkKbps: 100_000 },
  },
};
