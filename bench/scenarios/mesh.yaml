# How fast does a partial mesh learn that a link has changed, and how long do peers route by an outdated topology? 100
# peers as in Weave Net, which broadcast changes along trees and exchange everything every 30 s. Eight links go and come
# back, one every 5 s; then 16 at a time, a dense mesh, a partition, and exchanges alone.
title: How soon do all mesh peers learn of a link change?
answer: [learnMsP99, bytesPerNodeSecond]
scenarios:
  - name: mesh-3
    title: Each peer connects to 3
    protocol: weave-mesh-topology
    preset: weave
    nodes: 100
    trials: 5
    stop: { maxRounds: 200 }

  - name: mesh-10
    title: Each peer connects to 10
    protocol: weave-mesh-topology
    preset: weave
    nodes: 100
    trials: 5
    stop: { maxRounds: 200 }
    network: { degree: 10 }

  - name: at-once
    title: 16 links fail at once, then recover
    protocol: weave-mesh-topology
    preset: weave
    nodes: 100
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { links: 16, atOnce: 16, changes: 32, changeInterval: 40000 }

  - name: exchange-only
    title: Full exchange every 30 s, no broadcasts
    protocol: weave-mesh-topology
    preset: weave
    nodes: 100
    trials: 5
    stop: { maxRounds: 400 }
    parameters: { broadcast: off }

  - name: partition
    title: A third is cut off for a minute
    protocol: weave-mesh-topology
    preset: weave
    nodes: 100
    trials: 5
    stop: { maxRounds: 300 }
    environment: { partitions: [{ from: "30 s", until: "90 s", share: 0.33 }] }
