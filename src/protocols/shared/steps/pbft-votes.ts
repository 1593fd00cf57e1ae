/**
 * The normal case of PBFT (section 4.2). The primary proposes an entry, and the other validators prepare it. A validator
 * with a quorum of prepares commits to it. A quorum of commits decides it.
 * A "content" is a number that identifies a proposal, and 0 in `slot.proposed` means none. Votes are counted by the
 * content's lowest bit, which tells a lying primary's two proposals apart.
 */
import { contentCarried } from "./carried";
import { checkDecision, learn, requestsBorn, sendNews, spreadNews } from "./decisions";
import { isLiar, isUnderWay, noteProgress, openVotes, primaryOf, quorum, slotOf, votesOf } from "./pbft-rows";
import { isGossip, isMerging, sendProposal, spreadProposal, spreadVote } from "./pbft-spread";
import {
  Phase, PrePrepare, Prepare, Slot, Validator, Votes, count, countRedundant, nodes, validators, world,
} from "./pbft.model";

// --- Proposals

/**
 * An id for a new proposal. It depends on the view, because each primary orders requests differently.
 * @param variant 1 for a lying primary's second proposal, otherwise 0
 */
function freshContent(view: u32, variant: u32): u32 {
  return 2 * (view + 1) + variant;
}
/** What the primary of a view must propose for an entry; 0 when it may propose any content. */
export function requiredContent(view: u32, entry: u32): u32 {
  return contentCarried(primaryOf(view).carried, view, entry);
}

/** The primary proposes what clients asked for, as far as the window reaches. */
export function propose(replica: Validator): void {
  const view = replica.view;
  if (primaryOf(view) != replica || replica.isChanging) return;
  const requestCount = requestsBorn();
  const first = Math.max(replica.decided, replica.firstProposed);
  for (let entry = first; entry < requestCount && isUnderWay(replica, entry); entry++) {
    const slot = slotOf(replica, entry);
    if (!openVotes(slot, view) || slot.proposed != 0) continue;
    const required = requiredContent(view, entry);
    slot.proposed = required == 0 ? freshContent(view, 0) : required;
    if (required == 0 && isLiar(replica)) proposeTwo(replica, entry);
    else spreadProposal(replica, slot.proposed, view, entry);
    prepare(replica, slot);
  }
}
/** A lying primary sends one proposal to half of the validators, and another one to the other half. */
function proposeTwo(replica: Validator, entry: u32): void {
  for (const other of validators) {
    if (other != replica) sendProposal(replica, other, freshContent(replica.view, other % 2), replica.view, entry);
  }
}

/** Accepts the first proposal for an entry in a view. A proposal for a future view is kept for later. */
export function takeProposal(replica: Validator, m: PrePrepare): void {
  const isWanted = m.view >= replica.view && isUnderWay(replica, m.entry) && openVotes(slotOf(replica, m.entry), m.view);
  const required = requiredContent(m.view, m.entry);
  if (!isWanted || (required != 0 && required != m.content) || slotOf(replica, m.entry).proposed != 0) {
    countRedundant();
    return;
  }
  const slot = slotOf(replica, m.entry);
  slot.proposed = m.content;
  if (isGossip()) spreadProposal(replica, m.content, m.view, m.entry);
  if (m.view == replica.view && !replica.isChanging) prepare(replica, slot);
}

// --- Votes

/** Casts the validator's prepare vote. The proposal counts as the primary's vote. */
export function prepare(replica: Validator, slot: Slot): void {
  const primary = primaryOf(replica.view);
  votesOf(slot, Phase.prepare, slot.proposed).add(primary);
  if (replica != primary) castVote(replica, slot, Phase.prepare, slot.proposed);
  checkQuorums(replica, slot);
}
function castVote(replica: Validator, slot: Slot, phase: Phase, content: u32): void {
  votesOf(slot, phase, content).add(replica);
  spreadVote(replica, slot, phase, content, replica);
}
/** A liar votes for both contents as soon as it hears of an entry. */
function lie(replica: Validator, slot: Slot): void {
  slot.hasLied = true;
  for (let content = 0; content < 2; content++) {
    castVote(replica, slot, Phase.prepare, content);
    castVote(replica, slot, Phase.commit, content);
  }
}

/** Votes of a view that the validator has not reached are kept for it. */
export function takeVotes(replica: Validator, m: Prepare, phase: Phase): void {
  if (m.view < replica.view || !isUnderWay(replica, m.entry)) return;
  const slot = slotOf(replica, m.entry);
  if (!openVotes(slot, m.view)) return;
  if (!addVotes(votesOf(slot, phase, m.content), m)) {
    count.duplicateVotes++;
    return;
  }
  count.freshVotes++;
  if (isGossip()) spreadVote(replica, slot, phase, m.content, m.voter);
  if (m.view > replica.view) return;
  if (isLiar(replica) && !slot.hasLied) lie(replica, slot);
  checkQuorums(replica, slot);
}
/** @returns whether any vote is new */
function addVotes(votes: Votes, m: Prepare): bool {
  if (isMerging()) {
    const before = votes.count();
    votes.addAll(m.merged as u32 as Votes);
    return votes.count() > before;
  }
  if (votes.has(m.voter)) return false;
  votes.add(m.voter);
  return true;
}

/** Checks the paper's two predicates: prepared, and committed-local. */
function checkQuorums(replica: Validator, slot: Slot): void {
  const content = slot.proposed;
  if (content == 0 || replica.isChanging || slot.isDecided) return;
  if (votesOf(slot, Phase.prepare, content).count() < quorum()) return;
  if (!slot.isCommitted) {
    slot.isCommitted = true;
    slot.preparedView = replica.view + 1;
    slot.prepared = content;
    castVote(replica, slot, Phase.commit, content);
  }
  if (votesOf(slot, Phase.commit, content).count() < quorum()) return;
  slot.isDecided = true;
  checkDecision(world.ledger, replica, slot.entry!, content);
  advance(replica);
}

/** Executes the decided entries in order, up to the first undecided one. */
export function advance(replica: Validator): void {
  const known = replica.decided;
  let next = known;
  while (isUnderWay(replica, next) && slotOf(replica, next).isDecided) next++;
  if (!learn(replica, next)) return;
  informLearners(replica, known);
  noteProgress(replica);
  propose(replica);
}
/** Notifies non-validators of new decisions: a few peers with gossip, otherwise this validator's fixed share of them. */
function informLearners(replica: Validator, known: u32): void {
  if (nodes.length == validators.length) return;
  if (isGossip()) spreadNews(replica, known, replica.decided);
  else {
    for (let learner = validators.length + replica; learner < nodes.length; learner += validators.length) {
      sendNews(replica, nodes[learner], known, replica.decided);
    }
  }
}
