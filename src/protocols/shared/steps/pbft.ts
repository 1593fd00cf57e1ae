/**
 * The engine hooks of PBFT (Castro, Liskov 1999), which tolerates fewer than a third of lying validators. See
 * pbft-votes.ts for the normal case, pbft-views.ts for view changes, and pbft-spread.ts for message routing.
 */
import { MORTAL, getU32 } from "../../../../assembly/internal";
import { nextAlarm } from "./alarms";
import {
  askAround, askFor, bytesMark, openByteCount, countLeaderBytes, hasNewRequests, measureDecisions, spreadNews, takeNews,
} from "./decisions";
import { scheduleReplica, noteProgress, primaryOf, startIfNew } from "./pbft-rows";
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
function seekNews(node: Node): void {
  if (isGossip() && !validators.has(node)) {
    askAround(node);
    return;
  }
  const other = validators[node.drawBelow(PULL_STREAM, validators.length)];
  if (other != node) askFor(node, other);
}

function onAlarm(replica: Validator): void {
  const mark = bytesMark();
  if (replica.mergeAt != 0 && replica.mergeAt <= now) sendMerged(replica);
  scheduleReplica(replica);
  if (replica.patienceEnd <= now) onViewTimeout(replica);
  if (isPrimary(replica)) countLeaderBytes(mark);
}
function isPrimary(node: Node): bool {
  return validators.has(node) && primaryOf((node as Validator).view) == node;
}

// --- Engine hooks

export function onMessage(node: Node, m: Message): void {
  // What the primary sends in response counts as leader traffic. Most messages are votes, which make nobody the
  // primary, so other nodes skip the count for them.
  const mayLead = (m.kind != Kind.prepare && m.kind != Kind.commit) || isPrimary(node);
  const mark = mayLead ? bytesMark() : 0.0;
  if (validators.has(node)) startIfNew(node as Validator);
  deliver(node, m);
  if (mayLead && isPrimary(node)) countLeaderBytes(mark);
}

export function onTurn(node: Node): void {
  const mark = bytesMark();
  seekNews(node);
  if (isPrimary(node)) countLeaderBytes(mark);
}

export function eachTick(): void {
  openByteCount();
  if (shard.isFirst) actAsValidators();
}
function actAsValidators(): void {
  // MORTAL is 1 if nodes can crash. A validator may then restart at any tick, and needs its timer again.
  if (now == 0 || getU32(c, MORTAL) == 1) for (const replica of validators) if (replica.isAwake) startIfNew(replica);
  // Clients send their requests to all validators.
  if (hasNewRequests(world.ledger)) {
    const mark = bytesMark();
    for (const replica of validators) if (replica.isAwake) propose(replica);
    countLeaderBytes(mark);
  }
  for (let due = nextAlarm(0); due != null; due = nextAlarm(due + 1)) onAlarm(due as Validator);
}

export function measure(): void {
  measureDecisions();
  addTallies();
}
