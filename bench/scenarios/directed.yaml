# Does it help to call the hubs first? Push-pull and push on a Barabasi-Albert graph (m = 4),
# uniform neighbours, compared with neighbours by degree, by coreness, hubs for four rounds only,
# and away from hubs. A shorter time to 50 % costs a higher load on the busiest node. Then the hubs
# fail: low ids are the hubs of such a graph, so data centre 0 of 100 is the busiest 1 %.
title: Does it help to call the hubs first?
answer: [timeTo50, messagesPerNode]
scenarios:
  - name: uniform
    title: Push-pull between uniform neighbours
    protocol: push-pull
    nodes: 1e5
    network: { topology: scale-free, degree: 4 }
    trials: 3

  - name: by-degree
    against: uniform
    title: Push-pull, neighbours in proportion to their degree
    protocol: push-pull
    nodes: 1e5
    network: { topology: scale-free, degree: 4, selection: degree, alpha: 1 }
    trials: 3

  - name: by-betweenness
    against: uniform
    title: Push-pull, neighbours by betweenness centrality
    protocol: push-pull
    nodes: 1e5
    network:
      { topology: scale-free, degree: 4, selection: centrality, score: betweenness, alpha: 1 }
    trials: 3

  - name: hubs-4-rounds
    against: uniform
    title: Push-pull by degree for four rounds, then uniform
    protocol: push-pull
    nodes: 1e5
    network: { topology: scale-free, degree: 4, selection: degree, directedRounds: 4 }
    trials: 3

  - name: leaves-first
    against: uniform
    title: Push-pull, neighbours in inverse proportion to their degree
    protocol: push-pull
    nodes: 1e5
    network: { topology: scale-free, degree: 4, selection: degree, alpha: -1 }
    trials: 3

  - name: hubless
    title: Push-pull between uniform neighbours, the busiest 1 % down from the start
    protocol: push-pull
    nodes: 1e5
    network: { topology: scale-free, degree: 4 }
    environment: { outages: [{ from: 0, first: 0, share: 0.01 }] }
    stop: { coverage: 0.99, maxRounds: 60 }
    trials: 3

  - name: hubless-degree
    against: hubless
    title: Push-pull by degree, the busiest 1 % down from the start
    protocol: push-pull
    nodes: 1e5
    network: { topology: scale-free, degree: 4, selection: degree }
    environment: { outages: [{ from: 0, first: 0, share: 0.01 }] }
    stop: { coverage: 0.99, maxRounds: 60 }
    trials: 3

  - name: push-uniform
    title: Push between uniform neighbours
    protocol: push
    nodes: 1e5
    network: { topology: scale-free, degree: 4 }
    stop: { coverage: 0.99, maxRounds: 60 }
    trials: 3

  - name: push-by-degree
    against: push-uniform
    title: Push, neighbours in proportion to their degree
    protocol: push
    nodes: 1e5
    network: { topology: scale-free, degree: 4, selection: degree, alpha: 1 }
    stop: { coverage: 0.99, maxRounds: 60 }
    trials: 3

  - name: push-leaves
    against: push-uniform
    title: Push, neighbours in inverse proportion to their degree
    protocol: push
    nodes: 1e5
    network: { topology: scale-free, degree: 4, selection: degree, alpha: -1 }
    stop: { coverage: 0.99, maxRounds: 60 }
    trials: 3
