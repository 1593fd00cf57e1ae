/** Presets for etcd and for Consul's servers. */
import type { Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

export const presets: Presets = {
  etcd: {
    summary: "etcd's members in one data centre: heartbeats every 100 ms, timeouts of 1 to 2 s",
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
  "consul-raft": {
    summary:
      "Raft on Consul's servers with raft_multiplier 5: timeouts of 5 to 10 s, a lease of 2.5 s",
    parameters: {
      relay: "off",
      // hashicorp/raft, replication.go: an idle leader sends after each CommitTimeout, 50 to 100 ms with any multiplier.
      heartbeatInterval: 75,
      electionTimeoutMin: 5000,
      electionTimeoutMax: 10_000,
      followerTimer: "polled",
      leaderLease: 2500,
      tellCommits: "with the next message",
      // Pre-votes are on by default in Consul releases that know raft_prevote_disabled. Older releases have none.
      preVote: "on",
    },
    network: DATA_CENTRE,
    usualNodes: 3,
  },
};
