/**
 * The source text of the protocols that `hearsay new protocol --from` writes. Each shows a message field, a timer and
 * a measure. docs/simulate/your-protocols.md describes the API that they use.
 *
 * A protocol has a declaration and steps. The declaration's `model` lists a node's state, the messages and the timers,
 * and hearsay generates "./model.js" from it. The steps are handlers: `onTurn` runs once per period, and `onX` runs
 * when a message or timer of the kind x arrives. A handler can call:
 *
 *   node.gossip.x(fields)       sends the message x to `fanout` random peers
 *   node.send.x(peer, fields)   sends it to one peer
 *   m.reply.x(fields)           sends it to the sender of the message m
 *   node.later.x(ms, fields)    sets the timer x, which cannot be cancelled
 *   node.inTicks.x(n, fields)   sets it in ticks, the unit of the clock `now`; `ticks(ms)` converts to that unit
 */

export interface Template {
  /** The protocol's rule, for the README. */
  readonly rule: string;
  /** The source of protocol.ts. */
  readonly declaration: string;
  /** The source of steps.ts. */
  readonly steps: string;
  /** The scenario file. `own` is the path of the protocol's folder, from that file. */
  readonly comparison: (own: string) => string;
  /** The protocol's test. It runs with `settings`, and expects the mean of `measure` to be from `min` to `max`. */
  readonly test: readonly [
    title: string,
    settings: string,
    measure: string,
    min: number,
    max: number,
  ];
}

/** `copies` lists the messages that carry the rumor. `node.inform` records that a node has received it. */
const rumor: Template = {
  rule: `In each period an informed node offers the rumor to \`fanout\` random peers. A peer that lacks the rumor requests it,
then ignores other offers until the answer arrives or \`timeout\` ms have passed.`,
  declaration: `import { defineProtocol, fanout, payloadBytes } from "hearsay/protocol";

export default defineProtocol({
  summary: "informed nodes offer the rumor, and only nodes that lack it request it",
  parameters: {
    fanout,
    timeout: { description: "time to wait for the rumor", unit: "ms", default: 500, min: 1, max: 60_000 },
    payloadBytes,
  },
  model: {
    measuredAs: "rumor",
    node: { isWaiting: "bool" },
    messages: { offer: {}, request: {}, rumor: { hops: "u16" } },
    copies: ["rumor"],
    timers: { timeout: {} },
    counts: { timeouts: "unanswered requests" },
  },
});
`,
  steps: `import { type Node, type Offer, type Request, type Rumor, count, settings } from "./model.js";

export function onTurn(node: Node): void {
  if (node.isInformed) node.gossip.offer();
}

export function onOffer(node: Node, m: Offer): void {
  if (node.isInformed || node.isWaiting) return;
  node.isWaiting = true;
  m.reply.request();
  node.later.timeout(settings.timeout);
}

export function onRequest(node: Node, m: Request): void {
  if (node.isInformed) m.reply.rumor({ hops: node.hops });
}

export function onRumor(node: Node, m: Rumor): void {
  node.inform(m.hops);
}

export function onTimeout(node: Node): void {
  if (!node.isInformed) count.timeouts++;
  node.isWaiting = false;
}
`,
  comparison: (own) => `title: What do offers save, and what do they cost?
answer: [timeTo99, bytesPerNode]
scenarios:
  - name: offers
    protocol: ${own}
    nodes: [1000, 10000]
    network: { lossRatio: [0, 0.1] }
    clock: { kind: event }
    trials: 5
  - name: push-pull
    protocol: push-pull
    nodes: [1000, 10000]
    network: { lossRatio: [0, 0.1] }
    clock: { kind: event }
    trials: 5
`,
  test: [
    "sends each node one copy when nothing is lost",
    "{ nodes: 1000 }",
    "messagesPerNode",
    0.99,
    1,
  ],
};

/**
 * A failure detector. A heartbeat (`beat`) is the time at which its owner sent it. In the model, "bool:1" is a field
 * of one bit, `scratch` is temporary space for building a message, and `ack: "ping"` gives an ack the fields of a ping.
 */
const detector: Template = {
  rule: `In each period a node sends the latest heartbeats that it knows to \`fanout\` random peers (van Renesse, Minsky, Hayden 1998).
When a peer's heartbeat has not risen for \`silence\` ms, the node pings that peer. If no answer comes, it considers the peer down.
Each node tracks only a sample of \`subjects\` nodes, which stands for the whole cluster.`,
  declaration: `import { defineProtocol, fanout } from "hearsay/protocol";

export default defineProtocol({
  summary: "nodes gossip heartbeats, and ping a node whose heartbeat has stopped",
  parameters: {
    fanout: { ...fanout, default: 2 },
    silence: { description: "time without a heartbeat before a ping", unit: "ms", default: 3000, min: 1, max: 600_000 },
    timeout: { description: "time to wait for a ping reply", unit: "ms", default: 500, min: 1, max: 60_000 },
  },
  model: {
    measuredAs: "detector",
    types: { Member: { beat: "u32", heardAt: "u32", isPinged: "bool:1", isDown: "bool:1" } },
    node: { members: "Member[subjects]" },
    scratch: { beats: "u32[subjects]" },
    messages: { beats: { beats: "u32[subjects]" }, ping: { about: "Subject" }, ack: "ping" },
    timers: { timeout: { about: "Subject" } },
    counts: { pings: "pings sent to silent nodes" },
  },
});
`,
  steps: `import type { Ack, Beats, Node, Ping, Subject, Timeout } from "./model.js";
import { count, nodes, now, scratch, settings, subjects, ticks } from "./model.js";

export function onStart(node: Node): void {
  for (const member of node.members) member.heardAt = now;
}

export function onTurn(node: Node): void {
  for (const subject of subjects) {
    const member = node.members[subject];
    if (subject.node == node) hear(node, subject, now);
    scratch.beats[subject] = member.beat;
    if (member.isPinged || now - member.heardAt < ticks(settings.silence)) continue;
    member.isPinged = true;
    count.pings++;
    node.send.ping(subject.node, { about: subject });
    node.later.timeout(settings.timeout, { about: subject });
  }
  // A real message carries a heartbeat for every node.
  node.gossip.beats({ beats: scratch.beats }, { bytes: 4 * nodes.length });
}

export function onBeats(node: Node, m: Beats): void {
  for (const subject of subjects) {
    if (m.beats[subject] > node.members[subject].beat) hear(node, subject, m.beats[subject]);
  }
}

export function onPing(node: Node, m: Ping): void {
  m.reply.ack({ about: m.about });
}

export function onAck(node: Node, m: Ack): void {
  hear(node, m.about, node.members[m.about].beat);
}

export function onTimeout(node: Node, m: Timeout): void {
  const member = node.members[m.about];
  if (member.isPinged) member.isDown = true;
}

export function believesDown(node: Node, subject: Subject): bool {
  return node.members[subject].isDown;
}

function hear(node: Node, subject: Subject, beat: u32): void {
  const member = node.members[subject];
  member.clear();
  member.beat = beat;
  member.heardAt = now;
}
`,
  comparison: (own) => `title: Do gossiped heartbeats detect a crash as quickly as SWIM?
scenarios:
  - name: heartbeats
    protocol: ${own}
    nodes: [100, 1000]
    network: { lossRatio: [0, 0.1] }
    crash: ["17@20s"]
    trials: 5
  - name: swim
    protocol: swim-basic
    nodes: [100, 1000]
    network: { lossRatio: [0, 0.1] }
    crash: ["17@20s"]
    trials: 5
`,
  test: [
    "detects a crash 3 s after the last heartbeat has spread",
    '{ nodes: 100, crash: ["17@20s"] }',
    "allKnow",
    3000,
    6000,
  ],
};

/**
 * `node.draw(i)` is a random number between 0 and 1. `version` counts the changes of a node's minima, so `onQuiet` can
 * ignore a timer from before the last change. hearsay compares each node's `estimateOf` with `truth`. It also reads
 * `changes` from each node, because `gauges` declares it as a measure.
 */
const counter: Template = {
  rule: `Nodes count themselves by extrema propagation (Baquero, Almeida, Menezes, Jesus 2012). Each node draws \`samples\` exponential
random values, and gossips the element-wise minimum. The minimum of n such values is 1 / n on average. A node stops sending
when nothing has changed for \`quiet\` ms.`,
  declaration: `import { defineProtocol, fanout, tolerance } from "hearsay/protocol";

export default defineProtocol({
  summary: "nodes estimate the cluster size from the minima of their random values",
  parameters: {
    fanout,
    samples: { description: "random values per node", default: 128, min: 3, max: 256 },
    quiet: { description: "idle time before a node stops sending", unit: "ms", default: 3000, min: 1, max: 600_000 },
    tolerance: { ...tolerance, default: 0.3 },
  },
  model: {
    measuredAs: "estimate",
    node: { least: "f32[samples]", version: "u32", isQuiet: "bool" },
    messages: { least: { values: "f32[samples]" } },
    timers: { quiet: { version: "u32" } },
    gauges: { changes: "messages that lower a node's minima" },
  },
});
`,
  steps: `import { type Least, type Node, type Quiet, nodes, settings } from "./model.js";

export function onStart(node: Node): void {
  for (let i = 0; i < settings.samples; i++) node.least[i] = -Math.log(node.draw(i));
}

export function onTurn(node: Node): void {
  if (!node.isQuiet) node.gossip.least({ values: node.least });
}

export function onLeast(node: Node, m: Least): void {
  let isNews = false;
  for (let i = 0; i < settings.samples; i++) {
    if (m.values[i] >= node.least[i]) continue;
    node.least[i] = m.values[i];
    isNews = true;
  }
  if (!isNews) return;
  node.version++;
  node.isQuiet = false;
  node.later.quiet(settings.quiet, { version: node.version });
}

export function onQuiet(node: Node, m: Quiet): void {
  if (m.version == node.version) node.isQuiet = true;
}

export function estimateOf(node: Node): f64 {
  let sum = 0.0;
  for (const least of node.least) sum += least;
  return (settings.samples - 1) / sum;
}

export function truth(): f64 {
  return nodes.length;
}

export function changes(node: Node): u32 {
  return node.version;
}
`,
  comparison: (own) => `title: Do minima count the nodes faster than push-sum?
scenarios:
  - name: minima
    protocol: ${own}
    nodes: [100, 1000]
    network: { lossRatio: [0, 0.1] }
    clock: { kind: event }
    trials: 5
  - name: push-sum
    protocol: push-sum
    parameters: { aggregate: count, tolerance: 0.3 }
    nodes: [100, 1000]
    network: { lossRatio: [0, 0.1] }
    clock: { kind: event }
    trials: 5
`,
  test: ["counts 1,000 nodes within the tolerance", "{ nodes: 1000 }", "errorRelativeRms", 0, 0.3],
};

/** `beat` is the time of the leader's latest heartbeat. The timer `silence` fires when that heartbeat expires. */
const election: Template = {
  rule: `The node with the lowest id leads. In each period a node sends its leader, and the time of that leader's latest heartbeat, to
\`fanout\` random peers. A node whose leader's heartbeat is \`timeout\` ms old becomes the leader itself, until it hears of a lower id.
Clocks are assumed to be synchronised.`,
  declaration: `import { defineProtocol, fanout } from "hearsay/protocol";

export default defineProtocol({
  summary: "nodes follow the lowest id whose heartbeats they hear by gossip",
  parameters: {
    fanout: { ...fanout, default: 3 },
    timeout: { description: "age at which a heartbeat expires", unit: "ms", default: 1000, min: 1, max: 600_000 },
  },
  periodMs: () => 100,
  model: {
    measuredAs: "election",
    node: { leader: "Node?", beat: "u32" },
    messages: { alive: { leader: "Node", beat: "u32" } },
    timers: { silence: { leader: "Node", beat: "u32" } },
    counts: { candidacies: "leadership claims after a timeout" },
  },
});
`,
  steps: `import { type Alive, type Node, type Silence, count, now, settings, ticks } from "./model.js";

export function onTurn(node: Node): void {
  const leader = node.leader == null ? node : node.leader;
  node.leader = leader;
  if (leader == node) node.beat = now;
  node.gossip.alive({ leader, beat: node.beat });
}

export function onAlive(node: Node, m: Alive): void {
  const end = m.beat + ticks(settings.timeout);
  const isBetter = m.leader < (node.leader == null ? node : node.leader);
  const isNewer = m.leader == node.leader && m.beat > node.beat;
  if (end <= now || !(isBetter || isNewer)) return;
  node.leader = m.leader;
  node.beat = m.beat;
  node.inTicks.silence(end - now, { leader: m.leader, beat: m.beat });
}

export function onSilence(node: Node, m: Silence): void {
  if (m.leader != node.leader || m.beat != node.beat) return;
  node.leader = node;
  count.candidacies++;
}

export function leaderOf(node: Node): Node | null {
  return node.leader;
}
`,
  comparison: (own) => `title: Is a leader replaced as quickly as in Raft?
answer: [leaderlessMs, bytesPerNodeSecond]
scenarios:
  - name: lowest-id
    protocol: ${own}
    nodes: [5, 51]
    network: { lossRatio: [0, 0.1] }
    crash: ["0@3s"]
    trials: 5
  - name: raft
    protocol: raft-gossip
    parameters: { electionTimeoutMin: 1000, electionTimeoutMax: 2000 }
    nodes: [5, 51]
    network: { lossRatio: [0, 0.1] }
    crash: ["0@3s"]
    trials: 5
`,
  test: [
    "replaces a leader when its last heartbeat is 1 s old",
    '{ nodes: 20, crash: ["0@3s"] }',
    "leaderlessMs",
    500,
    1000,
  ],
};

export const TEMPLATES = { rumor, detector, counter, election };
