/**
 * Tracks each peer's consensus state (consensus/reactor.go), in the fields of the link to it.
 * - A node tells its peers its height, round, block parts and votes in a notice (the message `state`), so that they do
 *   not send it what it already has.
 * - Two loops per link, for block data and for votes, send whatever the peer lacks and otherwise sleep.
 * - A connection buffers messages, and sends ("flushes") them after `flushWait`.
 *
 * `c` is the engine's context, which low-level helpers take as their first argument.
 */
import { drawWhole } from "../../../../assembly/internal";
import { isGone } from "../../shared/steps/reach";
import { Broken, Link, Node, State, VoteSet, Voters, c, settings, sizes, ticks } from "../model";

/** The bytes that each newly announced vote adds to a notice (a HasVote message). */
const HAS_VOTE_BYTES = 15;
/** Random streams for the start times of the two loops. */
const DATA_START_STREAM = 2;
const VOTE_START_STREAM = 3;

export function sleepTicks(): u32 {
  return sizes.sleepTicks;
}
export function flushTicks(): u32 {
  return ticks(settings.flushWait);
}

/** Starts both loops of each link, at random times within one sleep. Each pass of a loop is a timer. */
export function startLoops(node: Node): void {
  for (const link of node.links) {
    node.inTicks.dataTurn(1 + drawWhole(c, DATA_START_STREAM, link, sleepTicks()), { over: link });
    node.inTicks.voteTurn(1 + drawWhole(c, VOTE_START_STREAM, link, sleepTicks()), { over: link });
  }
}

/**
 * A VoteSet has three bit sets of validators: those that voted for the proposed `block`, for `nothing`, and for an
 * `other` block. This returns one 32-bit word of their union.
 */
export function votersIn(votes: VoteSet, word: u32): u32 {
  return votes.block.words[word] | votes.nothing.words[word] | votes.other.words[word];
}
/** Adds to `voters` every validator that has a vote in `votes`. */
export function addVoters(voters: Voters, votes: VoteSet): void {
  for (let word = 0; word < voters.words.length; word++) voters.words[word] |= votersIn(votes, word);
}

// --- Notices

/**
 * Schedules a notice to all peers for the next flush, because the node's state has changed.
 * @param newVotes the number of votes that the node has gained; it affects only the size of the notice
 */
export function announce(node: Node, newVotes: u32): void {
  node.newVotes += newVotes;
  if (!node.isFlushing) node.inTicks.flush(Math.max(1, flushTicks()));
  node.isFlushing = true;
}
export function onFlush(node: Node): void {
  if (node.isUp) {
    for (const link of node.links) sendState(node, link, node.newVotes * HAS_VOTE_BYTES, /* isFirst */ false);
  }
  node.isFlushing = false;
  node.newVotes = 0;
}
/**
 * Sends a notice.
 * @param bytes its size beyond the fixed part
 * @param isFirst whether it opens a new connection
 */
function sendState(node: Node, link: Link, bytes: u32, isFirst: bool): void {
  const state = node.send.state(link, { height: node.height, round: node.round, isFirst, parts: node.parts }, { bytes });
  // A send returns the message, which is then filled in place, or null if the message is lost.
  if (state == null) return;
  for (let word = 0; word < state.prevotes.words.length; word++) {
    state.prevotes.words[word] = votersIn(node.prevotes, word);
    state.precommits.words[word] = votersIn(node.precommits, word);
  }
}
export function onState(node: Node, m: State): void {
  const link = m.link;
  // The peer has opened a new connection, so this end starts afresh too. Its answer must not open yet another.
  if (m.isFirst) reconnect(node, link, /* isFirst */ false);
  setPeerRound(link, m.height, m.round);
  if (settings.partNotices) link.parts.addAll(m.parts);
  link.prevotes.addAll(m.prevotes);
  link.precommits.addAll(m.precommits);
}

/** Records the peer's height and round. If either has changed, the peer is assumed to have no parts or votes yet. */
export function setPeerRound(link: Link, height: u32, round: u32): void {
  if (link.height != height || link.round != round) resetPeer(link, height, round);
}
function resetPeer(link: Link, height: u32, round: u32): void {
  link.height = height;
  link.round = round;
  link.hasProposal = false;
  link.behindSince = null;
  link.parts.clear();
  link.prevotes.clear();
  link.precommits.clear();
}

// --- Connections

/**
 * Updates the state of a link's connection, and returns whether the node can send over it.
 * - Either end is down or cut off by a partition: marks the link as broken, and returns false.
 * - Both ends are back, but the link is still marked: reconnects, and returns false.
 * - Otherwise returns true.
 */
export function checkConnection(node: Node, link: Link): bool {
  if (!node.isUp || isGone(c, node, link.peer)) link.isBroken = true;
  else if (link.isBroken) reconnect(node, link, /* isFirst */ true);
  else return true;
  return false;
}
/** Called when a connection loses a message. Forces a reconnect, because the record of what the peer has is wrong. */
export function onBroken(node: Node, m: Broken): void {
  for (const link of node.links) if (link.peer == m.peer) link.isBroken = true;
}
/**
 * Starts a new connection: forgets the peer's state, and sends the node's own.
 * @param isFirst true at the end that starts; its notice makes the peer reconnect too
 */
function reconnect(node: Node, link: Link, isFirst: bool): void {
  link.isBroken = false;
  resetPeer(link, /* height */ 0, /* round */ 0);
  sendState(node, link, /* bytes */ 0, isFirst);
}
