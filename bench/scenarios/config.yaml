# How does a configuration spread, and how does a bad one go away? 10,000 nodes: the payload pushed, exchanged, in
# chunks; five changes during a partition with one writer and with two; a bad change with and without canaries.
title: What is the fastest and cheapest way to distribute a configuration?
answer: [timeTo100, bytesPerNode]
scenarios:
  - name: push
    title: Pushed whole, 64 KiB to 3 peers for 4 rounds
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: push, fanout: 3, activeRounds: 4 }

  - name: exchange
    against: push
    title: Exchanged, digests first
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange }

  - name: chunks
    against: push
    title: Exchanged in 16 chunks, 4 per message
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, chunks: 16, chunksPerMessage: 4 }

  - name: partition
    title: Half of the nodes cut off while five changes are made
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, changes: 5, changeRounds: 20 }
    environment: { partitions: [{ from: 5, until: 110, share: 0.5 }] }

  - name: two-writers
    title: Half of the nodes cut off, a writer on either side
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, changes: 5, changeRounds: 20, writers: 2 }
    environment: { partitions: [{ from: 5, until: 110, share: 0.5 }] }

  - name: bad
    title: A bad change, no canaries
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, badChange: 1, canaryRounds: 20 }

  - name: bad-canary
    title: A bad change, 5 % canaries
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, badChange: 1, canaryRounds: 20, canaryShare: 0.05 }

  - name: crash-tenth
    against: exchange
    title: Exchanged, a tenth of the nodes down from round 2 to 60
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, changes: 3, changeRounds: 10 }
    environment: { outages: [{ from: 2, until: 60, share: 0.1 }] }

  - name: rolling
    against: exchange
    title: Exchanged, all nodes restart in 20 batches, each down for 2 rounds
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange, changes: 3, changeRounds: 10 }
    environment: { outages: [{ from: 2, until: 4, first: 1, share: 1, batches: 20, state: lost }] }

  - name: loss
    against: exchange
    title: Exchanged, 20 % of the messages lost
    protocol: config-spread
    nodes: 10000
    trials: 5
    stop: { maxRounds: 200 }
    parameters: { method: exchange }
    network: { lossRatio: 0.2 }
