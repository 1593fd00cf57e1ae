/**
 * PBFT view changes (Castro, Liskov 1999, sections 4.4 and 4.5.2). A view is the numbered term of one primary.
 * A validator ("replica") that times out stops voting and requests the next view. Once a quorum has done so, that
 * view's primary takes over and re-proposes every log entry that they had prepared.
 *
 * While `replica.isChanging` is set, `replica.view` is the view that it has requested, which has not begun yet.
 * `replica.viewChanges[v]` is the latest view that it has heard validator v request.
 *
 * An entry is "under way" for a validator if it is among the next `settings.window` entries that it has to decide. The
 * entry's "slot" holds its votes and its "content", the value that was proposed for it.
 */
import { carry, openCarried } from "./carried";
import { askFor } from "./decisions";
import {
  NO_CONTENT, faultsTolerated, isUnderWay, noteFailure, openVotes, primaryOf, quorum, restartTimeout, slotOf,
} from "./pbft-rows";
import { isGossip, spreadNewView, spreadViewChange } from "./pbft-spread";
import { prepare, propose, requiredContent } from "./pbft-votes";
import { NewView, Node, Validator, ViewChange, count, settings, validators } from "./pbft.model";

/**
 * Requests the next view, with two exceptions. A primary never gives up its own view. And a validator gives up a
 * pending view change only once a quorum has requested it; until then, the validator repeats its request.
 */
export function onViewTimeout(replica: Validator): void {
  const givesUpView = replica.isChanging ? countRequestersFrom(replica, replica.view) >= quorum() : primaryOf(replica.view) != replica;
  if (givesUpView) requestView(replica, replica.view + 1);
  else {
    restartTimeout(replica);
    if (replica.isChanging) spreadViewChange(replica, replica.view, replica);
  }
}
/** The number of validators that, as far as `replica` knows, have requested `view` or a later one. */
function countRequestersFrom(replica: Validator, view: u32): u32 {
  let requesters = 0;
  for (const requestedView of replica.viewChanges) if (requestedView >= view) requesters++;
  return requesters;
}

function requestView(replica: Validator, view: u32): void {
  // Each further request without a decision in between doubles the timeout.
  noteFailure(replica);
  replica.view = view;
  replica.isChanging = true;
  restartTimeout(replica);
  // The arguments are the sender, the view and the requester. The two validators differ when a request is forwarded.
  spreadViewChange(replica, view, replica);
  recordRequest(replica, replica, view);
}

export function onViewChange(replica: Validator, m: ViewChange): void {
  if (replica.viewChanges[m.voter] >= m.view) return;
  if (isGossip()) spreadViewChange(replica, m.view, m.voter);
  recordRequest(replica, m.voter, m.view);
}
/**
 * Records that `voter` requests `view`. If more validators request later views than can be liars, at least one of them
 * is honest, so the replica joins them. The new primary takes over once a quorum requests exactly its view.
 */
function recordRequest(replica: Validator, voter: Validator, view: u32): void {
  // Whether `voter` now counts towards the quorum of the replica's view for the first time.
  const isNewRequester = replica.viewChanges[voter] < replica.view && view >= replica.view;
  replica.viewChanges[voter] = view;
  const forThisOrLater = countRequestersFrom(replica, replica.view);
  const forLater = countRequestersFrom(replica, replica.view + 1);
  // The timeout of a pending view change starts when its quorum is complete.
  if (isNewRequester && replica.isChanging && forThisOrLater == quorum()) restartTimeout(replica);
  // Below, `forThisOrLater - forLater` is the number of requests for exactly the replica's view.
  if (forLater > faultsTolerated()) requestView(replica, nextRequestedView(replica));
  else if (replica.isChanging && primaryOf(replica.view) == replica && forThisOrLater - forLater >= quorum()) takeOver(replica);
}
/** The lowest requested view that is later than the replica's own. */
function nextRequestedView(replica: Validator): u32 {
  let least = 0xffffffff;
  for (const requestedView of replica.viewChanges) if (requestedView > replica.view) least = Math.min(least, requestedView);
  return least;
}

/**
 * Begins the primary's view. The primary first collects in `primary.carried` what the view's requesters have prepared.
 * The model reads this from their durable state, which is frozen until the view begins, instead of from their messages.
 */
function takeOver(primary: Validator): void {
  const view = primary.view;
  // The requester that knows the most decisions. Only the entries after those can need a new proposal.
  let bestInformed = primary;
  for (const other of validators) {
    if (primary.viewChanges[other] == view && other.decided > bestInformed.decided) bestInformed = other;
  }
  openCarried(primary.carried, view, bestInformed);
  for (const other of validators) {
    if (primary.viewChanges[other] != view) continue;
    for (let entry = bestInformed.decided; isUnderWay(other, entry); entry++) {
      const slot = slotOf(other, entry);
      // For each entry, `carry` keeps the content that was prepared in the latest view.
      carry(primary.carried, entry, slot.preparedView, slot.prepared);
    }
  }
  count.viewsBegun++;
  spreadNewView(primary, view);
  enterView(primary, view);
}

export function onNewView(replica: Validator, m: NewView): void {
  // `carried.term` is the view that the primary last took over. It may have gone on to another view meanwhile.
  if (!isYetToBegin(replica, m.view) || primaryOf(m.view).carried.term != m.view) return;
  if (isGossip()) spreadNewView(replica, m.view);
  enterView(replica, m.view);
}
/** Whether a view has not begun for the validator. */
function isYetToBegin(replica: Validator, view: u32): bool {
  return view > replica.view || (view == replica.view && replica.isChanging);
}
/**
 * Begins a view at one validator. It votes to prepare the entries that the primary carries over from earlier views, and
 * the proposals of this view that arrived early.
 */
function enterView(replica: Validator, view: u32): void {
  const carried = primaryOf(view).carried;
  replica.view = view;
  replica.isChanging = false;
  // The entries before `carried.first` are already decided, and the validator `carried.informed` knows them all.
  replica.firstProposed = carried.first;
  restartTimeout(replica);
  if (replica.decided < carried.first) askFor(replica, carried.informed);
  for (let entry = carried.first; entry < carried.first + settings.window; entry++) {
    if (!isUnderWay(replica, entry)) continue;
    const slot = slotOf(replica, entry);
    // `openVotes` discards the slot's votes of earlier views. It returns false if the slot is already in a later one.
    if (!openVotes(slot, view)) continue;
    // The content that was prepared in an earlier view, or NO_CONTENT if the primary is free to choose.
    const required = requiredContent(view, entry);
    if (required != NO_CONTENT) slot.proposed = required;
    if (slot.proposed != NO_CONTENT) prepare(replica, slot);
  }
  propose(replica);
}

/** After a message of a later view, the validator asks its sender once for the proof that this view began. */
export function askForView(replica: Validator, sender: Node, view: u32): void {
  if (!isYetToBegin(replica, view) || replica.askedView == view) return;
  replica.askedView = view;
  replica.send.whichView(sender, { view });
}
/** Answers askForView with the view that the validator is in. */
export function onWhichView(replica: Validator, m: NewView): void {
  if (replica.isChanging) return;
  replica.send.newView(m.from, { view: replica.view });
  count.newViews++;
}
