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
/**
 * Counters that accumulate from the start of the trial.
 * - `overwritten`: times that a node still lacked an update when a newer one took its slot.
 * - `exchanges`: comparisons of two nodes. `trips` sums their round trips, and `differences` their differing updates.
 * - `leafSent`: ids listed from differing Merkle leaves. `leafEqual`: those among them that the receiver already had.
 * - `sentAll`: checksum comparisons that fell back to listing all ids.
 * - `byExchange`, `byRumor`: updates that nodes learned in each of the two ways.
 */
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
 * A lower bound on the share of the nodes that lack an overdue update at the end of the trial. An update is overdue if
 * its age exceeds the slowest delivery time (`learnRounds100`). Newer ones are "recent", and may still be spreading.
 */
function overdueShare({ updatesBorn = [], learnRounds100, ...series }: Series): number {
  const { elapsedRounds = [], inSyncShare, missingPerNode } = series;
  // Each series has one entry per measurement step. The updates born after the cutoff are the recent ones.
  const cutoffRound = lastOf(elapsedRounds) - mostOf(learnRounds100);
  const born = lastOf(updatesBorn);
  const cutoffStep = elapsedRounds.findLastIndex((round) => round <= cutoffRound);
  const recentUpdates = born - updatesBorn[Math.max(0, cutoffStep)]!;
  // Without recent updates, every node that is out of sync lacks an overdue one. Otherwise, assume that all nodes lack
  // all recent updates, and that the remaining gaps are concentrated in as few nodes as possible, `born` in each.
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
