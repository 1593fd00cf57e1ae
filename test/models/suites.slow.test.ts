/**
 * The built-in suites and presets give their stored results at full size. The docs take their lessons from these, so read
 * docs/simulate/suites.md and systems.md again when one changes. One run checks one fast command, and HEARSAY_FULL=1 checks all:
 *   HEARSAY_FULL=1 npx vitest run test/models/suites -t NAME -u
 */
import { expect, it } from "vitest";
import { formatRows, recordsOf } from "../docs/tables.js";
import { isFull, sample } from "../sample.js";

type Case = readonly [name: string, command: string, measures: string];

const FAST: readonly Case[] = [
  ["push-or-pull", "run push-or-pull", "timeTo50 timeTo99 timeTo100 messagesPerNode"],
  ["growth", "run push,push-pull --nodes 1e2,1e4,1e6 --trials 10", "timeTo99_9 timeTo100"],
  [
    "akka",
    "run akka --crash 0@30s --trials 20 --set acceptable-heartbeat-pause=0s,3s,10s",
    "allKnow",
  ],
  [
    "slow-receiver",
    "run alertmanager-ha --nodes 10 --set receiverDelay=0s,20s --trials 3",
    "notificationsPerAlert",
  ],
  ["ipfs", "run ipfs --nodes 2000 --trials 1", "lookupMs foundMsTo50 foundMsTo90 queries upkeep"],
  [
    "multi-raft",
    "run multi-raft-meta-gossip --nodes 500 --network k-out --degree 4 --latency 10 --crash 0..7@10s --trials 5 --set gossip=on,off",
    "writtenMs writtenMsP99 bytesPerNodeSecond",
  ],
  [
    "pbft-crash",
    "run pbft-broadcast --nodes 31 --latency 50 --set entryInterval=1000 --crash 0@5s --trials 3",
    "decisionMs decisionMsP99",
  ],
  ["tempo", "run tempo --nodes 125 --set subjects=64", "heartbeatAge oldestHeartbeatAge"],
  [
    "consul-leaves",
    "run consul-leaves --nodes 1000 --trials 1 --set events=1,150 --set broadcastTimeout=5s,60s",
    "leaveMs leaveTimeoutShare",
  ],
  ["aggregation", "run aggregation", "bytesPerNode"],
];

/** These take more than about 3 s. */
const SLOW: readonly Case[] = [
  [
    "failure-detectors",
    "run failure-detectors",
    "firstKnows allKnow falseAlarmsPerNodeHour bytesPerNodeSecond",
  ],
  ["loss", "run loss", "timeTo100 messagesPerNode residue"],
  ["crashes", "run crashes", "coverage messagesPerNode"],
  ["partition", "run partition", "timeTo99 timeTo100 messagesPerNode residue"],
  ["directed", "run directed", "timeTo50 timeTo99 messagesPerNode"],
  ["dc-aware", "run dc-aware", "timeTo99 timeTo100 crossDcShare crossDcBytes"],
  ["spatial", "run spatial", "timeTo50 timeTo99 messagesPerNode crossDcShare"],
  ["redundancy", "run redundancy", "messagesPerNode residue"],
  ["improvements", "run improvements", "timeTo99_9 bytesPerNode messagesPerNode residue"],
  [
    "anti-entropy-cost",
    "run anti-entropy-cost",
    "bytesPerNodeRound comparingBytesPerNodeRound learnRounds50 learnRounds99",
  ],
  [
    "dedup-memory",
    "run dedup-memory",
    "filterBytesPerNode falsePositiveRate deliveredShare lostToFilterShare redundancy reachMin",
  ],
  ["alertmanager", "run alertmanager", "notificationsPerAlert duplicates notificationDelay"],
  ["bitcoin", "run bitcoin", "bytesPerNode announcementBytes deliveredMsTo50 staleExpected"],
  ["dht", "run dht", "lookupMs foundMsTo50 foundMsTo90 upkeep"],
  ["locating", "run locating", "success hops foundMsTo90 silentShare upkeep"],
  ["bittorrent", "run bittorrent", "connectedShare connectedMsTo90"],
  [
    "cassandra",
    "run cassandra",
    "firstKnows noticedMean allKnow falseAlarmsPerNodeHour falseAlarmsPerNode",
  ],
  [
    "scuttlebutt",
    "run scuttlebutt",
    "rounds versionsBehindMean entriesPerNode wastedPerNode firstKnows allKnow falseAlarmsPerNodeHour falseAlarmsPerNode zombieKeysPerNode resetsPerNode",
  ],
  [
    "config",
    "run config",
    "timeTo99 timeTo100 payloadsPerNode bytesPerNode versionSkewMax versionsBehindMean onBadNodesMax onBadNodeTime",
  ],
  ["consensus", "run consensus", "decisionMs bytesPerEntry"],
  ["raft", "run raft", "leaderBytesPerEntry bytesPerEntry learnedMsP99 leaderlessMs"],
  ["pbft", "run pbft", "decisionMs bytesPerEntry"],
  ["dpos", "run dpos", "finalityLagMs missedSlots"],
  [
    "dynamo",
    "run dynamo",
    "staleShare oneVersionShare failedReadShare failedWriteShare hintsHeldMax readRepairs",
  ],
  ["ethereum", "run ethereum", "bytesPerNode deliveredMsTo99"],
  [
    "gossipsub-attacks",
    "run gossipsub-v1.1 --nodes 300 --degree 12 --trials 3 --set items=200 --set scores=off,on --set hostile=0.7 --set attack=silent,eclipse",
    "hostileMeshShare eclipsedShare honestMsMean",
  ],
  [
    "gossipsub-slow-nodes",
    "run gossipsub-v1.1 --nodes 300 --degree 12 --trials 3 --set items=200 --set scores=off,on --set slow=0.3",
    "slowMeshShare deliveredMsTo99",
  ],
  ["k8s", "run k8s", "knownTo99 crashKnownByAll deadRequestShareMax bytesPerNode"],
  [
    "swim",
    "run swim",
    "firstKnows allKnow bytesPerNodeSecond falseAlarmsPerNode falseBeliefsAtEnd",
  ],
  ["metallb", "run metallb", "unownedMax doublyOwnedMax allKnow"],
  ["overlays", "run overlays", "coverage timeTo99 viewBytesPerNode"],
  ["broadcast", "run broadcast", "deliveryLeast deliveryLast redundancy"],
  ["redis", "run redis", "pfailFirst firstKnows promotedFirst adoptedAll bytesPerNodeSecond"],
  ["serf", "run serf", "spreadMsTo50 spreadMsTo99 spreadMsTo100 deliveredShare bytesPerNode"],
  [
    "mesh",
    "run mesh",
    "learnMsP50 learnMsP99 byGossipShare broadcastBytesPerPeerSecond gossipBytesPerPeerSecond bytesPerNode",
  ],
  ["consul-crash", "run consul-crash", "allKnow bytesPerNodeSecond"],
  ["redis-news", "run redis-news", "allKnow bytesPerNodeSecond"],
  ["region", "run region", "coverage timeTo99"],
];

it.each(isFull ? [...FAST, ...SLOW] : sample(FAST, 1))(
  "%s has its stored results",
  async (name, command, columns) => {
    const measures = columns.split(" ");
    const rows = formatRows({ command, measures }, await recordsOf(command));
    const text = `hearsay ${command}\n\n| run | ${measures.join(" | ")} |\n${rows}\n`;
    await expect(text).toMatchFileSnapshot(`suites/${name}.txt`);
  },
);
