# How often is an alert sent twice? Ten Alertmanagers, eight alerts a minute apart: nothing happens, datagrams
# are lost, a partition splits the peers for three minutes, the first peer is down, and no peer waits its turn.
title: How often does Alertmanager send an alert twice?
answer: [notificationsPerAlert, notificationDelay]
scenarios:
  - name: quiet
    title: No faults
    protocol: alertmanager-ha
    preset: alertmanager
    nodes: 10
    trials: 20
    stop: { maxRounds: 2400 }

  - name: loss
    against: quiet
    title: 30 % of the datagrams are lost
    protocol: alertmanager-ha
    preset: alertmanager
    nodes: 10
    trials: 20
    stop: { maxRounds: 2400 }
    network: { latency: lognormal, latencyMs: 0.5, latencySigma: 0.6, lossRatio: 0.3 }

  - name: partition
    against: quiet
    title: 30 % are cut off for three minutes
    protocol: alertmanager-ha
    preset: alertmanager
    nodes: 10
    trials: 20
    stop: { maxRounds: 2400 }
    environment: { partitions: [{ from: "120 s", until: "300 s", share: 0.3 }] }

  - name: crash
    against: quiet
    title: The first peer is down for three minutes
    protocol: alertmanager-ha
    preset: alertmanager
    nodes: 10
    trials: 20
    stop: { maxRounds: 2400 }
    environment: { outages: [{ from: "120 s", until: "300 s", first: 0 }] }

  - name: restart
    against: quiet
    title: The second peer restarts and has lost its log
    protocol: alertmanager-ha
    preset: alertmanager
    nodes: 10
    trials: 20
    stop: { maxRounds: 2400 }
    environment: { outages: [{ from: "420 s", until: "425 s", first: 1, state: lost }] }

  - name: no-wait
    against: quiet
    title: No peer waits its turn
    protocol: alertmanager-ha
    preset: alertmanager
    nodes: 10
    trials: 20
    stop: { maxRounds: 2400 }
    parameters: { peerTimeout: 0 }
