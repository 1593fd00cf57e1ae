# When does relaying beat sending to everybody? 51 nodes in the cities of the world, 20 Mbit/s each, decide entries of 100 kB and
# of 256 B. The entries are 4 s apart, so that no queue grows. Raft and PBFT send to all, or pass messages on. Paxos floods
# small entries, plainly and with votes filtered and merged.
title: When does relaying beat sending to everybody?
answer: [decisionMs, bytesPerEntry]
scenarios:
  - name: raft-to-all
    title: "Raft sends 100 kB to all"
    protocol: raft-gossip
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      {
        relay: off,
        voters: 51,
        electionTimeoutMin: 10000,
        electionTimeoutMax: 20000,
        heartbeatInterval: 2000,
        entries: 8,
        entryInterval: 4000,
        entryBytes: 100000,
      }
    network: &world { latency: cities }
    environment: &links { uplinkKbps: 20000, downlinkKbps: 20000 }
  - name: raft-relayed
    against: raft-to-all
    title: "Raft relays 100 kB"
    protocol: raft-gossip
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      {
        voterFanout: 3,
        voters: 51,
        electionTimeoutMin: 10000,
        electionTimeoutMax: 20000,
        heartbeatInterval: 2000,
        entries: 8,
        entryInterval: 4000,
        entryBytes: 100000,
      }
    network: *world
    environment: *links
  - name: raft-to-all-small
    title: "Raft sends 256 B to all"
    protocol: raft-gossip
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      {
        relay: off,
        voters: 51,
        electionTimeoutMin: 10000,
        electionTimeoutMax: 20000,
        heartbeatInterval: 2000,
        entries: 8,
        entryInterval: 4000,
        entryBytes: 256,
      }
    network: *world
    environment: *links
  - name: raft-relayed-small
    against: raft-to-all-small
    title: "Raft relays 256 B"
    protocol: raft-gossip
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      {
        voterFanout: 3,
        voters: 51,
        electionTimeoutMin: 10000,
        electionTimeoutMax: 20000,
        heartbeatInterval: 2000,
        entries: 8,
        entryInterval: 4000,
        entryBytes: 256,
      }
    network: *world
    environment: *links
  - name: pbft-to-all
    title: "PBFT sends 100 kB to all"
    protocol: pbft-broadcast
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      { validators: 51, viewTimeout: 20000, entries: 8, entryInterval: 4000, entryBytes: 100000 }
    network: *world
    environment: *links
  - name: pbft-merged
    against: pbft-to-all
    title: "PBFT relays 100 kB"
    protocol: pbft-gossip
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      {
        mergeWait: 20,
        validators: 51,
        viewTimeout: 20000,
        entries: 8,
        entryInterval: 4000,
        entryBytes: 100000,
      }
    network: *world
    environment: *links
  - name: pbft-to-all-small
    title: "PBFT sends 256 B to all"
    protocol: pbft-broadcast
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      { validators: 51, viewTimeout: 20000, entries: 8, entryInterval: 4000, entryBytes: 256 }
    network: *world
    environment: *links
  - name: pbft-merged-small
    against: pbft-to-all-small
    title: "PBFT relays 256 B"
    protocol: pbft-gossip
    nodes: 51
    trials: 5
    backend: wasm
    parameters:
      {
        mergeWait: 20,
        validators: 51,
        viewTimeout: 20000,
        entries: 8,
        entryInterval: 4000,
        entryBytes: 256,
      }
    network: *world
    environment: *links
  - name: paxos-flooded
    title: "Paxos floods 256 B and all votes"
    answer: [bytesPerEntry, decisionMs]
    protocol: paxos-semantic-gossip
    nodes: 51
    trials: 3
    backend: wasm
    parameters:
      { filter: off, acceptors: 51, ballotTimeout: 20000, entries: 8, entryInterval: 4000 }
    network: &overlay { topology: k-out, degree: 3, latency: cities }
    environment: *links
  - name: paxos-semantic
    against: paxos-flooded
    title: "Paxos floods 256 B and filters and merges votes"
    answer: [bytesPerEntry, decisionMs]
    protocol: paxos-semantic-gossip
    nodes: 51
    trials: 3
    backend: wasm
    parameters:
      { mergeWait: 20, acceptors: 51, ballotTimeout: 20000, entries: 8, entryInterval: 4000 }
    network: *overlay
    environment: *links
