# What does it cost to keep traffic local? Push-pull over 10 data centres of 20 racks: uniform
# peers, compared with a share of calls that leaves the data centre (30 %, 10 %, 3 %, 1 %). The
# bytes between data centres follow the share; the rounds hardly change. Then the same question
# where links have lengths: between the world's cities, uniform peers, compared with the nearest of
# 2, 4 and 16.
title: What does it cost to keep gossip within data centres?
answer: [crossDcBytes, timeTo99]
scenarios:
  - name: uniform
    title: Uniform peers
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, racks: 20 }
    trials: 3

  - name: outside-30
    against: uniform
    title: 30 % of calls leave the data centre
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, racks: 20, selection: zones, outsideDc: 0.3 }
    trials: 3

  - name: outside-10
    against: uniform
    title: 10 % of calls leave the data centre
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, racks: 20, selection: zones, outsideDc: 0.1 }
    trials: 3

  - name: outside-3
    against: uniform
    title: 3 % of calls leave the data centre
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, racks: 20, selection: zones, outsideDc: 0.03 }
    trials: 3

  - name: outside-1
    against: uniform
    title: 1 % of calls leave the data centre
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, racks: 20, selection: zones, outsideDc: 0.01 }
    trials: 3

  - name: cities
    title: Between cities, uniform peers
    protocol: push-pull
    nodes: 1e5
    network: { latency: cities }
    trials: 3

  - name: cities-near-2
    against: cities
    title: Between cities, the nearer of two
    protocol: push-pull
    nodes: 1e5
    network: { latency: cities, selection: nearest, candidates: 2 }
    trials: 3

  - name: cities-near-4
    against: cities
    title: Between cities, the nearest of four
    protocol: push-pull
    nodes: 1e5
    network: { latency: cities, selection: nearest, candidates: 4 }
    trials: 3

  - name: cities-near-16
    against: cities
    title: Between cities, the nearest of sixteen
    protocol: push-pull
    nodes: 1e5
    network: { latency: cities, selection: nearest, candidates: 16 }
    trials: 3
