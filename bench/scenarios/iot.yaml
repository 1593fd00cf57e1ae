# What does gossip cost a battery? A thousand sensors spread one reading to all, by push-pull once in 10 s. Their radios
# use 56.4 mW while they listen (CC2420 for IEEE 802.15.4: 18.8 mA at 3 V, by its data sheet) and no more while they
# send. Their power during sleep is left out. Awake always, half, a fifth and a tenth of the time.
title: How much battery power does gossip use?
answer: [joulesPerNode, timeTo99]
scenarios:
  - name: always
    title: Always awake
    protocol: push-pull
    nodes: 1000
    trials: 5
    backend: wasm
    network: &air { latency: lognormal, latencyMs: 10, lossRatio: 0.05 }
    clock: &clock { tickMs: 10, periodMs: 10000 }
    environment: { awakeMilliwatts: 56.4 }

  - name: half
    against: always
    title: Awake for half of each 100 s
    protocol: push-pull
    nodes: 1000
    trials: 5
    backend: wasm
    network: *air
    clock: *clock
    environment: { awakeMilliwatts: 56.4, awakeShare: 0.5, wakeEvery: "100 s" }

  - name: fifth
    against: always
    title: Awake for a fifth of each 100 s
    protocol: push-pull
    nodes: 1000
    trials: 5
    backend: wasm
    network: *air
    clock: *clock
    environment: { awakeMilliwatts: 56.4, awakeShare: 0.2, wakeEvery: "100 s" }

  - name: tenth
    against: always
    title: Awake for a tenth of each 100 s
    protocol: push-pull
    nodes: 1000
    trials: 5
    backend: wasm
    network: *air
    clock: *clock
    environment: { awakeMilliwatts: 56.4, awakeShare: 0.1, wakeEvery: "100 s" }
