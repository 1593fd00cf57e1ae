/**
 * Push-sum; its steps are in steps.ts. Every node has a sum and a weight, and passes parts of both to its peers. Its
 * estimate, sum / weight, converges to the true value: the total sum divided by the total weight at the start.
 */
import {
  ESTIMATE_ANSWERS,
  ESTIMATE_REACHED,
  choice,
  defineProtocol,
  factorPerRound,
  fanout,
  initial,
  measure,
  modelField,
  tolerance,
  vectorBytes,
  type Measures,
} from "hearsay/protocol";

const DOUBLE_BYTES = 8;

/** The counters that `measure` in steps.ts fills in each sample. `combine` merges the counters of the shards. */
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
  // The square of `sum - weight * true value` at each live node. The total shows how far the nodes are from converging.
  { name: "potential", combine: "sum" },
  // The smallest and the largest estimate of a live node.
  { name: "least", combine: "min" },
  { name: "most", combine: "max" },
] as const;
type Counter = (typeof CELLS)[number]["name"];
type CounterReader = (counter: Counter) => number;

function counterReader(cells: readonly number[]): CounterReader {
  return (counter) => cells[CELLS.findIndex(({ name }) => name === counter)]!;
}

/** How far the nodes of one sample are from the true value. */
interface Errors {
  readonly meanError: number;
  readonly meanSquare: number;
  readonly potential: number;
}

function errorsOfLaterSample(counterValue: CounterReader): Errors {
  const defined = counterValue("defined");
  return {
    meanError: counterValue("errors") / defined,
    meanSquare: counterValue("squares") / defined,
    potential: counterValue("potential"),
  };
}

/**
 * The steps learn the true value only from the first sample, so in that sample they use 0 for it. Its "errors" are thus
 * the estimates themselves. This shifts them to the true value t, with (x - t)² = x² - 2tx + t².
 */
function errorsOfFirstSample(counterValue: CounterReader, truth: number): Errors {
  const defined = counterValue("defined");
  const estimates = counterValue("errors");
  const squaredEstimates = counterValue("squares");
  return {
    meanError: estimates / defined - truth,
    meanSquare: squaredEstimates / defined - (2 * truth * estimates) / defined + truth * truth,
    potential: firstPotential(counterValue, truth),
  };
}

/**
 * The potential of the first sample. Below, s and w are a node's sum and weight, and t is the true value.
 *
 *     Σ(s - wt)² = Σs² - 2t Σws + t² Σw             because each w is still 0 or 1, so w² = w
 *                = Σs² - t² Σw + 2t (Σs - Σws)      because Σs = t Σw
 */
function firstPotential(counterValue: CounterReader, truth: number): number {
  // With 0 for the true value, the steps have counted Σs² as "potential", and Σws as "errors".
  const squaredSums = counterValue("potential");
  const weightedSums = counterValue("errors");
  return (
    squaredSums -
    truth * truth * counterValue("weights") +
    2 * truth * (counterValue("sums") - weightedSums)
  );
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
  sumDrift: measure(
    "share",
    "drift in the total sum, from messages lost or in transit",
    undefined,
    {
      signed: true,
    },
  ),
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
  fields: () => [
    modelField("sum"),
    modelField("weight"),
    modelField("hasInput", { digest: false }),
  ],
  model: {
    node: { sum: "f64", weight: "f64", hasInput: "bool" },
    messages: { share: { sum: "f64", weight: "f64" } },
    copies: ["share"],
  },
  measures: {
    reached: ESTIMATE_REACHED,
    named,
    cells: CELLS,
    // `derive` turns the counters of one sample into one value of each series. `first` has those of the first sample.
    derive(cells, first) {
      const counterValue = counterReader(cells);
      const firstCounterValue = counterReader(first);
      const truth = firstCounterValue("sums") / firstCounterValue("weights");
      const { meanError, meanSquare, potential } =
        cells === first
          ? errorsOfFirstSample(counterValue, truth)
          : errorsOfLaterSample(counterValue);
      return {
        estimateMean: truth + meanError,
        estimateMin: counterValue("least"),
        estimateMax: counterValue("most"),
        errorSquareMean: Math.max(0, meanSquare),
        errorRelativeRms: Math.sqrt(Math.max(0, meanSquare)) / Math.abs(truth),
        potential,
        sumDrift: counterValue("sums") / firstCounterValue("sums") - 1,
        weightDrift: counterValue("weights") / firstCounterValue("weights") - 1,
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
