/**
 * Semantic gossip. A node passes a new message on over all its other links. With `filter` it leaves out votes beyond a
 * majority, since its neighbours have a majority by then. With `mergeWait` it sends equal votes as one message.
 */
import { ticksOf } from "../../shared/steps/decisions";
import { Acceptor, Merged, Node, Slot, count, settings } from "../model";
import { majority, slotOf } from "./rows";

/** @param source the neighbour that sent it, or the node itself */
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
 * @param before the number of votes that it had
 */
export function passVotes(node: Node, source: Node, slot: Slot, voter: Acceptor, before: u32): void {
  if (settings.filter && before >= majority()) count.filteredVotes += slot.votes.count() - before;
  else if (settings.mergeWait > 0) {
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
  const first = node.decided - Math.min(node.decided, settings.window);
  for (let entry = first; entry < node.decided + settings.window; entry++) {
    const slot = slotOf(node, entry);
    if (!slot.isFresh) continue;
    slot.isFresh = false;
    const merged = slot.votes as u32 as Merged;
    const bytes = 4 * merged.words.length;
    for (const peer of node.neighbours) {
      if (peer == node) continue;
      node.send.vote(peer, { value: slot.value, ballot: slot.ballot, entry, voter: node as Acceptor, merged }, { bytes });
      count.votesSent++;
    }
  }
}
