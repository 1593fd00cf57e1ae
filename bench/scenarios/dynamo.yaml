# What do quorums, hints and repair gain for a replicated store? 300 nodes after the Dynamo paper,
# three replicas per key: quorums that overlap and that do not; a tenth of the nodes, then a rack,
# down for 40 s with and without hints; a partition; trees against whole lists; a node that leaves the
# ring, and one that joins it. A node coordinates one operation per second.
title: How much do quorums, hints and repair help a replicated store?
answer: [staleShare, failedWriteShare]
scenarios:
  - name: quorum-2-2
    title: R = W = 2, no faults
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 120 }

  - name: quorum-1-1
    against: quorum-2-2
    title: R = W = 1 instead of 2
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 120 }
    parameters: { readQuorum: 1, writeQuorum: 1 }

  - name: hot-keys
    title: One key per range, 40 ms apart
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 120 }
    network: { latency: lognormal, latencyMs: 40, latencySigma: 0.5 }
    parameters: { activeKeys: 1, tokens: 1, writeShare: 1, requestTimeout: 900 }

  - name: crash-tenth
    title: 10 % are down for 40 s
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    environment: { outages: [{ from: "20 s", until: "60 s", share: 0.1 }] }

  - name: crash-no-hints
    against: crash-tenth
    title: 10 % are down for 40 s, no hints
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    parameters: { hints: 0 }
    environment: { outages: [{ from: "20 s", until: "60 s", share: 0.1 }] }

  - name: crash-lists
    title: 10 % are down for 40 s, no hints, full lists compared
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    parameters: { hints: 0, repair: full }
    environment: { outages: [{ from: "20 s", until: "60 s", share: 0.1 }] }

  - name: crash-rack
    title: A rack (10 % of nodes) is down for 40 s
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    network: { dcs: 1, racks: 10 }
    stop: { maxRounds: 180 }
    environment: { outages: [{ from: "20 s", until: "60 s", share: 0.1, of: racks }] }

  - name: partition
    title: A third is cut off for 40 s
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    environment: { partitions: [{ from: "20 s", until: "60 s", share: 0.33 }] }

  - name: partition-strict
    against: partition
    title: A third is cut off for 40 s, R = 1 and W = 3
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    parameters: { readQuorum: 1, writeQuorum: 3 }
    environment: { partitions: [{ from: "20 s", until: "60 s", share: 0.33 }] }

  - name: removals
    title: A node is removed from the ring
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    parameters: { removals: 1, syncInterval: 5000 }

  - name: joins
    title: A node joins the ring
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    parameters: { joins: 1, syncInterval: 5000 }

  - name: joins-quorum-1-1
    against: joins
    title: A node joins the ring, R = W = 1
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    parameters: { joins: 1, syncInterval: 5000, readQuorum: 1, writeQuorum: 1 }

  - name: rolling
    title: All nodes restart in 20 batches, each down for 5 s
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 180 }
    environment: { outages: [{ from: "20 s", until: "25 s", first: 0, share: 1, batches: 20 }] }

  - name: loss
    title: 5 % packet loss under TCP
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 120 }
    network: { lossRatio: 0.05 }

  - name: slow
    title: 10 % pause for 5 s every 20 s
    protocol: dynamo-kv
    preset: dynamo
    nodes: 300
    trials: 3
    stop: { maxRounds: 120 }
    environment:
      outages: [{ from: "20 s", until: "25 s", every: "20 s", share: 0.1, effect: pause }]
