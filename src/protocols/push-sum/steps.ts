/**
 * Push-sum (Kempe, Dobra, Gehrke 2003).
 * - Every node has a sum and a weight. Its estimate is the sum divided by the weight.
 * - In each round it splits both into equal parts: one for itself, and one for each of `fanout` peers.
 * - A node adds the parts that it receives. A lost message loses its part.
 */
import {
  type Node, type Share, Aggregate, Initial, cells, firstCells, nodes, origin, seeded, settings, shard,
} from "./model.js";

/** Random stream for the nodes' input values. */
const INPUT = 0x38000000;
/** 2^32, which scales a random 32-bit word to a fraction. */
const WORD_RANGE: f64 = 4294967296.0;

export function start(): void {
  for (const node of shard.nodes) readInput(node);
}

/**
 * Starts a node that is new, or has lost its state. Estimates converge to the total sum divided by the total weight. For
 * the average, every node starts with weight 1. For the sum or the count, only one node does, the `origin`.
 */
function readInput(node: Node): void {
  if (node.sum != 0 || node.hasInput) return;
  node.hasInput = true;
  node.sum = settings.aggregate == Aggregate.count ? 1 : inputOf(node);
  node.weight = settings.aggregate == Aggregate.average || node == origin ? 1 : 0;
}

/** A node's input: 1 at the origin and 0 elsewhere (peak), evenly spaced (linear), or random in (0, 1). */
function inputOf(node: Node): f64 {
  if (settings.initial == Initial.peak) return node == origin ? 1.0 : 0.0;
  if (settings.initial == Initial.linear) return (node + 0.5) / nodes.length;
  return (seeded.word(INPUT, 0, node) + 0.5) / WORD_RANGE;
}

export function onTurn(node: Node): void {
  readInput(node);
  const parts = node.choosePeers().length + 1;
  const sum = node.sum / parts;
  const weight = node.weight / parts;
  node.sum = sum;
  node.weight = weight;
  node.gossip.share({ sum, weight });
}

export function onShare(node: Node, m: Share): void {
  readInput(node);
  node.sum += m.sum;
  node.weight += m.weight;
}

/**
 * Takes a sample: adds this shard's live nodes to the counters in `cells`. The true value follows from the totals of
 * the first sample, `firstCells`.
 */
export function measure(): void {
  const truth = firstCells.sums / firstCells.weights;
  // During the first sample `truth` is still NaN, so errors are measured from 0.
  const truthOrZero = Number.isNaN(truth) ? 0 : truth;
  const tolerance = settings.tolerance;
  for (const node of shard.upNodes) {
    readInput(node);
    const sum = node.sum;
    const weight = node.weight;
    cells.sums += sum;
    cells.weights += weight;
    // The paper's "potential" falls to 0 as the nodes converge. Unlike an estimate, it is defined at weight 0 too.
    const residual = sum - weight * truthOrZero;
    cells.potential += residual * residual;
    if (weight == 0) continue;
    const estimate = sum / weight;
    const error = estimate - truthOrZero;
    cells.defined++;
    cells.errors += error;
    cells.squares += error * error;
    cells.least = Math.min(cells.least, estimate);
    cells.most = Math.max(cells.most, estimate);
    if (Math.abs(estimate - truth) <= Math.abs(truth) * tolerance) cells.within++;
  }
}
