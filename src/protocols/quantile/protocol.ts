/** Quantiles by averaging a histogram; its steps are in steps.ts. */
import {
  ESTIMATE_ANSWERS,
  ESTIMATE_REACHED,
  defineProtocol,
  initial,
  measure,
  real,
  sums,
  tolerance,
  vectorBytes,
  whole,
  type Measures,
} from "hearsay/protocol";

/** The limit of the `bins` parameter. Each possible bin has its own measurement counter. */
const BINS_MAX = 128;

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

/** The counters that `measure` in steps.ts fills. The cells of the bins follow them. */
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
    undefined,
    {
      signed: true,
    },
  ),
};

export default defineProtocol({
  title: "Quantile of a histogram",
  summary: "pairs of nodes average their histograms; each reads a quantile from its own",
  answer: ESTIMATE_ANSWERS,
  workload: ["initial", "level", "skew", "tolerance"],
  source: "push-pull averaging (Jelasity, Montresor, Babaoglu 2005), once for each bin",
  parameters,
  fields: () => [],
  model: {
    // The share of the nodes in each bin.
    types: { Histogram: "f64[bins]" },
    node: { shares: "Histogram ahead" },
    scratch: { all: "Histogram" },
    messages: { call: { shares: "Histogram" }, answer: { changes: "Histogram" } },
    copies: ["call", "answer"],
  },
  measures: {
    reached: ESTIMATE_REACHED,
    named,
    cells: [...CELLS, ...sums(Array.from({ length: BINS_MAX }, (_, index) => `bin${index}`))],
    derive(cells, first, { nodes, parameters: parameterValues }) {
      const counterValue = counterReader(cells);
      const bins = cells.slice(CELLS.length);
      const firstBins = first.slice(CELLS.length);
      const truth = quantileOf(
        firstBins,
        parameter(parameterValues, "bins"),
        parameter(parameterValues, "level"),
      );
      // The steps do not know the true value in the first sample, and measure errors from 0. Shift them to the true
      // value with (x - t)^2 = x^2 - 2tx + t^2.
      const squaredErrors =
        cells === first
          ? counterValue("squares") -
            2 * truth * counterValue("estimates") +
            counterValue("defined") * truth * truth
          : counterValue("squares");
      return {
        estimateMean: counterValue("estimates") / counterValue("defined"),
        estimateMin: counterValue("least"),
        estimateMax: counterValue("most"),
        errorRms: Math.sqrt(Math.max(0, squaredErrors) / counterValue("defined")),
        massDrift: bins.reduce((sum, mass) => sum + mass, 0) / nodes - 1,
      };
    },
    summary: ({ estimateMean = [], errorRms = [], massDrift = [] }) => ({
      estimateMean: estimateMean.at(-1) ?? null,
      errorRms: errorRms.at(-1) ?? null,
      massDrift: massDrift.at(-1) ?? null,
    }),
  },
  wireBytes: ({ bins }) => vectorBytes(8 * bins),
  // A node's state is shown as its median bin: the first at which the cumulative share reaches one half.
  knows: ({ row }) => {
    let left = 0.5;
    const shares = Array.from(row("shares"));
    return { "median in bin": shares.findIndex((share) => (left -= share) <= 0) };
  },
});

/** The quantile of a histogram from 0 to 1, interpolated within its bin. */
function quantileOf(histogram: readonly number[], bins: number, level: number): number {
  const shares = histogram.slice(0, bins);
  const wanted = level * shares.reduce((total, share) => total + share, 0);
  let below = 0;
  for (const [bin, share] of shares.entries()) {
    if (share > 0 && below + share >= wanted) return (bin + (wanted - below) / share) / bins;
    below += share;
  }
  return 1;
}
