/** Weave's mesh that gossips its topology; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import type { Measures, Parameters, ProtocolSettings, TrafficBounds } from "../protocol.js";
import { delayQuantile } from "../shared/delays.js";
import { onOff, whole } from "../shared/parameters.js";
import { lastOf, measure, numbered, sums } from "../shared/measure.js";
import { field, shardField, sharedField } from "../shared/fields.js";
import { evenWork } from "../shared/work.js";

/** mesh/peer.go, peerShortIDBits: 12 bits. */
const PEERS_MAX = 4096;
/** Up to here there is room for whatever may happen. */
const ROOMY_NODES = 5000;
const PERIOD_MS = 1000;
/** TCP and IPv4 headers, length and tag, the channel's name and sender, and gob's description of its types. */
const MESSAGE_BYTES = 40 + 5 + 29 + 231;

const STATE = ["final", "outdated", "seconds"] as const;
const SUMS = ["byBroadcast", "byGossip", "outdatedMs", "broadcastBytes", "gossipBytes"] as const;
const BINS = 72;
const FIRST_BIN = STATE.length + SUMS.length;

const parameters = {
  links: whole("links that come and go, spread over the peers", [8, 1, 16], "links"),
  changes: whole("changes of these links, in turn: gone, back and so on", [16, 1, 255], "changes"),
  changeInterval: whole("time between changes", [5000, 1, 3_600_000], "ms"),
  atOnce: whole("links that change at the same time", [1, 1, 16], "links"),
  gossipInterval: whole(
    "time between two exchanges of all a peer knows",
    [30_000, 1000, 3_600_000],
    "ms",
  ),
  broadcast: onOff("changes are sent after a second, not only in the next exchange", 1),
};
type Name = keyof typeof parameters;

/** Versions are rows of whole words. */
const rowBytes = ({ links }: Parameters<Name>): number => 4 * Math.ceil((2 * links) / 4);

const named: Measures["named"] = {
  learnMsP50: measure("ms", "from a change of links until a peer knows, median", "lower"),
  learnMsP99: measure("ms", "from a change of links until a peer knows, 99th percentile", "lower", {
    label: "time until 99 % know of a change",
    never: "no peer learns of a changed link",
    says: "99 % of the peers know of a changed link after #",
  }),
  learnMsMax: measure("ms", "from a change of links until the last peer knows", "lower"),
  outdatedMsMean: measure("ms", "that a peer routes without a change, mean", "lower"),
  outdatedPeersMax: measure("number", "most peers without a change at one time", "lower"),
  byGossipShare: measure(
    "share",
    "changes learned by periodic gossip, not from peers that pass changes on",
  ),
  broadcastBytesPerPeerSecond: measure("bytes/s", "of changes that a peer passes on", "lower"),
  gossipBytesPerPeerSecond: measure("bytes/s", "of periodic gossip that a peer sends", "lower"),
};

const measures: Measures = {
  reached: "know all changes",
  named,
  cells: [
    ...STATE.map((name) => ({ name, combine: name === "seconds" ? "max" : "sum" }) as const),
    ...sums(SUMS),
    ...sums(numbered("delay", BINS)),
  ],
  derive(cells, _, { nodes }) {
    const [, outdated = 0, seconds = 0, byBroadcast = 0, byGossip = 0] = cells;
    const [outdatedMs = 0, broadcastBytes = 0, gossipBytes = 0] = cells.slice(5);
    const bins = cells.slice(FIRST_BIN);
    return {
      elapsedSeconds: seconds,
      outdatedPeers: outdated,
      learnedPerPeer: (byBroadcast + byGossip) / nodes,
      byGossipPerPeer: byGossip / nodes,
      outdatedMsPerPeer: outdatedMs / nodes,
      learnMsP50: delayQuantile(bins, 0.5) ?? 0,
      learnMsP99: delayQuantile(bins, 0.99) ?? 0,
      learnMsMax: delayQuantile(bins, 1) ?? 0,
      broadcastBytesPerPeer: broadcastBytes / nodes,
      gossipBytesPerPeer: gossipBytes / nodes,
    };
  },
  summary(series) {
    const last = (name: string): number => lastOf(series[name]);
    const seconds = last("elapsedSeconds");
    const learned = last("learnedPerPeer");
    const perSecond = (name: string): number | null => (seconds > 0 ? last(name) / seconds : null);
    return {
      learnMsP50: last("learnMsP50"),
      learnMsP99: last("learnMsP99"),
      learnMsMax: last("learnMsMax"),
      outdatedMsMean: learned > 0 ? last("outdatedMsPerPeer") / learned : null,
      outdatedPeersMax: (series.outdatedPeers ?? []).reduce((a, b) => Math.max(a, b), 0),
      byGossipShare: learned > 0 ? last("byGossipPerPeer") / learned : null,
      broadcastBytesPerPeerSecond: perSecond("broadcastBytesPerPeer"),
      gossipBytesPerPeerSecond: perSecond("gossipBytesPerPeer"),
    };
  },
};

/**
 * Every peer may pass all news on to its neighbours at once, each piece alone, and an exchange; over long delays, in each
 * period.
 */
function traffic(settings: ProtocolSettings<Name>): TrafficBounds {
  const { nodes, edges, periodTicks, delayTicksMax } = settings;
  const neighbours = Math.min(2 * Math.log2(nodes), edges / nodes) + 1;
  const most = nodes * neighbours * (1 + 2 * settings.parameters.atOnce);
  const periods = (delayTicksMax + 1) / periodTicks + 2;
  const share = nodes <= ROOMY_NODES ? 1 : 0.25;
  return {
    perTick: Math.ceil(most * share) + 4096,
    inFlight: Math.ceil(2 * most * share * periods) + 4096,
  };
}

export const weaveMeshTopology = defineProtocol({
  title: "Weave's mesh of peers that gossip their links",
  summary:
    "a peer sends changes of its links to its neighbours, which pass them on; at times peers exchange everything",
  answer: {
    calm: ["learnMsP99", "residue", "bytesPerNodeSecond"],
    // Changes of a peer that is down reach nobody.
    crash: ["learnMsP99", "bytesPerNodeSecond"],
  },
  workload: ["changes", "changeInterval", "atOnce"],
  source: "weaveworks/mesh: router.go, peers.go, routes.go, gossip_channel.go",
  follows: "weaveworks/mesh of November 2019",
  parameters,
  clocks: ["event"],
  rests: () => true,
  timing: evenWork("changes", "changeInterval"),
  choosesPeers: false,
  needsLinks: true,
  overTcp: true,
  periodMs: () => PERIOD_MS,
  // Until routes are worked out.
  timerTicks: ({ periodTicks }) => Math.ceil(periodTicks / 10) + 1,
  payloadWords: (given) => rowBytes(given) / 4,
  fields: ({ nodes, parameters: given, shards }) => {
    const records = 2 * given.links;
    return [
      {
        name: "versions",
        type: "u8",
        count: nodes * rowBytes(given),
        digest: true,
        meaning: "version known of each end of a tracked link",
      },
      sharedField("ends", "u32", records, "the peers at the ends of tracked links"),
      shardField("pending", "u32", records, "when each end tells of its change"),
      field("routes", "u32", nodes, "when a peer's routes are worked out"),
      {
        name: "tallies",
        type: "f64",
        shared: true,
        count: shards * (SUMS.length + BINS),
        meaning: "what was learned, how late, and bytes",
      },
    ];
  },
  traffic,
  outsideDomain: ({ nodes }) =>
    nodes > PEERS_MAX
      ? `Weave numbers its peers with 12 bits: more than ${PEERS_MAX} collide`
      : undefined,
  measures,
  wireBytes: () => ({ rumor: MESSAGE_BYTES, control: MESSAGE_BYTES }),
  messages: { 1: "update", 2: "news", 3: "all", 4: "turn" },
  knows: ({ row }) => ({ versions: Array.from(row("versions")).join(" ") }),
});
