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
  tolerance,
  vectorBytes,
  type Measures,
} from "hearsay/protocol";

const DOUBLE_BYTES = 8;

/** The counters that `measure` in steps.ts fills. */
const CELLS = [
  // Live nodes whose estimate is within the tolerance. Coverage is computed from this counter.
  { name: "within", combine: "sum" },
  // The sums and the weights of the live nodes.
  { name: "sums", combine: "sum" },
  { name: "weights", combine: "sum" },
  // Live nodes that have an estimate, because their weight is not 0.
  { name: "defined", combine: "sum" },
  // The errors of these estimates, and their squares.
  { name: "errors", combine: "sum" },
  { name: "squares", combine: "sum" },
  // The square of `sum - weight * true value` at each live node.
  { name: "potential", combine: "sum" },
  // The smallest and the largest estimate of a live node.
  { name: "least", combine: "min" },
  { name: "most", combine: "max" },
] as const;
type Counter = (typeof CELLS)[number]["name"];

function counterReader(cells: readonly number[]): (counter: Counter) => number {
  return (counter) => cells[CELLS.findIndex(({ name }) => name === counter)]!;
}

/**
 * The potential Σ(s - w * truth)^2 of the first sample, where s and w are a node's sum and weight. The steps do not
 * know `truth` yet and use 0 instead, and each w is still 0 or 1. So the counter "potential" holds Σs^2, and "errors"
 * holds Σ(w * s). Multiplied out, the result is potential - 2 * truth * errors + truth^2 * weights.
 */
function firstPotential(counterValue: (counter: Counter) => number, truth: number): number {
  const sumsWithoutWeight = counterValue("sums") - counterValue("errors");
  // Substituting errors = sums - sumsWithoutWeight and sums = truth * weights gives these two terms.
  const mainTerm = counterValue("potential") - truth * truth * counterValue("weights");
  return mainTerm + 2 * truth * sumsWithoutWeight;
}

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
    cells: CELLS,
    derive(cells, first) {
      const counterValue = counterReader(cells);
      const initialValue = counterReader(first);
      const truth = initialValue("sums") / initialValue("weights");
      const defined = counterValue("defined");
      // The steps measure errors from the true value, but do not know it in the first sample and use 0 instead.
      // The `isFirst` branches shift these counters to the true value: (x - t)^2 = x^2 - 2tx + t^2.
      const isFirst = cells === first;
      const meanError = counterValue("errors") / defined - (isFirst ? truth : 0);
      const meanSquare = isFirst
        ? counterValue("squares") / defined -
          (2 * truth * counterValue("errors")) / defined +
          truth * truth
        : counterValue("squares") / defined;
      return {
        estimateMean: truth + meanError,
        estimateMin: counterValue("least"),
        estimateMax: counterValue("most"),
        errorSquareMean: Math.max(0, meanSquare),
        errorRelativeRms: Math.sqrt(Math.max(0, meanSquare)) / Math.abs(truth),
        potential: isFirst ? firstPotential(counterValue, truth) : counterValue("potential"),
        sumDrift: counterValue("sums") / initialValue("sums") - 1,
        weightDrift: counterValue("weights") / initialValue("weights") - 1,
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
