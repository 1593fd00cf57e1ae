# When is a block final, and do all reach the next producer in time? 21 producers are spread among 200 nodes in the cities of
# the world, 50 Mbit/s each, and make a block of 50 kB every half second. The rows change the rule of finality, the links
# between producers, and the size of blocks. In the last one 7 producers are cut off, so that no side has two thirds.
title: How soon is a DPoS block final, and does it reach the next producer in time?
answer: [finalityLagMs, missedSlots]
scenarios:
  - name: dpos-legacy
    title: "Two thirds of the producers confirm twice"
    protocol: dpos-blocks
    nodes: 200
    trials: 3
    backend: wasm
    parameters: { spread: on, slots: 504 }
    network: &world { topology: k-out, degree: 4, latency: cities }
    environment: &links { uplinkKbps: 50000, downlinkKbps: 50000 }
  - name: dpos-savanna
    against: dpos-legacy
    title: "Producers vote for every block"
    protocol: dpos-blocks
    nodes: 200
    trials: 3
    backend: wasm
    parameters: { spread: on, slots: 504, finality: savanna }
    network: *world
    environment: *links
  - name: dpos-unlinked
    against: dpos-legacy
    title: "Producers have no direct links"
    answer: [missedSlots, finalityLagMs]
    protocol: dpos-blocks
    nodes: 200
    trials: 3
    backend: wasm
    parameters: { spread: on, slots: 504, producerLinks: off }
    network: *world
    environment: *links
  - name: dpos-large
    against: dpos-legacy
    title: "Blocks of 200 kB"
    answer: [missedSlots, finalityLagMs]
    protocol: dpos-blocks
    nodes: 200
    trials: 3
    backend: wasm
    parameters: { spread: on, slots: 504, blockBytes: 200000 }
    network: *world
    environment: *links
  - name: dpos-partition
    against: dpos-savanna
    title: "A third of the producers is cut off for a minute"
    answer: [missedSlots, finalityLagMs]
    protocol: dpos-blocks
    nodes: 200
    trials: 3
    backend: wasm
    parameters: { spread: on, slots: 504, finality: savanna, activeBlocks: 512 }
    network: *world
    environment:
      {
        uplinkKbps: 50000,
        downlinkKbps: 50000,
        partitions: [{ from: "12 s", until: "72 s", share: 0.3 }],
      }
