# Where does a gossiped ring break? Heartbeats of 100, 1000 and 5000 instances every 5 s, as Loki has them, with
# nodes that merge 10,000 messages a second; heartbeats every 15 s; a crash; and an instance that leaves during a
# partition shorter and longer than its tombstone. Steps are 20 ms.
title: When does a gossiped hash ring break down?
answer: [heartbeatAge, bytesPerNodeSecond]
scenarios:
  - name: n-100
    title: "{nodes} instances"
    protocol: ring-kv
    preset: loki
    nodes: 100
    trials: 3
    stop: { maxRounds: 600 }

  - name: n-1000
    title: "{nodes} instances"
    protocol: ring-kv
    preset: loki
    nodes: 1000
    trials: 3
    stop: { maxRounds: 600 }

  - name: n-5000
    title: "{nodes} instances"
    protocol: ring-kv
    preset: loki
    nodes: 5000
    trials: 1
    stop: { maxRounds: 300 }

  - name: n-5000-slow
    title: "{nodes} instances, a heartbeat every 15 s"
    protocol: ring-kv
    preset: loki
    nodes: 5000
    trials: 1
    stop: { maxRounds: 300 }
    parameters: { heartbeatInterval: 15000 }

  - name: crash
    title: An instance crashes
    protocol: ring-kv
    preset: loki
    nodes: 1000
    trials: 3
    stop: { maxRounds: 600 }
    environment: { outages: [{ from: "20 s", first: 0 }] }

  - name: leave-short
    title: An instance leaves during a one-minute partition; tombstone 5 min
    protocol: ring-kv
    preset: loki
    nodes: 200
    trials: 3
    stop: { maxRounds: 2000 }
    parameters: { leaveAt: 20000, subjects: 8 }
    environment: { partitions: [{ from: "10 s", until: "70 s", share: 0.2 }] }

  - name: leave-long
    title: An instance leaves during a one-minute partition; tombstone 70 s
    protocol: ring-kv
    preset: loki
    nodes: 200
    trials: 3
    stop: { maxRounds: 1000 }
    parameters: { leaveAt: 20000, subjects: 8, tombstone: 70000 }
    environment: { partitions: [{ from: "10 s", until: "100 s", share: 0.2 }] }

  - name: crash-tenth
    title: 10 % of the instances crash
    protocol: ring-kv
    preset: loki
    nodes: 1000
    trials: 3
    stop: { maxRounds: 600 }
    environment: { outages: [{ from: "20 s", share: 0.1 }] }

  - name: rolling
    title: All instances restart in 20 batches, each down for 5 s
    protocol: ring-kv
    preset: loki
    nodes: 1000
    trials: 3
    stop: { maxRounds: 800 }
    environment: { outages: [{ from: "20 s", until: "25 s", first: 0, share: 1, batches: 20 }] }

  - name: loss
    title: 20 % packet loss under TCP
    protocol: ring-kv
    preset: loki
    nodes: 1000
    trials: 3
    stop: { maxRounds: 600 }
    network: { lossRatio: 0.2 }
