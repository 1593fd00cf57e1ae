/**
 * Estimates the number of nodes, or the sum of their values. Each node draws a list of exponentially distributed random
 * numbers ("variates"), and gossip spreads the minimum at each position of the list. The larger the sum of the values,
 * the smaller these minima are, so a node can estimate the sum from them. The rules are in steps.ts.
 */
import {
  choice,
  defineProtocol,
  initial,
  measure,
  vectorBytes,
  whole,
  type Measures,
} from "hearsay/protocol";

/** The limit of `variates`, since each needs its own cell. For more precision, an averaging protocol works better. */
const VARIATES_MAX = 256;

/** A "cell" is a number that `measure` in steps.ts fills at each measurement. `combine` merges those of all shards. */
const CELLS = [
  // Live nodes that have the minima of all live nodes. Coverage is computed from this cell.
  { name: "converged", combine: "sum" },
  // The estimates of the live nodes, and their squared errors.
  { name: "estimates", combine: "sum" },
  { name: "squares", combine: "sum" },
  // The smallest and the largest estimate of a live node.
  { name: "least", combine: "min" },
  { name: "most", combine: "max" },
  // The true value: the sum of the values of the nodes that have been up so far.
  { name: "values", combine: "sum" },
  // The number of live nodes.
  { name: "living", combine: "sum" },
] as const;
type CellName = (typeof CELLS)[number]["name"];

/** Nodes store 1 / variate, so the minimum at a position of the list is its largest inverse. Each has one cell. */
const LARGEST_INVERSE_CELLS = Array.from({ length: VARIATES_MAX }, (_, index) => ({
  name: `largest${index}`,
  combine: "max" as const,
}));

function cellReader(cells: readonly number[]): (wanted: CellName) => number {
  return (wanted) => cells[CELLS.findIndex(({ name }) => name === wanted)]!;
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
    // For each position, 1 over the smallest variate that a node has heard of; 0 = none.
    types: { Inverses: "f32[variates]" },
    // `total` is the sum of the smallest variates; 0 while one is unknown. The flag "ahead" makes the engine prefetch a
    // field, and "scratch" leaves it out of the digest of the final state.
    node: { inverses: "Inverses ahead", total: "f64 scratch" },
    world: { isMember: "bits[nodes] scratch" },
    shard: {
      truth: { values: "f64 scratch", livingBefore: "f64", members: "u32", largest: "Inverses" },
    },
    // "@4" places the list at the message's 32-bit word 4, after its header. An answer has the same fields as a call.
    messages: { call: { inverses: "Inverses @4" }, answer: "call" },
    copies: ["call", "answer"],
  },
  measures: {
    reached: "have the final estimate",
    named,
    cells: [...CELLS, ...LARGEST_INVERSE_CELLS],
    derive(cells, firstCells) {
      const cell = cellReader(cells);
      const truth = cell("values");
      const living = cell("living");
      const isFirstMeasurement = cells === firstCells;
      // During the first measurement the true value is not known yet, so "squares" is the sum of the squared estimates.
      // Convert it by expanding (estimate - truth)^2. Later measurements hold the squared errors themselves.
      const squaredErrors = isFirstMeasurement
        ? cell("squares") - 2 * truth * cell("estimates") + living * truth * truth
        : cell("squares");
      return {
        convergedShare: cell("converged") / living,
        estimateMean: cell("estimates") / living,
        estimateMin: cell("least"),
        estimateMax: cell("most"),
        errorRelative: cell("estimates") / living / truth - 1,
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
