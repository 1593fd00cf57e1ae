# How long does news take in a Redis or Valkey cluster of 2,000 nodes, and must each ping carry news of 10 % of them? A crash is
# the news; the gossip section of a ping describes a tenth of the nodes, and then a hundredth.
title: "How long does news take in a Redis cluster of {nodes} nodes, and must each ping carry news of 10 % of them?"
answer: [allKnow, bytesPerNodeSecond]
scenarios:
  - name: tenth
    title: Each ping carries news of 10 % of the nodes
    protocol: redis-cluster
    preset: redis-cluster
    nodes: 2000
    backend: wasm
    trials: 3
    stop: &stop { maxRounds: 32 }
    environment: &crash { outages: [{ from: "2 s", first: 0 }] }

  - name: hundredth
    against: tenth
    title: Each ping carries news of 1 % of the nodes
    protocol: redis-cluster
    preset: redis-cluster
    parameters: { gossipDivisor: 100 }
    nodes: 2000
    backend: wasm
    trials: 3
    stop: *stop
    environment: *crash
