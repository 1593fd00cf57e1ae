# How fast does Cassandra detect a failure, and at what cost? 1000 nodes in 2 data centres of 10
# racks, a gossip round each second: one node, 10 % and a rack crash at second 60; phi thresholds 5,
# 8 and 12; a restart; nodes that stop for 6 s now and then (garbage collection), which low
# thresholds declare dead; agreement is the time for a heartbeat of node 0 to reach all nodes.
# Steps are tenths of a second.
title: How fast does Cassandra detect failures, and at what cost?
answer: [allKnow, falseAlarmsPerNodeHour, bytesPerNodeSecond]
scenarios:
  - name: crash-one-8
    title: One node crashes, threshold 8
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", first: 0 }] }

  - name: crash-one-5
    title: One node crashes, threshold 5
    protocol: cassandra-gossip
    parameters: { threshold: 5 }
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", first: 0 }] }

  - name: crash-one-12
    title: One node crashes, threshold 12
    protocol: cassandra-gossip
    parameters: { threshold: 12 }
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", first: 0 }] }

  - name: crash-tenth
    title: 10 % crash, threshold 8
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", share: 0.1 }] }

  - name: crash-rack
    title: A rack (5 % of nodes) crashes, threshold 8
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", share: 0.05, of: racks }] }

  - name: restart
    title: One node restarts after 40 s with only its disk state
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 120 }
    environment: { outages: [{ from: "60 s", until: "100 s", first: 0, state: lost }] }

  - name: slow-5
    title: 5 % pause for 6 s every 20 s, threshold 5
    protocol: cassandra-gossip
    parameters: { threshold: 5 }
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment:
      outages: [{ from: "30 s", until: "36 s", every: "20 s", share: 0.05, effect: pause }]

  - name: slow-3
    title: 5 % pause for 6 s every 20 s, threshold 3
    protocol: cassandra-gossip
    parameters: { threshold: 3 }
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    environment:
      outages: [{ from: "30 s", until: "36 s", every: "20 s", share: 0.05, effect: pause }]

  - name: partition
    title: The second data centre is cut off for 40 s, threshold 8
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 120 }
    environment: { partitions: [{ from: "60 s", until: "100 s", dc: 1 }] }

  - name: alone
    title: Phi alone, direct heartbeats, 5 % lost
    protocol: phi-accrual
    parameters: { spreading: direct }
    nodes: 1000
    trials: 3
    backend: wasm
    network: { latency: lognormal, latencyMs: 1, lossRatio: 0.05 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", first: 0 }] }

  - name: rolling
    title: All nodes restart in 25 batches, each down for 5 s, threshold 8
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 190 }
    environment:
      outages: [{ from: "60 s", until: "65 s", first: 0, share: 1, batches: 25, state: lost }]

  - name: loss-20
    title: One node crashes, threshold 8, 20 % packet loss under TCP
    protocol: cassandra-gossip
    nodes: 1000
    trials: 3
    backend: wasm
    preset: cassandra
    stop: { maxRounds: 110 }
    network: { lossRatio: 0.2 }
    environment: { outages: [{ from: "60 s", first: 0 }] }

  - name: alone-loss-20
    title: Phi alone, direct heartbeats, 20 % lost
    protocol: phi-accrual
    parameters: { spreading: direct }
    nodes: 1000
    trials: 3
    backend: wasm
    network: { latency: lognormal, latencyMs: 1, lossRatio: 0.2 }
    clock: { tickMs: 5, periodMs: 1000 }
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "60 s", first: 0 }] }
