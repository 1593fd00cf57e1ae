/** The featured runs in the playground's menu. All other models are available through its search box. */

/** The address that times WASM against TypeScript. The start page shows it too. */
export const WASM_COMPARISON = "replica-sync&nodes=20000&set=updates=24&loss=0.1&backend=both";

/** Menu entries by group. Each address is a URL fragment for a run that takes only seconds. */
export const MENU: Readonly<
  Record<string, readonly (readonly [title: string, address: string])[]>
> = {
  "Spread a rumor": [
    ["Push", "push&nodes=10000"],
    ["Pull", "pull&nodes=10000"],
    ["Push-pull between cities", "push-pull&nodes=50000&latency=cities"],
    ["Flooding on a grid", "flood&nodes=10000&network=grid"],
    ["Rumor mongering", "rumor-mongering&nodes=10000"],
  ],
  "Detect a crash": [
    ["SWIM", "swim-basic&nodes=50&crash=7@2s"],
    ["Consul and Serf", "consul-lan&nodes=200&crash=17@2s"],
    ["Cassandra", "cassandra-gossip&nodes=50&crash=7@5s"],
    ["Akka Cluster", "akka&nodes=10&crash=7@5s"],
    ["Redis Cluster", "redis-cluster&nodes=12&crash=0@2s"],
  ],
  "Reach consensus": [
    ["Raft, as in etcd", "etcd&nodes=5&crash=0@1s"],
    ["PBFT", "pbft-broadcast&nodes=7"],
    ["CometBFT", "cometbft&nodes=20"],
  ],
  "Keep replicas in sync": [
    ["Anti-entropy", "anti-entropy&nodes=500"],
    ["Dynamo", "dynamo-kv&nodes=20"],
    ["Scuttlebutt, as in Quickwit", "chitchat&nodes=30"],
    ["WASM against TypeScript", WASM_COMPARISON],
  ],
  "Peer-to-peer networks": [
    ["An Ethereum block", "ethereum-consensus&nodes=1000&latency=cities"],
    ["A Bitcoin transaction", "bitcoin-tx-trickle&nodes=500"],
    ["Gossipsub", "gossipsub-v1.1&nodes=64"],
    ["Plumtree", "hyparview-plumtree&nodes=30"],
    ["Lookups in Kademlia", "kad-dht&nodes=40"],
  ],
  "Compute aggregates": [
    ["An average, by push-sum", "push-sum&nodes=500"],
    ["Count the nodes", "sketch&nodes=500"],
    ["Quantiles", "quantile&nodes=500"],
  ],
};
