# What `npm start` runs: three ways to spread one rumor to a million nodes, and the best of them
# once more on nodes placed on the world's cities, where every message takes the time it would.
title: "{nodes} nodes gossip"
answer: [timeTo99, messagesPerNode, elapsedMs]
scenarios:
  - name: push
    title: Push on the complete graph
    protocol: push
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: round }
    clock: { kind: round }
    seed: 1
    trials: 5
    backend: both
    observe: true

  - name: pull
    title: Pull on the complete graph
    protocol: pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: round }
    clock: { kind: round }
    seed: 1
    trials: 5
    backend: both
    observe: true

  - name: push-pull
    title: Push-pull on the complete graph
    protocol: push-pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: round }
    clock: { kind: round }
    seed: 1
    trials: 5
    backend: both
    observe: true

  - name: push-pull-cities
    title: Push-pull between the world's cities
    protocol: push-pull
    parameters: { fanout: 1 }
    nodes: 1e6
    network: { topology: complete, latency: cities }
    clock: { kind: event, tickMs: 1, periodMs: 200, timer: periodic }
    seed: 1
    trials: 3
    workers: 2
    backend: both
    observe: true
