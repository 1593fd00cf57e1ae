# What does a leader save when others pass its log on, and what does that cost? Raft with 51 voters, and with 5 voters and 995
# learners; etcd allows only one learner by default. The leader sends to all, or nodes pass entries on: on a fast network, over
# 20 Mbit/s, with 5 % of the packets lost, and between the cities of the world. In the last two rows the leader crashes.
title: What does a Raft leader save when other nodes relay its log?
answer: [leaderBytesPerEntry, bytesPerEntry, learnedMsP99]
scenarios:
  - name: raft-plain-51
    title: 51 voters served by the leader
    protocol: raft-gossip
    nodes: 51
    trials: 10
    backend: wasm
    parameters: { relay: off, voters: 51 }
    network: &lan { latency: lognormal, latencyMs: 0.5, latencySigma: 0.6 }
  - name: raft-gossip-51
    against: raft-plain-51
    title: 51 voters that each relay to 3
    protocol: raft-gossip
    nodes: 51
    trials: 10
    backend: wasm
    parameters: { voters: 51, voterFanout: 3 }
    network: *lan
  - name: raft-plain
    title: Learners served by the leader
    protocol: raft-gossip
    nodes: 1000
    trials: 10
    backend: wasm
    parameters: &off { relay: off }
    network: *lan
  - name: raft-gossip
    against: raft-plain
    title: Learners that relay
    protocol: raft-gossip
    nodes: 1000
    trials: 10
    backend: wasm
    network: *lan
  - name: raft-plain-slow
    title: "{nodes} nodes with 20 Mbit/s, all served by the leader"
    protocol: raft-gossip
    nodes: 1000
    trials: 5
    backend: wasm
    parameters: *off
    network: *lan
    environment: &slow { uplinkKbps: 20000 }
  - name: raft-gossip-slow
    against: raft-plain-slow
    title: "{nodes} nodes with 20 Mbit/s, relaying"
    protocol: raft-gossip
    nodes: 1000
    trials: 5
    backend: wasm
    network: *lan
    environment: *slow
  - name: raft-plain-loss
    title: 51 voters served by the leader, 5 % of the packets are lost
    protocol: raft-gossip
    nodes: 51
    trials: 10
    backend: wasm
    parameters: { relay: off, voters: 51 }
    network: &lossy { latency: lognormal, latencyMs: 0.5, latencySigma: 0.6, lossRatio: 0.05 }
  - name: raft-gossip-loss
    against: raft-plain-loss
    title: 51 voters that relay, 5 % of the packets are lost
    protocol: raft-gossip
    nodes: 51
    trials: 10
    backend: wasm
    parameters: { voters: 51, voterFanout: 3 }
    network: *lossy
  - name: raft-plain-world
    title: 51 voters worldwide, served by the leader
    protocol: raft-gossip
    nodes: 51
    trials: 10
    backend: wasm
    parameters:
      {
        relay: off,
        voters: 51,
        electionTimeoutMin: 1500,
        electionTimeoutMax: 3000,
        heartbeatInterval: 500,
      }
    network: &world { latency: cities }
  - name: raft-gossip-world
    against: raft-plain-world
    title: 51 voters worldwide, each relays to 3
    protocol: raft-gossip
    nodes: 51
    trials: 10
    backend: wasm
    parameters:
      {
        relay: on,
        voters: 51,
        voterFanout: 3,
        electionTimeoutMin: 1500,
        electionTimeoutMax: 3000,
        heartbeatInterval: 500,
      }
    network: *world
  - name: raft-plain-crash
    title: The leader of 5 voters crashes, timeouts of 150 to 300 ms
    answer: [leaderlessMs]
    protocol: raft-gossip
    nodes: 5
    trials: 30
    backend: wasm
    parameters: { relay: off, entries: 60 }
    network: *lan
    environment: &crash { outages: [{ from: "1 s", first: 0 }] }
  - name: raft-etcd-crash
    against: raft-plain-crash
    title: The leader of 5 voters crashes, etcd's timers
    answer: [leaderlessMs]
    protocol: raft-gossip
    preset: etcd
    nodes: 5
    trials: 30
    backend: wasm
    parameters: { voters: 5, entries: 60 }
    environment: *crash
