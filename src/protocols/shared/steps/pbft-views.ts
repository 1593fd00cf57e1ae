/**
 * PBFT view changes (sections 4.4 and 4.5.2). A validator that times out stops voting and requests the next view. Once
 * a quorum has done so, that view's primary takes over and re-proposes every entry they had prepared. The model reads
 * those entries from the senders' durable state, which is frozen until the new view begins, instead of from their
 * messages. What it collects is stored in the primary's `carried`.
 */
import { carry, openCarried } from "./carried";
import { askFor } from "./decisions";
import { faultsTolerated, isUnderWay, noteFailure, openVotes, primaryOf, quorum, restartTimeout, slotOf } from "./pbft-rows";
import { isGossip, spreadNewView, spreadViewChange } from "./pbft-spread";
import { prepare, propose, requiredContent } from "./pbft-votes";
import { NewView, Node, Validator, ViewChange, count, settings, validators } from "./pbft.model";

/**
 * Requests the next view, with two exceptions. A primary never times out in its own view. And a pending view change
 * times out only once a quorum has asked for it; until then, the validator repeats its request.
 */
export function onViewTimeout(replica: Validator): void {
  const hasTimedOut = replica.isChanging ? countAskingAtLeast(replica, replica.view) >= quorum() : primaryOf(replica.view) != replica;
  if (hasTimedOut) requestView(replica, replica.view + 1);
  else {
    restartTimeout(replica);
    if (replica.isChanging) spreadViewChange(replica, replica.view, replica);
  }
}
/** The number of validators that, as far as `replica` knows, have asked for `view` or a later one. */
function countAskingAtLeast(replica: Validator, view: u32): u32 {
  let askers = 0;
  for (const asked of replica.viewChanges) if (asked >= view) askers++;
  return askers;
}

function requestView(replica: Validator, view: u32): void {
  noteFailure(replica);
  replica.view = view;
  replica.isChanging = true;
  restartTimeout(replica);
  spreadViewChange(replica, view, replica);
  countRequest(replica, replica, view);
}

export function onViewChange(replica: Validator, m: ViewChange): void {
  if (replica.viewChanges[m.voter] >= m.view) return;
  if (isGossip()) spreadViewChange(replica, m.view, m.voter);
  countRequest(replica, m.voter, m.view);
}
/**
 * Counts a view-change request. A validator joins once f + 1 others request later views, since at least one is honest.
 * The new primary takes over at a quorum.
 */
function countRequest(replica: Validator, voter: Validator, view: u32): void {
  const isNewRequester = replica.viewChanges[voter] < replica.view && view >= replica.view;
  replica.viewChanges[voter] = view;
  const forThisOrLater = countAskingAtLeast(replica, replica.view);
  const forLater = countAskingAtLeast(replica, replica.view + 1);
  // The timeout of a pending view change starts when its quorum is complete.
  if (isNewRequester && replica.isChanging && forThisOrLater == quorum()) restartTimeout(replica);
  if (forLater > faultsTolerated()) requestView(replica, nextAskedView(replica));
  else if (replica.isChanging && primaryOf(replica.view) == replica && forThisOrLater - forLater >= quorum()) takeOver(replica);
}
function nextAskedView(replica: Validator): u32 {
  let least = 0xffffffff;
  for (const asked of replica.viewChanges) if (asked > replica.view) least = Math.min(least, asked);
  return least;
}

/** The new primary collects what the validators that asked have prepared. */
function takeOver(primary: Validator): void {
  const view = primary.view;
  let bestInformed = primary;
  for (const other of validators) {
    if (primary.viewChanges[other] == view && other.decided > bestInformed.decided) bestInformed = other;
  }
  openCarried(primary.carried, view, bestInformed);
  for (const other of validators) {
    if (primary.viewChanges[other] != view) continue;
    for (let entry = bestInformed.decided; isUnderWay(other, entry); entry++) {
      const slot = slotOf(other, entry);
      carry(primary.carried, entry, slot.preparedView, slot.prepared);
    }
  }
  count.viewsBegun++;
  spreadNewView(primary, view);
  enterView(primary, view);
}

export function onNewView(replica: Validator, m: NewView): void {
  // `carried.term` is the view that the primary last took over. It may have gone on to another view meanwhile.
  if (!isAhead(replica, m.view) || primaryOf(m.view).carried.term != m.view) return;
  if (isGossip()) spreadNewView(replica, m.view);
  enterView(replica, m.view);
}
/** Whether a view has not begun for the validator. */
function isAhead(replica: Validator, view: u32): bool {
  return view > replica.view || (view == replica.view && replica.isChanging);
}
/** The validator prepares what the primary carries over, and the proposals that it has kept. */
function enterView(replica: Validator, view: u32): void {
  const carried = primaryOf(view).carried;
  replica.view = view;
  replica.isChanging = false;
  replica.firstProposed = carried.first;
  restartTimeout(replica);
  if (replica.decided < carried.first) askFor(replica, carried.informed);
  for (let entry = carried.first; entry < carried.first + settings.window; entry++) {
    if (!isUnderWay(replica, entry)) continue;
    const slot = slotOf(replica, entry);
    if (!openVotes(slot, view)) continue;
    const required = requiredContent(view, entry);
    if (required != 0) slot.proposed = required;
    if (slot.proposed != 0) prepare(replica, slot);
  }
  propose(replica);
}

/** After a message of a later view, the validator asks its sender once for the proof that this view began. */
export function askForView(replica: Validator, sender: Node, view: u32): void {
  if (!isAhead(replica, view) || replica.askedView == view) return;
  replica.askedView = view;
  replica.send.whichView(sender, { view });
}
export function onWhichView(replica: Validator, m: NewView): void {
  if (replica.isChanging) return;
  replica.send.newView(m.from, { view: replica.view });
  count.newViews++;
}
