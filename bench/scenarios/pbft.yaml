# How many validators fit into a one-second block? PBFT with 25 to 200 validators in the cities of the world, 50 Mbit/s each, and
# blocks of 100 kB. The primary sends to all, or validators pass blocks and merged votes on. The blocks are 5 s apart, so that
# each time is that of one block, without a queue. The last two rows have small blocks, so they compare only the votes.
title: How many validators fit into a one-second block?
answer: [decisionMs, bytesPerEntry]
scenarios:
  - name: pbft-25
    title: "Sent to all, {nodes} validators"
    protocol: pbft-broadcast
    nodes: 25
    trials: 3
    backend: wasm
    parameters:
      &direct {
        validators: 1023,
        entries: 6,
        entryInterval: 5000,
        viewTimeout: 20000,
        entryBytes: 100000,
      }
    network: &world { latency: cities }
    environment: &links { uplinkKbps: 50000, downlinkKbps: 50000 }
  - name: pbft-50
    against: pbft-25
    title: "Sent to all, {nodes} validators"
    protocol: pbft-broadcast
    nodes: 50
    trials: 3
    backend: wasm
    parameters: *direct
    network: *world
    environment: *links
  - name: pbft-100
    against: pbft-25
    title: "Sent to all, {nodes} validators"
    protocol: pbft-broadcast
    nodes: 100
    trials: 3
    backend: wasm
    parameters: *direct
    network: *world
    environment: *links
  - name: pbft-200
    against: pbft-25
    title: "Sent to all, {nodes} validators"
    protocol: pbft-broadcast
    nodes: 200
    trials: 3
    backend: wasm
    parameters: *direct
    network: *world
    environment: *links
  - name: pbft-25-merged
    title: "Relayed, {nodes} validators"
    protocol: pbft-gossip
    nodes: 25
    trials: 3
    backend: wasm
    parameters:
      &merged {
        validators: 1023,
        entries: 6,
        entryInterval: 5000,
        viewTimeout: 20000,
        entryBytes: 100000,
        mergeWait: 20,
      }
    network: *world
    environment: *links
  - name: pbft-50-merged
    against: pbft-25-merged
    title: "Relayed, {nodes} validators"
    protocol: pbft-gossip
    nodes: 50
    trials: 3
    backend: wasm
    parameters: *merged
    network: *world
    environment: *links
  - name: pbft-100-merged
    against: pbft-25-merged
    title: "Relayed, {nodes} validators"
    protocol: pbft-gossip
    nodes: 100
    trials: 3
    backend: wasm
    parameters: *merged
    network: *world
    environment: *links
  - name: pbft-200-merged
    against: pbft-25-merged
    title: "Relayed, {nodes} validators"
    protocol: pbft-gossip
    nodes: 200
    trials: 3
    backend: wasm
    parameters: *merged
    network: *world
    environment: *links
  - name: pbft-100-small
    title: "Blocks of 256 B and votes to all"
    protocol: pbft-broadcast
    nodes: 100
    trials: 3
    backend: wasm
    parameters: { validators: 1023, entries: 6, entryInterval: 5000, viewTimeout: 20000 }
    network: *world
    environment: *links
  - name: pbft-100-small-merged
    against: pbft-100-small
    title: "Blocks of 256 B and merged votes relayed"
    protocol: pbft-gossip
    nodes: 100
    trials: 3
    backend: wasm
    parameters:
      { validators: 1023, entries: 6, entryInterval: 5000, viewTimeout: 20000, mergeWait: 20 }
    network: *world
    environment: *links
