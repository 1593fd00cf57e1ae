/**
 * Paxos phase 2. The leader proposes a value for each log entry. An acceptor votes for it unless it has promised a
 * newer ballot. Every node forwards proposals and votes, and counts the votes.
 *
 * A node knows the decisions of the first `node.decided` entries. The next `settings.window` entries are "under way".
 * It "remembers" these, and as many decided ones. For each remembered entry it has a slot:
 *
 *     slot.proposal   the ballot of the newest proposal that the node has sent or forwarded
 *     slot.votes      the acceptors that have voted for `slot.value` in `slot.ballot`
 */
import { contentCarried } from "../../shared/steps/carried";
import { checkDecision, learn, requestsBorn } from "../../shared/steps/decisions";
import { Acceptor, Node, Proposal, Slot, Vote, Votes, acceptors, count, countRedundant, settings, world } from "../model";
import { floodProposal, passVotes } from "./overlay";
import { isRemembered, isUnderWay, majority, restartTimeout, slotOf } from "./rows";

const NO_VALUE = 0;

/**
 * If the acceptor leads, it proposes each entry that is under way and that a client has requested.
 * Requests have no content in the model. A leader uses its ballot as the value, so that leaders propose different ones.
 */
export function propose(acceptor: Acceptor): void {
  if (!acceptor.leads) return;
  const ballot = acceptor.promised;
  const requestCount = requestsBorn();
  // In phase 1 the leader has learned that the entries before `firstProposed` are decided.
  const first = Math.max(acceptor.decided, acceptor.firstProposed);
  for (let entry = first; entry < requestCount && isUnderWay(acceptor, entry); entry++) {
    const slot = slotOf(acceptor, entry);
    if (slot.proposal >= ballot) continue;
    // `carried` has the values that phase 1 found accepted in earlier ballots. The leader must propose those again.
    const earlierValue = contentCarried(acceptor.carried, ballot, entry);
    const value = earlierValue == NO_VALUE ? ballot : earlierValue;
    slot.proposal = ballot;
    // A flood goes to all neighbours but the message's source. Here the leader is both the sender and the source.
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

/** Unless it has promised a newer ballot, the acceptor stores the proposal for later leaders, and casts its vote. */
function accept(acceptor: Acceptor, entry: u32, ballot: u32, value: u32): void {
  if (ballot < acceptor.promised) return;
  if (ballot > acceptor.promised) acceptor.leads = false;
  acceptor.promised = ballot;
  const accepted = acceptor.accepted[entry % settings.window];
  accepted.entry = entry;
  accepted.ballot = ballot;
  accepted.value = value;
  const slot = slotOf(acceptor, entry);
  if (!prepareSlot(slot, ballot, value)) return;
  if (!slot.votes.has(acceptor)) {
    slot.votes.add(acceptor);
    const votesBefore = slot.votes.count() - 1;
    // The acceptor is the sending node, the source of the message, and the voter.
    passVotes(acceptor, acceptor, slot, acceptor, votesBefore);
  }
  decideIfMajority(acceptor, slot);
}

/**
 * Prepares a slot to count votes for `ballot`, discarding any votes for an older ballot.
 * @returns false if the slot already counts votes for a newer ballot
 */
function prepareSlot(slot: Slot, ballot: u32, value: u32): bool {
  if (ballot <= slot.ballot) return ballot == slot.ballot;
  slot.ballot = ballot;
  slot.value = value;
  slot.votes.clear();
  return true;
}

export function onVote(node: Node, m: Vote): void {
  if (!isRemembered(node, m.entry)) return;
  const slot = slotOf(node, m.entry);
  if (!prepareSlot(slot, m.ballot, m.value)) return;
  // With `mergeWait`, a message has a set of voters, `merged`. Otherwise it has one `voter`. The set has its own type
  // but the layout of `Votes`, so it is cast by way of its address.
  const isMerged = settings.mergeWait > 0;
  const merged = m.merged as u32 as Votes;
  const isDuplicate = isMerged ? slot.votes.countCommon(merged) == merged.count() : slot.votes.has(m.voter);
  if (isDuplicate) {
    count.knownVotes++;
    return;
  }
  const votesBefore = slot.votes.count();
  if (isMerged) slot.votes.addAll(merged);
  else slot.votes.add(m.voter);
  count.freshVotes++;
  passVotes(node, m.from, slot, m.voter, votesBefore);
  decideIfMajority(node, slot);
}

/** A majority of votes decides the entry. `checkDecision` checks that no acceptor has seen another value decided. */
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
