# Push or pull at the end of an epidemic? Once nearly all nodes know the rumor, push multiplies those
# that do not by 1/e in each round, pull squares their share. See docs/simulate/suites.md.
title: Push or pull at the end of an epidemic?
answer: [timeTo100, messagesPerNode]
scenarios:
  - name: push
    title: Push
    protocol: push
    nodes: 1e6
    trials: 10
    backend: wasm
    observe: false

  - name: pull
    title: Pull
    protocol: pull
    nodes: 1e6
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull
    title: Push and pull in one contact
    protocol: push-pull
    nodes: 1e6
    trials: 10
    backend: wasm
    observe: false
