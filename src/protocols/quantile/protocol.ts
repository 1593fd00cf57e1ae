/**
 * Estimates a quantile of the nodes' values; its steps are in steps.ts. Each node starts with a histogram of its own
 * value alone. Pairs of nodes average their histograms, until each has the share of all nodes in every bin.
 */
import {
  ESTIMATE_ANSWERS,
  ESTIMATE_REACHED,
  defineProtocol,
  initial,
  measure,
  modelField,
  real,
  sums,
  tolerance,
  vectorBytes,
  whole,
  type Measures,
} from "hearsay/protocol";

/** The limit of the `bins` parameter. Each possible bin has its own measurement counter. */
const BINS_MAX = 128;
const DOUBLE_BYTES = 8;

const parameters = {
  bins: whole(
    "equal-width bins from 0 to 1; the quantile is off by at most one bin",
    [32, 2, BINS_MAX],
    "bins",
  ),
  level: real(
    "share of the values below the estimated quantile; 0.5 = the median",
    [0.5, 0.001, 0.999],
  ),
  initial,
  skew: whole(
    "exponent applied to the initial values; a higher one skews them towards 0",
    [1, 1, 16],
  ),
  tolerance,
};

/** `derive` receives the values of the parameters in their declared order. */
function parameter(values: readonly number[], name: keyof typeof parameters): number {
  return values[Object.keys(parameters).indexOf(name)]!;
}

/** The counters ("cells") that `measure` in steps.ts fills in each sample. */
const CELLS = [
  // Live nodes whose estimate is within the tolerance. Coverage is computed from this counter.
  { name: "within", combine: "sum" },
  // Live nodes that have an estimate, because their histogram is not empty.
  { name: "defined", combine: "sum" },
  // Their estimates, and the squared errors of these.
  { name: "estimates", combine: "sum" },
  { name: "squares", combine: "sum" },
  // The smallest and the largest estimate of a live node.
  { name: "least", combine: "min" },
  { name: "most", combine: "max" },
] as const;
type Counter = (typeof CELLS)[number]["name"];
/** These cells follow CELLS, and hold the sum of the members' histograms. Its total, the "mass", starts at 1 per node. */
const BIN_CELLS = sums(Array.from({ length: BINS_MAX }, (_, index) => `bin${index}`));
/** The last cells hold the true histogram: that of the inputs of the members, which are the nodes that have been up. */
const INPUT_CELLS = sums(Array.from({ length: BINS_MAX }, (_, index) => `input${index}`));

function counterReader(cells: readonly number[]): (counter: Counter) => number {
  return (counter) => cells[CELLS.findIndex(({ name }) => name === counter)]!;
}

const named: Measures["named"] = {
  errorRms: {
    says: "estimates are off by #",
    unit: "number",
    better: "lower",
    meaning: "RMS error of the final estimates",
  },
  estimateMean: measure("number", "estimate of the quantile, mean over the nodes"),
  massDrift: measure(
    "share",
    "drift in the total histogram mass, caused by lost messages",
    undefined, // Neither direction is better.
    { signed: true },
  ),
};

const OVERLAP_NOTE =
  "the exchanges of a round overlap, so averaging takes about 1.6 times the rounds of the paper's atomic exchanges, and two nodes only swap their values; --latency 1ms makes exchanges nearly atomic";

export default defineProtocol({
  title: "Quantile of a histogram",
  summary:
    "pairs of nodes average their histograms; each node estimates a quantile from the result",
  answer: ESTIMATE_ANSWERS,
  workload: ["initial", "level", "skew", "tolerance"],
  source: "push-pull averaging (Jelasity, Montresor, Babaoglu 2005), once for each bin",
  parameters,
  fields: () => [modelField("shares"), modelField("hasInput", { digest: false })],
  model: {
    types: { Histogram: "f64[bins]" },
    // A node's estimate of the share of all nodes in each bin. "ahead" only asks the engine to prefetch it.
    node: { shares: "Histogram ahead", hasInput: "bool", estimate: "f64 scratch" },
    world: { isMember: "bits[nodes] scratch" },
    shard: { inputs: "Histogram scratch" },
    // Working space in which the steps hold the histogram of all values, and add up those of a shard.
    scratch: { all: "Histogram", sums: "Histogram" },
    messages: { call: { shares: "Histogram" }, answer: { changes: "Histogram" } },
    copies: ["call", "answer"],
  },
  measures: {
    reached: ESTIMATE_REACHED,
    named,
    cells: [...CELLS, ...BIN_CELLS, ...INPUT_CELLS],
    undigested: INPUT_CELLS.length,
    isUsed: (cell, { parameters: values }) =>
      (cell - CELLS.length) % BINS_MAX < parameter(values, "bins"),
    notes: (_parameters, _goals, _losesState, clock) => (clock === "round" ? [OVERLAP_NOTE] : []),
    // `derive` turns the cells of one sample into one value of each series. `first` has those of the first sample.
    derive(cells, first, { parameters: parameterValues }) {
      const counterValue = counterReader(cells);
      const histogram = cells.slice(CELLS.length, -BINS_MAX);
      const inputs = cells.slice(-BINS_MAX);
      const truth = quantileOf(
        inputs,
        parameter(parameterValues, "bins"),
        parameter(parameterValues, "level"),
      );
      // In the first sample, `cells` and `first` are the same array.
      const squaredErrors =
        cells === first ? firstSquaredErrors(counterValue, truth) : counterValue("squares");
      return {
        estimateMean: counterValue("estimates") / counterValue("defined"),
        estimateMin: counterValue("least"),
        estimateMax: counterValue("most"),
        errorRms: Math.sqrt(Math.max(0, squaredErrors) / counterValue("defined")),
        massDrift: massOf(histogram) / massOf(inputs) - 1,
      };
    },
    summary: ({ estimateMean = [], errorRms = [], massDrift = [] }) => ({
      estimateMean: estimateMean.at(-1) ?? null,
      errorRms: errorRms.at(-1) ?? null,
      massDrift: massDrift.at(-1) ?? null,
    }),
  },
  wireBytes: ({ bins }) => vectorBytes(DOUBLE_BYTES * bins),
  // What the microscope shows of a node.
  knows: ({ row }) => ({ "median in bin": medianBin(Array.from(row("shares"))) }),
});

/**
 * The sum of the squared errors in the first sample. The steps learn the true value t only from that sample, so in it
 * they count the squares of the estimates x themselves. This shifts them with (x - t)² = x² - 2tx + t².
 */
function firstSquaredErrors(counterValue: (counter: Counter) => number, truth: number): number {
  return (
    counterValue("squares") -
    2 * truth * counterValue("estimates") +
    counterValue("defined") * truth * truth
  );
}

function massOf(histogram: readonly number[]): number {
  return histogram.reduce((sum, mass) => sum + mass, 0);
}

/** The first bin at which the cumulative share reaches one half, or -1 if there is none. */
function medianBin(shares: readonly number[]): number {
  let missingToHalf = 0.5;
  for (const [bin, share] of shares.entries()) {
    missingToHalf -= share;
    if (missingToHalf <= 0) return bin;
  }
  return -1;
}

/**
 * The value, from 0 to 1, below which the share `level` of a histogram lies. It is interpolated within its bin.
 * @param bins how many of the histogram's bins are in use
 */
function quantileOf(histogram: readonly number[], bins: number, level: number): number {
  const shares = histogram.slice(0, bins);
  const wanted = level * massOf(shares);
  let below = 0;
  for (const [bin, share] of shares.entries()) {
    if (share > 0 && below + share >= wanted) return (bin + (wanted - below) / share) / bins;
    below += share;
  }
  return 1;
}
