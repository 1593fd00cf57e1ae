/**
 * PBFT message routing. Without gossip, every message is broadcast to all validators. With gossip, it is sent to a few,
 * which forward it if it is new. Votes travel either individually or merged into one message with a bitmap of voters.
 *
 * A "replica" is a validator; as a number, it is its index in `validators`. A "content" is a number that identifies a
 * proposal for a log entry. A replica's "slot" for an entry holds the votes that it has seen in one view (`votesView`).
 *
 * `c` is the address of the worker's context, from which `inOrder` reads the trial's random keys.
 * `sizes` holds numbers that are derived from the parameters. Two of them stand for parameters that only pbft-gossip
 * has, and are 0 in other protocols: `relayFanout` (receivers per message) and `mergeMs` (the wait for more votes).
 */
import { inOrder } from "./committee-order";
import { ticksOf } from "./decisions";
import { NO_MERGE_DUE, scheduleReplica, voteSetIndex, slotOf } from "./pbft-rows";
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
/** The `index`th validator, not counting `replica` itself. */
function otherValidator(replica: Validator, index: u32): Validator {
  return validators[index >= replica ? index + 1 : index];
}
/**
 * The `index`th receiver of a broadcast. With gossip, `index` is ignored: the sender walks through its own random order
 * of the other validators, and `replica.cursor` keeps its position from one message to the next.
 */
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

/** Sends a newly seen vote, either immediately or merged with the votes that arrive within `mergeMs`. */
export function spreadVote(replica: Validator, slot: Slot, phase: Phase, content: u32, voter: Validator): void {
  if (isMerging()) {
    // `slot.fresh` lists the slot's vote sets that have gained a vote. The replica's alarm calls sendMerged for them.
    slot.fresh.add(voteSetIndex(phase, content));
    if (replica.mergeAt != NO_MERGE_DUE) return;
    replica.mergeAt = now + ticksOf(sizes.mergeMs);
    scheduleReplica(replica);
    return;
  }
  // With gossip, the replica also forwards the votes of others, which may be of a view that it has not reached.
  const view = isGossip() ? slot.votesView : replica.view;
  const entry = slot.entry!;
  const receivers = receiverCount();
  for (let i = 0; i < receivers; i++) {
    // nextReceiver alone gives the same result. Most messages are votes, so a broadcast saves that call for speed.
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

/** Called at the tick `mergeAt`. For each entry in progress, sends the vote sets that have gained a vote. */
export function sendMerged(replica: Validator): void {
  replica.mergeAt = NO_MERGE_DUE;
  for (let entry = replica.decided; entry < replica.decided + settings.window; entry++) {
    const slot = slotOf(replica, entry);
    for (const setIndex of slot.fresh) sendVoteSet(replica, slot, setIndex);
    slot.fresh.clear();
  }
}
/**
 * Sends one vote set as a merged message. A slot has two sets per phase, because a lying primary makes two proposals,
 * whose contents differ in the lowest bit. So `setIndex` is 2 * phase + that bit, and receivers need only that bit.
 */
function sendVoteSet(replica: Validator, slot: Slot, setIndex: u32): void {
  const phase = Math.floor(setIndex / 2) as Phase;
  const content = setIndex % 2;
  const view = slot.votesView;
  const entry = slot.entry!;
  // A vote set and the message's field `merged` are both the address of a bitmap of voters, but their types differ.
  // So the cast goes through the plain address, a u32. It copies nothing.
  const merged = slot.votes[setIndex] as u32 as Merged;
  // The bitmap has one bit per validator.
  const bytes = AGGREGATE_EXTRA_BYTES + Math.ceil(validators.length / 8);
  for (let i = 0; i < receiverCount(); i++) {
    const to = nextReceiver(replica, i);
    if (phase == Phase.prepare) replica.send.prepare(to, { content, view, entry, voter: replica, merged }, { bytes });
    else replica.send.commit(to, { content, view, entry, voter: replica, merged }, { bytes });
  }
  countVotesSent(phase);
}
