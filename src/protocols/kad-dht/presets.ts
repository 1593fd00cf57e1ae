/**
 * Presets for the DHTs of BitTorrent and IPFS. The parameters with short names:
 * - `k`: contacts per bucket, and nodes per response
 * - `alpha`: parallel queries per lookup
 * - `rounds`: whether a lookup waits for all pending queries before it sends more
 * - `settled`: how many of the nearest nodes must answer before a lookup ends; `k` by default
 * - `failures`: failed queries in a row after which a contact is dropped
 * - `upkeep`: how a node refreshes its routing table
 */
import type { Presets } from "../../simulator/settings/preset.js";
import { HOMES } from "../shared/presets.js";

export const presets: Presets = {
  bep5: {
    summary:
      "BitTorrent's DHT as BEP 5 describes it: 8 contacts per bucket, refreshed after 15 min",
    parameters: { k: 8, alpha: 3, rounds: "on", upkeep: "buckets", refreshMs: 900_000 },
    network: HOMES,
    clock: { tickMs: 5 },
  },
  libtorrent: {
    summary:
      "BitTorrent's DHT as libtorrent runs it: 5 parallel queries, plus one if a query is unanswered after 1 s",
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
    summary: "BitTorrent's DHT as WebTorrent runs it: 20 contacts per bucket, 16 parallel queries",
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
      "the IPFS DHT: 20 contacts per bucket, 10 parallel queries until the 20 nearest nodes have answered",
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
