/**
 * The normal case of PBFT (section 4.2). The primary proposes an entry, and the other validators prepare it. A validator
 * with a quorum of prepares commits to it. A quorum of commits decides it.
 *
 * A "replica" is a validator; as a number, it is its node id. `replica.decided` counts the log entries that it knows to
 * be decided, and the next few entries are "under way". For each of those it has a "slot", which holds the proposal and
 * the votes of one view. `openVotes(slot, view)` moves a slot on to `view`, and returns false if it holds a later one.
 */
import { contentCarried } from "./carried";
import { checkDecision, learn, requestsBorn, sendNews, spreadNews } from "./decisions";
import {
  NO_CONTENT, isLiar, isUnderWay, noteProgress, openVotes, primaryOf, quorum, slotOf, votesOf,
} from "./pbft-rows";
import { isGossip, isMerging, sendProposal, spreadProposal, spreadVote } from "./pbft-spread";
import {
  Phase, PrePrepare, Prepare, Slot, Validator, Votes, count, countRedundant, nodes, validators, world,
} from "./pbft.model";

// --- Proposals

/**
 * The content of a new proposal: 2 or 3 in view 0, 4 or 5 in view 1, and so on. It depends on the view, because each
 * primary orders requests differently. Within a view, the lowest bit is enough to tell which proposal a vote is for.
 * @param variant 1 for a lying primary's second proposal, otherwise 0
 */
function freshContent(view: u32, variant: u32): u32 {
  return 2 * (view + 1) + variant;
}
/**
 * The content that the primary of a view must propose for an entry, because it was prepared in an earlier view.
 * NO_CONTENT if the primary is free to choose.
 */
export function requiredContent(view: u32, entry: u32): u32 {
  return contentCarried(primaryOf(view).carried, view, entry);
}

/** If the replica is the primary, it proposes each entry under way that a client has requested. */
export function propose(replica: Validator): void {
  const view = replica.view;
  if (primaryOf(view) != replica || replica.isChanging) return;
  const requestCount = requestsBorn();
  // The entries before `firstProposed` were decided before this view began.
  const first = Math.max(replica.decided, replica.firstProposed);
  for (let entry = first; entry < requestCount && isUnderWay(replica, entry); entry++) {
    const slot = slotOf(replica, entry);
    if (!openVotes(slot, view) || slot.proposed != NO_CONTENT) continue;
    const required = requiredContent(view, entry);
    const isFreeToChoose = required == NO_CONTENT;
    slot.proposed = isFreeToChoose ? freshContent(view, 0) : required;
    if (isFreeToChoose && isLiar(replica)) proposeTwo(replica, entry);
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
  const isSlotOpen = m.view >= replica.view && isUnderWay(replica, m.entry) && openVotes(slotOf(replica, m.entry), m.view);
  const required = requiredContent(m.view, m.entry);
  // The proposal is ignored if the slot is not open for it, if it is not the required one, or if it is not the first.
  if (!isSlotOpen || (required != NO_CONTENT && required != m.content) || slotOf(replica, m.entry).proposed != NO_CONTENT) {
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
/** A liar votes for both possible proposals, in both phases. A vote needs only the content's lowest bit, 0 or 1. */
function lie(replica: Validator, slot: Slot): void {
  slot.hasLied = true;
  for (let content = 0; content < 2; content++) {
    castVote(replica, slot, Phase.prepare, content);
    castVote(replica, slot, Phase.commit, content);
  }
}

/** Handles a prepare or commit message. Votes of a future view are stored, but not acted on before that view begins. */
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
/**
 * Adds a message's voters to `votes`. If votes are merged, the message has a whole set of them in `m.merged`.
 * @returns whether any vote is new
 */
function addVotes(votes: Votes, m: Prepare): bool {
  if (isMerging()) {
    const before = votes.count();
    // Both types are the address of a bitmap of validators.
    votes.addAll(m.merged as u32 as Votes);
    return votes.count() > before;
  }
  if (votes.has(m.voter)) return false;
  votes.add(m.voter);
  return true;
}

/**
 * Casts the commit vote at a quorum of prepares (the paper's "prepared"), and decides the entry at a quorum of commits
 * ("committed-local"). `slot.isCommitted` means that this replica has cast its commit vote.
 */
function checkQuorums(replica: Validator, slot: Slot): void {
  const content = slot.proposed;
  if (content == NO_CONTENT || replica.isChanging || slot.isDecided) return;
  if (votesOf(slot, Phase.prepare, content).count() < quorum()) return;
  if (!slot.isCommitted) {
    slot.isCommitted = true;
    // A view change reads these two fields. The view is stored plus 1, so that 0 means "never prepared".
    slot.preparedView = replica.view + 1;
    slot.prepared = content;
    castVote(replica, slot, Phase.commit, content);
  }
  if (votesOf(slot, Phase.commit, content).count() < quorum()) return;
  slot.isDecided = true;
  checkDecision(world.ledger, replica, slot.entry!, content);
  advance(replica);
}

/** Moves `replica.decided` on to the first undecided entry. If it moves, the replica reports that and proposes more. */
export function advance(replica: Validator): void {
  const known = replica.decided;
  let next = known;
  while (isUnderWay(replica, next) && slotOf(replica, next).isDecided) next++;
  if (!learn(replica, next)) return;
  informLearners(replica, known);
  noteProgress(replica);
  propose(replica);
}
/**
 * Sends the decisions after the first `known` to "learners", the nodes whose ids follow the validators'. With gossip, a
 * few peers get them. Otherwise each validator serves a fixed share: of 4 validators, number 1 serves 5, 9, 13, ….
 */
function informLearners(replica: Validator, known: u32): void {
  if (nodes.length == validators.length) return;
  if (isGossip()) spreadNews(replica, known, replica.decided);
  else {
    for (let learner = validators.length + replica; learner < nodes.length; learner += validators.length) {
      sendNews(replica, nodes[learner], known, replica.decided);
    }
  }
}
