/** Push-sum; its steps are in steps.ts. */
import {
  ESTIMATE_ANSWERS,
  ESTIMATE_REACHED,
  choice,
  defineProtocol,
  factorPerRound,
  fanout,
  initial,
  measure,
  sums,
  tolerance,
  vectorBytes,
  type Measures,
} from "hearsay/protocol";

const DOUBLE_BYTES = 8;

const named: Measures["named"] = {
  errorRelativeRms: {
    label: "estimation error",
    says: "estimates are off by #",
    unit: "share",
    better: "lower",
    meaning: "RMS error of the final estimates",
  },
  potentialFactor: measure("number", "factor by which a round shrinks the potential", "lower"),
  sumDrift: measure("share", "drift in the total sum, caused by lost messages", undefined, {
    signed: true,
  }),
  weightDrift: measure("share", "drift in the total weight", undefined, { signed: true }),
};

export default defineProtocol({
  title: "Push-sum",
  summary:
    "a node sends half of its sum and weight to a peer; their ratio converges to the average",
  answer: ESTIMATE_ANSWERS,
  workload: ["initial", "aggregate", "tolerance"],
  source: "Kempe, Dobra, Gehrke 2003, Gossip-Based Computation of Aggregate Information",
  parameters: {
    fanout,
    initial,
    aggregate: choice("what is estimated: the average, the sum, or the number of nodes", [
      "average",
      "sum",
      "count",
    ]),
    tolerance,
  },
  roundTicks: 1,
  fields: () => [],
  model: {
    node: { sum: "f64", weight: "f64" },
    messages: { share: { sum: "f64", weight: "f64" } },
    copies: ["share"],
  },
  measures: {
    reached: ESTIMATE_REACHED,
    named,
    cells: [
      ...sums(["within", "sums", "weights", "defined", "errors", "squares", "potential"]),
      { name: "least", combine: "min" },
      { name: "most", combine: "max" },
    ],
    derive(cells, first) {
      const [, sums, weights, defined, errors, squares, potential, least, most] = cells as Cells;
      const [, firstSums, firstWeights] = first as Cells;
      const truth = firstSums / firstWeights;
      // The first sample measures deviations from 0, and later samples from the true value.
      const isFirst = cells === first;
      const meanError = errors / defined - (isFirst ? truth : 0);
      const meanSquare = isFirst
        ? squares / defined - (2 * truth * errors) / defined + truth * truth
        : squares / defined;
      return {
        estimateMean: truth + meanError,
        estimateMin: least,
        estimateMax: most,
        errorSquareMean: Math.max(0, meanSquare),
        errorRelativeRms: Math.sqrt(Math.max(0, meanSquare)) / Math.abs(truth),
        potential: isFirst ? potential - truth * truth * weights : potential,
        sumDrift: sums / firstSums - 1,
        weightDrift: weights / firstWeights - 1,
      };
    },
    summary: ({ potential = [], errorRelativeRms = [], sumDrift = [], weightDrift = [] }) => ({
      potentialFactor: factorPerRound(potential),
      errorRelativeRms: errorRelativeRms.at(-1) ?? null,
      sumDrift: sumDrift.at(-1) ?? null,
      weightDrift: weightDrift.at(-1) ?? null,
    }),
  },
  wireBytes: () => vectorBytes(2 * DOUBLE_BYTES),
});

type Cells = [number, number, number, number, number, number, number, number, number];
