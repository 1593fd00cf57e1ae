/**
 * The spread of a versioned configuration, with canaries and rollback; its steps are in steps.ts.
 *
 * Writers publish changes, numbered from 1. A node's "version" is the number of the change that it runs.
 * A change may first run on a few nodes, the canaries, until its writer decides to promote it or to roll it back.
 * Nodes gossip "revisions": each change is a revision, and so is each such decision (steps/revisions.ts).
 */
import {
  allAgreeOn,
  choice,
  defineProtocol,
  fanout,
  measure,
  real,
  share,
  whole,
  type Measures,
} from "hearsay/protocol";

/** 28 bytes of IPv4 and UDP headers, and 20 for the message kind, sender, revision and mask of held chunks. */
const HEADER_BYTES = 28 + 20;

/** The index of "exchange" among the choices of `method`. */
const EXCHANGE = 1;

const rounds = (description: string, byDefault: number) =>
  real(description, [byDefault, 1, 100_000], "rounds");

// The three numbers of a parameter are its default, its minimum and its maximum.
const parameters = {
  fanout: { ...fanout, description: "peers contacted per round" },
  method: choice(
    "push the whole payload, or compare chunks and send the missing ones",
    ["push", "exchange"],
    EXCHANGE,
  ),
  activeRounds: whole(
    "with the push method, how long a node keeps forwarding a revision",
    [4, 1, 1000],
    "rounds",
  ),
  payloadBytes: whole("size of the configuration", [65_536, 0, 16_777_216], "bytes"),
  chunks: whole("number of chunks in the payload", [1, 1, 32], "pieces"),
  chunksPerMessage: whole("maximum chunks per message", [8, 1, 32], "pieces"),
  changes: whole("number of consecutive changes", [1, 1, 10_000], "changes"),
  changeRounds: rounds("rounds between changes", 40),
  writers: whole(
    "nodes that take turns publishing changes, evenly spaced by id",
    [1, 1, 64],
    "nodes",
  ),
  canaryShare: share("share of the nodes that try a change before the others; 1 = all at once", 1),
  canaryRounds: rounds("rounds until a change on the canaries is promoted or rolled back", 20),
  badChange: whole("which change is bad, counting from 1; 0 = none", [0, 0, 10_000], ""),
};

/** Looks up a parameter by name in the array that `derive` receives, which is in declaration order. */
function parameter(values: readonly number[], name: keyof typeof parameters): number {
  return values[Object.keys(parameters).indexOf(name)]!;
}

/** The counters that `measure` in steps.ts fills. */
const CELLS = [
  // Live nodes that run the last change. Coverage is computed from this counter.
  { name: "done", combine: "sum" },
  // The number of live nodes.
  { name: "live", combine: "sum" },
  // Live nodes that run another version than they should: all of them, those off by one, and those off by more.
  { name: "behind", combine: "sum" },
  { name: "oneBehind", combine: "sum" },
  { name: "moreBehind", combine: "sum" },
  // The number of versions by which each live node lags.
  { name: "versionsBehind", combine: "sum" },
  // Live nodes that run the bad change.
  { name: "onBad", combine: "sum" },
  // The oldest and the newest version that a live node runs.
  { name: "oldest", combine: "min" },
  { name: "newest", combine: "max" },
  // Chunks sent since the start, and those that their receiver did not need.
  { name: "chunks", combine: "sum" },
  { name: "wasted", combine: "sum" },
] as const;
type Counter = (typeof CELLS)[number]["name"];

function counterReader(cells: readonly number[]): (counter: Counter) => number {
  return (counter) => cells[CELLS.findIndex(({ name }) => name === counter)]!;
}

/** The measures of a trial, which `summary` computes. A time is converted from the number of steps named in `from`. */
const named: Measures["named"] = {
  versionSkewMax: measure(
    "number",
    "largest gap between the newest and oldest running versions",
    "lower",
  ),
  versionsBehindMean: measure("number", "version lag per node, mean", "lower", {
    label: "version lag per node",
    says: "a node is # versions behind",
  }),
  onBad: measure(
    "time",
    "from when the first node runs the bad change until the last one stops",
    "lower",
    {
      from: "onBadSteps",
      unfinished: ["residue"],
    },
  ),
  onBadNodesMax: measure("number", "peak number of nodes running the bad change", "lower", {
    label: "nodes on the bad change",
    says: "up to # nodes run the bad change",
  }),
  onBadNodeTime: measure("time", "spent running the bad change, summed over all nodes", "lower", {
    from: "onBadNodeSteps",
    unfinished: ["residue"],
  }),
  payloadsPerNode: measure("number", "full configurations sent per node", "lower"),
  wastedPerNode: measure("number", "duplicate configurations received per node", "lower"),
};

const measures: Measures = {
  reached: "run the last change",
  named,
  cells: CELLS,
  // Turns the counters of one step into one sample of each series.
  derive(cells, _, { parameters: given, nodes }) {
    const at = counterReader(cells);
    const live = at("live");
    const chunksPerPayload = parameter(given, "chunks");
    // The rounds of the remaining pushes would make the mean lag fall with `activeRounds`.
    const isPushedToAll = parameter(given, "method") !== EXCHANGE && at("done") === live;
    return {
      behindShare: at("behind") / live,
      oneBehindShare: at("oneBehind") / live,
      moreBehindShare: at("moreBehind") / live,
      versionsBehindMean: isPushedToAll ? NaN : at("versionsBehind") / live,
      versionSkew: live === 0 ? 0 : at("newest") - at("oldest"),
      onBadNodes: at("onBad"),
      payloadsPerNode: at("chunks") / chunksPerPayload / nodes,
      wastedPerNode: at("wasted") / chunksPerPayload / nodes,
    };
  },
  // Turns the series of a whole trial into its measures.
  summary(series) {
    const values = (name: string): readonly number[] => series[name] ?? [];
    const nodesOnBad = values("onBadNodes");
    // The first and the last step in which any node runs the bad change; -1 if none ever does.
    const firstBad = nodesOnBad.findIndex((count) => count > 0);
    const lastBad = nodesOnBad.findLastIndex((count) => count > 0);
    const most = (name: string): number => values(name).reduce((top, v) => Math.max(top, v), 0);
    const behind = values("versionsBehindMean").filter(Number.isFinite);
    return {
      versionSkewMax: most("versionSkew"),
      versionsBehindMean: behind.reduce((sum, v) => sum + v, 0) / behind.length,
      onBadNodesMax: most("onBadNodes"),
      onBadNodeSteps: nodesOnBad.reduce((sum, count) => sum + count, 0),
      onBadSteps: lastBad < 0 ? 0 : lastBad + 1 - firstBad,
      payloadsPerNode: values("payloadsPerNode").at(-1) ?? 0,
      wastedPerNode: values("wastedPerNode").at(-1) ?? 0,
    };
  },
};

export default defineProtocol({
  title: "Spread of a versioned configuration",
  summary:
    "a node runs its newest complete revision; changes spread in chunks, reach canaries first, and can be rolled back",
  answer: ({ changes, badChange }) => ({
    // The headline measures of a run without faults. With several changes, the version lag replaces `timeTo100`,
    // because the time until all nodes have the last change is mostly the wait between the changes.
    calm: [
      ...(badChange > 0 ? ["onBadNodesMax"] : []),
      changes > 1 ? "versionsBehindMean" : "timeTo100",
      "residue",
      "bytesPerNode",
    ],
  }),
  workload: ["payloadBytes", "changes", "changeRounds", "writers", "badChange"],
  committees: ({ writers }, nodes) => {
    const ids = Array.from({ length: writers }, (_, turn) => turn * Math.floor(nodes / writers));
    return [{ name: "writers", ids: [...new Set(ids)] }];
  },
  source: "the hearsay specification of service discovery, section E; rules of Demers et al. 1987",
  parameters,
  // One tick for each of the three messages of an exchange.
  roundTicks: 3,
  // A trial goes on after a round without messages, because more changes may come.
  rests: () => true,
  // Nodes go on pushing after the last one has the change, and that traffic counts.
  dies: ({ method }) => method !== EXCHANGE,
  // For the length of a trial: the parameter that counts the changes, and the round in which the last one starts.
  timing: {
    work: {
      count: "changes",
      lasts: ({ parameters: given }) => (given.changes - 1) * given.changeRounds,
    },
    stream: ({ parameters: { changes, changeRounds: interval } }, roundsOf) => {
      const lastWrite = (changes - 1) * interval;
      // Only the last change is timed. The first takes as long.
      return { spread: roundsOf("timeTo99") - lastWrite, lastWrite, interval };
    },
  },
  // All state is declared in `model`.
  fields: () => [],
  model: {
    sizes: {
      chunkBytes: ({ parameters: given }) => Math.ceil(given.payloadBytes / given.chunks),
    },
    node: {
      rows: {
        // The newest revision that the node has heard of, and a bit mask of the chunks that it has of that revision.
        newest: "u32",
        held: "u32",
        // The newest revision of which the node has had all chunks.
        running: "u32",
        // The tick at which it began to run that revision, plus 1 so that 0 can mean never.
        runningSince: "u32",
      },
    },
    tallies: { tallies: { chunks: "f64", wasted: "f64" } },
    messages: {
      // The sender's `newest` and `held`, and a bit mask of the chunks that the message delivers.
      push: { revision: "u32", held: "u32", chunks: "u32" },
      // The three messages of an exchange have the same fields as `push`.
      syn: "push",
      answer: "push",
      chunks: "push",
    },
    // The messages that count as carrying the configuration.
    copies: ["push", "chunks"],
  },
  measures,
  wireBytes: () => ({ rumor: HEADER_BYTES, control: HEADER_BYTES }),
  // The names under which the microscope, the message viewer, shows the model's messages.
  messages: { 1: "push", 2: "SYN", 3: "answer", 4: "chunks" },
  // Only the exchange method guarantees agreement, because pushing stops after `activeRounds`.
  eventually: ({ method }) =>
    method === EXCHANGE
      ? { "all live nodes have heard of the same revision": allAgreeOn("heard of") }
      : {},
  knows: ({ member }) => ({ "heard of": member("newest"), runs: member("running") }),
});
