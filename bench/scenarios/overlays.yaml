# Which overlay survives the loss of 90 % of its nodes? Nodes know only the peers in their views.
# Nine in ten crash at once, and one of the others has news. Each node sends it on for 100 rounds,
# so it reaches every node to which a path remains or is repaired. The last run keeps the views of
# Cyclon as they were.
title: Which overlay survives the loss of 90 % of its {nodes} nodes?
answer: [coverage, timeTo99, viewBytesPerNode]
scenarios:
  - name: cyclon
    title: Cyclon with views of 20
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: &news { fanout: 1, activeRounds: 100 }
    network: { topology: cyclon }
    environment: &crash { outages: [{ from: 0, share: 0.9 }] }
    stop: &end { maxRounds: 500 }

  - name: newscast
    title: Newscast with views of 20
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: newscast }
    environment: *crash
    stop: *end

  - name: healer
    title: Peer sampling that drops the oldest entries
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: framework-healer }
    environment: *crash
    stop: *end

  - name: swapper
    title: Peer sampling that drops what it sent
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: framework-swapper }
    environment: *crash
    stop: *end

  - name: blind
    title: Peer sampling that drops random entries
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: framework-blind }
    environment: *crash
    stop: *end

  - name: hyparview
    title: HyParView with 5 connections
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: hyparview }
    environment: *crash
    stop: *end

  - name: scamp
    title: SCAMP with frozen views
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: scamp }
    environment: *crash
    stop: *end

  - name: frozen
    title: Cyclon with frozen views
    protocol: push
    nodes: 5000
    trials: 10
    backend: wasm
    parameters: *news
    network: { topology: cyclon, frozen: true }
    environment: *crash
    stop: *end
