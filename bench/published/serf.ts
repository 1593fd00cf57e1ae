/**
 * Serf's events: what follows from memberlist's transmit limit (copies per member, and missed
 * members), and, for reference, Serf's own convergence simulator. Neither pings nor exchanges of
 * state carry events.
 */
import { completeGraph, inlineExecutor, type InlineExecutor } from "../inline-trial.js";
import { oneOf } from "./settings.js";
import { meanOf } from "./source.js";
import type { Effort, Outcome, Parameters, PublishedSource } from "./source.js";

const GOSSIP_MS = 200;
/** The simulator knows no transmit limit: enough copies, so that nobody is missed (e^-16). */
const COPIES_MULT = 8;
const SPREAD = 0.99;

function executor(
  nodes: number,
  lossRatio: number,
  parameters: Readonly<Record<string, number>>,
): Promise<InlineExecutor> {
  return inlineExecutor("wasm", {
    protocol: "serf-event",
    nodes,
    maxRounds: 500,
    network: { ...completeGraph(nodes, lossRatio), latency: { kind: "constant", ms: 1 } },
    clock: { kind: "event", tickMs: 1, periodTicks: GOSSIP_MS, timer: "periodic" },
    parameters: { probeInterval: 0, pushPullInterval: 0, ...parameters },
  });
}
const last = (values: readonly number[] | undefined): number => values!.at(-1)!;

async function limited(given: Parameters, effort: Effort): Promise<Outcome> {
  const nodes = Number(given.nodes);
  const runs = { quick: 40, normal: 100, full: 1000 }[effort];
  const mult = Number(given.retransmit_mult);
  const { runTrial } = await executor(nodes, Number(given.loss ?? 0), { retransmitMult: mult });
  if (oneOf(given, "figure", ["copies", "residue"]) === "copies") {
    const { copiesPerDelivery } = runTrial(1).series.measures;
    const copies = { value: last(copiesPerDelivery), standardError: 0, runs: nodes };
    return { measures: { copies_per_member: copies } };
  }
  const shares: number[] = [];
  for (let seed = 1; shares.length < runs; seed++) {
    const share = last(runTrial(seed).series.measures.deliveredShare);
    if (share > 0.5) shares.push(1 - share);
  }
  return { measures: { residue: meanOf(shares) } };
}

/** Beats of gossip until 99 % have the event. */
async function simulated(given: Parameters, effort: Effort): Promise<Outcome> {
  if (given.formula === undefined) return { skipped: "defaults of the page: nothing to measure" };
  const runs = { quick: 100, normal: 500, full: 5000 }[effort];
  const nodes = Number(given.n);
  const { runTrial } = await executor(nodes, 0, {
    gossipNodes: Number(given.fanout),
    retransmitMult: COPIES_MULT,
  });
  const samples = Array.from({ length: runs }, (_, index) => {
    const { time, informed } = runTrial(index + 1).series;
    return time[informed.findIndex((count) => count >= SPREAD * nodes)]! / GOSSIP_MS;
  });
  return { measures: { rounds_to_99_percent: meanOf(samples) } };
}

export const serfFigures: readonly PublishedSource[] = [
  { id: "serf-event-dissemination", measure: limited },
  { id: "serf-convergence-simulator", measure: simulated, showsReferences: true },
];
