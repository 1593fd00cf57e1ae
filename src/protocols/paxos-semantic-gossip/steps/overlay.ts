/**
 * Floods the messages of Paxos: a node passes a new message on to all neighbours but its `source`, which is the
 * neighbour that sent it, or the node itself. Two settings save votes, by using what they mean ("semantic gossip"):
 * - With `filter`, a node drops the votes beyond a majority, since it has already passed on enough for a decision.
 * - With `mergeWait`, it collects votes for that many ms. Then it sends one message per log entry, with all voters.
 */
import { ticksOf } from "../../shared/steps/decisions";
import { Acceptor, Merged, Node, Slot, count, settings } from "../model";
import { majority, slotOf } from "./rows";

const BYTES_PER_WORD = 4;

export function floodPrepare(node: Node, source: Node, ballot: u32): void {
  for (const peer of node.neighbours) if (peer != source && peer != node) node.send.prepare(peer, { ballot });
}
export function floodPromise(node: Node, source: Node, ballot: u32, voter: Acceptor): void {
  for (const peer of node.neighbours) if (peer != source && peer != node) node.send.promise(peer, { ballot, voter });
}
export function floodProposal(node: Node, source: Node, value: u32, ballot: u32, entry: u32): void {
  const bytes = settings.entryBytes;
  for (const peer of node.neighbours) {
    if (peer != source && peer != node) node.send.proposal(peer, { value, ballot, entry }, { bytes });
  }
}

/**
 * Handles votes that are new to the node: filters them out, holds them back for merging, or forwards them at once.
 * @param slot the node's state for the log entry, which already has the new votes
 * @param votesBefore the number of votes in the slot before the new ones
 */
export function passVotes(node: Node, source: Node, slot: Slot, voter: Acceptor, votesBefore: u32): void {
  if (settings.filter && votesBefore >= majority()) count.filteredVotes += slot.votes.count() - votesBefore;
  else if (settings.mergeWait > 0) {
    // `isFresh` marks the slot for `onMergeEnds`. One timer serves all slots, and `isMerging` says that it is running.
    slot.isFresh = true;
    if (!node.isMerging) node.inTicks.mergeEnds(ticksOf(settings.mergeWait));
    node.isMerging = true;
  } else {
    let sent = 0;
    for (const peer of node.neighbours) {
      if (peer == source || peer == node) continue;
      node.send.vote(peer, { value: slot.value, ballot: slot.ballot, entry: slot.entry!, voter });
      sent++;
    }
    count.votesSent += sent;
  }
}

/** The end of `mergeWait`. For each entry with new votes (`isFresh`), all its votes go to all neighbours. */
export function onMergeEnds(node: Node): void {
  node.isMerging = false;
  if (!node.isUp) return;
  // A node has slots for `window` entries on each side of its first undecided entry, `node.decided`.
  const first = node.decided - Math.min(node.decided, settings.window);
  for (let entry = first; entry < node.decided + settings.window; entry++) {
    const slot = slotOf(node, entry);
    if (!slot.isFresh) continue;
    slot.isFresh = false;
    // `slot.votes` is a bit set of voters. `Merged` has the same layout, so the cast only retypes its address.
    const merged = slot.votes as u32 as Merged;
    const bytes = BYTES_PER_WORD * merged.words.length;
    for (const peer of node.neighbours) {
      if (peer == node) continue;
      // The receiver of a merged vote ignores `voter`.
      node.send.vote(peer, { value: slot.value, ballot: slot.ballot, entry, voter: node as Acceptor, merged }, { bytes });
      count.votesSent++;
    }
  }
}
