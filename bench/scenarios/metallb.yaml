# How long is an address without its speaker, or with two? 32 MetalLB speakers, 16 addresses, memberlist's LAN
# defaults: one speaker crashes, three crash, a third is cut off for a minute, five stop for 20 s, 5 % loss.
# Steps are 100 ms.
title: How long is a MetalLB address left without a speaker?
answer: [unownedMax, allKnow]
scenarios:
  - name: crash-one
    title: One speaker crashes
    protocol: metallb-memberlist
    preset: metallb
    nodes: 33
    trials: 10
    stop: { maxRounds: 60 }
    parameters: { subjects: 32, addresses: 32 }
    environment: { outages: [{ from: "20 s", first: 0 }] }

  - name: crash-tenth
    title: 10 % crash
    protocol: metallb-memberlist
    preset: metallb
    nodes: 33
    trials: 10
    stop: { maxRounds: 60 }
    parameters: { subjects: 32, addresses: 32 }
    environment: { outages: [{ from: "20 s", share: 0.1 }] }

  - name: partition
    title: A third is cut off for a minute
    protocol: metallb-memberlist
    preset: metallb
    nodes: 33
    trials: 10
    stop: { maxRounds: 180 }
    parameters: { subjects: 32, addresses: 32 }
    environment: { partitions: [{ from: "20 s", until: "80 s", share: 0.33 }] }

  - name: slow
    title: 10 % pause for 20 s
    protocol: metallb-memberlist
    preset: metallb
    nodes: 33
    trials: 10
    stop: { maxRounds: 90 }
    parameters: { subjects: 32, addresses: 32 }
    environment: { outages: [{ from: "20 s", until: "40 s", share: 0.1, effect: pause }] }

  - name: loss
    title: 5 % of the datagrams are lost
    protocol: metallb-memberlist
    preset: metallb
    nodes: 33
    trials: 10
    stop: { maxRounds: 120 }
    parameters: { subjects: 32, addresses: 32 }
    network: { lossRatio: 0.05 }

  - name: rolling
    title: All restart in 11 batches, each down for 5 s
    protocol: metallb-memberlist
    preset: metallb
    nodes: 33
    trials: 10
    stop: { maxRounds: 120 }
    parameters: { subjects: 32, addresses: 32 }
    environment: { outages: [{ from: "20 s", until: "25 s", first: 0, share: 1, batches: 11 }] }
