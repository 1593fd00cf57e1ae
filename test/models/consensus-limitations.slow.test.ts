/** The consensus models withhold a measure where the real system differs, and give it in a similar run where it does not. */
import { expect, it } from "vitest";
import { trialsOf, type Settings } from "../trials.js";

const etcd = { preset: "etcd", nodes: 3 };
const large = (entryBytes: number, entryInterval: number): Settings => ({
  ...etcd,
  parameters: { entryBytes, entryInterval, entries: 5 },
  environment: { uplinkKbps: 10_000 },
});
const lossy = (protocol: string, size: string): [Settings, Settings] => {
  const network = {
    topology: "k-out",
    degree: 2,
    latency: "constant",
    latencyMs: 100,
    lossRatio: 0.005,
  } as const;
  const of = (bytes: number): Settings => ({
    protocol,
    nodes: 4,
    network,
    parameters: { [size]: bytes },
    stop: { maxRounds: 20 },
  });
  return [of(100_000), of(1000)];
};
const oldConsul = { preset: "consul-raft", nodes: 3, parameters: { preVote: 0 } };
const ranges = {
  protocol: "multi-raft-meta-gossip",
  nodes: 3,
  parameters: { stores: 3, ranges: 1 },
};
const comet = { preset: "cometbft", nodes: 4, crash: ["1@2s..4s"] };
const pbft = { protocol: "pbft-gossip", nodes: 7 };
const paxos = { protocol: "paxos-semantic-gossip", nodes: 9, crash: ["0@500ms"] };
const savanna = (voteRelay: string): Settings => ({
  protocol: "dpos-blocks",
  nodes: 200,
  parameters: { finality: "savanna", slots: 24, spread: 1, producerLinks: 0, voteRelay },
});
const alerts = { protocol: "alertmanager-ha", nodes: 3 };
const redis = { preset: "redis-cluster", nodes: 9, parameters: { replicas: 2, nodeTimeout: 2000 } };
const columns = (count: number): Settings => ({
  preset: "redis-cluster",
  nodes: 64,
  parameters: { columns: count, subjects: 4 },
  stop: { maxRounds: 5 },
});

it.each<[string, string, Settings, Settings]>([
  ["elections", "heartbeats wait", large(1e6, 10_000), large(300_000, 10_000)],
  ["elections", "heartbeats wait", large(300_000, 50), large(100_000, 50)],
  ["bytesPerEntry", "learners", { ...etcd, parameters: { voters: 2 } }, etcd],
  [
    "elections",
    "deposes the leader",
    { ...oldConsul, pause: ["followers:1@1s..17s"] },
    { ...oldConsul, pause: ["leader@1s..17s"] },
  ],
  ["decisionMs", "real TCP", ...lossy("raft-gossip", "entryBytes")],
  ["decisionMs", "real TCP", ...lossy("pbft-broadcast", "entryBytes")],
  ["committedMs", "real TCP", ...lossy("cometbft-reactor", "blockBytes")],
  ["missedSlots", "real TCP", ...lossy("dpos-blocks", "blockBytes")],
  ["knownMs", "renewal", { ...ranges, crash: ["1@10s..20s"] }, { ...ranges, crash: ["1@10s"] }],
  ["committedMs", "block sync", { ...comet, parameters: { timeoutCommit: 100 } }, comet],
  ["bytesPerEntry", "proofs", { ...pbft, crash: ["0@500ms"] }, { ...pbft, crash: ["3@500ms"] }],
  ["learnedMs", "checkpoints", { ...pbft, crash: ["3@500ms..2s"] }, pbft],
  ["bytesPerEntry", "promise", { ...paxos, parameters: { entryBytes: 10_000 } }, paxos],
  ["missedSlots", "pauses after 6 s", savanna("producers"), savanna("all")],
  [
    "duplicates",
    "group_interval",
    { ...alerts, parameters: { receiverFailsFor: 400_000 } },
    alerts,
  ],
  [
    "promotedFirst",
    "copy its master's data",
    { ...redis, crash: ["1@5s..10s", "0@12s"] },
    { ...redis, crash: ["1@5s..10s", "0@30s"] },
  ],
  [
    "shardsLost",
    "another shard",
    { ...redis, crash: ["1..2@5s", "0@30s"] },
    { ...redis, crash: ["0..2@5s"] },
  ],
  ["bytesPerNodeSecond", "too many pings", columns(4), columns(8)],
])("%s is withheld for: %s (%#)", async (measure, why, wrong, right) => {
  const { metrics, unsure } = (await trialsOf(wrong))[0]!;
  expect(metrics[measure]).toBeNull();
  expect(unsure?.why).toContain(why);
  expect((await trialsOf(right))[0]!.metrics[measure]).toBeTypeOf("number");
});
