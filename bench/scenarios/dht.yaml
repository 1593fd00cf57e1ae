# What does churn do to lookups in a DHT, and which setting repairs it? 1000 nodes are up for an hour and away for 20 minutes, on
# average. After an hour of that 1000 lookups are measured: tables without maintenance, the refresh of BEP 5, pings, and pings
# with a shorter time-out.
title: How does churn affect DHT lookups, and which setting helps?
answer: [lookupMs, upkeep]
scenarios:
  - name: calm
    title: No churn
    protocol: kad-dht
    preset: bep5
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: &hour { after: 3600000, lookups: 1000, interval: 60 }

  - name: neglected
    title: Churn without maintenance
    protocol: kad-dht
    preset: bep5
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { after: 3600000, lookups: 1000, interval: 60, upkeep: "off" }
    environment: &churn { churn: { law: exponential, session: 60 min, downtime: 20 min } }

  - name: hasty
    against: neglected
    title: Pings and a time-out of half a second
    protocol: kad-dht
    preset: bep5
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { after: 3600000, lookups: 1000, interval: 60, upkeep: contacts, timeoutMs: 500 }
    environment: *churn

  - name: pinged
    against: neglected
    title: Old contacts are pinged
    protocol: kad-dht
    preset: bep5
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { after: 3600000, lookups: 1000, interval: 60, upkeep: contacts }
    environment: *churn

  - name: refreshed
    against: neglected
    title: Stale buckets are looked up (BEP 5)
    protocol: kad-dht
    preset: bep5
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: *hour
    environment: *churn
