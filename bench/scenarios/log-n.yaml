# How do O(log N) rounds look from 1e2 to 1e8? The more nodes, the fewer trials: rounds vary by about
# one whatever the size, and the cost of a trial grows with it. See docs/simulate/suites.md.
title: "What do O(log N) rounds look like with {nodes} nodes?"
answer: [timeTo100]
scenarios:
  - name: push-1e2
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e2
    trials: 60
    backend: wasm
    observe: false

  - name: push-1e3
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e3
    trials: 60
    backend: wasm
    observe: false

  - name: push-1e4
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e4
    trials: 40
    backend: wasm
    observe: false

  - name: push-1e5
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e5
    trials: 20
    backend: wasm
    observe: false

  - name: push-1e6
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e6
    trials: 10
    backend: wasm
    observe: false

  - name: push-1e7
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e7
    trials: 4
    workers: 2
    backend: wasm
    observe: false

  - name: push-1e8
    title: "Push, {nodes} nodes"
    protocol: push
    nodes: 1e8
    trials: 2
    workers: 2
    backend: wasm
    observe: false

  - name: push-pull-1e2
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e2
    trials: 60
    backend: wasm
    observe: false

  - name: push-pull-1e3
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e3
    trials: 60
    backend: wasm
    observe: false

  - name: push-pull-1e4
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e4
    trials: 40
    backend: wasm
    observe: false

  - name: push-pull-1e5
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e5
    trials: 20
    backend: wasm
    observe: false

  - name: push-pull-1e6
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e6
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull-1e7
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e7
    trials: 4
    workers: 2
    backend: wasm
    observe: false

  - name: push-pull-1e8
    title: "Push-pull, {nodes} nodes"
    protocol: push-pull
    nodes: 1e8
    trials: 2
    workers: 2
    backend: wasm
    observe: false
