/** Estimates the number of nodes, or the sum of their values, from gossiped random minima. See steps.ts. */
import {
  choice,
  defineProtocol,
  initial,
  measure,
  vectorBytes,
  whole,
  type Measures,
} from "hearsay/protocol";

/** The limit of `variates`; each has its own measurement counter. For more precision, averaging works better. */
const VARIATES_MAX = 256;

/** The counters that `measure` in steps.ts fills. The cells of the variates follow them. */
const CELLS = [
  // Live nodes that have the minima of all nodes. Coverage is computed from this counter.
  { name: "converged", combine: "sum" },
  // The estimates of the live nodes, and their squared errors.
  { name: "estimates", combine: "sum" },
  { name: "squares", combine: "sum" },
  // The smallest and the largest estimate of a live node.
  { name: "least", combine: "min" },
  { name: "most", combine: "max" },
  // The values of all nodes, whose sum is the true value. Only the first sample has it.
  { name: "values", combine: "sum" },
  // The number of live nodes.
  { name: "living", combine: "sum" },
] as const;
type Counter = (typeof CELLS)[number]["name"];

function counterReader(cells: readonly number[]): (counter: Counter) => number {
  return (counter) => cells[CELLS.findIndex(({ name }) => name === counter)]!;
}

const named: Measures["named"] = {
  errorRelativeRms: {
    label: "estimation error",
    says: "estimates are off by #",
    unit: "share",
    better: "lower",
    meaning: "RMS error of the final estimates",
  },
  errorRelative: measure("share", "error of the mean estimate at the end", undefined, {
    signed: true,
  }),
};

export default defineProtocol({
  title: "Sketch of size or sum",
  summary: "nodes spread the minima of random samples, and estimate the cluster size from them",
  answer: { calm: ["timeTo99", "errorRelativeRms", "residue", "bytesPerNode"] },
  workload: ["initial", "aggregate"],
  source: "Mosk-Aoyama, Shah 2006, Computing Separable Functions via Gossip",
  parameters: {
    variates: whole(
      "exponential variates per node; the error is about 1 / sqrt(variates - 2)",
      [64, 3, VARIATES_MAX],
      "variates",
    ),
    aggregate: choice("what is estimated: the number of nodes, or the sum of their values", [
      "count",
      "sum",
    ]),
    initial,
  },
  fields: () => [],
  model: {
    // 1 over the smallest variate that a node has heard of; 0 = none.
    types: { Inverses: "f32[variates]" },
    // `total` is the sum of the smallest variates; 0 while one is unknown.
    node: { inverses: "Inverses ahead", total: "f64 scratch" },
    messages: { call: { inverses: "Inverses @4" }, answer: "call" },
    copies: ["call", "answer"],
  },
  measures: {
    reached: "have the final estimate",
    named,
    cells: [
      ...CELLS,
      ...Array.from({ length: VARIATES_MAX }, (_, index) => ({
        name: `largest${index}`,
        combine: "max" as const,
      })),
    ],
    derive(cells, firstCells) {
      const counterValue = counterReader(cells);
      const initialValue = counterReader(firstCells);
      const truth = initialValue("values");
      const living = counterValue("living");
      // In the first sample the true value is not known yet, so "squares" is the sum of the squared estimates. Convert
      // it by expanding (estimate - truth)^2. Later samples hold the squared errors themselves.
      const squaredErrors =
        cells === firstCells
          ? counterValue("squares") - 2 * truth * counterValue("estimates") + living * truth * truth
          : counterValue("squares");
      return {
        convergedShare: counterValue("converged") / living,
        estimateMean: counterValue("estimates") / living,
        estimateMin: counterValue("least"),
        estimateMax: counterValue("most"),
        errorRelative: counterValue("estimates") / living / truth - 1,
        errorRelativeRms: Math.sqrt(Math.max(0, squaredErrors) / living) / truth,
      };
    },
    summary: ({ errorRelative = [], errorRelativeRms = [] }) => ({
      errorRelative: errorRelative.at(-1) ?? null,
      errorRelativeRms: errorRelativeRms.at(-1) ?? null,
    }),
  },
  wireBytes: ({ variates }) => vectorBytes(4 * variates),
});
