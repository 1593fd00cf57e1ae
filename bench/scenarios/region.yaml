# Will my network survive the loss of a region? 100,000 nodes in five regions, 40 ms apart; one
# region fails while news spreads. The remaining nodes must still receive it, and soon.
title: Will my network survive the loss of a region?
answer: [coverage, timeTo99]
scenarios:
  - name: whole
    title: All five regions stay up
    protocol: push-pull
    nodes: 1e5
    network: &regions { dcs: 5, latency: zones, latencyMs: 1, latencyMsAcross: 40 }
    clock: &clock { periodMs: 200 }
    backend: wasm
    trials: 3

  - name: region-lost
    against: whole
    title: One of five regions fails while news spreads
    protocol: push-pull
    nodes: 1e5
    network: *regions
    clock: *clock
    environment: { outages: [{ from: "1 s", dc: 0 }] }
    backend: wasm
    trials: 3
