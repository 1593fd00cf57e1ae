/**
 * Raft (Ongaro 2014).
 * - A voter that hears from no leader asks for votes. A majority elects it (steps/elections.ts).
 * - The leader orders the requests of clients. An entry is decided when a majority has stored it (steps/leader.ts).
 * - A follower stores the entries that fit its log. The leader sends them to each voter, or voters pass them on
 *   (steps/follower.ts).
 * - Learners do not vote. They only get the decisions.
 */
import { CHURN, MORTAL, getU32, nextTurn } from "../../../assembly/internal";
import { nextAlarm, nextAlarmTick } from "../shared/steps/alarms";
import {
  askAround, askFor, bytesMark, openByteCount, countLeaderBytes, measureDecisions, nextRequestTick, spreadNews, takeNews,
} from "../shared/steps/decisions";
import {
  Message, News, Node, Role, Start, Voter, addTallies, c, cells, count, countRedundant, deliver, nodes, now, settings,
  shard, voters,
} from "./model";
import { onElectionTimeout } from "./steps/elections";
import { lead, onLeaderAlarm, serveClients, startBeats } from "./steps/leader";
import { hasWorkingLeader, isWatchDue, watchLeader } from "./steps/truth";
import { follow, isPolled, startIfNew, startPolling } from "./steps/voters";

export { afterMessages, afterTurns, beforeMessages, onPull } from "../shared/steps/decisions";
export { onAskPreVote, onAskVote, onPreVote, onVote } from "./steps/elections";
export { onAppend } from "./steps/follower";
export { onAppended } from "./steps/leader";

/** Random stream that chooses the voter that a learner asks. */
const ASKED = 4;

// --- Learners

/** A "news" message tells a learner how many requests are decided. */
export function onNews(node: Node, m: News): void {
  const known = node.decided;
  // Voters get decisions from the log.
  if (voters.has(node)) countRedundant();
  else if (takeNews(node, m) && settings.relay) spreadNews(node, known, m.decided);
}
/** A learner pulls missed decisions from a random peer or, if relaying is off, from a random voter. */
export function onTurn(node: Node): void {
  if (voters.has(node)) return;
  if (settings.relay) askAround(node);
  else askFor(node, nodes[node.drawBelow(ASKED, voters.length)]);
}

// --- Engine hooks

export function onMessage(node: Node, m: Message): void {
  if (voters.has(node)) receiveAsVoter(node as Voter, m);
  else deliver(node, m);
}
function receiveAsVoter(voter: Voter, m: Message): void {
  startIfNew(voter);
  // `bytesMark` reads the byte counter, and `countLeaderBytes` attributes the bytes sent since then to the leader.
  // No single message makes a follower the leader, so a follower skips the reading.
  const bytesBefore = voter.role == Role.follower ? 0.0 : bytesMark();
  deliver(voter, m);
  if (voter.role == Role.leader) countLeaderBytes(bytesBefore);
}

export function eachTick(): void {
  openByteCount();
  if (shard.isFirst) actAsVoters();
}
function actAsVoters(): void {
  if (now == 0) startVoters();
  // If nodes can go down (MORTAL), a voter may just have restarted.
  if (getU32(c, MORTAL) == 1) for (const voter of voters) if (voter.isAwake) startIfNew(voter);
  watchLeader();
  // Each voter has one timer, its "alarm". Visit the voters whose alarm is due, in order of id.
  for (let dueVoter = nextAlarm(0); dueVoter != null; dueVoter = nextAlarm(dueVoter + 1)) onAlarm(dueVoter as Voter);
  const bytesBefore = bytesMark();
  if (serveClients()) countLeaderBytes(bytesBefore);
}
function onAlarm(voter: Voter): void {
  const bytesBefore = bytesMark();
  if (voter.role == Role.leader) onLeaderAlarm(voter);
  else onElectionTimeout(voter);
  if (voter.role == Role.leader) countLeaderBytes(bytesBefore);
}
/** Starts the voters with an established leader, or with start=nobody leaves them to elect one. */
function startVoters(): void {
  for (const voter of voters) startIfNew(voter);
  if (settings.start == Start.nobody) {
    count.coldStart = 1;
    return;
  }
  const bytesBefore = bytesMark();
  for (const voter of voters) {
    follow(voter, 1);
    if (isPolled()) startPolling(voter);
  }
  lead(voters[settings.leader]);
  startBeats(voters[settings.leader]);
  countLeaderBytes(bytesBefore);
}

/** The next tick in which anything is due. The engine skips the idle ticks before it. */
export function nextWork(): u32 {
  // Churn can change who is up in any tick.
  if (getU32(c, CHURN) != 0 || isWatchDue()) return now + 1;
  return Math.min(Math.min(nextAlarmTick(), nextRequestTick()), nextTurn(c, 0));
}

export function measure(): void {
  measureDecisions();
  addTallies();
  if (shard.isFirst && !hasWorkingLeader()) cells.leaderless++;
  if (shard.isFirst) for (const voter of voters) if (voter.isUp) cells.votersUp++;
}
