/**
 * Elections of producers. Time is divided into slots of `period` ticks, one for each block. A turn is several slots in
 * a row with one producer. The schedule has `sizes.seats` seats, whose holders take these turns. The nodes that may
 * hold a seat are the candidates, numbered from 0. Each election gives the next seat to the next candidate:
 *
 *     elections in effect     0       1       2       3       4
 *     holders of 3 seats      0 1 2   3 1 2   3 4 2   3 4 5   6 4 5
 *
 * Elections are numbered from 0. Each passes three stages, which every block records:
 * 1. Its vote spreads as a transaction, and a producer adds it to the set `block.voted`.
 * 2. A periodic tally counts it. `block.counted` is the number of elections tallied.
 * 3. It takes effect once the block with the tally is final. `block.active` is the number of elections in effect.
 */
import { upOrSubstitute } from "../../shared/steps/presence";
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
  const seat = turn % sizes.seats;
  // This seat changes hands in the elections seat, seat + seats, seat + 2 * seats, ... Each of them that is below
  // `block.active` has raised the holder's number by `seats`.
  if (block.active <= seat) return seat;
  return seat + sizes.seats * (1 + Math.floor((block.active - seat - 1) / sizes.seats));
}
export function nodeOf(candidate: u32): Node {
  return (candidate * sizes.spacing) as Node;
}
/** The node's number as a candidate, or null if it is not one. */
export function candidateAt(node: Node): u32 | null {
  if (node >= nodeOf(sizes.candidates) || node % sizes.spacing != 0) return null;
  return Math.floor(node / sizes.spacing);
}

/**
 * Whether `other` is another node that is not a neighbour, so that only a direct message reaches it in one hop.
 * False if `other` does not exist: a schedule may name more candidates than there are nodes.
 */
export function needsDirect(node: Node, other: Node): bool {
  for (const link of node.links) if (link.peer == other) return false;
  return other != node && nodes.has(other);
}

/** Casts the election votes that are due. Elections are `electionBlocks` slots apart, like the tallies. */
export function castElections(): void {
  for (let election = 0; election < settings.elections; election++) {
    if (now != ticks(settings.electionTime) + election * settings.electionBlocks * period) continue;
    const node = upOrSubstitute(nodes[seeded.below(VOTERS, election, 0, nodes.length)], VOTERS, election) as Node | null;
    if (node != null && shard.has(node)) spreadElection(node, election, null);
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

/** Advances the elections through the three stages in a new block, which begins as a copy of its parent. */
export function countElections(producer: Node, block: Block): void {
  block.voted.addAll(producer.elections);
  // A pending tally takes effect once its height, `countedAt`, is final.
  if (block.counted != block.active && block.final >= block.countedAt) {
    block.active = block.counted;
    block.activeSince = block.slot;
    count.schedules++;
  }
  // A new tally waits until none is pending. It counts the elections in order, until one is not on the chain.
  if (block.counted == block.active && block.height % settings.electionBlocks == 0) {
    while (block.voted.has(block.counted)) block.counted++;
    block.countedAt = block.height;
  }
}
