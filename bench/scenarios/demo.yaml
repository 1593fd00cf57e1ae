# What `npm start` runs. First gossip rounds with all three kernels, WASM against TypeScript. Then
# three ways to spread one rumor, and the best of them between the world's cities, only on WASM.
# Runs with several workers get all cores of the machine.
title: "Peer sampling, Bloom dedup and Merkle diffing: how much faster is WebAssembly?"
answer: [timeTo99, messagesPerNode]
scenarios:
  - name: replica-sync
    title: Replica sync
    protocol: replica-sync
    parameters: { updates: 4 }
    answer: [elapsedMs, timeToEqual, repairedShare]
    nodes: 1e6
    network: { topology: complete, latency: round, lossRatio: 0.1 }
    clock: { kind: round }
    seed: 1
    trials: 3
    workers: 2
    backend: both

  - name: replica-sync-one-worker
    title: Replica sync, one worker
    protocol: replica-sync
    parameters: { updates: 4 }
    answer: [elapsedMs, timeToEqual, repairedShare]
    nodes: 1e6
    network: { topology: complete, latency: round, lossRatio: 0.1 }
    clock: { kind: round }
    seed: 1
    trials: 3
    workers: 1
    backend: wasm

  - name: push
    title: Push
    protocol: push
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: round }
    clock: { kind: round }
    seed: 1
    trials: 5
    workers: 2
    backend: both
    observe: true

  - name: pull
    title: Pull
    protocol: pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: round }
    clock: { kind: round }
    seed: 1
    trials: 5
    workers: 2
    backend: both
    observe: true

  - name: push-pull
    title: Push-pull
    protocol: push-pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: round }
    clock: { kind: round }
    seed: 1
    trials: 5
    workers: 2
    backend: both
    observe: true

  - name: push-pull-cities
    title: Push-pull between cities
    protocol: push-pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: cities }
    clock: { kind: event, tickMs: 1, periodMs: 200, timer: periodic }
    seed: 1
    trials: 3
    workers: 2
    backend: wasm
    observe: true
