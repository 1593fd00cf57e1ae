/**
 * Push-pull averaging (Jelasity, Montresor, Babaoglu 2005).
 * - In each round a node calls a peer with its value. Both move by half the difference, which preserves their sum even
 *   if the caller's value has changed meanwhile. A lost call changes nothing, but a lost answer changes the sum.
 * - With `max` or `min` both take the larger or the smaller value.
 * - With epochs all nodes restart from their input at a fixed interval, and report the previous epoch's result.
 */
import {
  type Call, type Node, Aggregate, Initial, Pairing, arrivalRound, cells, hasRounds, lastCells, nodes, now,
  origin, period, round, seeded, settings, shard, world,
} from "./model.js";

/** Random stream for the nodes' input values. */
const INPUT = 0x38000000;
/** Random streams: whether an exchange fails, and the pairs of a round. */
const FAILS = 0x39000000;
const MATCHING = 0x39100000;
/** 2^32, which scales a random 32-bit word to a fraction. */
const WORD_RANGE: f64 = 4294967296.0;

export function start(): void {
  for (const node of shard.nodes) readInput(node);
}

/** Starts a node that is new, or has lost its state. Only a value of 0 needs a look at the flag. */
function readInput(node: Node): void {
  if (node.value != 0 || node.hasInput) return;
  node.hasInput = true;
  node.value = inputOf(node);
  if (settings.epochRounds > 0) node.result = node.value;
}

/** A node's input: 1 at the node `origin` and 0 elsewhere (peak), evenly spaced (linear), or random in (0, 1). */
function inputOf(node: Node): f64 {
  if (settings.initial == Initial.peak) return node == origin ? 1.0 : 0.0;
  if (settings.initial == Initial.linear) return (node + 0.5) / nodes.length;
  return (seeded.word(INPUT, 0, node) + 0.5) / WORD_RANGE;
}

export function onTurn(node: Node): void {
  const epoch = epochOf(roundNumber());
  enterEpoch(node, epoch);
  if (settings.pairing == Pairing.peers) for (const peer of node.choosePeers()) call(node, peer, epoch);
  else {
    const partner = partnerOf(node);
    if (partner != null) call(node, partner, epoch);
  }
}

/**
 * The node that this one calls in a random matching, or null. Each round shuffles the nodes, and the node at each even
 * position calls the one after it. `permute` gives a node's position, and `unpermute` the node at a position.
 */
function partnerOf(node: Node): Node | null {
  const position = seeded.permute(MATCHING, roundNumber(), node, nodes.length);
  if (position % 2 == 1 || position + 1 == nodes.length) return null;
  return nodes[seeded.unpermute(MATCHING, roundNumber(), position + 1, nodes.length)];
}

function call(node: Node, peer: Node, epoch: u32): void {
  const failureChance = settings.failedExchanges;
  // The call of a failing exchange is still sent, but the callee ignores it.
  const fails = failureChance > 0 && seeded.fraction(FAILS, hasRounds ? round : now, node) < failureChance;
  node.send.call(peer, { fails, epoch, value: node.value });
}

/** The callee updates its value at once. It answers with half the difference or, for max and min, its old value. */
export function onCall(node: Node, m: Call): void {
  if (m.fails || !enterEpochAndAccept(node, m)) return;
  const isAverage = settings.aggregate == Aggregate.average;
  const amountForCaller = isAverage ? (node.value - m.value) / 2 : node.value;
  m.reply.answer({ fails: false, epoch: m.epoch, value: amountForCaller });
  const amountForCallee = isAverage ? 0.0 - amountForCaller : m.value;
  applyExchange(node, amountForCallee);
}

export function onAnswer(node: Node, m: Call): void {
  if (enterEpochAndAccept(node, m)) applyExchange(node, m.value);
}

/** When averaging, `amount` is added to the value. For max and min it is the peer's value, and the extreme is kept. */
function applyExchange(node: Node, amount: f64): void {
  if (settings.aggregate == Aggregate.average) node.value += amount;
  else if (settings.aggregate == Aggregate.max ? amount > node.value : amount < node.value) node.value = amount;
}

/** Enters the epoch in which the message arrived. Returns whether the message was sent in that epoch too. */
function enterEpochAndAccept(node: Node, m: Call): bool {
  const epoch = epochOf(hasRounds ? arrivalRound : roundNumber());
  enterEpoch(node, epoch);
  return m.epoch == epoch;
}

/** The number of the current round, or of the current period on an event clock. */
function roundNumber(): u32 {
  return Math.floor(now / period);
}

/** The epoch that a round belongs to; always 0 if epochs are off. */
function epochOf(number: u32): u32 {
  return settings.epochRounds == 0 ? 0 : Math.floor(number / settings.epochRounds);
}

/** In a new epoch a node keeps the result of the last one, and starts again. */
function enterEpoch(node: Node, epoch: u32): void {
  readInput(node);
  if (settings.epochRounds == 0 || node.epoch == epoch) return;
  node.result = node.value;
  node.value = inputOf(node) + driftBy(epoch);
  node.epoch = epoch;
}

/** Every input grows by `settings.drift` per round. This is its total growth by the start of an epoch. */
function driftBy(epoch: u32): f64 {
  return settings.drift * epoch * settings.epochRounds;
}

/**
 * Takes a sample: adds this shard's nodes to the counters in `cells`. `lastCells` holds the totals of the previous
 * sample. During the first sample it is NaN, and differences are taken from 0 instead.
 * - Over the members: `sums` adds up the values, `offsets` their differences from the previous mean, and `squares` the
 *   squares of these, which give a precise variance. `due` is the part of `sums` that is due to the inputs' growth.
 * - Over the live nodes: `shown` adds up their estimates, and `misses` the squared errors. `within` counts the
 *   estimates that are within the tolerance.
 */
export function measure(): void {
  const rounds = now / period;
  const truth = aggregateOfInputs() + settings.drift * rounds;
  const truthOrZero = Number.isNaN(truth) ? 0.0 : truth;
  const previousMean = lastCells.sums / lastCells.members;
  const previousMeanOrZero = Number.isNaN(previousMean) ? 0.0 : previousMean;
  const hasEpochs = settings.epochRounds > 0;
  if (shard.members == 0 || shard.memberEpoch != epochOf(roundNumber())) clearMembers();
  const areAllMembers = shard.members == shard.nodes.length;
  for (const node of shard.nodes) {
    // Under churn, this is what makes a node that has returned lose its state.
    const isUp = node.isUp;
    if (!areAllMembers && !world.isMember.has(node)) {
      if (!isUp) continue;
      addMember(node);
    }
    readInput(node);
    const value = node.value;
    const estimate = hasEpochs ? node.result : value;
    cells.sums += value;
    cells.offsets += value - previousMeanOrZero;
    cells.squares += (value - previousMeanOrZero) * (value - previousMeanOrZero);
    if (hasEpochs) cells.due += driftBy(node.epoch);
    if (!isUp) continue;
    cells.living++;
    cells.least = Math.min(cells.least, estimate);
    cells.most = Math.max(cells.most, estimate);
    cells.shown += estimate;
    cells.misses += (estimate - truthOrZero) * (estimate - truthOrZero);
    if (Math.abs(estimate - truth) <= Math.abs(truth) * settings.tolerance) cells.within++;
  }
  cells.members += shard.members;
  cells.inputs += shard.inputs;
  cells.leastInput = shard.leastInput;
  cells.mostInput = shard.mostInput;
}

/** The "members" are the nodes that have been up in this epoch. Only their inputs count. */
function addMember(node: Node): void {
  const input = inputOf(node);
  world.isMember.add(node);
  shard.members++;
  shard.inputs += input;
  shard.leastInput = Math.min(shard.leastInput, input);
  shard.mostInput = Math.max(shard.mostInput, input);
}

function clearMembers(): void {
  for (const node of shard.nodes) world.isMember.delete(node);
  shard.memberEpoch = epochOf(roundNumber());
  shard.members = 0;
  shard.inputs = 0;
  // All inputs lie between 0 and 1.
  shard.leastInput = 1;
  shard.mostInput = 0;
}

/** The true aggregate of the members' inputs; NaN during the first sample. */
function aggregateOfInputs(): f64 {
  if (settings.aggregate == Aggregate.average) return lastCells.inputs / lastCells.members;
  return settings.aggregate == Aggregate.max ? lastCells.mostInput : lastCells.leastInput;
}
