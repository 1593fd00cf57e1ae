/**
 * Push-pull averaging; its steps are in steps.ts. Every node starts with an input value. Pairs of nodes combine their
 * values until all hold the aggregate of the inputs. With `epochRounds`, this starts anew in each "epoch".
 */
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
  tolerance,
  vectorBytes,
  whole,
  type Measures,
  type Protocol,
  type ProtocolSettings,
  type TrafficBounds,
} from "hearsay/protocol";

const DOUBLE_BYTES = 8;
/** Indexes of the choices of `aggregate`, and of `pairing=matching`. */
const AVERAGE = 0;
const MAX = 1;
const MIN = 2;
const MATCHING = 1;

const parameters = {
  initial,
  aggregate: choice("value that both nodes keep after an exchange: the mean, maximum or minimum", [
    "average",
    "max",
    "min",
  ]),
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
};

/** `derive` receives the values of the parameters in their declared order. */
function parameter(values: readonly number[], name: keyof typeof parameters): number {
  return values[Object.keys(parameters).indexOf(name)]!;
}

/** A matching pairs any two nodes, so it needs the complete graph. */
function traffic(settings: ProtocolSettings): TrafficBounds {
  const isSparseGraph = settings.edges > 0;
  const usesMatching = settings.parameters.pairing === MATCHING;
  if (usesMatching && isSparseGraph) {
    throw new InputError(
      "pairing=matching needs the complete graph; use pairing=peers on other topologies",
    );
  }
  return contactTraffic(settings);
}

/**
 * Without epochs, a node's estimate is its current `value`, and `epoch` and `result` take no memory. With epochs, its
 * estimate is `result`: the value at the end of the previous epoch, or its input during the first epoch.
 */
function fields({ parameters }: ProtocolSettings<"epochRounds">): ReturnType<Protocol["fields"]> {
  const sizeOverride = parameters.epochRounds > 0 ? {} : { count: 0 };
  return [
    modelField("value"),
    modelField("epoch", { digest: false, ...sizeOverride }),
    modelField("result", sizeOverride),
    modelField("hasInput", { digest: false }),
  ];
}

/** The counters that `measure` in steps.ts fills in each sample. `combine` merges the counters of the shards. */
const CELLS = [
  // Live nodes whose estimate is within the tolerance. Coverage is computed from this counter.
  { name: "within", combine: "sum" },
  // Σ value over the members: the nodes that have been up in this epoch, even if they are down now.
  { name: "sums", combine: "sum" },
  // Σ (value - m) and Σ (value - m)² over the members, which give the variance. m is the previous sample's mean, or 0.
  { name: "offsets", combine: "sum" },
  { name: "squares", combine: "sum" },
  // The smallest and the largest estimate of a live node.
  { name: "least", combine: "min" },
  { name: "most", combine: "max" },
  // The part of `sums` that is due to the `drift` of the inputs, and therefore is no error.
  { name: "due", combine: "sum" },
  // Σ estimate over the live nodes.
  { name: "shown", combine: "sum" },
  // Σ (estimate - true aggregate)² over the live nodes.
  { name: "misses", combine: "sum" },
  // The number of live nodes.
  { name: "living", combine: "sum" },
  // The number of members, and the sum and the extremes of their inputs. The digest leaves these four out.
  { name: "members", combine: "sum" },
  { name: "inputs", combine: "sum" },
  { name: "leastInput", combine: "min" },
  { name: "mostInput", combine: "max" },
] as const;
type Counter = (typeof CELLS)[number]["name"];

function counterReader(cells: readonly number[]): (counter: Counter) => number {
  return (counter) => cells[CELLS.findIndex(({ name }) => name === counter)]!;
}

/** The average, maximum or minimum of the values in a sample, as the parameter `aggregate` selects. */
function aggregateOf(
  counterValue: (counter: Counter) => number,
  nodes: number,
  aggregate: number,
): number {
  if (aggregate === MAX) return counterValue("most");
  if (aggregate === MIN) return counterValue("least");
  return counterValue("sums") / nodes;
}

/**
 * The sum of the live nodes' squared errors in the first sample. The steps cannot count these, because they learn the
 * true aggregate only from that sample. It has no previous mean to subtract, so `offsets` is Σ value and `squares` is
 * Σ value², from which the errors follow.
 */
function initialSquaredErrors(
  counterValue: (counter: Counter) => number,
  nodes: number,
  aggregate: number,
): number {
  const trueValue = aggregateOf(counterValue, nodes, aggregate);
  // The sum of (value - trueValue)^2, multiplied out.
  const squaredErrors =
    counterValue("squares") -
    2 * trueValue * counterValue("offsets") +
    nodes * trueValue * trueValue;
  return Math.max(0, squaredErrors);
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
  sumDrift: measure(
    "share",
    "drift in the sum of all values, caused by lost messages or state",
    undefined,
    {
      signed: true,
    },
  ),
  sizeMean: measure("number", "estimated number of nodes, with initial=peak"),
};

const OVERLAP_NOTE =
  "the exchanges of a round overlap, so averaging takes about 1.6 times the rounds of the paper's atomic exchanges, and two nodes only swap their values; --latency 1ms makes exchanges nearly atomic";

export default defineProtocol({
  title: "Push-pull averaging",
  summary: "in each exchange, both nodes take the mean, maximum or minimum of their values",
  // The measures that a report shows first. `calm` lists those for a run without faults.
  answer: ({ drift }) =>
    drift > 0 ? { calm: ["trackingError", "bytesPerNode"] } : ESTIMATE_ANSWERS,
  workload: ["initial", "aggregate", "tolerance", "drift"],
  source: "Jelasity, Montresor, Babaoglu 2005, Gossip-Based Aggregation in Large Dynamic Networks",
  parameters,
  fields,
  traffic,
  model: {
    node: { value: "f64", epoch: "u32", result: "f64", hasInput: "bool" },
    world: { isMember: "bits[nodes] scratch" },
    shard: {
      truth: {
        inputs: "f64 scratch",
        leastInput: "f64",
        mostInput: "f64",
        members: "u32",
        memberEpoch: "u32",
      },
    },
    // A call carries the caller's value. The answer carries the callee's value or, when averaging, half the difference.
    messages: { call: { fails: "bool:1", epoch: "u32:31", value: "f64" }, answer: "call" },
    copies: ["call", "answer"],
  },
  measures: {
    reached: ESTIMATE_REACHED,
    named,
    cells: CELLS,
    undigested: 4,
    notes: ({ aggregate, pairing }, _goals, _losesState, clock) =>
      clock === "round" && aggregate === AVERAGE && pairing !== MATCHING ? [OVERLAP_NOTE] : [],
    // `derive` turns the counters of one sample into one value of each series. `first` has those of the first sample.
    derive(cells, first, { parameters: parameterValues }) {
      const counterValue = counterReader(cells);
      const nodes = counterValue("members");
      const isFirstSample = cells === first;
      const squaredErrors = isFirstSample
        ? initialSquaredErrors(counterValue, nodes, parameter(parameterValues, "aggregate"))
        : counterValue("misses");
      const offsets = counterValue("offsets");
      // `shown` is the sum of the live nodes' estimates, and `living` the number of these nodes.
      return {
        estimateMean: counterValue("shown") / counterValue("living"),
        estimateMin: counterValue("least"),
        estimateMax: counterValue("most"),
        variance: Math.max(0, counterValue("squares") - (offsets * offsets) / nodes) / (nodes - 1),
        // The relative change of the sum of all values, without the part that is `due` to growing inputs.
        sumDrift: (counterValue("sums") - counterValue("due")) / counterValue("inputs") - 1,
        // With initial=peak, one node starts at 1 and all others at 0, so the estimates converge to 1 / nodes.
        sizeMean: counterValue("living") / counterValue("shown"),
        trackingError: Math.sqrt(squaredErrors / counterValue("living")),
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
