/** Averages by gossip: push-sum (Kempe 2003) and push-pull averaging (Jelasity 2005). */
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { chosen, numberOr, oneOf } from "./settings.js";
import {
  meanOf,
  type Effort,
  type Estimate,
  type Outcome,
  type PublishedSource,
} from "./source.js";

const ROUNDS = 12;
/**
 * Ticks of a cycle on the event clock. An exchange takes two ticks, so almost no exchanges overlap. The simulators of
 * the papers run one exchange after another.
 */
const CYCLE_TICKS = 20_000;
/** Windows in which the engine measures a cycle. */
const WINDOWS = 10;

const RUNS: Readonly<Record<Effort, number>> = { quick: 1, normal: 2, full: 20 };

/** Values of each round of each run, the start first. */
async function measuredRounds(
  options: Parameters<typeof inlineExecutor>[1],
  name: string,
  runs: number,
  maxRounds = ROUNDS,
): Promise<readonly (readonly number[])[]> {
  const executor = await inlineExecutor("wasm", { ...options, maxRounds });
  const all: (readonly number[])[] = [];
  for (let seed = 1; seed <= runs; seed++)
    all.push(executor.runTrial(seed).series.measures[name] ?? []);
  return all;
}

/** Factors from round to round, `every` entries apart. */
function factors(series: readonly number[], every = 1): number[] {
  const rounds = Math.floor((series.length - 1) / every);
  return Array.from({ length: rounds }, (_, index) => {
    return series[(index + 1) * every]! / series[index * every]!;
  });
}

export const pushSumFigures: PublishedSource = {
  id: "kempe-2003-pushsum",
  async measure(given, effort) {
    oneOf(given, "protocol", ["push-sum", "push-sum, keep half send half, uniform partner"]);
    // No node may reach its tolerance, or the trial would end.
    const shared = { protocol: "push-sum", parameters: { tolerance: 1e-12 } };
    if (oneOf(given, "potential", ["sum over i,j of (v_ij - w_i/n)^2"]) !== undefined) {
      const nodes = numberOr(given, "n", { any: 1000 });
      const rounds = await measuredRounds({ ...shared, nodes }, "potential", 40 * RUNS[effort]);
      const ratio = meanOf(rounds.flatMap((series) => factors(series)));
      return { formulas: [{ name: "ratio", expected: 0.5 - 0.5 / nodes, estimate: ratio }] };
    }
    if (given.metric !== undefined) {
      const nodes = Number(given.n);
      const rounds = await measuredRounds({ ...shared, nodes }, "errorSquareMean", RUNS[effort]);
      const measures: Record<string, Estimate> = {};
      for (let round = 0; round < ROUNDS; round++) {
        measures[`ratio_series.${round}`] = meanOf(rounds.map((series) => factors(series)[round]!));
      }
      return { measures };
    }
    const drifts: number[] = [];
    for (const name of ["sumDrift", "weightDrift"]) {
      const rounds = await measuredRounds({ ...shared, nodes: 100_000 }, name, 1);
      drifts.push(...rounds.flat().map(Math.abs));
    }
    const worst = { value: Math.max(...drifts), standardError: 0, runs: 1 };
    return { formulas: [{ name: "relative_drift", expected: 0, estimate: worst }] };
  },
};

/** A cycle of two perfect matchings is two rounds, because each matching is one round. */
async function matchings(nodes: number, runs: number): Promise<Outcome> {
  const parameters = { tolerance: 1e-12, pairing: 1 };
  const rule = { protocol: "push-pull-average", nodes, parameters };
  const series = await measuredRounds(rule, "variance", runs, 2 * ROUNDS);
  return { measures: { variance_ratio: meanOf(series.flatMap((values) => factors(values, 2))) } };
}

/** How the pairs of a cycle are chosen. */
const PAIRINGS = {
  "push-pull averaging, each node initiates once per cycle in a FRESH random order": "fresh",
  "push-pull averaging, each node initiates once per cycle in the SAME fixed order every cycle":
    "fixed",
  "once-per-cycle initiator, fresh random order; whole exchange fails (symmetrically) with probability P":
    "failing",
  "two random perfect matchings per cycle": "matchings",
  "once-per-cycle initiator; fraction P of surviving nodes crashes before every cycle": "crashes",
} as const;

export const averagingFigures: PublishedSource = {
  id: "jelasity-2005-aggregation",
  async measure(given, effort) {
    const pairing = chosen(given, "protocol", PAIRINGS);
    if (pairing === "crashes")
      return { skipped: "nodes call crashed nodes here, but never in the paper" };
    const nodes = Number(given.n);
    if (pairing === "matchings") return matchings(nodes, RUNS[effort]);
    const isFixed = pairing === "fixed";
    const failedExchanges = pairing === "failing" ? Number(given.P) : 0;
    const series = await measuredRounds(
      {
        protocol: "push-pull-average",
        nodes,
        parameters: { tolerance: 1e-12, failedExchanges },
        network: { ...completeGraph(nodes), latency: { kind: "constant", ms: 1 } },
        clock: {
          kind: "event",
          tickMs: 1,
          periodTicks: CYCLE_TICKS,
          timer: isFixed ? "periodic" : "fresh",
        },
      },
      "variance",
      RUNS[effort],
    );
    const cycles = series.map((values) => factors(values, WINDOWS));
    if (!isFixed) return { measures: { variance_ratio: meanOf(cycles.flat()) } };
    return {
      measures: {
        variance_ratio_first_cycle: meanOf(cycles.map((ratios) => ratios[0]!)),
        variance_ratio_from_cycle_5: meanOf(cycles.flatMap((ratios) => ratios.slice(4))),
      },
    };
  },
};
