/**
 * PBFT message routing. Without gossip, every message is broadcast to all validators. With gossip, it is sent to a few,
 * which forward it if it is new. Votes travel either individually or merged into one message with a bitmap of voters.
 */
import { inOrder } from "./committee-order";
import { ticksOf } from "./decisions";
import { scheduleReplica, voteSetIndex, slotOf } from "./pbft-rows";
import { Merged, Phase, Slot, Validator, c, count, now, settings, sizes, validators } from "./pbft.model";

/** Bytes that an aggregate of signatures has beyond a single one. */
const AGGREGATE_EXTRA_BYTES = 32;

export function isGossip(): bool {
  return sizes.relayFanout > 0;
}
export function isMerging(): bool {
  return sizes.mergeMs > 0;
}

/** How many validators get a message. */
function receiverCount(): u32 {
  return isGossip() ? Math.min(sizes.relayFanout, validators.length - 1) : validators.length - 1;
}
function otherValidator(replica: Validator, index: u32): Validator {
  return validators[index >= replica ? index + 1 : index];
}
/** The `index`th receiver of a broadcast. With gossip, the next validator in the sender's own random order instead. */
function nextReceiver(replica: Validator, index: u32): Validator {
  if (!isGossip()) return otherValidator(replica, index);
  replica.cursor++;
  return validators[inOrder(c, replica, replica.cursor - 1, validators.length)];
}

export function sendProposal(replica: Validator, to: Validator, content: u32, view: u32, entry: u32): void {
  replica.send.prePrepare(to, { content, view, entry }, { bytes: settings.entryBytes });
  count.prePrepares++;
}
export function spreadProposal(replica: Validator, content: u32, view: u32, entry: u32): void {
  for (let i = 0; i < receiverCount(); i++) sendProposal(replica, nextReceiver(replica, i), content, view, entry);
}
export function spreadViewChange(replica: Validator, view: u32, voter: Validator): void {
  for (let i = 0; i < receiverCount(); i++) replica.send.viewChange(nextReceiver(replica, i), { view, voter });
  count.viewChanges += receiverCount();
}
export function spreadNewView(replica: Validator, view: u32): void {
  for (let i = 0; i < receiverCount(); i++) replica.send.newView(nextReceiver(replica, i), { view });
  count.newViews += receiverCount();
}

/** Sends a newly seen vote, either immediately or merged with the votes that arrive within `mergeWait`. */
export function spreadVote(replica: Validator, slot: Slot, phase: Phase, content: u32, voter: Validator): void {
  if (isMerging()) {
    slot.fresh.add(voteSetIndex(phase, content));
    if (replica.mergeAt != 0) return;
    replica.mergeAt = now + ticksOf(sizes.mergeMs);
    scheduleReplica(replica);
    return;
  }
  const view = isGossip() ? slot.votesView : replica.view;
  const entry = slot.entry!;
  const receivers = receiverCount();
  for (let i = 0; i < receivers; i++) {
    // nextReceiver is too large to be inlined, and most messages are votes.
    const to = isGossip() ? nextReceiver(replica, i) : otherValidator(replica, i);
    if (phase == Phase.prepare) replica.send.prepare(to, { content, view, entry, voter });
    else replica.send.commit(to, { content, view, entry, voter });
  }
  countVotesSent(phase);
}
function countVotesSent(phase: Phase): void {
  if (phase == Phase.prepare) count.prepares += receiverCount();
  else count.commits += receiverCount();
}

/** Called when `mergeWait` is over. Sends each vote set that has gained a vote (`slot.fresh`) to a few validators. */
export function sendMerged(replica: Validator): void {
  replica.mergeAt = 0;
  for (let entry = replica.decided; entry < replica.decided + settings.window; entry++) {
    const slot = slotOf(replica, entry);
    for (const setIndex of slot.fresh) sendSet(replica, slot, setIndex);
    slot.fresh.clear();
  }
}
/** Sends one merged vote set. The view and the content's lowest bit identify the proposal. */
function sendSet(replica: Validator, slot: Slot, setIndex: u32): void {
  // The inverse of voteSetIndex.
  const phase = Math.floor(setIndex / 2) as Phase;
  const content = setIndex % 2;
  const view = slot.votesView;
  const entry = slot.entry!;
  const merged = slot.votes[setIndex] as u32 as Merged;
  const bytes = AGGREGATE_EXTRA_BYTES + Math.ceil(validators.length / 8);
  for (let i = 0; i < receiverCount(); i++) {
    const to = nextReceiver(replica, i);
    if (phase == Phase.prepare) replica.send.prepare(to, { content, view, entry, voter: replica, merged }, { bytes });
    else replica.send.commit(to, { content, view, entry, voter: replica, merged }, { bytes });
  }
  countVotesSent(phase);
}
