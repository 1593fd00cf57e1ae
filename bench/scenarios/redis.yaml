# How soon does a Redis Cluster replace a master, and what does its bus cost? 100 nodes, half of them masters,
# cluster-node-timeout 15 s: one master, 10 % and a rack crash at second 30; a third is cut off; nodes stop for 20 s;
# the same crash without the pongs that others report, at 5 s, in small and large clusters. Steps are tenths of a second.
title: How soon does a Redis Cluster replace a crashed master?
answer: [promotedFirst, bytesPerNodeSecond]
scenarios:
  - name: crash-one
    title: A master crashes
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: &stop { maxRounds: 80 }
    environment: &crash { outages: [{ from: "30 s", first: 0 }] }

  - name: crash-tenth
    title: 10 % crash
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: { maxRounds: 150 }
    environment: { outages: [{ from: "30 s", share: 0.1 }] }

  - name: crash-rack
    title: A rack (10 % of nodes) crashes, masters with their replicas
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    parameters: { placement: together }
    network: { dcs: 1, racks: 10 }
    stop: { maxRounds: 150 }
    environment: { outages: [{ from: "30 s", share: 0.1, of: racks }] }

  - name: restart
    title: A master returns after 60 s, as a replica
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: { maxRounds: 110 }
    environment: { outages: [{ from: "30 s", until: "90 s", first: 0 }] }

  - name: partition
    title: A third is cut off for a minute
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: { maxRounds: 150 }
    environment: { partitions: [{ from: "30 s", until: "90 s", share: 0.33 }] }

  - name: slow
    title: 5 % pause for 20 s every minute
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: { maxRounds: 150 }
    environment:
      outages: [{ from: "30 s", until: "50 s", every: "60 s", share: 0.05, effect: pause }]

  - name: timeout-5
    against: crash-one
    title: A cluster-node-timeout of 5 s instead of 15 s
    parameters: { nodeTimeout: 5000 }
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: *stop
    environment: *crash

  - name: naive
    against: crash-one
    title: A master crashes, nodes rely on their own pings alone
    parameters: { trustPongs: off }
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: *stop
    environment: *crash

  - name: nodes-6
    title: "A master crashes, {nodes} nodes"
    parameters: { subjects: 5 }
    nodes: 6
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: *stop
    environment: *crash

  - name: nodes-300
    title: "A master crashes, {nodes} nodes"
    nodes: 300
    trials: 3
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: *stop
    environment: *crash

  - name: nodes-1000
    title: "A master crashes, {nodes} nodes"
    nodes: 1000
    trials: 3
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: *stop
    environment: *crash

  - name: rolling
    title: All nodes restart in 10 batches, each down for 10 s
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    stop: { maxRounds: 170 }
    environment: { outages: [{ from: "30 s", until: "40 s", first: 0, share: 1, batches: 10 }] }

  - name: loss-20
    against: crash-one
    title: A master crashes, 20 % packet loss under TCP
    nodes: 100
    trials: 10
    backend: wasm
    protocol: redis-cluster
    preset: redis-cluster
    network: { lossRatio: 0.2 }
    stop: *stop
    environment: *crash
