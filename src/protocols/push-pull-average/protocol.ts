/** Push-pull averaging; its steps are in steps.ts. */
import {
  InputError,
  ESTIMATE_ANSWERS,
  ESTIMATE_REACHED,
  choice,
  contactTraffic,
  defineProtocol,
  factorPerRound,
  initial,
  measure,
  modelField,
  real,
  sums,
  tolerance,
  vectorBytes,
  whole,
  type Measures,
  type Protocol,
  type ProtocolSettings,
  type TrafficBounds,
} from "hearsay/protocol";

const DOUBLE_BYTES = 8;

/** A matching pairs any two nodes, so it needs the complete graph. */
function traffic(settings: ProtocolSettings): TrafficBounds {
  if (settings.edges > 0 && settings.parameters.pairing === 1) {
    throw new InputError(
      "pairing=matching needs the complete graph; use pairing=peers on other topologies",
    );
  }
  return contactTraffic(settings);
}

/** Estimates are the values. With epochs they are the results of the last epoch, and the initial values before that. */
function fields({ parameters }: ProtocolSettings<"epochRounds">): ReturnType<Protocol["fields"]> {
  const used = parameters.epochRounds > 0 ? {} : { count: 0 };
  return [
    modelField("value"),
    modelField("epoch", { digest: false, ...used }),
    modelField("result", used),
  ];
}

/** Sum of squared distances of the estimates from the truth. */
function missesOf(cells: Cells, isFirst: boolean, nodes: number, aggregate: number): number {
  const [, sums, offsets, squares, least, most, , , misses, living] = cells;
  if (!isFirst) return misses;
  // The first sample measures deviations from 0, because the true value is not known yet.
  const truth = [sums / nodes, most, least][aggregate]!;
  const all = Math.max(0, squares - 2 * truth * offsets + nodes * truth * truth);
  return (all * living) / nodes;
}

/** Mean over the second half of a series, where the start no longer matters. */
function meanOfLaterHalf(series: readonly number[]): number | null {
  const later = series.slice(Math.floor(series.length / 2));
  return later.length === 0 ? null : later.reduce((sum, value) => sum + value, 0) / later.length;
}

const named: Measures["named"] = {
  trackingError: measure(
    "number",
    "RMS error of the estimates over the second half of the trial",
    "lower",
    {
      label: "estimation error",
      says: "estimates are off by #",
    },
  ),
  varianceFactor: measure("number", "factor by which a round shrinks the variance", "lower"),
  variance: measure("number", "variance of the estimates at the end", "lower"),
  sumDrift: measure("share", "drift in the sum of all values, caused by lost messages", undefined, {
    signed: true,
  }),
  sizeMean: measure("number", "estimated number of nodes, with initial=peak"),
};

export default defineProtocol({
  title: "Push-pull averaging",
  summary:
    "two nodes in contact both take the mean of their values, or the larger or the smaller one",
  answer: ({ drift }) =>
    drift > 0 ? { calm: ["trackingError", "bytesPerNode"] } : ESTIMATE_ANSWERS,
  workload: ["initial", "aggregate", "tolerance", "drift"],
  source: "Jelasity, Montresor, Babaoglu 2005, Gossip-Based Aggregation in Large Dynamic Networks",
  parameters: {
    initial,
    aggregate: choice(
      "what two nodes in contact keep: their mean, the larger or the smaller value",
      ["average", "max", "min"],
    ),
    tolerance,
    failedExchanges: real(
      "probability that an exchange fails before it changes either node",
      [0, 0, 0.99],
    ),
    pairing: choice(
      "the peer that a node calls: a random one, or its partner in a perfect matching of all nodes",
      ["peers", "matching"],
    ),
    epochRounds: whole(
      "rounds after which all nodes start again from their input; 0 = never",
      [0, 0, 65_535],
      "rounds",
    ),
    drift: real("growth of each node's input per round", [0, 0, 1_000_000]),
  },
  fields,
  traffic,
  model: {
    node: { value: "f64", epoch: "u32", result: "f64" },
    // The value of an answer is half the difference, or with max and min the called node's value.
    messages: { call: { fails: "bool:1", epoch: "u32:31", value: "f64" }, answer: "call" },
    copies: ["call", "answer"],
  },
  measures: {
    reached: ESTIMATE_REACHED,
    named,
    cells: [
      ...sums(["within", "sums", "offsets", "squares"]),
      { name: "least", combine: "min" },
      { name: "most", combine: "max" },
      ...sums(["due", "shown", "misses", "living"]),
    ],
    derive(cells, first, { nodes, parameters }) {
      const [, sums, offsets, squares, least, most, due, shown, , living] = cells as Cells;
      const [, firstSums] = first as Cells;
      const misses = missesOf(cells as Cells, cells === first, nodes, parameters[1]!);
      return {
        estimateMean: shown / living,
        estimateMin: least,
        estimateMax: most,
        variance: Math.max(0, squares - (offsets * offsets) / nodes) / (nodes - 1),
        sumDrift: (sums - due) / firstSums - 1,
        // With a peak of 1 as first values the inverse of an estimate is the number of nodes.
        sizeMean: living / shown,
        trackingError: Math.sqrt(misses / living),
      };
    },
    summary: ({ variance = [], sumDrift = [], sizeMean = [], trackingError = [] }) => ({
      varianceFactor: factorPerRound(variance),
      variance: variance.at(-1) ?? null,
      sumDrift: sumDrift.at(-1) ?? null,
      sizeMean: sizeMean.at(-1) ?? null,
      trackingError: meanOfLaterHalf(trackingError),
    }),
  },
  wireBytes: () => vectorBytes(DOUBLE_BYTES),
});

type Cells = [number, number, number, number, number, number, number, number, number, number];
