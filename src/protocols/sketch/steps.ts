/**
 * Size and sum by a sketch (Mosk-Aoyama, Shah 2006).
 * - Every node takes some exponential variates, at the rate of its value.
 * - In each round a node calls a peer, and both keep the smaller of each two variates.
 * - The minimum over all nodes has the sum of their values as its rate.
 *
 * A "variate" is a random number. Each node has a list of k of them, and minima are taken position by position. Each
 * minimum has the mean 1 / sum, so (k - 1) / (total of the k minima) is an unbiased estimate of the sum. To estimate
 * the number of nodes, every node has the value 1.
 *
 * Nodes store 1 / variate, so the smaller variate is the larger inverse, and 0 means that nothing was heard.
 */
import {
  type Call, type Node, Aggregate, Initial, cells, lastCells, nodes, origin, seeded, settings, shard, world,
} from "./model.js";

/** Random stream for the nodes' input values. */
const INPUT = 0x38000000;
/** Random stream for the variates. */
const VARIATE = 0x38100000;

export function start(): void {
  for (const node of shard.nodes) readInput(node);
}

/** Starts a node that is new, or has lost its state. A node with the value 0 has no variates. */
function readInput(node: Node): void {
  if (node.total > 0) return;
  const value = valueOf(node);
  if (value == 0) return;
  // `seeded.exponential` has the rate 1. Divided by `value`, it is a variate, so this is that variate's inverse.
  for (let i = 0; i < settings.variates; i++) node.inverses[i] = value / seeded.exponential(VARIATE, i, node);
  node.total = totalOf(node);
}

/** A node's input: random in (0, 1) (uniform), 1 at the origin and 0 elsewhere (peak), or evenly spaced (linear). */
function inputOf(node: Node): f64 {
  if (settings.initial == Initial.peak) return node == origin ? 1.0 : 0.0;
  if (settings.initial == Initial.linear) return (node + 0.5) / nodes.length;
  return (seeded.word(INPUT, 0, node) + 0.5) / 4294967296.0;
}

function valueOf(node: Node): f64 {
  return settings.aggregate == Aggregate.count ? 1.0 : inputOf(node);
}

export function onTurn(node: Node): void {
  readInput(node);
  for (const peer of node.choosePeers()) node.send.call(peer, { inverses: node.inverses });
}

export function onCall(node: Node, m: Call): void {
  readInput(node);
  m.reply.answer({ inverses: node.inverses });
  onAnswer(node, m);
}

export function onAnswer(node: Node, m: Call): void {
  readInput(node);
  // keepLarger takes the maximum at each position.
  const hasChanged = node.inverses.keepLarger(m.inverses);
  if (hasChanged) node.total = totalOf(node);
}

/** The total of the minima that the node knows; 0 while one is unknown. */
function totalOf(node: Node): f64 {
  let total = 0.0;
  for (const inverse of node.inverses) {
    if (inverse == 0) return 0.0;
    total += 1 / inverse;
  }
  return total;
}

/** Adds the estimates of this shard's live nodes to `cells`, the counters of the current measurement. */
export function measure(): void {
  // `lastCells` holds the cells of the previous measurement, and NaN during the first. There, `values` is the true sum,
  // and `largest` has the largest inverse of the live nodes for each position.
  const isFirstMeasurement = Number.isNaN(lastCells.values);
  // The total of a node that knows all global minima. It is added up in the order of totalOf, so `==` is exact.
  let convergedTotal = 0.0;
  for (let i = 0; i < settings.variates; i++) convergedTotal += 1 / lastCells.largest[i];
  // The first measurement does not know the true sum yet. It uses 0, and protocol.ts corrects `squares` afterwards.
  const truth = isFirstMeasurement ? 0.0 : lastCells.values;
  const areAllMembers = shard.members == shard.nodes.length;
  for (const node of shard.upNodes) {
    readInput(node);
    if (!areAllMembers && !world.isMember.has(node)) addMember(node);
    const estimate = node.total > 0 ? (settings.variates - 1) / node.total : 0.0;
    if (node.total == convergedTotal) cells.converged++;
    cells.living++;
    cells.estimates += estimate;
    cells.squares += (estimate - truth) * (estimate - truth);
    cells.least = Math.min(cells.least, estimate);
    cells.most = Math.max(cells.most, estimate);
  }
  cells.values += shard.values;
  // Minima may vanish when nodes go down, and appear when nodes come up. Every shard sees the same signs of that.
  const hasFewerNodes = lastCells.living < shard.livingBefore;
  const hasNewMinima = lastCells.most > (settings.variates - 1) / convergedTotal;
  const agreeOnOthers = lastCells.converged == 0 && lastCells.least == lastCells.most;
  shard.livingBefore = lastCells.living;
  if (isFirstMeasurement || hasFewerNodes || hasNewMinima || agreeOnOthers) findMinima();
  for (let i = 0; i < settings.variates; i++) cells.largest[i] = shard.largest[i];
}

/** The "members" are the nodes that have been up so far. The true sum is that of their values. */
function addMember(node: Node): void {
  world.isMember.add(node);
  shard.members++;
  shard.values += valueOf(node);
}

/** Finds the minima (the largest inverses) of the shard's live nodes. Nodes with equal totals have the same minima. */
function findMinima(): void {
  shard.largest.clear();
  let previousTotal = 0.0;
  for (const node of shard.upNodes) {
    if (node.total != previousTotal) shard.largest.keepLarger(node.inverses);
    previousTotal = node.total;
  }
}
