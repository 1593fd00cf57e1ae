# How fast does a user event of Serf (`consul event`) reach all, and what does it cost? One event among 1000
# members with memberlist's LAN settings, with 0, 5 and 20 % of the datagrams lost, with a third of the default
# copies; a partition of 20 s that exchanges of full state repair; 60 events in 3 s that compete for packets; as
# many in a short event buffer; 25 servers in five data centres with the WAN settings.
title: How soon does a Serf or Consul user event reach all members?
answer: [spreadMsTo99, bytesPerNode]
scenarios:
  - name: serf-lan
    title: LAN, no loss
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 10
    backend: wasm
  - name: serf-lan-loss-5
    against: serf-lan
    title: LAN, 5 % of the datagrams are lost
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 10
    backend: wasm
    network: { lossRatio: 0.05 }
  - name: serf-lan-loss-20
    against: serf-lan
    title: LAN, 20 % of the datagrams are lost
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 10
    backend: wasm
    network: { lossRatio: 0.2 }
  - name: serf-lan-few-copies
    title: LAN, 20 % lost, retransmitMult 1 and no state exchange
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 10
    backend: wasm
    parameters: { retransmitMult: 1, pushPullInterval: 0 }
    network: { lossRatio: 0.2 }
  - name: serf-partition
    title: LAN, half of the members are cut off for 20 s, events every 2 s
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { events: 10, eventInterval: 2000 }
    environment: { partitions: [{ from: "0 s", until: "20 s", share: 0.5 }] }
    stop: { maxRounds: 2000 }
  - name: serf-burst
    title: LAN, 60 events of 400 bytes in 3 s
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { events: 60, eventInterval: 50, eventBytes: 400 }
  - name: serf-burst-short-buffer
    title: LAN, the same from one member, with a buffer of 16 Lamport times
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 3
    backend: wasm
    parameters:
      {
        events: 60,
        eventInterval: 50,
        eventBytes: 400,
        eventBuffer: 16,
        source: one,
        pushPullInterval: 0,
      }
  - name: serf-wan
    title: WAN, servers only
    protocol: serf-event
    preset: serf-wan
    nodes: 25
    trials: 10
    backend: wasm
  - name: serf-crash
    against: serf-lan
    title: LAN, 10 % of the members crash when the event is sent
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 10
    backend: wasm
    environment: { outages: [{ from: "0 s", share: 0.1 }] }
  - name: serf-slow
    against: serf-lan
    title: LAN, 10 % of the members pause for 5 s when the event is sent
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 10
    backend: wasm
    environment: { outages: [{ from: "0 s", until: "5 s", share: 0.1, effect: pause }] }
  - name: serf-rolling
    title: LAN, events every 2 s while all restart in 20 batches, each down for 2 s
    protocol: serf-event
    preset: serf-lan
    nodes: 1000
    trials: 3
    backend: wasm
    parameters: { events: 10, eventInterval: 2000 }
    environment: { outages: [{ from: "0 s", until: "2 s", first: 1, share: 1, batches: 20 }] }
    stop: { maxRounds: 2000 }
