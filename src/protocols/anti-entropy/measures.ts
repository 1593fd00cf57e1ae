/** Figures of anti-entropy: nodes in sync, time of updates, and the cost of comparing and sending. */
import type { Measures, MeasureSettings, Parameters } from "../protocol.js";
import { histogramOf } from "../shared/histograms.js";
import { f64s, lastOf, measure, sumsAndMaxima } from "../shared/measure.js";

/** Cells of the state, then sums since the start. */
const STATE = ["covered", "inSync", "lacking", "liveNodes", "elapsed", "born"] as const;
const SUMS = [
  "overwritten",
  "exchanges",
  "trips",
  "differences",
  "leafSent",
  "leafEqual",
  "sentAll",
  "comparingBytes",
  "updateBytes",
  "rumorBytes",
  "byExchange",
  "byRumor",
] as const;
/** The counts of each shard. */
export const tallies = f64s(SUMS);

type Name = (typeof STATE)[number] | (typeof SUMS)[number];
const INDEX = Object.fromEntries([...STATE, ...SUMS].map((name, index) => [name, index])) as Record<
  Name,
  number
>;

const SERIES_QUANTILES = { learnRounds50: 0.5, learnRounds99: 0.99, learnRounds100: 1 } as const;

function derive(
  cells: readonly number[],
  _first: readonly number[],
  settings: MeasureSettings,
): Parameters {
  const { nodes } = settings;
  const of = (name: Name): number => cells[INDEX[name]]!;
  const ratio = (part: number, all: number): number => (all > 0 ? part / all : 0);
  // Rounds from the creation of an update until a node has it.
  const delays = histogramOf(settings);
  const quantiles = Object.entries(SERIES_QUANTILES).map(
    ([name, share]) => [name, delays.quantile(share) || 0] as const,
  );
  return {
    elapsedRounds: of("elapsed"),
    updatesBorn: of("born"),
    inSyncShare: ratio(of("inSync"), of("liveNodes")),
    missingPerNode: ratio(of("lacking"), of("liveNodes")),
    overwritten: of("overwritten"),
    exchangesPerNode: of("exchanges") / nodes,
    comparingBytesPerNode: of("comparingBytes") / nodes,
    updateBytesPerNode: of("updateBytes") / nodes,
    rumorBytesPerNode: of("rumorBytes") / nodes,
    byExchangePerNode: of("byExchange") / nodes,
    byRumorPerNode: of("byRumor") / nodes,
    tripsPerExchange: ratio(of("trips"), of("exchanges")),
    differencePerExchange: ratio(of("differences"), of("exchanges")),
    overStreamedShare: ratio(of("leafEqual"), of("leafSent")),
    sentAllShare: ratio(of("sentAll"), of("exchanges")),
    ...(Object.fromEntries(quantiles) as Record<keyof typeof SERIES_QUANTILES, number>),
  };
}

const named: Measures["named"] = {
  learnRounds50: measure("rounds", "from an update until a node has it, median", "lower"),
  learnRounds99: measure("rounds", "from an update until a node has it, 99th percentile", "lower", {
    label: "time until 99 % have an update",
    never: "no update arrives",
    says: "99 % of the nodes have an update after #",
  }),
  learnRounds100: measure("rounds", "from an update until the last node has it", "lower"),
  bytesPerNodeRound: measure("bytes", "that a node sends in a round", "lower", {
    label: "traffic per node and round",
    says: "# per node and round",
  }),
  bytesPerUpdateLearned: measure("bytes", "for each update that a node learns", "lower"),
  inSyncShareMean: measure("share", "nodes with all updates, mean over the trial", "higher"),
  missingPerNodeMean: measure("number", "missing updates of a node, mean over the trial", "lower"),
  missingPerNodeEnd: measure("number", "missing updates of a node at the end", "lower", {
    label: "missing updates per node",
    says: "# missing updates per node at the end",
    none: "without a missing update",
  }),
  comparingBytesPerNodeRound: measure("bytes", "that a node sends in a round to compare", "lower"),
  updateBytesPerNodeRound: measure("bytes", "that a node sends in a round as updates", "lower"),
  rumorBytesPerNodeRound: measure("bytes", "that a node sends in a round as rumors", "lower"),
  byRumorShare: measure("share", "updates that were learned as rumors"),
  exchangesPerNode: measure("number", "comparisons that a node begins"),
  tripsPerExchange: measure("number", "sequential messages of a comparison", "lower"),
  differencePerExchange: measure("number", "updates in which two nodes differ"),
  overStreamedShare: measure("share", "sent updates that the receiver had already", "lower"),
  sentAllShare: measure("share", "comparisons that sent the whole database", "lower"),
  overwritten: measure("number", "updates that were replaced before they arrived"),
};

export const measures: Measures = {
  named,
  cells: sumsAndMaxima([...STATE, ...SUMS], ["elapsed", "born"]),
  histograms: 1,
  derive,
  /** Sums over the trial become rates; the last entry of a series covers the whole trial. */
  summary(series) {
    const last = (name: string): number => lastOf(series[name]);
    const rounds = last("elapsedRounds");
    const perRound = (name: string): number | null => (rounds > 0 ? last(name) / rounds : null);
    const mean = (name: string): number | null => {
      const values = series[name] ?? [];
      return values.length > 0
        ? values.reduce((sum, value) => sum + value, 0) / values.length
        : null;
    };
    const bytes = ["comparingBytesPerNode", "updateBytesPerNode", "rumorBytesPerNode"];
    const total = bytes.reduce((sum, name) => sum + last(name), 0);
    const learned = last("byExchangePerNode") + last("byRumorPerNode");
    return {
      inSyncShareMean: mean("inSyncShare"),
      missingPerNodeMean: mean("missingPerNode"),
      missingPerNodeEnd: series.missingPerNode?.at(-1) ?? null,
      overwritten: last("overwritten"),
      learnRounds50: last("learnRounds50"),
      learnRounds99: last("learnRounds99"),
      learnRounds100: last("learnRounds100"),
      bytesPerNodeRound: rounds > 0 ? total / rounds : null,
      comparingBytesPerNodeRound: perRound("comparingBytesPerNode"),
      updateBytesPerNodeRound: perRound("updateBytesPerNode"),
      rumorBytesPerNodeRound: perRound("rumorBytesPerNode"),
      bytesPerUpdateLearned: learned > 0 ? total / learned : null,
      byRumorShare: learned > 0 ? last("byRumorPerNode") / learned : null,
      exchangesPerNode: last("exchangesPerNode"),
      tripsPerExchange: last("tripsPerExchange"),
      differencePerExchange: last("differencePerExchange"),
      overStreamedShare: last("overStreamedShare"),
      sentAllShare: last("sentAllShare"),
    };
  },
};
