/**
 * Multi-Paxos: decides a sequence of log entries.
 * - Phase 1: an acceptor that sees no progress asks for promises. With those of a majority it leads (steps/ballots.ts).
 * - Phase 2: the leader proposes, acceptors vote, and a majority of votes decides (steps/proposals.ts).
 * - All messages are flooded over the links. Nodes filter and merge votes (steps/overlay.ts).
 * - In its turn a node asks for the decisions that it has missed.
 */
import { nextAlarm } from "../shared/steps/alarms";
import {
  askAround, bytesMark, openByteCount, countLeaderBytes, hasNewRequests, measureDecisions, takeNews,
} from "../shared/steps/decisions";
import { Acceptor, Message, News, Node, acceptors, addTallies, deliver, now, shard, world } from "./model";
import { startBallot } from "./steps/ballots";
import { advance, propose } from "./steps/proposals";
import { restartTimeout } from "./steps/rows";

export { afterMessages, afterTurns, beforeMessages, onPull } from "../shared/steps/decisions";
export { start } from "../shared/steps/succession";
export { onPrepare, onPromise } from "./steps/ballots";
export { onMergeEnds } from "./steps/overlay";
export { onProposal, onVote } from "./steps/proposals";

/** Receives decisions that the node has missed. If any is new, the node advances in the log. */
export function onNews(node: Node, m: News): void {
  if (takeNews(node, m)) advance(node);
}

/** Asks a random peer for missed decisions. The peer answers with a `news` message. */
export function onTurn(node: Node): void {
  const bytesBefore = bytesMark();
  askAround(node);
  countIfLeader(node, bytesBefore);
}

/**
 * If the node leads, counts the bytes that it has just sent as leader traffic.
 * @param bytesBefore the engine's running total of sent bytes, `bytesMark()`, from before the node acted
 */
function countIfLeader(node: Node, bytesBefore: f64): void {
  if (acceptors.has(node) && (node as Acceptor).leads) countLeaderBytes(bytesBefore);
}

// --- Engine hooks and measures

/** Wraps every message handler, to count what a leader sends in response. `deliver` calls the handler. */
export function onMessage(node: Node, m: Message): void {
  const bytesBefore = acceptors.has(node) ? bytesMark() : 0.0;
  deliver(node, m);
  countIfLeader(node, bytesBefore);
}

export function eachTick(): void {
  // Begins to count the bytes that all nodes send. The hook `afterTurns` ends the count.
  openByteCount();
  // All acceptors are in the first shard.
  if (shard.isFirst) actAsAcceptors();
}
/** What acceptors do without a message: start the first ballot, propose new requests, and react to timeouts. */
function actAsAcceptors(): void {
  if (now == 0) {
    for (const acceptor of acceptors) restartTimeout(acceptor);
    startBallot(acceptors[0]);
  }
  // Every acceptor learns of a client's request at once, but `propose` does nothing unless the acceptor leads.
  if (hasNewRequests(world.ledger)) {
    const bytesBefore = bytesMark();
    for (const acceptor of acceptors) if (acceptor.isAwake) propose(acceptor);
    countLeaderBytes(bytesBefore);
  }
  // Each acceptor whose timeout has expired starts a ballot. `nextAlarm(n)` finds the first such acceptor from n on.
  for (let timedOut = nextAlarm(0); timedOut != null; timedOut = nextAlarm(timedOut + 1)) startBallot(timedOut as Acceptor);
}

export function measure(): void {
  measureDecisions();
  addTallies();
}
