# What `npm start` runs, on all cores. Most of the time goes to gossip rounds with all three kernels,
# WASM against TypeScript. Then one rumor spreads between the world's cities, for the map.
title: "Peer sampling, Bloom dedup and Merkle diffing: how much faster is WebAssembly?"
answer: [timeTo99, messagesPerNode]
scenarios:
  - name: replica-sync
    title: Replica sync
    protocol: replica-sync
    parameters: { updates: 32 }
    answer: [elapsedMs, timeToEqual, repairedShare]
    nodes: 1e6
    network: { topology: complete, latency: round, lossRatio: 0.1 }
    clock: { kind: round }
    seed: 1
    trials: 3
    workers: 2
    backend: both

  - name: push-pull-cities
    title: Push-pull between cities
    protocol: push-pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: cities }
    clock: { kind: event, tickMs: 1, periodMs: 200, timer: periodic }
    seed: 1
    trials: 1
    workers: 2
    backend: wasm
    observe: true
