# Which variant of gossip wins, on one Pareto chart: time to 99.9 %, bytes per node, residue? Plain
# modes are compared with rumor mongering and its variants, all on 100,000 nodes without loss. See
# docs/simulate/suites.md.
title: "Which improvement wins: time to 99.9 %, bytes per node, residue?"
answer: [timeTo99_9, residue, bytesPerNode]
scenarios:
  - name: push
    title: Push to one peer
    protocol: push
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: push-4
    title: Push to four peers
    protocol: push
    parameters: { fanout: 4 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: pull
    title: Pull from one peer
    protocol: pull
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull
    title: Push and pull in one contact
    protocol: push-pull
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: 3-messages
    title: Digest first, then only what is missing
    protocol: push-pull-3msg
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: median-counter
    title: Push-pull with median-counter termination
    protocol: median-counter
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: infect-and-die
    title: Push to eight peers once
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: rm-push
    title: Rumor mongering by push, k = 6
    protocol: rumor-mongering
    parameters: { mode: push, k: 6 }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-blind
    title: Rumor mongering by push, any contact counts, k = 8
    protocol: rumor-mongering
    parameters: { mode: push, interest: blind, k: 8 }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-limit
    title: Rumor mongering by push, k = 4, one connection per node per round
    protocol: rumor-mongering
    parameters: { mode: push, k: 4, connectionLimit: 1 }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 80 }
    backend: wasm
    observe: false

  - name: rm-push-hunt
    title: Rumor mongering by push, k = 4, one connection, a refused caller tries four others
    protocol: rumor-mongering
    parameters: { mode: push, k: 4, connectionLimit: 1, huntLimit: 4 }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-pull
    title: Rumor mongering by pull, k = 3
    protocol: rumor-mongering
    parameters: { mode: pull, k: 3 }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-both
    title: Rumor mongering by push-pull, k = 2
    protocol: rumor-mongering
    parameters: { mode: push-pull, k: 2 }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-both-min
    title: Rumor mongering by push-pull, k = 2, with minimization
    protocol: rumor-mongering
    parameters: { mode: push-pull, k: 2, minimization: smaller }
    nodes: 1e5
    trials: 10
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: probabilistic
    title: Forward the rumor to 11 peers with probability 0.75
    protocol: gossip-p
    parameters: { fanout: 11, p0: 0.75 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: probabilistic-heard
    title: Wait a round, then forward to 8 peers unless three copies arrived
    protocol: gossip-p
    parameters: { fanout: 8, p0: 1, wait: 1, copiesMax: 3 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: zones
    title: Push-pull in 10 data centres, 10 % of calls are remote
    protocol: push-pull
    network: { dcs: 10, racks: 20, selection: zones, outsideDc: 0.1 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: hubs
    title: Push-pull on a scale-free graph, hubs first
    protocol: push-pull
    network: { topology: scale-free, degree: 4, selection: degree }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: spatial
    title: Push-pull on a ring, near peers first (rho = 1.5)
    protocol: push-pull
    network: { selection: spatial, rho: 1.5 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: anti-entropy
    title: Anti-entropy by rateless IBLT in every round
    protocol: anti-entropy
    parameters: { method: rateless-iblt, entryBytes: 256 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false

  - name: rumor-back-up
    title: Rumors to two peers (k = 2), anti-entropy every 10 rounds as backup
    protocol: anti-entropy
    parameters: { method: rateless-iblt, every: 10, k: 2, fanout: 2, entryBytes: 256 }
    nodes: 1e5
    trials: 10
    backend: wasm
    observe: false
