/**
 * The measures of anti-entropy: nodes in sync, update latency, and the cost of comparing and sending.
 * The steps fill named counters, which are sampled throughout a trial. A "series" has one value per sample. A measure
 * is computed from the final counters, or with `overTrial` from whole series.
 */
import type { MeasureText } from "../measure-text.js";
import type { Measures, Series } from "../protocol.js";
import { Counters } from "../shared/counters.js";
import { histogramOf } from "../shared/histograms.js";
import { f64s, lastOf, meanOf, mostOf, ratio } from "../shared/measure.js";
import { refillNote } from "../shared/refill.js";

/** Counters that describe the moment of a sample. */
const STATE = [
  "covered", // Nodes with all updates. It is 0 until the last update has been created.
  "inSync", // Nodes that lack at most the last round's updates.
  "lacking", // Missing updates, summed over the live nodes.
  "liveNodes",
  "elapsed", // Rounds since the start.
  "born", // Updates created so far.
] as const;
/** Counters that accumulate from the start of the trial. */
const SUMS = [
  "overwritten", // Times that a node still lacked an update when the model dropped it to track a newer one.
  "exchanges", // Comparisons of two nodes' databases.
  "trips", // Round trips of those comparisons.
  "differences", // Differing updates that they found.
  "leafSent", // Ids listed, or rows streamed, from differing leaves of Merkle trees.
  "leafEqual", // Those of them that the receiver already had.
  "sentAll", // Checksum comparisons that fell back to listing all ids.
  "comparingBytes",
  "updateBytes",
  "rumorBytes",
  "byExchange", // Updates that nodes learned in an exchange.
  "byRumor", // Updates that nodes learned as a rumor.
] as const;
/** The last counters, which the digest leaves out. */
const UNDIGESTED = [
  "complete", // Nodes that have every existing update.
  "lost", // Updates that no node keeps.
  "roundTicks", // The ticks of a period on an event clock, and otherwise 1.
] as const;
/** The state in which each shard accumulates SUMS: one f64 for each. */
export const tallies = f64s(SUMS);

const BYTES = ["comparingBytes", "updateBytes", "rumorBytes"] as const;
const DELIVERIES = ["byExchange", "byRumor"] as const;

/**
 * Measures that are above 0 when some nodes never got an update, so that the latency percentiles are incomplete.
 * `residue` is a measure of every run: the share of the nodes that are not covered at the end.
 */
const UNREACHED = ["overdueShare", "residue"];

const counters = new Counters({
  names: [...STATE, ...SUMS, ...UNDIGESTED],
  // All shards have the same value for these, so they are combined by their maximum and not added up.
  maxima: ["elapsed", "born", "roundTicks"],
  series: (counter, { nodes }) => ({
    elapsedRounds: counter("elapsed"),
    updatesBorn: counter("born"),
    inSyncShare: ratio(counter("inSync"), counter("liveNodes")),
    completeShare: ratio(counter("complete"), counter("liveNodes")),
    missingPerNode: ratio(counter("lacking"), counter("liveNodes")),
    comparingBytesPerNode: counter("comparingBytes") / nodes,
    updateBytesPerNode: counter("updateBytes") / nodes,
    rumorBytesPerNode: counter("rumorBytes") / nodes,
    byExchangePerNode: counter("byExchange") / nodes,
    byRumorPerNode: counter("byRumor") / nodes,
  }),
});

/**
 * A lower bound on the share of the nodes that lack an overdue update at the end of the trial. An update is overdue if
 * its age exceeds the slowest delivery time (`learnRounds100`). Newer ones are "recent", and may still be spreading.
 */
function overdueShare({ updatesBorn = [], learnRounds100, ...series }: Series): number {
  const { elapsedRounds = [], inSyncShare, missingPerNode } = series;
  // The updates born after the cutoff are the recent ones.
  const cutoffRound = lastOf(elapsedRounds) - mostOf(learnRounds100);
  const born = lastOf(updatesBorn);
  const cutoffSample = elapsedRounds.findLastIndex((round) => round <= cutoffRound);
  const recentUpdates = born - updatesBorn[Math.max(0, cutoffSample)]!;
  // Without recent updates, every node that is out of sync lacks an overdue one.
  if (recentUpdates === 0) return 1 - lastOf(inSyncShare);
  // At best, every node lacks all recent updates, and only the rest of what it lacks is overdue.
  const overduePerNode = Math.max(0, lastOf(missingPerNode) - recentUpdates);
  // One node lacks at most `born` updates. So with 2 overdue per node and 10 born, at least 20 % of the nodes lack one.
  return overduePerNode / born;
}

const traffic = (text: Omit<MeasureText, "unit">) =>
  counters.fromHost({ unit: "bytes", better: "lower", ...text });

// In the texts for reports, # stands for the value. `never` is shown if there is no value, and `none` if it is 0.
const HEADLINE = {
  never: "fewer than 99 % of the nodes get every update",
  says: "99 % of the nodes have an update after #",
};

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
    ...HEADLINE,
  }),
  learnTime99: counters.formula(
    (counter, settings) => histogramOf(settings).quantile(0.99) * counter("roundTicks"),
    {
      unit: "time",
      better: "lower",
      meaning: "from an update until a node has it, 99th percentile",
      from: "learnTicksP99",
      population: "nodes",
      quantile: 0.99,
      unfinished: UNREACHED,
      label: "delay of an update, p99",
      ...HEADLINE,
    },
  ),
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
  bytesPerNodeRound: traffic({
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
  inSyncShareMean: counters.overTrial(({ completeShare }) => meanOf(completeShare), {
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
  comparingBytesPerNodeRound: traffic({
    meaning: "of comparisons per node per round",
  }),
  updateBytesPerNodeRound: traffic({ meaning: "of updates per node per round" }),
  rumorBytesPerNodeRound: traffic({ meaning: "of rumors per node per round" }),
  byRumorShare: counters.share("byRumor", DELIVERIES, {
    meaning: "updates that were learned as rumors",
    population: "deliveries",
  }),
  exchangesPerNode: counters.perNode("exchanges", { meaning: "comparisons started per node" }),
  tripsPerExchange: counters.mean("trips", "exchanges", {
    better: "lower",
    meaning: "round trips per comparison",
    population: "comparisons",
  }),
  differencePerExchange: counters.mean("differences", "exchanges", {
    meaning: "updates in which two nodes differ",
    population: "comparisons",
  }),
  overStreamedShare: counters.share("leafEqual", "leafSent", {
    better: "lower",
    meaning: "ids of differing leaves (rows with leafCost=rows) that the receiver already had",
    population: "differing leaves",
  }),
  sentAllShare: counters.share("sentAll", "exchanges", {
    better: "lower",
    meaning: "comparisons that sent the whole database",
    population: "comparisons",
  }),
  overwritten: counters.total("overwritten", {
    meaning: "updates that were replaced before they arrived",
  }),
  lostUpdates: counters.total("lost", {
    better: "lower",
    meaning: "updates whose holders all failed for good, or lost their state",
    label: "lost updates",
    says: "# updates are lost",
    one: "one update is lost",
    none: "without a lost update",
  }),
});

/** The one histogram holds the delay of each delivery, in rounds. The `learnRounds` measures are its percentiles. */
export const measures: Measures = {
  ...declared,
  histograms: 1,
  streamRates: {
    bytesPerNodeRound: BYTES.map((kind) => `${kind}PerNode`),
    ...Object.fromEntries(BYTES.map((kind) => [`${kind}PerNodeRound`, [`${kind}PerNode`]])),
  },
  undigested: UNDIGESTED.length,
  notes: ({ keys, entryBytes }, _, losesState) =>
    losesState ? [refillNote(keys! * entryBytes!)] : [],
};
