/**
 * The rules of consensus/state.go. A proposer sends a block. A node prevotes for it, or for nothing when it does not come
 * in time. With a quorum of prevotes a node locks the block and precommits. A quorum of precommits decides. Otherwise
 * another round begins. A locked node prevotes for its block, until a later round has a quorum for something else.
 * A block is identified by a positive number, its "content". `node.proposal`, `node.locked` and `node.valid` (the last
 * block with a quorum of prevotes) hold such numbers, and 0 means no block.
 */
import { noteBroken, noteValue } from "../../../../assembly/internal";
import { Node, Step, Timeout, VoteSet, Voters, c, count, now, settings, sizes, world } from "../model";
import { announce } from "./peers";

/** Identifies the invariant `twoBlocks`: its 1-based position under `never` in protocol.ts. */
const TWO_BLOCKS = 1;

/** More than two thirds of the validators. */
export function isQuorum(votes: u32): bool {
  return 3 * votes > 2 * sizes.voters;
}
export function countAll(votes: VoteSet): u32 {
  return votes.block.count() + votes.nothing.count() + votes.other.count();
}
function isValidator(node: Node): bool {
  return node < sizes.voters;
}
export function hasBlock(node: Node): bool {
  return node.proposal != 0 && node.parts.count() == sizes.parts;
}

function enterStep(node: Node, step: Step): void {
  node.step = step;
  announce(node, 0);
}
function clearRound(node: Node): void {
  node.proposal = 0;
  node.parts.clear();
  node.timeouts.clear();
  node.prevotes.clear();
  node.precommits.clear();
}

// --- Timeouts

/** Starts the timeout of a step, once a round. */
function startTimeout(node: Node, step: Step, ms: u32): void {
  if (node.timeouts.has(step)) return;
  node.timeouts.add(step);
  node.later.timeout(ms + node.round * settings.timeoutDelta, { step, round: node.round, height: node.height });
}
/** The timeout of a node that is down fires when the node is back. */
export function onTimeout(node: Node, m: Timeout): void {
  if (!node.isUp) {
    node.later.timeout(settings.gossipSleep, { step: m.step, round: m.round, height: m.height });
    return;
  }
  if (m.height != node.height || m.round != node.round) return;
  if (m.step == Step.precommit) {
    node.earlierPrecommits.copy(node.precommits);
    beginRound(node, node.round + 1);
  } else if (m.step == node.step) {
    if (m.step == Step.newHeight) beginRound(node, 0);
    else if (m.step == Step.propose) prevote(node);
    else precommit(node, false);
  }
  progress(node);
}

// --- A round

export function beginRound(node: Node, round: u32): void {
  if (round > 0) clearRound(node);
  node.round = round;
  enterStep(node, Step.propose);
  if ((node.height + round) % sizes.voters == node) propose(node);
  startTimeout(node, Step.propose, settings.timeoutPropose);
}
/** A block that had a quorum of prevotes is proposed again. A new block is identified by its round. */
function propose(node: Node): void {
  node.proposal = node.valid == 0 ? node.round + 1 : node.valid;
  for (let part = 0; part < sizes.parts; part++) node.parts.add(part);
  noteProposal(node.height);
}

/** Takes all steps that the node's state allows. */
export function progress(node: Node): void {
  // Releases a lock from an earlier round if this round has a quorum of prevotes for something else.
  if (node.locked != 0 && node.lockedRound! < node.round) {
    const hasQuorumForOther = node.proposal != 0 && node.proposal != node.locked && isQuorum(node.prevotes.block.count());
    if (hasQuorumForOther || isQuorum(node.prevotes.nothing.count())) node.locked = 0;
  }
  if (node.step == Step.propose && hasBlock(node)) prevote(node);
  if (node.step == Step.prevote) checkPrevotes(node);
  if (node.step != Step.newHeight) checkPrecommits(node);
}

function prevote(node: Node): void {
  enterStep(node, Step.prevote);
  const votes = node.prevotes;
  if (node.locked != 0) castVote(node, node.locked == node.proposal ? votes.block : votes.other);
  else castVote(node, hasBlock(node) ? votes.block : votes.nothing);
}
function checkPrevotes(node: Node): void {
  const votes = node.prevotes;
  if (isQuorum(votes.block.count()) && hasBlock(node)) precommit(node, true);
  else if (isQuorum(votes.nothing.count())) precommit(node, false);
  else if (isQuorum(countAll(votes))) startTimeout(node, Step.prevote, settings.timeoutVotes);
}

function precommit(node: Node, isForBlock: bool): void {
  if (isForBlock) {
    node.valid = node.proposal;
    node.locked = node.proposal;
    node.lockedRound = node.round;
    notePrecommit(node);
  }
  enterStep(node, Step.precommit);
  castVote(node, isForBlock ? node.precommits.block : node.precommits.nothing);
}
function checkPrecommits(node: Node): void {
  if (isQuorum(node.precommits.block.count())) {
    if (hasBlock(node)) decide(node, node.proposal);
  } else if (isQuorum(countAll(node.precommits))) startTimeout(node, Step.precommit, settings.timeoutVotes);
}

/** A validator votes by adding itself to `voters`: the set for the proposal, for another block, or for nothing. */
function castVote(node: Node, voters: Voters): void {
  if (!isValidator(node)) return;
  voters.add(node);
  announce(node, 1);
}

/** Commits a block and moves to the next height, whose first round begins after a wait for late precommits. */
export function decide(node: Node, content: u32): void {
  noteDecision(node, content);
  node.lastCommit.copy(node.precommits.block);
  node.lastProposal = isQuorum(node.lastCommit.count()) ? content : 0;
  node.lastRound = node.round;
  clearRound(node);
  node.height++;
  node.round = 0;
  node.locked = 0;
  node.lockedRound = null;
  node.valid = 0;
  enterStep(node, Step.newHeight);
  if (node.height < settings.heights) startTimeout(node, Step.newHeight, settings.timeoutCommit);
}

// --- Measures and the invariant

function noteProposal(height: u32): void {
  if (world.heights[height].proposedAt != null) return;
  world.heights[height].proposedAt = now;
  const previousProposedAt = height == 0 ? null : world.heights[height - 1].proposedAt;
  if (previousProposedAt == null) return;
  count.intervals++;
  count.intervalTicks += now - previousProposedAt;
}
function notePrecommit(node: Node): void {
  const proposedAt = world.heights[node.height].proposedAt;
  if (!isValidator(node) || proposedAt == null) return;
  count.precommits++;
  count.precommitTicks += now - proposedAt;
}
function noteDecision(node: Node, content: u32): void {
  const height = world.heights[node.height];
  if (height.proposedAt != null) noteValue(c, 0, now - height.proposedAt);
  if (!isValidator(node)) return;
  if (height.content == 0) {
    height.content = content;
    count.commits++;
    count.rounds += node.round + 1;
  } else if (height.content != content) noteBroken(c, TWO_BLOCKS, node);
}
