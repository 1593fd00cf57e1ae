/**
 * PBFT view changes (sections 4.4 and 4.5.2). A validator that times out stops voting and requests the next view. Once
 * a quorum has done so, that view's primary takes over and re-proposes every entry they had prepared. The model reads
 * those entries from the senders' durable state, which is frozen until the new view begins, instead of from their
 * messages.
 */
import { carry, openCarried } from "./carried";
import { askFor } from "./decisions";
import { faults, isUnderWay, noteFailure, openVotes, primaryOf, quorum, restartPatience, slotOf } from "./pbft-rows";
import { isGossip, spreadNewView, spreadViewChange } from "./pbft-spread";
import { boundContent, prepare, propose } from "./pbft-votes";
import { NewView, Node, Validator, ViewChange, count, settings, validators } from "./pbft.model";

/** The timer of a view change starts when a quorum has asked. Until then the validator repeats its request. A primary has no timer. */
export function onPatienceEnd(replica: Validator): void {
  const isTimed = replica.isChanging ? askersFrom(replica, replica.view) >= quorum() : primaryOf(replica.view) != replica;
  if (isTimed) seekView(replica, replica.view + 1);
  else {
    restartPatience(replica);
    if (replica.isChanging) spreadViewChange(replica, replica.view, replica);
  }
}
/** Validators that asked for this view or a later one. */
function askersFrom(replica: Validator, view: u32): u32 {
  let askers = 0;
  for (const asked of replica.viewChanges) if (asked >= view) askers++;
  return askers;
}

function seekView(replica: Validator, view: u32): void {
  noteFailure(replica);
  replica.view = view;
  replica.isChanging = true;
  restartPatience(replica);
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
  const isFirst = replica.viewChanges[voter] < replica.view && view >= replica.view;
  replica.viewChanges[voter] = view;
  const askers = askersFrom(replica, replica.view);
  const ahead = askersFrom(replica, replica.view + 1);
  if (isFirst && replica.isChanging && askers == quorum()) restartPatience(replica);
  if (ahead > faults()) seekView(replica, nextAskedView(replica));
  else if (replica.isChanging && primaryOf(replica.view) == replica && askers - ahead >= quorum()) takeOver(replica);
}
function nextAskedView(replica: Validator): u32 {
  let least = 0xffffffff;
  for (const asked of replica.viewChanges) if (asked > replica.view) least = Math.min(least, asked);
  return least;
}

/** The new primary collects what the validators that asked have prepared. */
function takeOver(primary: Validator): void {
  const view = primary.view;
  let informed = primary;
  for (const other of validators) {
    if (primary.viewChanges[other] == view && other.decided > informed.decided) informed = other;
  }
  openCarried(primary.carried, view, informed);
  for (const other of validators) {
    if (primary.viewChanges[other] != view) continue;
    for (let entry = informed.decided; isUnderWay(other, entry); entry++) {
      const slot = slotOf(other, entry);
      carry(primary.carried, entry, slot.preparedView, slot.prepared);
    }
  }
  count.viewsBegun++;
  spreadNewView(primary, view);
  enter(primary, view);
}

export function onNewView(replica: Validator, m: NewView): void {
  // The primary may have gone on to another view meanwhile.
  if (!isAhead(replica, m.view) || primaryOf(m.view).carried.term != m.view) return;
  if (isGossip()) spreadNewView(replica, m.view);
  enter(replica, m.view);
}
/** Whether a view has not begun for the validator. */
function isAhead(replica: Validator, view: u32): bool {
  return view > replica.view || (view == replica.view && replica.isChanging);
}
/** The validator prepares what the primary carries over, and the proposals that it has kept. */
function enter(replica: Validator, view: u32): void {
  const carried = primaryOf(view).carried;
  replica.view = view;
  replica.isChanging = false;
  replica.firstProposed = carried.first;
  restartPatience(replica);
  if (replica.decided < carried.first) askFor(replica, carried.informed);
  for (let entry = carried.first; entry < carried.first + settings.window; entry++) {
    if (!isUnderWay(replica, entry)) continue;
    const slot = slotOf(replica, entry);
    if (!openVotes(slot, view)) continue;
    const bound = boundContent(view, entry);
    if (bound != 0) slot.proposed = bound;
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
