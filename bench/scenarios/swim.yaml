# What does Lifeguard gain? SWIM as in its paper, compared with memberlist, which adds local health,
# confirmed suspicions and gossip: one crash, one graceful leave, a tenth of all nodes, a rack; 1, 5
# and 20 % loss; nodes that are slow; a rolling restart; a partition. One period is a second; 1000
# nodes, 32 of them tracked by all.
title: What does Lifeguard gain over SWIM?
answer: [allKnow, bytesPerNodeSecond]
scenarios:
  - name: basic-crash
    title: SWIM, one node crashes
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: &lan { latency: lognormal, latencyMs: 1, latencySigma: 0.6 }
    clock: &clock { tickMs: 2 }
    stop: &minute { maxRounds: 60 }
    environment: &crash { outages: [{ from: "10 s", first: 0 }] }
  - name: lifeguard-crash
    against: basic-crash
    title: Lifeguard, one node crashes
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: *crash

  - name: basic-tenth
    title: SWIM, 10 % of the nodes crash
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: &tenth { outages: [{ from: "10 s", share: 0.1 }] }
  - name: lifeguard-tenth
    against: basic-tenth
    title: Lifeguard, 10 % of the nodes crash
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: *tenth

  - name: basic-rack
    title: SWIM, a rack (5 % of nodes) crashes
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: &rack { outages: [{ from: "10 s", first: 0, share: 0.05 }] }
  - name: lifeguard-rack
    against: basic-rack
    title: Lifeguard, a rack (5 % of nodes) crashes
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: *rack

  - name: basic-leave
    title: SWIM, one node leaves and gives 3 s notice
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: &leave { outages: [{ from: "10 s", first: 0, notice: "3 s" }] }
  - name: lifeguard-leave
    against: basic-leave
    title: Lifeguard, one node leaves and gives 3 s notice
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: *leave

  - name: basic-loss
    title: SWIM, 5 % of the datagrams are lost
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: &lossy { latency: lognormal, latencyMs: 1, latencySigma: 0.6, lossRatio: 0.05 }
    clock: *clock
    stop: *minute
    environment: *crash
  - name: lifeguard-loss
    against: basic-loss
    title: Lifeguard, 5 % of the datagrams are lost
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lossy
    clock: *clock
    stop: *minute
    environment: *crash

  - name: basic-slow
    title: SWIM, 10 % of the nodes pause for 11 s
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: &slow
      outages: [{ from: "10 s", until: "21 s", share: 0.1, effect: pause }]
  - name: lifeguard-slow
    against: basic-slow
    title: Lifeguard, 10 % of the nodes pause for 11 s
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: *slow

  - name: basic-rolling
    title: SWIM, all nodes restart in 20 batches, each down for 2 s
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: { outages: [{ from: "10 s", until: "12 s", first: 0, share: 1, batches: 20 }] }

  - name: basic-partition
    title: SWIM, a third is cut off for 20 s
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: { maxRounds: 90 }
    environment: { partitions: [{ from: "10 s", until: "30 s", share: 0.33 }] }

  - name: basic-loss-1
    title: SWIM, 1 % of the datagrams are lost
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6, lossRatio: 0.01 }
    clock: *clock
    stop: *minute
    environment: *crash

  - name: basic-loss-20
    title: SWIM, 20 % of the datagrams are lost
    protocol: swim-basic
    parameters: { suspicionPeriods: 12 }
    nodes: 1000
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6, lossRatio: 0.2 }
    clock: *clock
    stop: *minute
    environment: *crash

  - name: lifeguard-rolling
    against: basic-rolling
    title: Lifeguard, all nodes restart in 20 batches, each down for 2 s
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: *minute
    environment: { outages: [{ from: "10 s", until: "12 s", first: 0, share: 1, batches: 20 }] }

  - name: lifeguard-partition
    against: basic-partition
    title: Lifeguard, a third is cut off for 20 s
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: *lan
    clock: *clock
    stop: { maxRounds: 90 }
    environment: { partitions: [{ from: "10 s", until: "30 s", share: 0.33 }] }

  - name: lifeguard-loss-1
    against: basic-loss-1
    title: Lifeguard, 1 % of the datagrams are lost
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6, lossRatio: 0.01 }
    clock: *clock
    stop: *minute
    environment: *crash

  - name: lifeguard-loss-20
    against: basic-loss-20
    title: Lifeguard, 20 % of the datagrams are lost
    protocol: swim-lifeguard
    nodes: 1000
    trials: 3
    network: { latency: lognormal, latencyMs: 1, latencySigma: 0.6, lossRatio: 0.2 }
    clock: *clock
    stop: *minute
    environment: *crash
