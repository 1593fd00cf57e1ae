/**
 * Published formulas for the rounds needed to inform all nodes (one call per round, complete graph, no loss), for
 * comparison with measurements. Each consists of the leading terms, with constants from test/published.
 */
import type { ScenarioRecord } from "../../../../records/run/record.js";

export interface KnownRounds {
  /** Additional rounds per doubling of the nodes that the leading terms predict. */
  readonly slope: number;
  /** The slope in symbols: "1 + ln 2". */
  readonly slopeText: string;
  /** The whole formula in symbols. */
  readonly formula: string;
  rounds(nodes: number): number;
}

const KNOWN: Readonly<Record<string, KnownRounds>> = {
  // Pittel 1987, On Spreading a Rumor.
  push: {
    slope: 1 + Math.LN2,
    slopeText: "1 + ln 2",
    formula: "log₂ n + ln n + 1.18",
    rounds: (nodes) => Math.log2(nodes) + Math.log(nodes) + 1.18,
  },
  // Doerr and Kostrygin 2017, Randomized Rumor Spreading Revisited. The next entry has the same
  // source.
  pull: {
    slope: 1,
    slopeText: "1",
    formula: "log₂ n + log₂ ln n + 1",
    rounds: (nodes) => Math.log2(nodes) + Math.log2(Math.log(nodes)) + 1,
  },
  "push-pull": {
    slope: Math.LN2 / Math.log(3),
    slopeText: "1 / log₂ 3",
    formula: "log₃ n + log₂ ln n",
    rounds: (nodes) => Math.log(nodes) / Math.log(3) + Math.log2(Math.log(nodes)),
  },
};

/** undefined if the settings differ from those of the published result. */
export function knownRounds(scenario: ScenarioRecord): KnownRounds | undefined {
  const { protocol, parameters, network, clock } = scenario;
  const { fanout, activeRounds = 0, fanoutMean = 0 } = parameters;
  // `activeRounds` limits how long an informed node sends, and `fanoutMean` makes the fanout random. 0 turns each off.
  const makesOneCallPerRound = fanout === 1 && activeRounds === 0 && fanoutMean === 0;
  const { topology, lossRatio = 0 } = network;
  const isIdealNetwork = topology === "complete" && lossRatio === 0 && clock.kind === "round";
  if (!makesOneCallPerRound || !isIdealNetwork) return undefined;
  return Object.hasOwn(KNOWN, protocol) ? KNOWN[protocol] : undefined;
}
