# What does aggregation save, compared with spreading every value? A thousand nodes want to know the
# mean of their values or how many they are: every value pushed to all, compared with push-sum,
# push-pull averaging and a sketch of 64 variates. Averaging ends when every node is within 1 % of
# the truth, the sketch when all nodes have the same one.
title: What does aggregation save compared with spreading every value?
answer: [bytesPerNode, timeTo99]
scenarios:
  - name: every-value
    title: Every value to all nodes
    protocol: rumor-stream
    parameters:
      {
        fanout: 8,
        rumors: 1000,
        rumorsPerRound: 250,
        lifetimeRounds: 16,
        filter: exact,
        payloadBytes: 8,
      }
    nodes: 1000
    backend: wasm
    trials: 5
    observe: false

  - name: push-sum
    against: every-value
    title: Push-sum
    protocol: push-sum
    nodes: 1000
    backend: wasm
    trials: 5

  - name: push-pull-average
    against: every-value
    title: Push-pull averaging
    protocol: push-pull-average
    nodes: 1000
    backend: wasm
    trials: 5

  - name: sketch
    against: every-value
    title: A sketch of 64 variates
    protocol: sketch
    nodes: 1000
    backend: wasm
    trials: 5
