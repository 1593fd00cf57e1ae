# How many crashes does gossip survive? Push, infect and die with fanout 8, where 0, 30, 60 and 90 % of all
# nodes are down from the start; push-pull where nodes come and go, keeping or losing what they knew; and rumor mongering
# where a tenth restarts when it has passed the rumor on, and nobody spreads it any more.
title: How many crashes does gossip survive?
answer: [coverage, timeTo99]
scenarios:
  - name: crashed-0
    title: Push once to 8 peers, all nodes up
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    trials: 5

  - name: crashed-30
    against: crashed-0
    title: Push once to 8 peers, 30 % down
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    trials: 5
    environment: { outages: [{ from: 0, share: 0.3 }] }

  - name: crashed-60
    against: crashed-0
    title: Push once to 8 peers, 60 % down
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    trials: 5
    environment: { outages: [{ from: 0, share: 0.6 }] }

  - name: crashed-90
    against: crashed-0
    title: Push once to 8 peers, 90 % down
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    trials: 5
    environment: { outages: [{ from: 0, share: 0.9 }] }

  - name: churn-kept
    title: Push-pull, sessions of 30 rounds, 10 down, state kept
    protocol: push-pull
    nodes: 1e5
    trials: 3
    stop: { maxRounds: 100 }
    environment: { churn: { law: weibull, shape: 0.5, session: 30, downtime: 10 } }

  - name: churn-lost
    against: churn-kept
    title: Push-pull, sessions of 30 rounds, 10 down, state lost
    protocol: push-pull
    nodes: 1e5
    trials: 3
    stop: { maxRounds: 100 }
    environment: { churn: { law: weibull, shape: 0.5, session: 30, downtime: 10, state: lost } }

  - name: mongering
    title: Rumor mongering by push (k = 4), nobody crashes
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    trials: 3

  - name: mongering-kept
    against: mongering
    title: Rumor mongering, 10 % restart after forwarding the rumor, state kept
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    trials: 3
    environment: { outages: [{ from: 25, until: 30, share: 0.1 }] }

  - name: mongering-lost
    against: mongering
    title: Rumor mongering, 10 % restart after forwarding the rumor, state lost
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    trials: 3
    environment: { outages: [{ from: 25, until: 30, share: 0.1, state: lost }] }
