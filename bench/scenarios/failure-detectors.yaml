# Which failure detector finds a crash soonest for the same bytes, and how often is it wrong? 50
# nodes, each sending 4 to 8 kB per second; 5 % of all datagrams are lost, and 4 % of the
# nodes pause for one second in every five. One node crashes. Each period is as short as these bytes
# allow: 20 ms for SWIM, 100 ms for Lifeguard and phi, and a second, its minimum, for Redis Cluster,
# which runs over TCP. Two shorter timeouts show what it can do with more bytes.
title: Which failure detector is fastest for the same bandwidth?
answer: [allKnow, falseAlarmsPerNodeHour, bytesPerNodeSecond]
scenarios:
  - name: phi-3
    title: Phi, threshold 3
    protocol: phi-accrual
    parameters: { subjects: 25, fanout: 1, threshold: 3, longest: 8 }
    nodes: 50
    trials: 5
    backend: wasm
    network: &lan { latency: lognormal, latencyMs: 0.5, latencySigma: 0.6, lossRatio: 0.05 }
    clock: { tickMs: 1, periodMs: 100 }
    stop: { maxRounds: 400 }
    environment: &crash
      outages:
        - { from: "20 s", first: 0 }
        - { from: "2 s", until: "3 s", every: "5 s", share: 0.04, effect: pause }

  - name: phi-8
    title: Phi, threshold 8
    protocol: phi-accrual
    parameters: { subjects: 25, fanout: 1, threshold: 8, longest: 8 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 1, periodMs: 100 }
    stop: { maxRounds: 400 }
    environment: *crash

  - name: phi-16
    title: Phi, threshold 16
    protocol: phi-accrual
    parameters: { subjects: 25, fanout: 1, threshold: 16, longest: 8 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 1, periodMs: 100 }
    stop: { maxRounds: 400 }
    environment: *crash

  - name: swim-25
    title: SWIM, suspicion of 25 periods
    protocol: swim-basic
    parameters: { subjects: 25, suspicionPeriods: 25 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 1, periodMs: 20 }
    stop: { maxRounds: 1300 }
    environment: *crash

  - name: swim-75
    title: SWIM, suspicion of 75 periods
    protocol: swim-basic
    parameters: { subjects: 25, suspicionPeriods: 75 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 1, periodMs: 20 }
    stop: { maxRounds: 1300 }
    environment: *crash

  - name: lifeguard-4
    title: Lifeguard, suspicionMult 4
    protocol: swim-lifeguard
    parameters: { subjects: 25, suspicionMult: 4 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 1, periodMs: 100 }
    stop: { maxRounds: 400 }
    environment: *crash

  - name: lifeguard-9
    title: Lifeguard, suspicionMult 9
    protocol: swim-lifeguard
    parameters: { subjects: 25, suspicionMult: 9 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 1, periodMs: 100 }
    stop: { maxRounds: 400 }
    environment: *crash

  - name: redis-60
    title: Redis Cluster, node_timeout 60 s
    protocol: redis-cluster
    parameters: { subjects: 25, nodeTimeout: 60000 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 10, periodMs: 1000 }
    stop: { maxRounds: 150 }
    environment: *crash

  - name: redis-15
    title: Redis Cluster, node_timeout 15 s
    protocol: redis-cluster
    parameters: { subjects: 25, nodeTimeout: 15000 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 10, periodMs: 1000 }
    stop: { maxRounds: 60 }
    environment: *crash

  - name: redis-2
    title: Redis Cluster, node_timeout 2 s
    protocol: redis-cluster
    parameters: { subjects: 25, nodeTimeout: 2000 }
    nodes: 50
    trials: 5
    backend: wasm
    network: *lan
    clock: { tickMs: 10, periodMs: 1000 }
    stop: { maxRounds: 60 }
    environment: *crash
