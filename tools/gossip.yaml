# The runs behind the pictures of docs/gossip.md: hearsay run tools/gossip.yaml, then node tools/screenshots.ts gossip
title: How does news spread among {nodes} nodes?
scenarios:
  - { name: push, title: Push, protocol: push, nodes: 10000, trials: 20 }
  - { name: pull, title: Pull, protocol: pull, nodes: 10000, trials: 20 }
  - { name: push-pull, title: Push-pull, protocol: push-pull, nodes: 10000, trials: 20 }
