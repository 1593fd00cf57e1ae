/**
 * Quantiles by averaging a histogram.
 * - Every node begins with 1 in the bin of its value.
 * - In each round a node calls a peer, and both take the mean of their histograms, as in push-pull averaging.
 * - All histograms converge to the histogram of all values, in which each node finds the quantile by interpolation.
 */
import {
  type Answer, type Call, type Histogram, type Node, Initial, cells, lastCells, nodes, origin, scratch, seeded,
  settings, shard, world,
} from "./model.js";

/** Random stream for the nodes' input values. */
const INPUT = 0x38000000;
/** 2^32, which scales a random 32-bit word to a fraction. */
const WORD_RANGE: f64 = 4294967296.0;
/** The `estimate` of a node whose histogram has changed since the last sample, or that is new. */
const STALE: f64 = 0.0;

export function start(): void {
  for (const node of shard.nodes) readInput(node);
}

/**
 * Starts a node that is new, or has lost its state. `node.shares` is its histogram. The bins divide the range from 0 to
 * 1 evenly, and the last one includes 1.
 */
function readInput(node: Node): void {
  if (node.hasInput) return;
  node.hasInput = true;
  node.shares[binOf(node)] = 1;
}

function binOf(node: Node): u32 {
  return Math.min(Math.floor(valueOf(node) * settings.bins), settings.bins - 1);
}

/** A node's input: 1 at the node `origin` and 0 elsewhere (peak), evenly spaced (linear), or random in (0, 1). */
function inputOf(node: Node): f64 {
  if (settings.initial == Initial.peak) return node == origin ? 1.0 : 0.0;
  if (settings.initial == Initial.linear) return (node + 0.5) / nodes.length;
  return (seeded.word(INPUT, 0, node) + 0.5) / WORD_RANGE;
}

/** The node's input raised to the power `skew`; between 0 and 1. */
function valueOf(node: Node): f64 {
  const base = inputOf(node);
  let value = base;
  for (let power = 1; power < settings.skew; power++) value *= base;
  return value;
}

export function onTurn(node: Node): void {
  readInput(node);
  for (const peer of node.choosePeers()) node.send.call(peer, { shares: node.shares });
}

/** The called node changes its bins at once, and sends the changes to the caller. */
export function onCall(node: Node, m: Call): void {
  readInput(node);
  node.estimate = STALE;
  // The reply is filled in place below. It is null if the message is lost.
  const answer = m.reply.answer({});
  const own = node.shares;
  for (let bin = 0; bin < settings.bins; bin++) {
    const halfDifference = (own[bin] - m.shares[bin]) / 2;
    if (answer != null) answer.changes[bin] = halfDifference;
    own[bin] -= halfDifference;
  }
}

export function onAnswer(node: Node, m: Answer): void {
  readInput(node);
  node.estimate = STALE;
  const own = node.shares;
  for (let bin = 0; bin < settings.bins; bin++) own[bin] += m.changes[bin];
}

/**
 * Takes a sample: adds this shard's nodes to the counters in `cells`. `lastCells` holds the totals of the previous
 * sample, and is NaN during the first. Only the "members" count: the nodes that have been up so far.
 */
export function measure(): void {
  const isFirstSample = Number.isNaN(lastCells.defined);
  for (let bin = 0; bin < settings.bins; bin++) scratch.all[bin] = lastCells.input[bin];
  const truth = isFirstSample ? 0.0 : quantileOf(scratch.all);
  const bins = settings.bins;
  const sums = scratch.sums;
  sums.clear();
  for (const node of shard.nodes) {
    // Under churn, this is what makes a node that has returned lose its state.
    const isUp = node.isUp;
    if (!world.isMember.has(node)) {
      if (!isUp) continue;
      world.isMember.add(node);
      shard.inputs[binOf(node)]++;
    }
    readInput(node);
    const own = node.shares;
    for (let bin = 0; bin < bins; bin++) sums[bin] += own[bin];
    if (node.estimate == STALE) node.estimate = quantileOf(own);
    const estimate = node.estimate;
    if (Number.isNaN(estimate) || !isUp) continue;
    // `defined` counts the live nodes that have an estimate, and `within` those whose error is within the tolerance.
    cells.defined++;
    cells.estimates += estimate;
    cells.squares += (estimate - truth) * (estimate - truth);
    cells.least = Math.min(cells.least, estimate);
    cells.most = Math.max(cells.most, estimate);
    if (!isFirstSample && Math.abs(estimate - truth) <= Math.abs(truth) * settings.tolerance) cells.within++;
  }
  for (let bin = 0; bin < bins; bin++) {
    cells.bin[bin] += sums[bin];
    cells.input[bin] += shard.inputs[bin];
  }
}

/** The value below which the share `settings.level` of a histogram lies, by interpolation; NaN for an empty one. */
function quantileOf(shares: Histogram): f64 {
  let total = 0.0;
  for (const share of shares) total += share;
  const wantedMass = total * settings.level;
  let below = 0.0;
  for (let bin = 0; bin < settings.bins; bin++) {
    const share = shares[bin];
    if (share > 0 && below + share >= wantedMass) return (bin + (wantedMass - below) / share) / settings.bins;
    below += share;
  }
  // No bin reaches the wanted mass. If the histogram has any mass, rounding is the cause, and the quantile is the end
  // of the range. If it is empty, 0 / 0 gives NaN.
  return total > 0 ? 1.0 : 0.0 / total;
}
