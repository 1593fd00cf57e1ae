# What does anti-entropy cost per day against rumor mongering with back-up? Ten thousand nodes hold a
# million keys. In the busy runs two updates are made in ten rounds, in the quiet ones one in a hundred,
# each at a random node. With rounds of a second, bytesPerNodeRound times 86,400 is what a node sends in a
# day. See docs/simulate/suites.md
title: What does anti-entropy cost?
answer: [bytesPerNodeRound, learnRounds99]
scenarios:
  - name: full-1
    title: All keys to a peer, every round
    protocol: anti-entropy
    parameters:
      {
        method: full,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: checksum-1
    against: full-1
    title: Checksum and recent list, every round
    protocol: anti-entropy
    parameters:
      {
        method: checksum,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: merkle-1
    against: full-1
    title: Merkle trees, every round
    protocol: anti-entropy
    parameters:
      {
        method: merkle,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: range-1
    against: full-1
    title: Ranges, every round
    protocol: anti-entropy
    parameters:
      {
        method: range,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: iblt-1
    against: full-1
    title: IBLT, every round
    protocol: anti-entropy
    parameters:
      {
        method: iblt,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: rateless-1
    against: full-1
    title: Rateless IBLT, every round
    protocol: anti-entropy
    parameters:
      {
        method: rateless-iblt,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: rateless-10
    against: full-1
    title: Rateless IBLT, every 10 rounds
    protocol: anti-entropy
    parameters:
      {
        method: rateless-iblt,
        every: 10,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: rumor-full-60
    against: full-1
    title: Rumors, and all keys every 60 rounds
    protocol: anti-entropy
    parameters:
      {
        method: full,
        every: 60,
        k: 2,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: rumor-checksum-60
    against: full-1
    title: Rumors, and checksum and recent list every 60 rounds
    protocol: anti-entropy
    parameters:
      {
        method: checksum,
        every: 60,
        k: 2,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: rumor-merkle-60
    against: full-1
    title: Rumors, and Merkle trees every 60 rounds
    protocol: anti-entropy
    parameters:
      {
        method: merkle,
        every: 60,
        k: 2,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: rumor-rateless-60
    against: full-1
    title: Rumors, and rateless IBLT every 60 rounds
    protocol: anti-entropy
    parameters:
      {
        method: rateless-iblt,
        every: 60,
        k: 2,
        recentRounds: 240,
        updatesPerRound: 0.2,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: quiet-checksum-1
    title: "Quiet: checksum and recent list, every round"
    protocol: anti-entropy
    parameters:
      {
        method: checksum,
        every: 1,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.01,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: quiet-rateless-10
    title: "Quiet: rateless IBLT, every 10 rounds"
    protocol: anti-entropy
    parameters:
      {
        method: rateless-iblt,
        every: 10,
        k: 0,
        recentRounds: 240,
        updatesPerRound: 0.01,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false

  - name: quiet-rumor-rateless-60
    title: "Quiet: rumors, and rateless IBLT every 60 rounds"
    protocol: anti-entropy
    parameters:
      {
        method: rateless-iblt,
        every: 60,
        k: 2,
        recentRounds: 240,
        updatesPerRound: 0.01,
        streamRounds: 400,
        initialUpdates: 0,
      }
    nodes: 1e4
    stop: { maxRounds: 400 }
    seed: 1
    trials: 2
    backend: wasm
    observe: false
