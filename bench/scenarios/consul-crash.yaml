# My Consul cluster has 5,000 nodes: when is a dead one gone, and what would halve that time? Consul's LAN settings, 2 %
# loss, one crash; then a shorter suspicion, and probes twice as often.
title: "My Consul cluster has {nodes} nodes: how soon is a crash detected, and what would halve that?"
answer: [allKnow, bytesPerNodeSecond]
scenarios:
  - name: consul
    title: Consul's settings
    protocol: swim-lifeguard
    preset: consul-lan
    nodes: 5000
    network: &lossy { lossRatio: 0.02 }
    backend: wasm
    trials: 3
    stop: &stop { maxRounds: 35 }
    environment: &crash { outages: [{ from: "5 s", first: 0 }] }

  - name: suspicion-2
    against: consul
    title: A suspicion_mult of 2 instead of 4
    protocol: swim-lifeguard
    preset: consul-lan
    parameters: { suspicionMult: 2 }
    nodes: 5000
    network: *lossy
    backend: wasm
    trials: 3
    stop: *stop
    environment: *crash
