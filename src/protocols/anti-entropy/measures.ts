/** The measures of anti-entropy: nodes in sync, update latency, and the cost of comparing and sending. */
import { sum } from "../../shared/statistics/sum.js";
import type { MeasureText } from "../measure-text.js";
import type { Measures, Series } from "../protocol.js";
import { Counters } from "../shared/counters.js";
import { f64s, lastOf, meanOf, mostOf, ratio } from "../shared/measure.js";

/**
 * Counters of the current step. `covered`: nodes with all updates, once the stream is over. `inSync`: nodes that lack
 * at most the last round's updates. `lacking`: missing updates of all nodes. `born`: updates created so far.
 */
const STATE = ["covered", "inSync", "lacking", "liveNodes", "elapsed", "born"] as const;
/** Counters that accumulate from the start of the trial. */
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

const BYTES = ["comparingBytes", "updateBytes", "rumorBytes"] as const;
const DELIVERIES = ["byExchange", "byRumor"] as const;

/** Measures that are above 0 when some nodes never got an update, so that the latency percentiles are incomplete. */
const UNREACHED = ["overdueShare", "residue"];

const counters = new Counters({
  names: [...STATE, ...SUMS],
  maxima: ["elapsed", "born"],
  series: (at, { nodes }) => ({
    elapsedRounds: at("elapsed"),
    updatesBorn: at("born"),
    inSyncShare: ratio(at("inSync"), at("liveNodes")),
    missingPerNode: ratio(at("lacking"), at("liveNodes")),
    comparingBytesPerNode: at("comparingBytes") / nodes,
    updateBytesPerNode: at("updateBytes") / nodes,
    rumorBytesPerNode: at("rumorBytes") / nodes,
    byExchangePerNode: at("byExchange") / nodes,
    byRumorPerNode: at("byRumor") / nodes,
  }),
});

/**
 * The share of the nodes that lack an update older than the slowest delivery. While a stream lasts, nearly all nodes lack
 * its newest updates, so these are subtracted from the missing ones.
 */
function overdueShare({ updatesBorn = [], learnRounds100, ...series }: Series): number {
  const { elapsedRounds = [], inSyncShare, missingPerNode } = series;
  const dueRound = lastOf(elapsedRounds) - mostOf(learnRounds100);
  const born = lastOf(updatesBorn);
  const dueStep = elapsedRounds.findLastIndex((round) => round <= dueRound);
  const recentUpdates = born - updatesBorn[Math.max(0, dueStep)]!;
  // A node lacks at most `born` updates, so dividing the overdue updates per node by `born` gives a lower bound.
  return recentUpdates === 0
    ? 1 - lastOf(inSyncShare)
    : Math.max(0, lastOf(missingPerNode) - recentUpdates) / born;
}

/** Declares a measure of the bytes of these kinds, per node and round. */
const traffic = (kinds: readonly (typeof BYTES)[number][], text: Omit<MeasureText, "unit">) =>
  counters.overTrial(
    (series) =>
      ratio(
        sum(kinds, (kind) => lastOf(series[`${kind}PerNode`])),
        lastOf(series.elapsedRounds),
      ),
    { unit: "bytes", better: "lower", ...text },
  );

const declared = counters.measures({
  learnRounds50: counters.percentile(50, {
    unit: "rounds",
    better: "lower",
    meaning: "from an update until a node has it, median",
    population: "nodes",
    unfinished: UNREACHED,
  }),
  learnRounds99: counters.percentile(99, {
    unit: "rounds",
    better: "lower",
    meaning: "from an update until a node has it, 99th percentile",
    population: "nodes",
    unfinished: UNREACHED,
    label: "time until 99 % have an update",
    never: "fewer than 99 % of the nodes get every update",
    says: "99 % of the nodes have an update after #",
  }),
  learnRounds100: counters.percentile(100, {
    unit: "rounds",
    better: "lower",
    meaning: "from an update until the last node has it",
    population: "nodes",
    unfinished: UNREACHED,
  }),
  overdueShare: counters.overTrial(overdueShare, {
    unit: "share",
    better: "lower",
    meaning: "nodes that lack an update older than the slowest delivery, lower bound",
    population: "live nodes",
    says: "# of the nodes lack an overdue update",
  }),
  bytesPerNodeRound: traffic(BYTES, {
    meaning: "sent per node per round",
    label: "traffic per node per round",
    says: "# per node per round",
  }),
  bytesPerUpdateLearned: counters.mean(BYTES, DELIVERIES, {
    unit: "bytes",
    better: "lower",
    meaning: "per delivered update",
    population: "deliveries",
  }),
  inSyncShareMean: counters.overTrial(({ inSyncShare }) => meanOf(inSyncShare), {
    unit: "share",
    better: "higher",
    meaning: "nodes with all updates, mean over the trial",
  }),
  missingPerNodeMean: counters.overTrial(({ missingPerNode }) => meanOf(missingPerNode), {
    better: "lower",
    meaning: "missing updates per node, mean over the trial",
  }),
  missingPerNodeEnd: counters.overTrial(({ missingPerNode }) => lastOf(missingPerNode), {
    better: "lower",
    meaning: "missing updates per node at the end",
    population: "live nodes",
    label: "missing updates per node",
    says: "# missing updates per node at the end",
    none: "without a missing update",
  }),
  comparingBytesPerNodeRound: traffic(["comparingBytes"], {
    meaning: "of comparisons per node per round",
  }),
  updateBytesPerNodeRound: traffic(["updateBytes"], { meaning: "of updates per node per round" }),
  rumorBytesPerNodeRound: traffic(["rumorBytes"], { meaning: "of rumors per node per round" }),
  byRumorShare: counters.share("byRumor", DELIVERIES, {
    meaning: "updates that were learned as rumors",
    population: "deliveries",
  }),
  exchangesPerNode: counters.perNode("exchanges", { meaning: "comparisons started per node" }),
  tripsPerExchange: counters.mean("trips", "exchanges", {
    better: "lower",
    meaning: "sequential messages per comparison",
    population: "comparisons",
  }),
  differencePerExchange: counters.mean("differences", "exchanges", {
    meaning: "updates in which two nodes differ",
    population: "comparisons",
  }),
  overStreamedShare: counters.share("leafEqual", "leafSent", {
    better: "lower",
    meaning: "updates sent that the receiver already had",
    population: "streamed leaves",
  }),
  sentAllShare: counters.share("sentAll", "exchanges", {
    better: "lower",
    meaning: "comparisons that sent the whole database",
    population: "comparisons",
  }),
  overwritten: counters.total("overwritten", {
    meaning: "updates that were replaced before they arrived",
  }),
});

export const measures: Measures = { ...declared, histograms: 1 };
