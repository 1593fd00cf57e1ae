# How much redundancy does each 9 of reliability cost? Infect-and-die with more and more peers,
# rumor mongering that stops later and later: messages sent against nodes missed, and how often no
# node is missed. See docs/simulate/suites.md.
title: "How much redundancy does each 9 of reliability cost?"
answer: [residue, messagesPerNode]
scenarios:
  - name: infect-die-f2
    title: Push to 2 peers once
    protocol: push
    parameters: { fanout: 2, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f3
    title: Push to 3 peers once
    protocol: push
    parameters: { fanout: 3, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f4
    title: Push to 4 peers once
    protocol: push
    parameters: { fanout: 4, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f5
    title: Push to 5 peers once
    protocol: push
    parameters: { fanout: 5, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f6
    title: Push to 6 peers once
    protocol: push
    parameters: { fanout: 6, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f7
    title: Push to 7 peers once
    protocol: push
    parameters: { fanout: 7, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f8
    title: Push to 8 peers once
    protocol: push
    parameters: { fanout: 8, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f9
    title: Push to 9 peers once
    protocol: push
    parameters: { fanout: 9, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f10
    title: Push to 10 peers once
    protocol: push
    parameters: { fanout: 10, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f11
    title: Push to 11 peers once
    protocol: push
    parameters: { fanout: 11, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f12
    title: Push to 12 peers once
    protocol: push
    parameters: { fanout: 12, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: infect-die-f14
    title: Push to 14 peers once
    protocol: push
    parameters: { fanout: 14, activeRounds: 1 }
    nodes: 1e4
    trials: 200
    backend: wasm
    observe: false

  - name: rm-push-k1
    title: Rumor mongering by push until one useless contact
    protocol: rumor-mongering
    parameters: { mode: push, k: 1 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-k2
    title: Rumor mongering by push until two useless contacts
    protocol: rumor-mongering
    parameters: { mode: push, k: 2 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-k3
    title: Rumor mongering by push until three useless contacts
    protocol: rumor-mongering
    parameters: { mode: push, k: 3 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-k4
    title: Rumor mongering by push until four useless contacts
    protocol: rumor-mongering
    parameters: { mode: push, k: 4 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-k5
    title: Rumor mongering by push until five useless contacts
    protocol: rumor-mongering
    parameters: { mode: push, k: 5 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-push-k6
    title: Rumor mongering by push until six useless contacts
    protocol: rumor-mongering
    parameters: { mode: push, k: 6 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-pull-k1
    title: Rumor mongering by pull until one useless contact
    protocol: rumor-mongering
    parameters: { mode: pull, k: 1 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-pull-k2
    title: Rumor mongering by pull until two useless contacts
    protocol: rumor-mongering
    parameters: { mode: pull, k: 2 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-pull-k3
    title: Rumor mongering by pull until three useless contacts
    protocol: rumor-mongering
    parameters: { mode: pull, k: 3 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false

  - name: rm-pull-k4
    title: Rumor mongering by pull until four useless contacts
    protocol: rumor-mongering
    parameters: { mode: pull, k: 4 }
    nodes: 1e4
    trials: 50
    stop: { maxRounds: 60 }
    backend: wasm
    observe: false
