# What does a partition cost after it heals? A third of the nodes is cut off from round 0 until
# round 60, long after the others know; then: how many rounds, and how many copies, until all know?
# Push-pull never stops and heals at once; rumor mongering has stopped by then and needs a back-up.
title: What does a partition cost after it heals?
answer: [timeTo100, messagesPerNode]
scenarios:
  - name: whole
    title: Push-pull, no partition
    protocol: push-pull
    nodes: 1e5
    trials: 5
    stop: { maxRounds: 120 }

  - name: healed
    against: whole
    title: Push-pull, a third cut off until round 60
    protocol: push-pull
    nodes: 1e5
    trials: 5
    stop: { maxRounds: 120 }
    environment: { partitions: [{ from: 0, until: 60, share: 0.3333 }] }

  - name: push-healed
    title: Push, a third cut off until round 60
    protocol: push
    nodes: 1e5
    trials: 5
    stop: { maxRounds: 120 }
    environment: { partitions: [{ from: 0, until: 60, share: 0.3333 }] }

  - name: mongering-whole
    title: Rumor mongering by push-pull (k = 4), no partition
    protocol: rumor-mongering
    parameters: { mode: push-pull, k: 4 }
    nodes: 1e5
    trials: 5
    stop: { maxRounds: 120 }

  - name: mongering-healed
    against: mongering-whole
    title: Rumor mongering by push-pull (k = 4), a third cut off until round 60
    protocol: rumor-mongering
    parameters: { mode: push-pull, k: 4 }
    nodes: 1e5
    trials: 5
    stop: { maxRounds: 120 }
    environment: { partitions: [{ from: 0, until: 60, share: 0.3333 }] }
