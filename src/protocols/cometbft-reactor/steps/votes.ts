/**
 * The gossip loop for votes. A peer is sent the current round's votes that it lacks, and a lagging peer the precommits
 * that ended its round or height. CometBFT sends votes back to back; the model combines them into one message of the
 * same total size.
 *
 * A VoteSet has three bit sets of validators: those that voted for the proposed `block`, for `nothing`, and for an
 * `other` block. A link's height, round and votes are what the node believes of the peer.
 */
import { DataTurn, Link, Node, Step, VoteSet, Votes, count, popcount, scratch } from "../model";
import { addVoters, announce, flushTicks, checkConnection, setPeerRound, sleepTicks, votersIn } from "./peers";
import { beginRound, countAll, isQuorum, progress } from "./rounds";

export const VOTE_BYTES = 190;

/**
 * One pass of the loop for the link `m.over`. Before a lagging peer is sent the votes of a later round, its link is set
 * to that round, which also clears the record of the votes that it has.
 */
export function onVoteTurn(node: Node, m: DataTurn): void {
  const link = m.over;
  node.inTicks.voteTurn(sleepTicks(), { over: link });
  if (!checkConnection(node, link)) return;
  // A peer that is one height behind gets the precommits that decided its height.
  if (link.height + 1 == node.height && link.round <= node.lastRound) {
    setPeerRound(link, link.height, node.lastRound);
    scratch.lastVotes.clear();
    scratch.lastVotes.block.copy(node.lastCommit);
    sendVotes(node, link, Step.precommit, scratch.lastVotes);
  }
  if (link.height != node.height || node.step == Step.newHeight || link.round > node.round) return;
  if (link.round < node.round) {
    // A peer jumps to a later round when it receives a quorum of that round's votes. If the node has no such quorum
    // for its current round yet, it sends the precommits that ended the round before.
    if (!isQuorum(countAll(node.prevotes)) && !isQuorum(countAll(node.precommits))) {
      setPeerRound(link, node.height, node.round - 1);
      sendVotes(node, link, Step.precommit, node.earlierPrecommits);
      return;
    }
    setPeerRound(link, node.height, node.round);
  }
  sendVotes(node, link, Step.prevote, node.prevotes);
  sendVotes(node, link, Step.precommit, node.precommits);
}
/** Sends those of `votes` that the peer lacks, and records that it has them. */
function sendVotes(node: Node, link: Link, step: Step, votes: VoteSet): void {
  const peerHas = step == Step.prevote ? link.prevotes : link.precommits;
  let missing = 0;
  for (let word = 0; word < peerHas.words.length; word++) {
    // `votersIn` returns one 32-bit word of the union of the three sets.
    missing += popcount(votersIn(votes, word) & ~peerHas.words[word]);
  }
  if (missing == 0) return;
  const bytes = missing * VOTE_BYTES;
  const sent = node.send.votes(
    link,
    { height: link.height, round: link.round, step, votes },
    { bytes, after: flushTicks() },
  );
  // A send returns the message, or null if it is lost. It has a copy of all votes, so remove those that the peer has.
  if (sent != null) {
    sent.votes.block.deleteAll(peerHas);
    sent.votes.nothing.deleteAll(peerHas);
    sent.votes.other.deleteAll(peerHas);
  }
  addVoters(peerHas, votes);
}

/** Stores the votes and acts on them. For the measures, a vote is "fresh", or "known": a duplicate or out of date. */
export function onVotes(node: Node, m: Votes): void {
  const arrived = countAll(m.votes);
  if (m.height != node.height || m.round < node.round) {
    count.knownVotes += arrived;
    return;
  }
  if (m.round > node.round) {
    // The node follows to a later round only if a quorum has voted in it.
    if (!isQuorum(arrived)) return;
    beginRound(node, m.round);
  }
  const heldVotes = m.step == Step.prevote ? node.prevotes : node.precommits;
  const before = countAll(heldVotes);
  heldVotes.block.addAll(m.votes.block);
  heldVotes.nothing.addAll(m.votes.nothing);
  heldVotes.other.addAll(m.votes.other);
  const fresh = countAll(heldVotes) - before;
  count.freshVotes += fresh;
  count.knownVotes += arrived - fresh;
  const link = m.link;
  if (link.height == m.height && link.round == m.round) {
    addVoters(m.step == Step.prevote ? link.prevotes : link.precommits, m.votes);
  }
  if (fresh == 0) return;
  announce(node, fresh);
  progress(node);
}
