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

/** A cell for each bin. */
const BINS_MAX = 128;
/** Cells before those of the bins. */
const OWN_CELLS = 6;
type Cells = [number, number, number, number, number, number];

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
  summary: "two nodes in contact average their histograms; each reads a quantile from its own",
  answer: ESTIMATE_ANSWERS,
  workload: ["initial", "level", "skew", "tolerance"],
  source: "push-pull averaging (Jelasity, Montresor, Babaoglu 2005), once for each bin",
  parameters: {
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
      "exponent applied to the initial values; higher gives more small values",
      [1, 1, 16],
    ),
    tolerance,
  },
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
    cells: [
      ...sums(["within", "defined", "estimates", "squares"]),
      { name: "least", combine: "min" },
      { name: "most", combine: "max" },
      ...sums(Array.from({ length: BINS_MAX }, (_, index) => `bin${index}`)),
    ],
    derive(cells, first, { nodes, parameters }) {
      const [, defined, estimates, squares, least, most] = cells as unknown as Cells;
      const truth = quantileOf(first.slice(OWN_CELLS), parameters[0]!, parameters[1]!);
      // The first sample measures deviations from 0, and later samples from the true value.
      const square =
        cells === first ? squares - 2 * truth * estimates + defined * truth * truth : squares;
      return {
        estimateMean: estimates / defined,
        estimateMin: least,
        estimateMax: most,
        errorRms: Math.sqrt(Math.max(0, square) / defined),
        massDrift: cells.slice(OWN_CELLS).reduce((sum, mass) => sum + mass, 0) / nodes - 1,
      };
    },
    summary: ({ estimateMean = [], errorRms = [], massDrift = [] }) => ({
      estimateMean: estimateMean.at(-1) ?? null,
      errorRms: errorRms.at(-1) ?? null,
      massDrift: massDrift.at(-1) ?? null,
    }),
  },
  wireBytes: ({ bins }) => vectorBytes(8 * bins),
  // The first bin at which the cumulative share reaches one half.
  knows: ({ row }) => {
    let left = 0.5;
    const shares = Array.from(row("shares"));
    return { "median in bin": shares.findIndex((share) => (left -= share) <= 0) };
  },
});

/** The quantile of a histogram from 0 to 1, interpolated within its bin. */
function quantileOf(sums: readonly number[], bins: number, level: number): number {
  const shares = sums.slice(0, bins);
  const wanted = level * shares.reduce((total, share) => total + share, 0);
  let below = 0;
  for (const [bin, share] of shares.entries()) {
    if (share > 0 && below + share >= wanted) return (bin + (wanted - below) / share) / bins;
    below += share;
  }
  return 1;
}
