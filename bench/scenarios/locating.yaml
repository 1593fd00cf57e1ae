# What does it take to find a node, in a DHT and by gossip? 1000 nodes are up for an hour and away
# for 20 minutes, on average. After ten minutes 1000 lookups are measured: over the tables of BEP 5,
# over contacts that gossip improves step by step, and over groups whose members know each other.
title: What does it take to find a node, in a DHT and by gossip?
answer: [success, foundMsTo90, upkeep]
scenarios:
  - name: table
    title: A DHT (BEP 5)
    protocol: kad-dht
    preset: bep5
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { after: 600000, lookups: 1000, interval: 60 }
    environment: &churn { churn: { law: exponential, session: 60 min, downtime: 20 min } }

  - name: contacts
    title: Gossip, ever closer contacts
    against: table
    protocol: dht-gossip-lookup
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { after: 600000, lookups: 1000, interval: 60 }
    network: &homes { latency: lognormal, latencyMs: 60, latencySigma: 0.6, lossRatio: 0.01 }
    clock: { tickMs: 5 }
    environment: *churn

  - name: groups
    title: Gossip, groups
    against: table
    protocol: dht-gossip-lookup
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { method: groups, after: 600000, lookups: 1000, interval: 60 }
    network: *homes
    clock: { tickMs: 5 }
    environment: *churn
