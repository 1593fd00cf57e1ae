/**
 * The first batch stage (see stages.ts): chooses the receivers of messages flagged ANY_PEER, with the same results
 * as choosePeers. A "slot" is the index of a peer within one action. The entries of an action are adjacent, so those
 * of its earlier slots begin at `entry - (slot << 2)`. A "block" is 1024 consecutive nodes, whose random words are
 * generated together on a round clock; `node >>> 10` is a node's block.
 * A word gives a number below n as the high half of word * n (Lemire's method). If the low half is below n, the
 * result may be biased, and a slow path decides.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, loadU32, mul32, mulHigh, storeU32 } from "../../memory";
import { hasRepeats, readEdgeRows, readTargets, takeAnyEdges, takeAnyPeers, takeWordsOfBlock } from "../../kernels/batch";
import { mixWords } from "../../kernels/random";
import { EVENT_CLOCK, GRAPH, LOSS_BY_SLOT, NODES, OFFSETS_AT, SCRATCH_AT, SLOTS, TARGETS_AT } from "../layout/context";
import { ANY_PEER, KIND_SLOT, SLOT_SHIFT } from "../layout/message";
import { POST_DELAY, POST_EDGE, POST_FROM, POST_KIND, POST_RANDOM, POST_ROW, POST_TO } from "../layout/outbox";
import { EVENT_PEER } from "../layout/values";
import { slotFates } from "../network/loss";
import { otherThan } from "../numbers/ranges";
import { firstKey, mixedBelow, secondKey } from "../numbers/short-random";
import { pickEdge, pickSlots } from "../peers/peers";
import { isListed } from "../peers/selection";
import { firstDeferred, moveDeferred } from "./deferred";
import { copyOwnWords, wordsOfPost } from "./entries";

/**
 * Chooses the receivers. Until then, the receiver column of such an entry holds EVENT_PEER and its slot.
 * @param allNeedPeers whether all entries have ANY_PEER
 * @returns the new end of the entries
 */
export function stagePeers(c: u32, first: u32, end: u32, allNeedPeers: bool): u32 {
  const isGraph = getU32(c, GRAPH) == 1;
  // Step 1: give each entry a random word. On an event clock it is a hash of the sender and the slot.
  if (getU32(c, EVENT_CLOCK) == 1) {
    mixWords(first + POST_RANDOM, first + POST_FROM, first + POST_TO, (end - first) >>> 2, firstKey(c), secondKey(c));
  } else {
    // On a round clock it comes from the sender's block. On the complete graph that word is already the peer's id, so
    // step 2 is not needed.
    takeBlockWords(c, first, end, isGraph ? POST_RANDOM : POST_TO);
    if (!isGraph) return end;
  }
  // Step 2 with neighbour lists, on either clock: turn each word into an edge, and the edge into its target.
  if (isGraph) {
    readEdgeRows(first, end, getU32(c, OFFSETS_AT));
    // takeAnyEdges is a fast pass for single-peer actions. chooseEdges does the rest, and returns false if it has
    // left surplus entries, which must then be removed.
    const firstUnchosen = allNeedPeers && getU32(c, SLOTS) == 1 ? takeAnyEdges(first, end) : first;
    const newEnd = chooseEdges(c, firstUnchosen, end) ? end : dropSurplus(c, first, end);
    if (allNeedPeers) readTargets(first, newEnd, getU32(c, TARGETS_AT));
    else readSomeTargets(getU32(c, TARGETS_AT), first, newEnd);
    return newEnd;
  }
  // Step 2 on the complete graph, on an event clock: turn each word into a peer. Each pass takes over where the faster
  // one before it stops: takeAnyPeers, takePeers, choosePeerSlowly. If the first pass chose a peer twice in one action,
  // the second starts from the top.
  const otherNodes = getU32(c, NODES) - 1;
  let firstSlow = takeAnyPeers(first, end, otherNodes);
  if (hasRepeats(first, firstSlow, getU32(c, SLOTS))) firstSlow = first;
  for (let entry = takePeers(firstSlow, end, otherNodes); entry < end; entry = takePeers(entry + 4, end, otherNodes)) {
    choosePeerSlowly(c, entry, otherNodes);
  }
  return end;
}

function slotOf(entry: u32): u32 {
  return (loadU32(entry + POST_KIND) & KIND_SLOT) >>> SLOT_SHIFT;
}

/** Round clock: copies the word of each entry from the block of its sender into a column. Losses come from blocks too. */
function takeBlockWords(c: u32, first: u32, end: u32, column: u32): void {
  let entry = first;
  while (entry < end && (loadU32(entry + POST_KIND) & ANY_PEER) == 0) entry += 4;
  while (entry < end) {
    pickSlots(c, loadU32(entry + POST_FROM) >>> 10, getU32(c, SLOTS));
    const next = takeWordsOfBlock(entry, end, getU32(c, SCRATCH_AT), column);
    if (getU32(c, LOSS_BY_SLOT) != 0) addFates(c, entry, next);
    entry = next;
  }
}
/** Adds to each entry's kind the flags that say whether the message of its slot is lost. */
function addFates(c: u32, first: u32, end: u32): void {
  for (let entry = first; entry < end; entry += 4) {
    const kind = loadU32(entry + POST_KIND);
    if ((kind & ANY_PEER) != 0) storeU32(entry + POST_KIND, kind | slotFates(c, loadU32(entry + POST_FROM), slotOf(entry)));
  }
}

/**
 * Converts random words to peers.
 * @returns the first entry whose word may be biased, or gives the peer of an earlier slot
 */
function takePeers(first: u32, end: u32, otherNodes: u32): u32 {
  for (let entry = first; entry < end; entry += 4) {
    if ((loadU32(entry + POST_KIND) & ANY_PEER) == 0) continue;
    const word = loadU32(entry + POST_RANDOM);
    if (mul32(word, otherNodes) < otherNodes) return entry; // the word may be biased
    const peer = otherThan(loadU32(entry + POST_FROM), mulHigh(word, otherNodes));
    const slot = slotOf(entry);
    for (let earlierEntry = entry - (slot << 2); earlierEntry < entry; earlierEntry += 4) {
      if (loadU32(earlierEntry + POST_TO) == peer) return entry;
    }
    storeU32(entry + POST_TO, peer);
  }
  return end;
}

/** Samples without bias until the peer differs from those of earlier slots. `salt << 18` gives each retry a new key. */
function choosePeerSlowly(c: u32, entry: u32, otherNodes: u32): void {
  const from = loadU32(entry + POST_FROM);
  const slot = slotOf(entry);
  for (let salt: u32 = 0; ; salt++) {
    const peer = otherThan(from, mixedBelow(firstKey(c), secondKey(c), from, EVENT_PEER | (salt << 18) | slot, otherNodes));
    storeU32(entry + POST_TO, peer);
    if (!isListed(entry - (slot << 2) + POST_TO, slot, peer)) return;
  }
}

/**
 * Chooses an edge for each entry; readEdgeRows has left the degree in POST_DELAY. A node with fewer neighbours than slots
 * sends to all of them, and its surplus entries get the kind 0.
 * @returns true when there is no surplus entry
 */
function chooseEdges(c: u32, first: u32, end: u32): bool {
  let hasNoSurplus = true;
  const slots = getU32(c, SLOTS);
  for (let entry = first; entry < end; entry += 4) {
    if ((loadU32(entry + POST_KIND) & ANY_PEER) == 0) continue;
    const slot = slotOf(entry);
    const degree = loadU32(entry + POST_DELAY);
    const word = loadU32(entry + POST_RANDOM);
    let edge = loadU32(entry + POST_ROW) + (degree <= slots ? slot : mulHigh(word, degree));
    if (slot >= degree) {
      storeU32(entry + POST_KIND, 0);
      hasNoSurplus = false;
    } else if (degree > slots && (mul32(word, degree) < degree || isListed(entry - (slot << 2) + POST_EDGE, slot, edge))) {
      // The word may give a biased edge, or an earlier slot has chosen the same edge.
      edge = chooseEdgeSlowly(c, entry, slot, degree);
    }
    storeU32(entry + POST_EDGE, edge);
  }
  return hasNoSurplus;
}
function chooseEdgeSlowly(c: u32, entry: u32, slot: u32, degree: u32): u32 {
  const from = loadU32(entry + POST_FROM);
  return pickEdge(c, from, slot, loadU32(entry + POST_ROW), degree, entry - (slot << 2) + POST_EDGE);
}

/**
 * Removes the entries without a kind.
 * @returns the new end
 */
function dropSurplus(c: u32, first: u32, end: u32): u32 {
  let destination = first;
  let deferredItem = firstDeferred(c);
  for (let entry = first; entry < end; entry += 4) {
    deferredItem = moveDeferred(c, deferredItem, entry, destination);
    if (loadU32(entry + POST_KIND) == 0) continue;
    // Move the columns from POST_TO to POST_EDGE. POST_FROM, the second, is also the distance between two columns.
    for (let column = POST_TO; column <= POST_EDGE; column += POST_FROM) storeU32(destination + column, loadU32(entry + column));
    copyOwnWords(c, wordsOfPost(c, (destination - first) >>> 2), wordsOfPost(c, (entry - first) >>> 2));
    destination += 4;
  }
  moveDeferred(c, deferredItem, end, destination);
  return destination;
}

/** Sets the receiver of each ANY_PEER entry to the target of its edge. */
function readSomeTargets(targets: u32, first: u32, end: u32): void {
  for (let entry = first; entry < end; entry += 4) {
    if ((loadU32(entry + POST_KIND) & ANY_PEER) != 0) storeU32(entry + POST_TO, getU32(targets, loadU32(entry + POST_EDGE)));
  }
}
