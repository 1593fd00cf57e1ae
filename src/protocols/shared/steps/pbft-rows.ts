/**
 * A PBFT validator's state: quorum sizes, entries in progress, and the view-change timer. Everything but the timer
 * survives a restart. "Replica" is the paper's word for a validator. As a number, a `Validator` is its node id.
 *
 * Validators decide the entries of a log in order, and `replica.decided` counts those that one knows. In each numbered
 * "view", one validator is the primary, which proposes a "content" for each entry: a number that identifies the
 * proposal. An honest primary proposes an even number. A lying primary also proposes the next, odd one.
 */
import { NO_ALARM, setAlarm } from "./alarms";
import { requestTick, ticksOf } from "./decisions";
import { Phase, Slot, Validator, Votes, now, settings, validators } from "./pbft.model";
import { memberInTurn, turnOf } from "./succession";

/** The view-change timeout doubles at most this many times. */
const DOUBLINGS_MAX = 6;
/** The content that means that there is no proposal. */
export const NO_CONTENT = 0;
/** `replica.mergeAt` is the tick at which a validator sends its batched votes. It has this value if there are none. */
export const NO_MERGE_DUE = 0;

/** The paper's f: the largest number of liars that the validators tolerate, which is fewer than a third. */
export function faultsTolerated(): u32 {
  return Math.floor((validators.length - 1) / 3);
}
/** Any two sets of this size share an honest validator. It is 2 f + 1 of 3 f + 1. */
export function quorum(): u32 {
  return Math.floor((validators.length + faultsTolerated()) / 2) + 1;
}
export function primaryOf(view: u32): Validator {
  return memberInTurn(view) as Validator;
}
/** The liars are the first primaries: `settings.liars` of them, but at most f. */
export function isLiar(replica: Validator): bool {
  return turnOf(replica) < Math.min(settings.liars, faultsTolerated());
}

// --- Entries under way

/** Whether an entry is among the next `window` entries to decide, i.e. between the paper's low and high water marks. */
export function isUnderWay(replica: Validator, entry: u32): bool {
  return entry >= replica.decided && entry < replica.decided + settings.window;
}
/**
 * The slot that holds an entry's proposal and votes. Slots form a ring, so one that still holds another entry is
 * cleared and taken over.
 */
export function slotOf(replica: Validator, entry: u32): Slot {
  const slot = replica.slots[entry % settings.window];
  if (slot.entry == entry) return slot;
  slot.clear();
  slot.entry = entry;
  return slot;
}
/**
 * The index of a set of voters in `slot.votes`. Each phase has two sets, one for each proposal of a lying primary:
 * 0 and 1 are the prepare votes for the even and the odd content, and 2 and 3 are the commit votes.
 */
export function voteSetIndex(phase: Phase, content: u32): u32 {
  return 2 * phase + (content % 2);
}
export function votesOf(slot: Slot, phase: Phase, content: u32): Votes {
  return slot.votes[voteSetIndex(phase, content)];
}
/**
 * Makes the slot ready for the votes of `view`. A slot holds the proposal and votes of one view only (`votesView`), so
 * those of an earlier view are discarded.
 * @returns false if the slot already holds a later view
 */
export function openVotes(slot: Slot, view: u32): bool {
  if (view <= slot.votesView) return view == slot.votesView;
  slot.votesView = view;
  slot.proposed = NO_CONTENT;
  slot.isCommitted = false;
  slot.hasLied = false;
  // `fresh` lists the vote sets that have votes still to be passed on.
  slot.fresh.clear();
  slot.votes.clear();
  return true;
}

// --- Time

/**
 * Restarts the view-change timeout, which expires at the tick `patienceEnd`. During a view change (`isChanging`), the
 * validator waits for the new primary. Otherwise it waits for the next decision, but not before a client requests it.
 */
export function restartTimeout(replica: Validator): void {
  if (replica.decided >= settings.entries) replica.patienceEnd = NO_ALARM;
  else {
    const from = replica.isChanging ? now : Math.max(now, requestTick(replica.decided));
    // `failed` counts the view changes requested since the last decision. Each one after the first doubles the timeout.
    const doublings: u32 = Math.max(1, replica.failed) - 1;
    replica.patienceEnd = from + (ticksOf(settings.viewTimeout) << doublings);
  }
  scheduleReplica(replica);
}
/**
 * Sets the validator's single alarm to its next deadline: the view-change timeout, or the sending of batched votes.
 * Without a timeout, `patienceEnd` is NO_ALARM, which is later than any tick.
 */
export function scheduleReplica(replica: Validator): void {
  setAlarm(replica, replica.mergeAt == NO_MERGE_DUE ? replica.patienceEnd : Math.min(replica.mergeAt, replica.patienceEnd));
}
/** Counts a request for a view change, up to the limit on doublings. */
export function noteFailure(replica: Validator): void {
  if (replica.failed <= DOUBLINGS_MAX) replica.failed++;
}
/** Called when a validator learns of a decision. Restarts the timeout at its shortest length. */
export function noteProgress(replica: Validator): void {
  replica.failed = 0;
  restartTimeout(replica);
}

/** Starts the timer of a validator that has just started or restarted. A restart clears `started`. */
export function startIfNew(replica: Validator): void {
  if (replica.started) return;
  replica.started = true;
  replica.mergeAt = NO_MERGE_DUE;
  restartTimeout(replica);
}
