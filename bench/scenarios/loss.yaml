# What does 1, 5, 20 % loss do? Modes that continue until all know need more rounds and messages. A
# mode that sends a fixed number of messages misses more nodes. A mode with feedback sends more
# automatically. See docs/simulate/suites.md.
title: "What is the effect of 1, 5 and 20 % loss?"
answer: [timeTo100, messagesPerNode]
scenarios:
  - name: push-0
    title: Push, 0 % loss
    protocol: push
    nodes: 1e6
    network: { lossRatio: 0 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-1
    against: push-0
    title: Push, 1 % loss
    protocol: push
    nodes: 1e6
    network: { lossRatio: 0.01 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-5
    against: push-0
    title: Push, 5 % loss
    protocol: push
    nodes: 1e6
    network: { lossRatio: 0.05 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-20
    against: push-0
    title: Push, 20 % loss
    protocol: push
    nodes: 1e6
    network: { lossRatio: 0.2 }
    trials: 10
    backend: wasm
    observe: false

  - name: pull-0
    title: Pull, 0 % loss
    protocol: pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0 }
    trials: 10
    backend: wasm
    observe: false

  - name: pull-1
    against: pull-0
    title: Pull, 1 % loss
    protocol: pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0.01 }
    trials: 10
    backend: wasm
    observe: false

  - name: pull-5
    against: pull-0
    title: Pull, 5 % loss
    protocol: pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0.05 }
    trials: 10
    backend: wasm
    observe: false

  - name: pull-20
    against: pull-0
    title: Pull, 20 % loss
    protocol: pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0.2 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull-0
    title: Push-pull, 0 % loss
    protocol: push-pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull-1
    against: push-pull-0
    title: Push-pull, 1 % loss
    protocol: push-pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0.01 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull-5
    against: push-pull-0
    title: Push-pull, 5 % loss
    protocol: push-pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0.05 }
    trials: 10
    backend: wasm
    observe: false

  - name: push-pull-20
    against: push-pull-0
    title: Push-pull, 20 % loss
    protocol: push-pull
    parameters: { requestLoss: "off" }
    nodes: 1e6
    network: { lossRatio: 0.2 }
    trials: 10
    backend: wasm
    observe: false

  - name: mongering-0
    title: Rumor mongering by push, 0 % loss
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    network: { lossRatio: 0 }
    trials: 10
    backend: wasm
    observe: false

  - name: mongering-1
    against: mongering-0
    title: Rumor mongering by push, 1 % loss
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    network: { lossRatio: 0.01 }
    trials: 10
    backend: wasm
    observe: false

  - name: mongering-5
    against: mongering-0
    title: Rumor mongering by push, 5 % loss
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    network: { lossRatio: 0.05 }
    trials: 10
    backend: wasm
    observe: false

  - name: mongering-20
    against: mongering-0
    title: Rumor mongering by push, 20 % loss
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e5
    network: { lossRatio: 0.2 }
    trials: 10
    backend: wasm
    observe: false

  - name: infect-die-0
    title: Push to 8 peers once, 0 % loss
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    network: { lossRatio: 0 }
    trials: 10
    backend: wasm
    observe: false

  - name: infect-die-1
    against: infect-die-0
    title: Push to 8 peers once, 1 % loss
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    network: { lossRatio: 0.01 }
    trials: 10
    backend: wasm
    observe: false

  - name: infect-die-5
    against: infect-die-0
    title: Push to 8 peers once, 5 % loss
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    network: { lossRatio: 0.05 }
    trials: 10
    backend: wasm
    observe: false

  - name: infect-die-20
    against: infect-die-0
    title: Push to 8 peers once, 20 % loss
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e5
    network: { lossRatio: 0.2 }
    trials: 10
    backend: wasm
    observe: false
