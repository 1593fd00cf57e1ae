# Which updates wait when a packet is full? 300 nodes, 16 of which set 4 keys a round for 30 rounds:
# packets that hold all, and packets of 14 entries that are filled from the nodes that are furthest
# behind, or with a little of each; loss. Then which nodes are declared dead, and how soon, by phi
# over the heartbeats in digests: a crash, a tenth, a rack, a rolling restart, a cut, nodes that
# stop.
title: How far behind do nodes fall when Scuttlebutt packets are full?
answer: [versionsBehindMean, bytesPerNode]
scenarios:
  - name: roomy
    title: Packets of 64 KiB
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { fanout: 3 }

  - name: depth
    title: Packets of 1400 bytes, the furthest behind first
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { fanout: 3, packetBytes: 1400, order: depth }

  - name: breadth
    title: Packets of 1400 bytes, a little from each node
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { fanout: 3, packetBytes: 1400, order: breadth }

  - name: one-peer
    title: Packets of 1400 bytes, one peer per round
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { fanout: 1, packetBytes: 1400, order: depth }

  - name: one-peer-breadth
    title: Packets of 1400 bytes, one peer per round, a little from each node
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { fanout: 1, packetBytes: 1400, order: breadth }

  - name: loss
    title: Packets of 64 KiB, 20 % lost
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { fanout: 3 }
    network: { lossRatio: 0.2 }

  - name: crash-one
    title: One node crashes
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 70 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment: { outages: [{ from: "40 s", first: 0 }] }

  - name: crash-tenth
    title: 10 % crash
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 70 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment: { outages: [{ from: "40 s", share: 0.1 }] }

  - name: crash-rack
    title: A rack (5 % of nodes) crashes
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6, dcs: 1, racks: 20 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 70 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment: { outages: [{ from: "40 s", share: 0.05, of: racks }] }

  - name: crash-loss
    title: One node crashes, 20 % of the packets are lost
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6, lossRatio: 0.2 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 70 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment: { outages: [{ from: "40 s", first: 0 }] }

  - name: rolling
    title: All nodes restart in 20 batches, each down for 3 s
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 120 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment: { outages: [{ from: "40 s", until: "43 s", first: 0, share: 1, batches: 20 }] }

  - name: partition
    title: A third is cut off for 30 s
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 100 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment: { partitions: [{ from: "40 s", until: "70 s", share: 0.33 }] }

  - name: slow
    title: 10 % pause for 6 s every 20 s
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 100 }
    parameters: { fanout: 3, writeRounds: 1000, writesPerRound: 0.1 }
    environment:
      { outages: [{ from: "40 s", until: "46 s", every: "20 s", share: 0.1, effect: pause }] }

  - name: tombstones
    title: Keys are deleted, tombstones outlive a partition of 30 rounds
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    stop: { maxRounds: 200 }
    parameters: { entryBytes: 8, writeRounds: 60, deleteEvery: 4, graceRounds: 60, resets: off }
    environment: { partitions: [{ from: 20, until: 50, share: 0.33 }] }

  - name: zombies
    title: Tombstones expire after 10 rounds, before the partition ends
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    stop: { maxRounds: 200 }
    parameters: { entryBytes: 8, writeRounds: 60, deleteEvery: 4, graceRounds: 10, resets: off }
    environment: { partitions: [{ from: 20, until: 50, share: 0.33 }] }

  - name: resets
    title: Tombstones expire after 10 rounds, a node that was away for too long is reset
    protocol: chitchat-scuttlebutt
    nodes: 300
    trials: 3
    stop: { maxRounds: 200 }
    parameters: { entryBytes: 8, writeRounds: 60, deleteEvery: 4, graceRounds: 10, resets: on }
    environment: { partitions: [{ from: 20, until: 50, share: 0.33 }] }
