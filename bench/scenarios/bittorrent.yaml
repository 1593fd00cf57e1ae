# How long until a newcomer to a swarm is connected, and what does the loss of the tracker change?
# 300 peers, half of them behind routers that block incoming connections, are up for an hour and
# away for 20 minutes, on average. Connected means ten connections. Only those that come after the
# first 10 minutes are measured.
title: How long until a newcomer to a BitTorrent swarm is connected, and what if the tracker is lost?
answer: [connectedShare, connectedMsTo90]
scenarios:
  - name: tracker
    title: A tracker returns 50 peers
    protocol: bt-pex
    preset: &swarm bittorrent
    nodes: 300
    trials: 3
    backend: wasm
    parameters: { after: 600000 }
    environment: &churn { churn: { law: exponential, session: 60 min, downtime: 20 min } }

  - name: lost-1
    title: The tracker is lost after 10 min and the DHT returns one peer
    against: tracker
    protocol: bt-pex
    preset: *swarm
    nodes: 300
    trials: 3
    backend: wasm
    parameters: { after: 600000, trackerLostMs: 600000, dhtPeers: 1 }
    environment: *churn

  - name: lost-8
    title: The tracker is lost after 10 min and the DHT returns eight peers
    against: tracker
    protocol: bt-pex
    preset: *swarm
    nodes: 300
    trials: 3
    backend: wasm
    parameters: { after: 600000, trackerLostMs: 600000, dhtPeers: 8 }
    environment: *churn

  - name: lost-silent
    title: The DHT returns eight peers and peer exchange is off
    against: tracker
    protocol: bt-pex
    preset: *swarm
    nodes: 300
    trials: 3
    backend: wasm
    parameters: { after: 600000, trackerLostMs: 600000, dhtPeers: 8, added: 0 }
    environment: *churn
