/** Phase 2. The leader proposes values. An acceptor votes unless it has promised a newer ballot. Every node counts the votes. */
import { contentCarried } from "../../shared/steps/carried";
import { checkDecision, learn, requestsBorn } from "../../shared/steps/decisions";
import { Acceptor, Node, Proposal, Slot, Vote, Votes, acceptors, count, countRedundant, settings, world } from "../model";
import { floodProposal, passVotes } from "./overlay";
import { isRemembered, isUnderWay, majority, restartTimeout, slotOf } from "./rows";

/** The leader proposes what clients asked for, up to the end of the window. A new value is identified by its ballot. */
export function propose(acceptor: Acceptor): void {
  if (!acceptor.leads) return;
  const ballot = acceptor.promised;
  const requestCount = requestsBorn();
  const first = Math.max(acceptor.decided, acceptor.firstProposed);
  for (let entry = first; entry < requestCount && isUnderWay(acceptor, entry); entry++) {
    const slot = slotOf(acceptor, entry);
    if (slot.proposal >= ballot) continue;
    // A value from an earlier ballot must be proposed again. 0 means that there is none.
    const carried = contentCarried(acceptor.carried, ballot, entry);
    const value = carried == 0 ? ballot : carried;
    slot.proposal = ballot;
    floodProposal(acceptor, acceptor, value, ballot, entry);
    accept(acceptor, entry, ballot, value);
  }
}

export function onProposal(node: Node, m: Proposal): void {
  if (!isRemembered(node, m.entry) || slotOf(node, m.entry).proposal >= m.ballot) {
    countRedundant();
    return;
  }
  slotOf(node, m.entry).proposal = m.ballot;
  floodProposal(node, m.from, m.value, m.ballot, m.entry);
  if (acceptors.has(node) && isUnderWay(node, m.entry)) accept(node as Acceptor, m.entry, m.ballot, m.value);
}

function accept(acceptor: Acceptor, entry: u32, ballot: u32, value: u32): void {
  if (ballot < acceptor.promised) return;
  if (ballot > acceptor.promised) acceptor.leads = false;
  acceptor.promised = ballot;
  const accepted = acceptor.accepted[entry % settings.window];
  accepted.entry = entry;
  accepted.ballot = ballot;
  accepted.value = value;
  const slot = slotOf(acceptor, entry);
  if (!openVotes(slot, ballot, value)) return;
  if (!slot.votes.has(acceptor)) {
    slot.votes.add(acceptor);
    passVotes(acceptor, acceptor, slot, acceptor, slot.votes.count() - 1);
  }
  decideIfMajority(acceptor, slot);
}

/**
 * Prepares a slot to count votes for `ballot`, discarding any votes for an older ballot.
 * @returns false if the slot already counts votes for a newer ballot
 */
function openVotes(slot: Slot, ballot: u32, value: u32): bool {
  if (ballot <= slot.ballot) return ballot == slot.ballot;
  slot.ballot = ballot;
  slot.value = value;
  slot.votes.clear();
  return true;
}

export function onVote(node: Node, m: Vote): void {
  if (!isRemembered(node, m.entry)) return;
  const slot = slotOf(node, m.entry);
  if (!openVotes(slot, m.ballot, m.value)) return;
  // A message has either a set of voters (`merged`) or a single `voter`. It is a duplicate if the node has them all.
  const isMerged = settings.mergeWait > 0;
  const merged = m.merged as u32 as Votes;
  if (isMerged ? slot.votes.countCommon(merged) == merged.count() : slot.votes.has(m.voter)) {
    count.knownVotes++;
    return;
  }
  const before = slot.votes.count();
  if (isMerged) slot.votes.addAll(merged);
  else slot.votes.add(m.voter);
  count.freshVotes++;
  passVotes(node, m.from, slot, m.voter, before);
  decideIfMajority(node, slot);
}

/** A majority of votes decides. */
function decideIfMajority(node: Node, slot: Slot): void {
  if (slot.isDecided || slot.votes.count() < majority()) return;
  slot.isDecided = true;
  if (acceptors.has(node)) checkDecision(world.ledger, node, slot.entry!, slot.value);
  advance(node);
}
/** Moves the node past the decided entries, up to the first gap. An acceptor restarts its timeout, and may propose. */
export function advance(node: Node): void {
  let next = node.decided;
  while (isUnderWay(node, next) && slotOf(node, next).isDecided) next++;
  learn(node, next);
  if (!acceptors.has(node)) return;
  restartTimeout(node as Acceptor);
  propose(node as Acceptor);
}
