# What does IDONTWANT save when blocks go through a mesh, at which size of block? What does
# Ethereum's rule for transactions gain, compared with sending only hashes? 50 peers per node for
# blocks, 25 for transactions, latencies as between cities.
title: What do IDONTWANT and hashes save in Ethereum?
answer: [bytesPerNode, deliveredMsTo99]
scenarios:
  - name: blocks
    title: Blocks of 100 kB, without IDONTWANT
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { items: 5, messageBytes: 100000, version: v1.1 }

  - name: blocks-idontwant
    title: IDONTWANT, blocks of 100 kB
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    against: blocks
    parameters: { items: 5, messageBytes: 100000, version: v1.2 }

  - name: blocks-half
    title: IDONTWANT at half, 100 kB
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    against: blocks
    parameters: { items: 5, messageBytes: 100000, version: v1.2, adoption: 0.5 }

  - name: small
    title: Blocks of 10 kB, without IDONTWANT
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { items: 5, messageBytes: 10000, version: v1.1 }

  - name: small-idontwant
    title: IDONTWANT, blocks of 10 kB
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    against: small
    parameters: { items: 5, messageBytes: 10000, version: v1.2 }

  - name: large
    title: Blocks of 1 MB, without IDONTWANT
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    parameters: { items: 5, messageBytes: 1000000, version: v1.1 }

  - name: large-idontwant
    title: IDONTWANT, blocks of 1 MB
    preset: ethereum-consensus
    protocol: gossipsub
    nodes: 2000
    trials: 3
    backend: wasm
    against: large
    parameters: { items: 5, messageBytes: 1000000, version: v1.2 }

  - name: transactions
    title: Transactions, in full to some peers
    protocol: eth-tx-sqrt
    nodes: 5000
    trials: 3
    backend: wasm
    parameters: { items: 20, interval: 200 }
    network:
      &peers { topology: k-out, degree: 12, latency: lognormal, latencyMs: 60, latencySigma: 0.6 }

  - name: hashes-only
    title: Transactions, hashes to all peers
    protocol: eth-tx-sqrt
    nodes: 5000
    trials: 3
    backend: wasm
    against: transactions
    parameters: { items: 20, interval: 200, push: "off", waitMs: 0 }
    network: *peers

  - name: hostile
    answer: [deliveredMsTo99]
    title: Transactions, half never deliver
    protocol: eth-tx-sqrt
    nodes: 5000
    trials: 3
    backend: wasm
    against: transactions
    parameters: { items: 20, interval: 200, hostile: 0.5 }
    network: *peers
