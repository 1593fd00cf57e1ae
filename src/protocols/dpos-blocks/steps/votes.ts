/**
 * Savanna's voting rules (finalizer.cpp). A block "claims" its newest ancestor with a quorum of votes. A producer votes
 * only for blocks newer than its last vote, and only if they extend its locked block or claim a block newer than the
 * lock. After it switches branches, its votes are weak until a block's claim is at least as new as its last vote on the
 * old branch.
 */
import {
  BlockVotes, Candidate, DirectVote, Link, Node, Strength, Vote, VoteRelay, count, settings, sizes, world,
} from "../model";
import { blockOf, extendsBlock } from "./chain";
import { candidateAt, needsDirect, nodeOf, producerOf } from "./elections";

/** Bytes that a vote's key and signature add to the size of a control message. */
const VOTE_EXTRA_BYTES = 284;

export function voteFor(candidate: u32, block: u32): void {
  if (!isFinalizer(candidate, block)) return;
  const strength = decideVote(world.producerRows[candidate], block);
  if (strength == Strength.none) return;
  if (strength == Strength.weak) count.weakVotes++;
  const node = nodeOf(candidate);
  for (let place = 0; place < sizes.seats && settings.producerLinks; place++) {
    const other = nodeOf(producerOf(place, blockOf(block)));
    if (needsDirect(node, other)) node.send.directVote(other, { block, voter: candidate, strength }, { bytes: VOTE_EXTRA_BYTES });
  }
  takeVote(node, block, candidate, strength, null);
}
/** Whether the candidate is in the block's schedule. It can only hold the seat of turn `candidate` (modulo seats). */
function isFinalizer(candidate: u32, block: u32): bool {
  return producerOf(candidate, blockOf(block)) == candidate;
}

/**
 * Applies the rules above, and updates the voter. `lastVote` and `lock` are block numbers. `otherBranch` is the time of
 * its last vote on an abandoned branch, or 0.
 */
function decideVote(voter: Candidate, block: u32): Strength {
  const claim = blockOf(block).claim;
  if (timeOf(block) <= timeOf(voter.lastVote)) return Strength.none;
  if (timeOf(claim) <= timeOf(voter.lock) && !extendsBlock(block, voter.lock)) return Strength.none;
  if (!extendsBlock(block, voter.lastVote)) voter.otherBranch = timeOf(voter.lastVote);
  voter.lastVote = block;
  if (voter.otherBranch > timeOf(claim)) return Strength.weak;
  voter.otherBranch = 0;
  if (timeOf(claim) > timeOf(voter.lock)) voter.lock = claim;
  return Strength.strong;
}
/** The time of a block in slots. The start of the chain has time 0. */
function timeOf(block: u32): u32 {
  return block == 0 ? 0 : blockOf(block).slot + 1;
}

export function onVote(node: Node, m: Vote): void {
  takeVote(node, m.block, m.voter, m.strength, m.link);
}
export function onDirectVote(node: Node, m: DirectVote): void {
  takeVote(node, m.block, m.voter, m.strength, null);
}
/** Counts a vote once, and passes it on. */
function takeVote(node: Node, block: u32, voter: u32, strength: Strength, source: Link | null): void {
  if (settings.voteRelay == VoteRelay.producers && candidateAt(node) == null) return;
  if (!keepsVotes(node, block)) return;
  const votes = votesFor(node, block);
  if (votes.all.has(voter)) return;
  votes.all.add(voter);
  if (strength == Strength.strong) votes.strong.add(voter);
  for (const link of node.links) {
    if (link != source) node.send.vote(link, { block, voter, strength }, { bytes: VOTE_EXTRA_BYTES });
  }
}

/** Whether the node still tracks votes for this block. In its ring buffer of votes, newer blocks evict older ones. */
export function keepsVotes(node: Node, block: u32): bool {
  return node.votes[block % node.votes.length].block <= block;
}
/** The node's votes for a block. Evicts any other block's votes from that entry, so check `keepsVotes` first. */
export function votesFor(node: Node, block: u32): BlockVotes {
  const votes = node.votes[block % node.votes.length];
  if (votes.block != block) votes.clear();
  votes.block = block;
  return votes;
}
