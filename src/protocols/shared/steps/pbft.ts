/**
 * The engine hooks of PBFT (Castro, Liskov 1999), which tolerates fewer than a third of lying validators. See
 * pbft-votes.ts for the normal case, pbft-views.ts for view changes, and pbft-spread.ts for message routing.
 *
 * The validators ("replicas") decide the entries of a log, led by the primary of the current view. All other nodes only
 * learn the decisions, from "news" messages. `node.decided` is the number of decisions that a node knows.
 *
 * The primary's traffic is measured separately. `bytesMark()` reads the running total of sent bytes, and
 * `countLeaderBytes(mark)` attributes everything sent since that reading to the primary.
 */
import { MORTAL, getU32 } from "../../../../assembly/internal";
import { nextAlarm } from "./alarms";
import {
  askAround, askFor, bytesMark, openByteCount, countLeaderBytes, hasNewRequests, measureDecisions, spreadNews, takeNews,
} from "./decisions";
import { NO_MERGE_DUE, scheduleReplica, noteProgress, primaryOf, startIfNew } from "./pbft-rows";
import { isGossip, sendMerged } from "./pbft-spread";
import { askForView, onViewTimeout } from "./pbft-views";
import { advance, propose, takeProposal, takeVotes } from "./pbft-votes";
import {
  Kind, Message, News, Node, Phase, PrePrepare, Prepare, Validator, addTallies, c, deliver, now, shard, validators, world,
} from "./pbft.model";

export { onPull } from "./decisions";
export { onNewView, onViewChange, onWhichView } from "./pbft-views";

/** Random stream that chooses the validator that a node asks for missed decisions. */
const PULL_STREAM = 1;

// A message may be of a view that the replica has not entered. askForView then asks the sender for proof of that view.

export function onPrePrepare(replica: Validator, m: PrePrepare): void {
  askForView(replica, m.from, m.view);
  takeProposal(replica, m);
}
export function onPrepare(replica: Validator, m: Prepare): void {
  askForView(replica, m.from, m.view);
  takeVotes(replica, m, Phase.prepare);
}
export function onCommit(replica: Validator, m: Prepare): void {
  askForView(replica, m.from, m.view);
  takeVotes(replica, m, Phase.commit);
}

/** A decision contains the votes that prove it, so a node that missed them needs nothing else. */
export function onNews(node: Node, m: News): void {
  const known = node.decided;
  if (!takeNews(node, m)) return;
  if (isGossip()) spreadNews(node, known, m.decided);
  if (!validators.has(node)) return;
  const replica = node as Validator;
  noteProgress(replica);
  advance(replica);
  propose(replica);
}
/** Asks for missed decisions. With gossip, a non-validator asks a peer. Otherwise a node asks a random validator. */
function seekNews(node: Node): void {
  if (isGossip() && !validators.has(node)) {
    askAround(node);
    return;
  }
  const other = validators[node.drawBelow(PULL_STREAM, validators.length)];
  if (other != node) askFor(node, other);
}

/** A validator has one alarm for two deadlines: `mergeAt`, and `patienceEnd`, the tick of its view-change timeout. */
function onAlarm(replica: Validator): void {
  const mark = bytesMark();
  if (replica.mergeAt != NO_MERGE_DUE && replica.mergeAt <= now) sendMerged(replica);
  scheduleReplica(replica);
  if (replica.patienceEnd <= now) onViewTimeout(replica);
  if (isPrimary(replica)) countLeaderBytes(mark);
}
function isPrimary(node: Node): bool {
  return validators.has(node) && primaryOf((node as Validator).view) == node;
}

// --- Engine hooks

export function onMessage(node: Node, m: Message): void {
  // The response is measured if the node is the primary afterwards. A vote never makes a node the primary, and most
  // messages are votes, so for those only the current primary needs to read the byte total.
  const mayBePrimary = (m.kind != Kind.prepare && m.kind != Kind.commit) || isPrimary(node);
  const mark = mayBePrimary ? bytesMark() : 0.0;
  if (validators.has(node)) startIfNew(node as Validator);
  // Calls the handler for the message's kind, such as onPrepare.
  deliver(node, m);
  if (mayBePrimary && isPrimary(node)) countLeaderBytes(mark);
}

export function onTurn(node: Node): void {
  const mark = bytesMark();
  seekNews(node);
  if (isPrimary(node)) countLeaderBytes(mark);
}

export function eachTick(): void {
  // Starts this tick's count of the bytes that all nodes send.
  openByteCount();
  // All validators are in the first shard.
  if (shard.isFirst) tickValidators();
}
/** Starts timers, proposes new requests, and fires due alarms. A node is "awake" if it is neither down nor paused. */
function tickValidators(): void {
  // Start the timers of validators that have just started: at tick 0, and at any tick if nodes can crash (MORTAL).
  if (now == 0 || getU32(c, MORTAL) == 1) for (const replica of validators) if (replica.isAwake) startIfNew(replica);

  // Clients send their requests to all validators.
  if (hasNewRequests(world.ledger)) {
    const mark = bytesMark();
    for (const replica of validators) if (replica.isAwake) propose(replica);
    countLeaderBytes(mark);
  }

  // nextAlarm(id) is the first validator from that id on whose alarm is due.
  for (let due = nextAlarm(0); due != null; due = nextAlarm(due + 1)) onAlarm(due as Validator);
}

export function measure(): void {
  measureDecisions();
  addTallies();
}
