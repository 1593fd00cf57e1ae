/**
 * Rumor mongering: residue, traffic and times of the stop rules, and the formulas beside them (Demers et al.
 * 1987). The cases name a rule in words.
 */
import { PeerSampler } from "../../src/library/peers/peer-sampler.js";
import { inlineExecutor } from "../inline-trial.js";
import { chosen, oneOf } from "./settings.js";
import {
  meanOf,
  shareOf,
  type Effort,
  type Estimate,
  type Outcome,
  type Parameters,
  type PublishedSource,
} from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

/**
 * Runs by effort: the tolerances are for `full`, and lower efforts add the standard errors. With
 * `normal` three of them are less than the tolerance of every figure but the smallest residue.
 */
const PUSH_RUNS: Readonly<Record<Effort, number>> = { quick: 200, normal: 1000, full: 5000 };
const PULL_RUNS: Readonly<Record<Effort, number>> = { quick: 50, normal: 800, full: 20_000 };
const LAW_RUNS: Readonly<Record<Effort, number>> = { quick: 100, normal: 500, full: 2000 };
const END_PHASE_RUNS: Readonly<Record<Effort, number>> = { quick: 20, normal: 200, full: 1000 };
/**
 * Pulls never end, so trials stop here: long after the last copy of the slowest runs (measured, and
 * checked in each run).
 */
const PULL_ROUNDS = 60;
/**
 * Shares of the uninformed between which the end phase is measured: late, but with more than a
 * handful of nodes.
 */
const END_PHASE = { above: 0.01, below: 0.5 };

/** The result of one trial of rumor mongering. */
interface Spread {
  readonly residue: number;
  /** Copies sent per node. */
  readonly traffic: number;
  readonly tLast: number;
  /** Mean round in which a node was informed, the origin left out. */
  readonly tMean: number;
}

const COUNTER = { interest: 0, removal: 0, counterReset: 1, judgement: 0 };
const COIN = { ...COUNTER, removal: 1, counterReset: 0 };
const BLIND = { interest: 1 };
const IN_TURN = { judgement: 1 };
/** Parameters of the protocol, by the words for a stop rule. */
const REMOVALS = {
  "feedback+counter": COUNTER,
  "feedback+counter without reset": { ...COUNTER, counterReset: 0 },
  "feedback+coin": COIN,
  "feedback+coin; usefulness judged sequentially": { ...COIN, ...IN_TURN },
  "feedback+coin, or feedback+counter without reset; usefulness judged sequentially inside the cycle":
    { ...COIN, ...IN_TURN },
  "blind+counter": { ...COUNTER, ...BLIND },
  "blind+counter (exactly k pushes each)": { ...COUNTER, ...BLIND },
  "blind+coin": { ...COIN, ...BLIND },
  "blind+coin (lose interest w.p. 1/k after every push)": { ...COIN, ...BLIND },
};

function ruleOf(given: Parameters): Record<string, number> {
  const modes = { "rumor-mongering push": 0, "rumor-mongering pull": 1 };
  const mode = chosen(given, "protocol", modes, 0);
  const partner = "uniform among the other n-1";
  oneOf(given, "partner", [mode === 1 ? `${partner}; every site pulls every cycle` : partner]);
  oneOf(given, "cycle", [
    "synchronous snapshot",
    "synchronous; all pushes of a cycle use the start-of-cycle state",
  ]);
  return { mode, ...chosen(given, "removal", REMOVALS), k: Number(given.k) };
}

/** The trials of each rule, from seed 1 on. The formula reuses those of earlier cases. */
const finished = new Map<string, readonly Spread[]>();

async function spreads(
  nodes: number,
  parameters: Readonly<Record<string, number>>,
  runs: number,
): Promise<readonly Spread[]> {
  const key = JSON.stringify([nodes, parameters]);
  const known = finished.get(key) ?? [];
  if (known.length >= runs) return known.slice(0, runs);
  const pulls = parameters.mode === 1;
  const executor = await inlineExecutor("wasm", {
    protocol: "rumor-mongering",
    nodes,
    parameters,
    untilQuiet: true,
    ...(pulls ? { maxRounds: PULL_ROUNDS } : {}),
  });
  const all = Array.from({ length: runs }, (_, index): Spread => {
    const { series, stopped } = executor.runTrial(index + 1);
    const { informed, sent } = series;
    if (pulls ? sent.at(-1) !== 0 : stopped !== "quiescent") {
      throw new Error(`seed ${index + 1} did not come to rest: ${stopped}`);
    }
    const last = informed.at(-1)!;
    const rounds = informed.map(
      (count, round) => (count - (informed[round - 1] ?? 1)) * (round + 1),
    );
    return {
      residue: 1 - last / nodes,
      traffic: sum(sent) / nodes,
      tLast: informed.indexOf(last) + 1,
      tMean: sum(rounds) / (last - 1),
    };
  });
  finished.set(key, all);
  return all;
}

/** The mean residue. If almost no run misses a node, the error is that of a share of all nodes. */
function residueOf(results: readonly Spread[], nodes: number): Estimate {
  const residues = results.map(({ residue }) => residue);
  const estimate = meanOf(residues);
  const share = shareOf(Math.round(sum(residues) * nodes), nodes * results.length);
  return { ...estimate, standardError: Math.max(estimate.standardError, share.standardError) };
}

async function measureRule(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const rule = ruleOf(parameters);
  const runs = rule.mode === 1 ? PULL_RUNS[effort] : PUSH_RUNS[effort];
  const results = await spreads(Number(parameters.n), rule, runs);
  return {
    measures: {
      residue_s: residueOf(results, Number(parameters.n)),
      traffic_m: meanOf(results.map(({ traffic }) => traffic)),
      t_last: meanOf(results.map(({ tLast }) => tLast)),
      t_ave: meanOf(results.map(({ tMean }) => tMean)),
    },
  };
}

/** ln s + m, which is 0 for every push without a connection limit. */
async function measureLaw(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const measures: Record<string, Estimate> = {};
  for (const [index, rule] of (parameters.stop_rules as readonly Parameters[]).entries()) {
    const results = await spreads(Number(parameters.n), ruleOf(rule), LAW_RUNS[effort]);
    const { value, standardError, runs } = residueOf(results, Number(parameters.n));
    const traffic = meanOf(results.map((result) => result.traffic)).value;
    measures[`log_ratio.${index}`] = {
      value: Math.log(value) + traffic,
      standardError: standardError / value,
      runs,
    };
  }
  return { measures };
}

/** Share of the uninformed after a round divided by the formula's value, on the anti-entropy models. */
async function measureEndPhase(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const nodes = Number(parameters.n);
  const formulas: Readonly<Record<string, (share: number) => number>> = {
    pull: (share) => share ** 2,
    push: (share) => share * (1 - 1 / nodes) ** (nodes * (1 - share)),
  };
  const measures: Record<string, Estimate> = {};
  for (const [index, protocol] of (parameters.protocols as readonly string[]).entries()) {
    const executor = await inlineExecutor("wasm", { protocol, nodes });
    const ratios: number[] = [];
    for (let seed = 1; seed <= END_PHASE_RUNS[effort]; seed++) {
      const shares = executor.runTrial(seed).series.informed.map((count) => 1 - count / nodes);
      for (const [round, share] of shares.slice(0, -1).entries()) {
        if (share <= END_PHASE.above || share >= END_PHASE.below) continue;
        ratios.push(shares[round + 1]! / formulas[protocol]!(share));
      }
    }
    measures[`ratio.${index}`] = meanOf(ratios);
  }
  return { measures };
}

/** How the traffic per link grows with the nodes, where partners are chosen by their distance. */
function measureLine({ exponents, sizes }: Parameters): Outcome {
  const measures: Record<string, Estimate> = {};
  for (const [index, exponent] of (exponents as readonly number[]).entries()) {
    const points = (sizes as readonly number[]).map((nodes) => {
      // A ring, which has no ends: every partner at distance d is d links away.
      const weights = { by: "spatial", exponent } as const;
      const peers = new PeerSampler({ nodes, weights }).round(0);
      const distances = peers.reduce((total, peer, node) => {
        const steps = Math.abs(peer - node);
        return total + Math.min(steps, nodes - steps);
      }, 0);
      return { size: Math.log(nodes), traffic: Math.log(distances / nodes) };
    });
    const first = points[0]!;
    const last = points.at(-1)!;
    const value = (last.traffic - first.traffic) / (last.size - first.size);
    measures[`fitted_exponent.${index}`] = { value, standardError: 0, runs: 1 };
  }
  return { measures };
}

type Measure = (given: Parameters, effort: Effort) => Outcome | Promise<Outcome>;
const RELATIONS: Readonly<Record<string, Measure>> = {
  "s = exp(-(k+1)(1-s)), m = -ln s": measureRule,
  "push rumor mongering, no connection limit": measureLaw,
  "anti-entropy end phase, p = susceptible fraction at cycle i, n=10000": measureEndPhase,
  "traffic per link on a line, partner probability ~ d^-a": measureLine,
};

export const demers: PublishedSource = {
  id: "demers-1987",
  async measure(parameters, effort) {
    return chosen(parameters, "relation", RELATIONS, measureRule)(parameters, effort);
  },
};
