/**
 * Relay of Ethereum transactions and blocks: which peers the first node sends to, and which nodes
 * never get a whole transaction.
 */
import { threefry } from "../../src/kernels/random.js";
import { buildCsr } from "../../src/simulator/network/csr.js";
import type { Csr, Network } from "../../src/simulator/network/network.js";
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { chosen } from "./settings.js";
import { exactly, meanOf } from "./source.js";
import type { Effort, Outcome, Parameters, PublishedSource } from "./source.js";

type Settings = Readonly<Record<string, number>>;

async function executorOf(protocol: string, csr: Csr, ms: number, parameters: Settings) {
  const nodes = csr.offsets.length - 1;
  const network: Network = {
    ...completeGraph(nodes),
    topology: { kind: "graph", nodes, csr },
    latency: { kind: "constant", ms },
  };
  const clock = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;
  return inlineExecutor("wasm", { protocol, nodes, network, clock, parameters, maxRounds: 200 });
}

/** A node with this number of peers. No peer hears of anything within the first second. */
async function firstNode(protocol: string, peers: number, parameters: Settings) {
  const sources = new Uint32Array(peers);
  const targets = Uint32Array.from(sources, (_, index) => index + 1);
  const star = buildCsr({ nodes: peers + 1, sources, targets }, { symmetric: true });
  const { measures } = (await executorOf(protocol, star, 1500, parameters)).runTrial(1, 0).series;
  const sent = (name: string) => exactly(Math.round(measures[name]![1]! * (peers + 1)));
  return { whole: sent("messagesWhole"), hashes: sent("messagesHashes") };
}

/**
 * Random cycles through all nodes, of two links each, and a random matching where the number of
 * peers is odd.
 */
function regularOverlay(nodes: number, peers: number): Csr {
  const sources: number[] = [];
  const targets: number[] = [];
  for (let turn = 0; turn < Math.ceil(peers / 2); turn++) {
    const keys = Uint32Array.from({ length: nodes }, (_, node) => threefry(1, turn, node, 0));
    const order = Uint32Array.from(keys, (_, node) => node).sort((a, b) => keys[a]! - keys[b]!);
    const step = turn === (peers - 1) / 2 ? 2 : 1;
    for (let at = 0; at < nodes; at += step) {
      sources.push(order[at]!);
      targets.push(order[(at + 1) % nodes]!);
    }
  }
  const edges = { nodes, sources: Uint32Array.from(sources), targets: Uint32Array.from(targets) };
  return buildCsr(edges, { symmetric: true });
}

async function transactions(given: Parameters, effort: Effort): Promise<Outcome> {
  const peers = Number(given.peers);
  const direct = Math.ceil(Math.sqrt(peers));
  if (given.pushed_to !== undefined && given.pushed_to !== direct) {
    return { skipped: `the rule sends to ${direct} of ${peers} peers` };
  }
  if (given.network !== undefined) {
    const csr = regularOverlay(40_000, peers);
    const { runTrial } = await executorOf("eth-tx-sqrt", csr, 20, { hashes: 0 });
    const runs = { quick: 5, normal: 40, full: 200 }[effort];
    const missed = Array.from({ length: runs }, (_, seed) => {
      return 1 - runTrial(seed + 1).series.informed.at(-1)! / 40_000;
    });
    // A transaction that ends with its first node gives no information about the others.
    return { measures: { share_never_reached: meanOf(missed.filter((share) => share < 0.5)) } };
  }
  const isLarge = chosen(given, "transaction", {
    "at most 4096 B, no blobs, known to no peer": false,
    "larger than 4096 B, or with blobs": true,
  });
  const { whole, hashes } = await firstNode(
    "eth-tx-sqrt",
    peers,
    isLarge ? { payloadBytes: 5000 } : {},
  );
  return { measures: { full_transactions: whole, announcements: hashes } };
}

async function blocks(given: Parameters): Promise<Outcome> {
  const { whole, hashes } = await firstNode("eth-block-legacy", Number(given.peers), {});
  return { measures: { full_blocks: whole, announcements: hashes } };
}

export const ethereumFigures: readonly PublishedSource[] = [
  { id: "ethereum-tx-broadcast", measure: transactions },
  { id: "ethereum-block-broadcast", measure: blocks },
];
