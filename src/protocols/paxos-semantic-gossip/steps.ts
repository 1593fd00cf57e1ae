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
export { onPrepare, onPromise } from "./steps/ballots";
export { onMergeEnds } from "./steps/overlay";
export { onProposal, onVote } from "./steps/proposals";

/** Receives decisions that the node has missed. */
export function onNews(node: Node, m: News): void {
  if (takeNews(node, m)) advance(node);
}

export function onTurn(node: Node): void {
  const mark = bytesMark();
  askAround(node);
  countIfLeader(node, mark);
}

/** Counts the bytes sent since `mark`, a reading of `bytesMark()`, as leader traffic if the node leads. */
function countIfLeader(node: Node, mark: f64): void {
  if (acceptors.has(node) && (node as Acceptor).leads) countLeaderBytes(mark);
}

// --- Engine hooks and measures

export function onMessage(node: Node, m: Message): void {
  const mark = acceptors.has(node) ? bytesMark() : 0.0;
  deliver(node, m);
  countIfLeader(node, mark);
}

export function eachTick(): void {
  openByteCount();
  if (shard.isFirst) actAsAcceptors();
}
function actAsAcceptors(): void {
  if (now == 0) {
    for (const acceptor of acceptors) restartTimeout(acceptor);
    startBallot(acceptors[0]);
  }
  // Clients send their requests to all acceptors.
  if (hasNewRequests(world.ledger)) {
    const mark = bytesMark();
    for (const acceptor of acceptors) if (acceptor.isAwake) propose(acceptor);
    countLeaderBytes(mark);
  }
  // Each acceptor whose timeout has expired starts a ballot. `nextAlarm(n)` finds the first such acceptor from n on.
  for (let due = nextAlarm(0); due != null; due = nextAlarm(due + 1)) startBallot(due as Acceptor);
}

export function measure(): void {
  measureDecisions();
  addTallies();
}
