/** Rounds and copies of push, pull and push-pull on the complete graph: Pittel, Doerr, Karp. */
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { chosen } from "./settings.js";
import {
  meanOf,
  spreadOf,
  type Effort,
  type Estimate,
  type Outcome,
  type Parameters,
  type PublishedSource,
} from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

const PROTOCOLS: Readonly<Record<string, string | null>> = {
  push: "push",
  pull: "pull",
  pushpull: "push-pull",
  "pushpull, each node answers only one uniformly chosen incoming call": null,
};

/** Largest size, and runs by size, that an effort allows. */
const EFFORTS: Readonly<
  Record<Effort, { readonly nodesMax: number; readonly runs: (nodes: number) => number }>
> = {
  quick: { nodesMax: 1e4, runs: (nodes) => (nodes <= 1000 ? 1000 : 100) },
  normal: { nodesMax: 1e6, runs: (nodes) => runsBySize(nodes) },
  full: { nodesMax: 1e8, runs: (nodes) => Math.max(runsBySize(nodes), fullRuns(nodes)) },
};

/**
 * The median-counter protocol never stops calling; at 1e6 nodes the last copy is sent in round 23
 * (measured; checked in each).
 */
const MEDIAN_COUNTER_ROUNDS = 30;

/** A few runs can agree by chance and hide their spread. So a mean needs at least this many. */
function fullRuns(nodes: number): number {
  return nodes <= 1e6 ? 100 : nodes <= 1e7 ? 40 : 6;
}

function runsBySize(nodes: number): number {
  if (nodes <= 1000) return 2000;
  if (nodes <= 10_000) return 700;
  return nodes <= 100_000 ? 75 : nodes <= 1e6 ? 10 : 2;
}

/** Finished trials by their settings. The sources share many of them. */
const finished = new Map<string, Outcome>();

async function measure(given: Parameters, effort: Effort): Promise<Outcome> {
  const { sizes } = given;
  if (Array.isArray(sizes)) return measureGrowth(sizes.map(Number), effort);
  const protocol = chosen(given, "mode", PROTOCOLS);
  if (protocol === null) return { skipped: "not modelled yet" };
  const trial = [protocol, Number(given.n), Number(given.delivery_probability ?? 1)] as const;
  const key = JSON.stringify([trial, effort]);
  const outcome = finished.get(key) ?? (await runTrials(...trial, effort));
  finished.set(key, outcome);
  return outcome;
}

async function runTrials(
  protocol: string,
  nodes: number,
  delivery: number,
  effort: Effort,
): Promise<Outcome> {
  const { nodesMax, runs } = EFFORTS[effort];
  if (nodes > nodesMax) {
    const wanted = nodes > 1e8 ? "hearsay run" : nodes > 1e6 ? "--full" : "a run without --quick";
    return { skipped: `${nodes} nodes take ${wanted}` };
  }
  const network = completeGraph(nodes, 1 - delivery);
  // The sources lose transmissions of the rumor, never requests.
  const parameters = protocol === "push" ? {} : { requestLoss: 0 };
  const executor = await inlineExecutor("wasm", { protocol, nodes, network, parameters });
  const rounds: number[] = [];
  const copies: number[] = [];
  for (let seed = 1; seed <= runs(nodes); seed++) {
    const result = executor.runTrial(seed);
    if (result.stopped !== "coverage") throw new Error(`seed ${seed} stopped: ${result.stopped}`);
    rounds.push(result.rounds);
    copies.push(sum(result.series.sent) / nodes);
  }
  return {
    measures: {
      mean_rounds: meanOf(rounds),
      sd_rounds: spreadOf(rounds),
      copies_per_node: meanOf(copies),
    },
  };
}

/** Copies of the median-counter protocol until it falls silent: how they grow from size to size. */
async function measureGrowth(sizes: readonly number[], effort: Effort): Promise<Outcome> {
  const { nodesMax, runs } = EFFORTS[effort];
  if (Math.max(...sizes) > nodesMax) return { skipped: "its sizes need a run without --quick" };
  const copies: Estimate[] = [];
  for (const nodes of sizes) {
    const rule = { protocol: "median-counter", nodes, maxRounds: MEDIAN_COUNTER_ROUNDS };
    const executor = await inlineExecutor("wasm", { ...rule, untilQuiet: true });
    const samples: number[] = [];
    for (let seed = 1; seed <= Math.ceil(runs(nodes) / 20); seed++) {
      const { sent, informed } = executor.runTrial(seed).series;
      if (sent.at(-1) !== 0) throw new Error(`seed ${seed} has not fallen silent`);
      if (informed.at(-1) !== nodes) throw new Error(`seed ${seed} left nodes without the rumor`);
      samples.push(sum(sent) / nodes);
    }
    copies.push(meanOf(samples));
  }
  const first = copies[0]!;
  const last = copies.at(-1)!;
  const value = last.value / first.value;
  const standardError = value * (first.standardError / first.value);
  return { measures: { copies_ratio: { value, standardError, runs: last.runs } } };
}

export const roundsSources: readonly PublishedSource[] = [
  "pittel-1987-push",
  "doerr-kostrygin-2017",
  "karp-2000",
].map((id) => ({ id, measure }));
