/**
 * A Raft follower accepts entries only if its log contains the preceding entry (section 3.5 of Ongaro's thesis), and
 * replies to the leader. With gossip (`settings.relay`), it also forwards each round (a numbered broadcast of the
 * leader) once, and sends missing entries to other voters. Such repairs have the round number REPAIR_ROUND.
 */
import { ticksOf } from "../../shared/steps/decisions";
import { Append, Voter, countRedundant, settings, voters, world } from "../model";
import { REPAIR_ROUND, decide, passOn, sendEntries } from "./appends";
import { agreeAt, termAt } from "./log";
import { watchAgreement } from "./truth";
import { follow, isPolled, restartTimeout, tickAfter } from "./voters";

/** Random stream that chooses the voter to ask for missing entries. */
const HELPER = 3;

/**
 * Handles the leader's entries after the index `m.previous` up to `m.last`; a heartbeat has none. `voter.heard` is the
 * newest round of this term that the voter has received, and `voter.relayed` the newest that it has forwarded. Without
 * gossip, every message comes straight from the leader, and counts as a new round.
 */
export function onAppend(voter: Voter, m: Append): void {
  const leader = world.terms[m.term].leader!;
  if (m.term < voter.term) {
    voter.send.appended(leader, { term: voter.term, shared: 0, isTaken: false });
    return;
  }
  follow(voter, m.term);
  // Only a newer round resets the election timer. Otherwise, old relayed messages would hide a dead leader.
  if (!settings.relay || m.round > voter.heard) {
    voter.heard = m.round;
    watchAgreement();
    voter.leaseEnd = tickAfter(voter, ticksOf(settings.electionTimeoutMin));
    if (!isPolled()) restartTimeout(voter);
  }
  // Store the entries if the log has the one before them.
  const isNewRound = !settings.relay || m.round > voter.relayed;
  const matchesLog = m.previous <= voter.last && agreeAt(voter.lastTerm, m.lastTerm, m.previous);
  const hasNewEntries = matchesLog && appendEntries(voter, m);
  // A message is redundant if it carries entries (it is no heartbeat), but brings nothing new.
  if (m.last != m.previous && !isNewRound && !hasNewEntries) countRedundant();
  // Forward a new round, and also an older one whose entries were new. Repairs are not forwarded.
  if (settings.relay && (isNewRound || (hasNewEntries && m.round != REPAIR_ROUND))) {
    if (isNewRound) voter.relayed = m.round;
    passOn(voter, m.lastTerm, m.previous, m.last, m.commit, m.round);
  }
  // Acknowledge entries that match, and refuse the others. Gossip delivers a round several times, so stay silent on a
  // copy that changes nothing. `shared` is the last index that both logs have, or may have.
  if (matchesLog && (isNewRound || hasNewEntries)) voter.send.appended(leader, { term: voter.term, shared: m.last, isTaken: true });
  if (!matchesLog && (isNewRound || m.round == REPAIR_ROUND)) refuse(voter, m, leader);
}

/**
 * Stores the message's entries and advances the commit index. A longer log is truncated only if it conflicts with them.
 * @returns whether any entry was new
 */
function appendEntries(voter: Voter, m: Append): bool {
  const hasNewEntries = voter.last < m.last || !agreeAt(voter.lastTerm, m.lastTerm, m.last);
  if (hasNewEntries) {
    voter.last = m.last;
    voter.lastTerm = m.lastTerm;
  }
  const commit = Math.min(m.commit, m.last);
  if (commit > voter.commit) decide(voter, commit);
  return hasNewEntries;
}

/**
 * Handles entries that do not match the log. With gossip, the missing entries may still be in flight, so the voter
 * waits once. It then requests them from the sender, or from a random voter if the sender is the leader.
 */
function refuse(voter: Voter, m: Append, leader: Voter): void {
  const isGossip = settings.relay && m.round != REPAIR_ROUND;
  const isLogTooShort = voter.last < m.previous;
  // Wait only if the first missing entry is of the current term, and the voter has not yet waited for this gap.
  // `lackedAfter` is where the log ended at the previous mismatch.
  const mayBeInFlight = isLogTooShort && termAt(m.lastTerm, voter.last + 1) == m.term && voter.lackedAfter != voter.last;
  voter.lackedAfter = voter.last;
  if (isGossip && mayBeInFlight) return;
  // Where two logs differ in an entry, all entries of its term may differ, so go back to the end of the term before.
  const shared = isLogTooShort ? voter.last : world.terms[termAt(voter.lastTerm, m.previous)].first - 1;
  let helper = settings.relay ? (m.from as Voter) : leader;
  if (isGossip && helper == leader) {
    // Draw among the other voters: ids from this voter's own on move up by one.
    const other = voter.drawBelow(HELPER, voters.length - 1);
    helper = voters[other >= voter ? other + 1 : other];
  }
  voter.send.appended(helper, { term: voter.term, shared, isTaken: false });
}

/** A follower sends missing entries to another voter, but never to the leader, which would step down on receiving them. */
export function help(voter: Voter, other: Voter, shared: u32): void {
  if (voter.lastTerm != voter.term || voter.last <= shared || other == world.terms[voter.term].leader) return;
  sendEntries(voter, other, shared, voter.last, REPAIR_ROUND);
}
