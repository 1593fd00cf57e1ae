/**
 * Elections of producers. Candidates are numbered, and the first ones produce at the start. Election e replaces the
 * producer at position e by the next candidate. Its vote spreads as a transaction, enters the chain, is counted, and takes
 * effect when the count is final. `sizes.seats` is the number of positions. In a block, `voted` is the set of elections
 * on the chain, `counted` the number that are counted, and `active` the number in effect.
 */
import { Block, Election, Link, Node, count, nodes, now, period, seeded, settings, shard, sizes, ticks } from "../model";

/** Random stream that chooses the node that casts a vote. */
const VOTERS = 0x80000001;
/** Bytes that a vote transaction adds to the size of a control message. */
const ELECTION_EXTRA_BYTES = 129;

/** More than two thirds of the producers. */
export function quorum(): u32 {
  return Math.floor((2 * sizes.seats) / 3) + 1;
}
/** The candidate that produces in this turn, according to the block's schedule. */
export function producerOf(turn: u32, block: Block): u32 {
  const position = turn % sizes.seats;
  // Elections 0 to active - 1 are in effect. Each one for this position has moved its candidate up by `seats`.
  if (block.active <= position) return position;
  return position + sizes.seats * (1 + Math.floor((block.active - position - 1) / sizes.seats));
}
export function nodeOf(candidate: u32): Node {
  return (candidate * sizes.spacing) as Node;
}
export function candidateAt(node: Node): u32 | null {
  if (node >= nodeOf(sizes.candidates) || node % sizes.spacing != 0) return null;
  return Math.floor(node / sizes.spacing);
}

/** Whether a producer needs a direct link to reach another. A schedule may name more candidates than there are nodes. */
export function needsDirect(node: Node, other: Node): bool {
  for (const link of node.links) if (link.peer == other) return false;
  return other != node && nodes.has(other);
}

/** Casts the election votes that are due. Elections are `electionBlocks` slots apart, like the vote counts. */
export function castElections(): void {
  for (let election = 0; election < settings.elections; election++) {
    if (now != ticks(settings.electionTime) + election * settings.electionBlocks * period) continue;
    const node = nodes[seeded.below(VOTERS, election, 0, nodes.length)];
    if (shard.has(node)) spreadElection(node, election, null);
  }
}
export function onElection(node: Node, m: Election): void {
  spreadElection(node, m.election, m.link);
}
function spreadElection(node: Node, election: u32, source: Link | null): void {
  if (node.elections.has(election)) return;
  node.elections.add(election);
  for (const link of node.links) if (link != source) node.send.election(link, { election }, { bytes: ELECTION_EXTRA_BYTES });
}

/** Updates a new block's schedule, copied from its parent: activates the last count once final, then counts again. */
export function countElections(producer: Node, block: Block): void {
  block.voted.addAll(producer.elections);
  if (block.counted != block.active && block.final >= block.countedAt) {
    block.active = block.counted;
    block.activeSince = block.slot;
    count.schedules++;
  }
  if (block.counted == block.active && block.height % settings.electionBlocks == 0) {
    while (block.voted.has(block.counted)) block.counted++;
    block.countedAt = block.height;
  }
}
