/**
 * A PBFT validator's state: quorum sizes, entries in progress, and the view-change timer. Everything but the timer
 * survives a restart. "Replica" is the paper's word for a validator.
 */
import { NO_ALARM, setAlarm } from "./alarms";
import { requestTick, ticksOf } from "./decisions";
import { Phase, Slot, Validator, Votes, now, settings, validators } from "./pbft.model";

/** A wait doubles at most this many times. */
const DOUBLINGS_MAX = 6;

/** Largest number of liars that the validators tolerate: fewer than a third. */
export function faultsTolerated(): u32 {
  return Math.floor((validators.length - 1) / 3);
}
/** Any two sets of this size share an honest validator. It is 2 f + 1 of 3 f + 1. */
export function quorum(): u32 {
  return Math.floor((validators.length + faultsTolerated()) / 2) + 1;
}
export function primaryOf(view: u32): Validator {
  return validators[view % validators.length];
}
export function isLiar(replica: Validator): bool {
  return replica < settings.liars && replica < faultsTolerated();
}

// --- Entries under way

/** Whether an entry is in progress, i.e. between the paper's low and high water marks. */
export function isUnderWay(replica: Validator, entry: u32): bool {
  return entry >= replica.decided && entry < replica.decided + settings.window;
}
/** The slot of an entry. Slots form a ring, so one that still holds another entry is cleared and taken over. */
export function slotOf(replica: Validator, entry: u32): Slot {
  const slot = replica.slots[entry % settings.window];
  if (slot.entry == entry) return slot;
  slot.clear();
  slot.entry = entry;
  return slot;
}
/** The index of a vote set. The content's lowest bit distinguishes a lying primary's two proposals. */
export function voteSetIndex(phase: Phase, content: u32): u32 {
  return 2 * phase + (content % 2);
}
export function votesOf(slot: Slot, phase: Phase, content: u32): Votes {
  return slot.votes[voteSetIndex(phase, content)];
}
/**
 * Discards the votes of an earlier view.
 * @returns false when `view` itself is too old
 */
export function openVotes(slot: Slot, view: u32): bool {
  if (view <= slot.votesView) return view == slot.votesView;
  slot.votesView = view;
  slot.proposed = 0;
  slot.isCommitted = false;
  slot.hasLied = false;
  slot.fresh.clear();
  slot.votes.clear();
  return true;
}

// --- Time

/** Restarts the timeout for the next decision or the new primary. It doubles with each view that brings no decision. */
export function restartTimeout(replica: Validator): void {
  if (replica.decided >= settings.entries) replica.patienceEnd = NO_ALARM;
  else {
    const from = replica.isChanging ? now : Math.max(now, requestTick(replica.decided));
    // The timeout times 2^(failed - 1).
    replica.patienceEnd = from + (ticksOf(settings.viewTimeout) << (Math.max(1, replica.failed) - 1));
  }
  scheduleReplica(replica);
}
/** Sets the alarm to the earlier of the view-change timeout (`patienceEnd`) and `mergeAt`, which is 0 when unset. */
export function scheduleReplica(replica: Validator): void {
  setAlarm(replica, replica.mergeAt == 0 ? replica.patienceEnd : Math.min(replica.mergeAt, replica.patienceEnd));
}
export function noteFailure(replica: Validator): void {
  if (replica.failed <= DOUBLINGS_MAX) replica.failed++;
}
export function noteProgress(replica: Validator): void {
  replica.failed = 0;
  restartTimeout(replica);
}

export function startIfNew(replica: Validator): void {
  if (replica.started) return;
  replica.started = true;
  replica.mergeAt = 0;
  restartTimeout(replica);
}
