# How much memory does deduplication need? 300 rumors, two in a round, each pushed once to 4 peers by every node
# for which it seems new: an exact set, Bloom filters that fill up, and pairs of filters that take turns.
title: How much memory does deduplication need?
answer: [deliveredShare, falsePositiveRate, filterBytesPerNode]
scenarios:
  - name: exact
    title: Exact set of active rumors
    protocol: rumor-stream
    parameters: { fanout: 4, rumors: 300, rumorsPerRound: 2, lifetimeRounds: 20, filter: exact }
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: bloom-64
    title: One Bloom filter of 64 bytes
    protocol: rumor-stream
    parameters:
      {
        fanout: 4,
        rumors: 300,
        rumorsPerRound: 2,
        lifetimeRounds: 20,
        filter: split-block,
        filterBits: 512,
      }
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: bloom-256
    title: One Bloom filter of 256 bytes
    protocol: rumor-stream
    parameters:
      {
        fanout: 4,
        rumors: 300,
        rumorsPerRound: 2,
        lifetimeRounds: 20,
        filter: split-block,
        filterBits: 2048,
      }
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: bloom-1024
    title: One Bloom filter of 1 KiB
    protocol: rumor-stream
    parameters:
      {
        fanout: 4,
        rumors: 300,
        rumorsPerRound: 2,
        lifetimeRounds: 20,
        filter: split-block,
        filterBits: 8192,
      }
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-64
    title: Two filters of 32 bytes, each for 20 rounds
    protocol: rumor-stream
    parameters:
      fanout: 4
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 512
      rotateRounds: 20
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-64-fanout-6
    title: Two filters of 32 bytes, each for 20 rounds, 6 peers
    protocol: rumor-stream
    parameters:
      fanout: 6
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 512
      rotateRounds: 20
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-64-shared
    title: Two filters of 32 bytes, each for 20 rounds, one salt
    protocol: rumor-stream
    parameters:
      fanout: 4
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 512
      rotateRounds: 20
      salt: shared
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-64-quick
    against: exact
    title: Two filters of 32 bytes, each for 8 rounds
    protocol: rumor-stream
    parameters:
      fanout: 4
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 512
      rotateRounds: 8
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-64-hasty
    title: Two filters of 32 bytes, each for 2 rounds
    protocol: rumor-stream
    parameters:
      fanout: 4
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 512
      rotateRounds: 2
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-128
    title: Two filters of 64 bytes, each for 20 rounds
    protocol: rumor-stream
    parameters:
      fanout: 4
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 1024
      rotateRounds: 20
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false

  - name: rotating-256
    title: Two filters of 128 bytes, each for 20 rounds
    protocol: rumor-stream
    parameters:
      fanout: 4
      rumors: 300
      rumorsPerRound: 2
      lifetimeRounds: 20
      filter: rotating
      filterBits: 2048
      rotateRounds: 20
    nodes: 1e4
    backend: wasm
    trials: 2
    observe: false
