/**
 * Tracks each peer's consensus state (consensus/reactor.go). Nodes announce their height, round and votes in notices,
 * to avoid duplicates. Two loops per peer, for data and for votes, send whatever the peer lacks and otherwise sleep.
 * Messages are buffered until the connection's next flush.
 */
import { drawWhole } from "../../../../assembly/internal";
import { isGone } from "../../shared/steps/reach";
import { Broken, Link, Node, State, VoteSet, Voters, c, settings, sizes, ticks } from "../model";

/** The bytes that each newly announced vote adds to a notice (a HasVote message). */
const HAS_VOTE_BYTES = 15;
/** Random streams for the start times of the two loops. */
const DATA_PHASE = 2;
const VOTE_PHASE = 3;

export function sleepTicks(): u32 {
  return sizes.sleepTicks;
}
export function flushTicks(): u32 {
  return ticks(settings.flushWait);
}

export function startLoops(node: Node): void {
  for (const link of node.links) {
    node.inTicks.dataTurn(1 + drawWhole(c, DATA_PHASE, link, sleepTicks()), { over: link });
    node.inTicks.voteTurn(1 + drawWhole(c, VOTE_PHASE, link, sleepTicks()), { over: link });
  }
}

/** One word of the set of all validators that have voted, for any value. */
export function votersIn(votes: VoteSet, word: u32): u32 {
  return votes.block.words[word] | votes.nothing.words[word] | votes.other.words[word];
}
export function addVoters(voters: Voters, votes: VoteSet): void {
  for (let word = 0; word < voters.words.length; word++) voters.words[word] |= votersIn(votes, word);
}

// --- Notices

/** The node's state has changed, and its peers get a notice at the next flush. */
export function announce(node: Node, newVotes: u32): void {
  node.newVotes += newVotes;
  if (!node.isFlushing) node.inTicks.flush(Math.max(1, flushTicks()));
  node.isFlushing = true;
}
export function onFlush(node: Node): void {
  if (node.isUp) for (const link of node.links) sendState(node, link, node.newVotes * HAS_VOTE_BYTES, false);
  node.isFlushing = false;
  node.newVotes = 0;
}
function sendState(node: Node, link: Link, bytes: u32, isFirst: bool): void {
  const state = node.send.state(link, { height: node.height, round: node.round, isFirst, parts: node.parts }, { bytes });
  if (state == null) return;
  for (let word = 0; word < state.prevotes.words.length; word++) {
    state.prevotes.words[word] = votersIn(node.prevotes, word);
    state.precommits.words[word] = votersIn(node.precommits, word);
  }
}
export function onState(node: Node, m: State): void {
  const link = m.link;
  if (m.isFirst) reconnect(node, link, false);
  movePeer(link, m.height, m.round);
  if (settings.partNotices) link.parts.addAll(m.parts);
  link.prevotes.addAll(m.prevotes);
  link.precommits.addAll(m.precommits);
}

/** Records the peer's height and round. If either has changed, the peer is assumed to have no parts or votes yet. */
export function movePeer(link: Link, height: u32, round: u32): void {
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
 * Whether the link is usable. It breaks while either end is down or cut off. The first call after it recovers only
 * reconnects, and returns false.
 */
export function isConnected(node: Node, link: Link): bool {
  if (!node.isUp || isGone(c, node, link.peer)) link.isBroken = true;
  else if (link.isBroken) reconnect(node, link, true);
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
  resetPeer(link, 0, 0);
  sendState(node, link, 0, isFirst);
}
