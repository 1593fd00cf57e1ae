/**
 * Nodes of @libp2p/gossipsub on loopback, all in this process: one mesh, then some messages. Argument: GossipsubRun as
 * JSON. Writes a line "result {...}".
 */
import { gossipsub, type MetricsRegister } from "@libp2p/gossipsub";
import { identify } from "@libp2p/identify";
import { plaintext } from "@libp2p/plaintext";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p, type Libp2p } from "libp2p";
import { randomInt } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { LOOPBACK } from "./loopback.ts";

export interface GossipsubRun {
  readonly nodes: number;
  /** The number of random peers that each node dials. */
  readonly dials: number;
  readonly messages: number;
  readonly messageBytes: number;
  readonly intervalMs: number;
  /** Time to check a message. */
  readonly checkMs: number;
  /** The smallest message size that triggers IDONTWANT. */
  readonly dontWantFrom: number;
  /** Heartbeats of all nodes before the first message. */
  readonly settleBeats: number;
}

const TOPIC = "news";
/** A busy machine must not look like a broken link. */
const PATIENCE_MS = 60_000;
/** After this time without a message all messages have arrived. */
const QUIET_MS = 1500;

const run = JSON.parse(process.argv[2]!) as GossipsubRun;
/** The number of received messages, including duplicates. */
let received = 0;

/** The library asks for metric counters. Only one of them is stored. */
const counters = {
  gauge({ name }) {
    const isKept = name === "gossipsub_msg_received_prevalidation_total";
    const inc = isKept ? () => void received++ : ignore;
    return { inc, set: ignore, addCollect: ignore };
  },
  histogram: () => ({ startTimer: () => ignore, observe: ignore, reset: ignore }),
  avgMinMax: () => ({ set: ignore }),
} satisfies MetricsRegister;
function ignore(): void {}

function startNode(): Promise<Libp2p> {
  return createLibp2p({
    addresses: { listen: [`/ip4/${LOOPBACK}/tcp/0`] },
    transports: [tcp()],
    streamMuxers: [yamux()],
    connectionEncrypters: [plaintext()],
    connectionManager: {
      // All come from one address.
      inboundConnectionThreshold: Infinity,
      dialTimeout: PATIENCE_MS,
      addressDialTimeout: PATIENCE_MS,
      inboundUpgradeTimeout: PATIENCE_MS,
      inboundStreamProtocolNegotiationTimeout: PATIENCE_MS,
      outboundStreamProtocolNegotiationTimeout: PATIENCE_MS,
    },
    connectionGater: {
      denyDialMultiaddr: (address) => !String(address).startsWith(`/ip4/${LOOPBACK}/`),
    },
    services: {
      identify: identify(),
      pubsub: gossipsub({
        globalSignaturePolicy: "StrictNoSign",
        floodPublish: false,
        idontwantMinDataSize: run.dontWantFrom,
        // More than ten peers at one address make scores negative, and no mesh forms.
        scoreParams: { IPColocationFactorWhitelist: new Set([LOOPBACK]) },
        metricsRegister: counters,
        metricsTopicStrToLabel: new Map([[TOPIC, TOPIC]]),
      }),
    },
  });
}

/** Each node dials some others. A pair has at most one link. */
async function connect(nodes: readonly Libp2p[]): Promise<void> {
  const linked = new Set<string>();
  for (const [from, node] of nodes.entries()) {
    for (let dialled = 0; dialled < run.dials;) {
      const to = randomInt(nodes.length);
      const pair = [from, to].sort((a, b) => a - b).join();
      if (to === from || linked.has(pair)) continue;
      linked.add(pair);
      await node.dial(nodes[to]!.getMultiaddrs());
      dialled++;
    }
  }
}

/** true when both ends of each link know that the other one wants the messages. */
function isHeard(nodes: readonly Libp2p[]): boolean {
  const known = nodes.map(({ services }) => services.pubsub.getSubscribers(TOPIC).length);
  return known.reduce((sum, count) => sum + count, 0) === 2 * run.dials * nodes.length;
}
/** On a busy machine heartbeats come late, so this counts them instead of waiting a fixed time. */
function settle({ services }: Libp2p): Promise<void> {
  return new Promise((resolve) => {
    let beats = 0;
    services.pubsub.addEventListener("gossipsub:heartbeat", () => {
      if (++beats === run.settleBeats) resolve();
    });
  });
}

/** Who got each message from whom first, by the ids of nodes. */
function follow(nodes: readonly Libp2p[]): Map<string, Map<string, string>> {
  const ways = new Map<string, Map<string, string>>();
  for (const node of nodes) {
    node.services.pubsub.addEventListener("gossipsub:message", ({ detail }) => {
      const way = ways.get(detail.msgId) ?? new Map<string, string>();
      ways.set(detail.msgId, way.set(String(node.peerId), String(detail.propagationSource)));
    });
  }
  return ways;
}
/** Hops of a message to a node. */
function hopsTo(way: ReadonlyMap<string, string>, node: string): number {
  let hops = 0;
  for (let at: string | undefined = node; way.has(at); at = way.get(at)!) hops++;
  return hops;
}

const nodes = await Promise.all(Array.from({ length: run.nodes }, startNode));
const ways = follow(nodes);
for (const { services } of nodes) {
  if (run.checkMs > 0) {
    services.pubsub.topicValidators.set(TOPIC, () => pause(run.checkMs, "accept"));
  }
  services.pubsub.subscribe(TOPIC);
}
await connect(nodes);
while (!isHeard(nodes)) await pause(100);
await Promise.all(nodes.map(settle));
for (let message = 0; message < run.messages; message++) {
  const data = new Uint8Array(run.messageBytes);
  new DataView(data.buffer).setUint32(0, message);
  const origin = nodes[randomInt(nodes.length)]!;
  await origin.services.pubsub.publish(TOPIC, data);
  await pause(run.intervalMs);
}
for (let before = -1; before !== received;) {
  before = received;
  await pause(QUIET_MS + run.checkMs);
}

const hops = [...ways.values()].flatMap((way) => [...way.keys()].map((node) => hopsTo(way, node)));
const shareOf = (wanted: number): number => {
  return hops.filter((count) => count === wanted).length / hops.length;
};
const degrees = nodes.map(({ services }) => services.pubsub.getMeshPeers(TOPIC).length);
// The nodes of one mesh depend on each other, so a mesh is one sample.
const result = {
  mesh_degree_mean: [degrees.reduce((sum, degree) => sum + degree, 0) / nodes.length],
  copies_per_delivery: [received / hops.length],
  delivered: [hops.length / run.messages / (nodes.length - 1)],
  share_hop_1: [shareOf(1)],
  share_hop_2: [shareOf(2)],
};
process.stdout.write(`result ${JSON.stringify(result)}\n`, () => process.exit());
