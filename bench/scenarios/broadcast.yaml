# Which nodes does a broadcast reach after most nodes crashed at once? 2000 nodes get one broadcast
# every three seconds, for 45 seconds. Just before the sixth, a tenth to 95 % of them crash. A tree
# over HyParView, which repairs itself, is compared with plain gossip, whose nodes do not know which
# nodes crashed.
title: Does a tree or gossip reach more nodes after a mass crash?
answer: [deliveryLast, deliveryLeast, redundancy]
scenarios:
  - name: tree-10
    title: A tree, 10 % crash
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: tree, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.1 }] }

  - name: gossip-10
    title: Gossip, 10 % crash
    against: tree-10
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: gossip, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.1 }] }

  - name: tree-50
    title: A tree, 50 % crash
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: tree, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.5 }] }

  - name: gossip-50
    title: Gossip, 50 % crash
    against: tree-50
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: gossip, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.5 }] }

  - name: tree-80
    title: A tree, 80 % crash
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: tree, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.8 }] }

  - name: gossip-80
    title: Gossip, 80 % crash
    against: tree-80
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: gossip, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.8 }] }

  - name: tree-95
    title: A tree, 95 % crash
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: tree, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.95 }] }

  - name: gossip-95
    title: Gossip, 95 % crash
    against: tree-95
    protocol: hyparview-plumtree
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { spread: gossip, broadcasts: 15, interval: 3000 }
    network: { latency: constant, latencyMs: 20 }
    environment: { outages: [{ from: 14500 ms, share: 0.95 }] }
