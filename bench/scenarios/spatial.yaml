# How fast does news travel when most calls are short? Push-pull on a ring and a torus of ids, a
# peer at distance d in proportion to d^-rho, compared with uniform peers. Ten zones of 10,000
# neighbouring ids represent expensive links: their share of the bytes falls with rho while the
# rounds rise, slowly up to about 1.5 per dimension and steeply from 2 per dimension on.
title: How fast does news travel when most gossip goes to nearby peers?
answer: [crossDcShare, timeTo99]
scenarios:
  - name: uniform
    title: Uniform peers
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10 }
    trials: 3

  - name: ring-1
    against: uniform
    title: Ring, d^-1
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, rho: 1 }
    trials: 3

  - name: ring-1-25
    against: uniform
    title: Ring, d^-1.25
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, rho: 1.25 }
    trials: 3

  - name: ring-1-5
    against: uniform
    title: Ring, d^-1.5
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, rho: 1.5 }
    trials: 3

  - name: ring-1-75
    against: uniform
    title: Ring, d^-1.75
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, rho: 1.75 }
    trials: 3

  - name: ring-2
    against: uniform
    title: Ring, d^-2
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, rho: 2 }
    trials: 3

  - name: torus-3
    against: uniform
    title: Torus, d^-3
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, space: torus, rho: 3 }
    trials: 3

  - name: torus-4
    against: uniform
    title: Torus, d^-4
    protocol: push-pull
    nodes: 1e5
    network: { dcs: 10, selection: spatial, space: torus, rho: 4 }
    trials: 3
