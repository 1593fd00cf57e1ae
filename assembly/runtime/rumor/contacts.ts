/**
 * Fast path for a rumor spread by single calls on the event clock, without loss or observation (`contacts` in
 * src/simulator/engine/plan/plan.ts). Calls are answered from the state at the start of the tick, so their order within
 * a tick does not matter and any worker may run any shard.
 *
 * contact-lists.ts has the layout of a contact, which is a call or an answer.
 *
 * Outgoing contacts are first listed as "drafts" in the worker's scratch memory, and `post` then sends the whole list.
 * Drafts are stored as columns of u32. A draft is the address of its cell in the first column, and each DRAFT_ constant
 * is a column's byte offset: `draft + DRAFT_KIND` holds its two flags, and `draft + 4` is the next draft.
 *
 * The CPU cannot predict whether a node is informed, so the loops never branch on it. They append to a list by always
 * writing the element, and then advancing the list's end by `keep << 2` bytes, where `keep` is 0 or 1.
 */
import { getBit, getU32, loadU32, mul32, mulHigh, setBit, setU32, storeU32, toF64 } from "../../memory";
import { mixWords } from "../../kernels/random";
import {
  ASKS, CARRIES, CONTACT_BYTES, CONTACT_INFO, CONTACT_TO, DRAFTS, DRAFT_FROM, DRAFT_KIND, DRAFT_RANDOM, DRAFT_TO,
} from "../layout/contacts";
import { CHUNK_BYTES, NODES, ORIGIN, PHASE_NODES_AT, SCRATCH_AT, SHARD, TICK } from "../layout/context";
import { INFORMED, REDUNDANT, REQUESTED, REQUESTS_ARRIVED, SENT } from "../layout/counters";
import { PHASE_END, PHASE_FIRST } from "../layout/nodes";
import { EVENT_PEER } from "../layout/values";
import { CHUNK_HEADER_BYTES, CHUNK_NEWS_END, CHUNK_NEXT, LIST_END, LIST_FIRST } from "../layout/wheel";
import { addArrived, addSent, field, shardOf } from "../access";
import { giveBack } from "../messages/wheel";
import { lateRow } from "../nodes/timers";
import { otherThan } from "../numbers/ranges";
import { firstKey, mixedBelow, secondKey } from "../numbers/short-random";
import { dueContacts, endOfChunk, post, senderShift } from "./contact-lists";

/** The protocol's field with one bit for each node, which is set once the node is informed. */
const INFORMED_FIELD: u32 = 0;
/** The flags of a node that makes no call. */
const NO_CALL: u32 = 0;

/** Receives all contacts that are due in this shard. Their list is a chain of fixed-size chunks of memory. */
export function receiveContacts(c: u32): void {
  const list = dueContacts(c);
  const first = getU32(list, LIST_FIRST);
  if (first == 0) return;
  // Answer all calls before informing any node, so that the answers reflect the start of the tick.
  for (let chunk = first; chunk != 0; chunk = getU32(chunk, CHUNK_NEXT)) answerChunk(c, chunk, endOfChunk(c, list, chunk));
  for (let chunk = first; chunk != 0; chunk = getU32(chunk, CHUNK_NEXT)) {
    inform(c, chunk + CHUNK_HEADER_BYTES, getU32(chunk, CHUNK_NEWS_END));
  }
  // Free the whole chain.
  const lastChunk: u32 = getU32(list, LIST_END) - getU32(c, CHUNK_BYTES);
  giveBack(c, first, lastChunk);
}

/**
 * Lets informed nodes answer the chunk's calls, and lists the uninformed nodes that receive the rumor. That list
 * overwrites the contacts that have been read, and its end is stored in the chunk's header, at CHUNK_NEWS_END.
 */
function answerChunk(c: u32, chunk: u32, end: u32): void {
  const start = chunk + CHUNK_HEADER_BYTES;
  const informedBits = field(c, INFORMED_FIELD);
  const shift = senderShift(c);
  const drafts = getU32(c, SCRATCH_AT);
  let draft = drafts;
  let newlyInformedEnd = start;
  let rumorCount: u32 = 0;
  for (let contact = start; contact < end; contact += CONTACT_BYTES) {
    const node = getU32(contact, CONTACT_TO);
    const info = getU32(contact, CONTACT_INFO);
    const knows = getBit(informedBits, node);
    const carriesRumor = (info >>> 1) & 1;
    const sender: u32 = info >>> shift;
    storeU32(draft + DRAFT_TO, sender);
    storeU32(draft + DRAFT_FROM, node);
    // The answer CARRIES the rumor unless the call did. An answer without a flag is only counted by `post`.
    storeU32(draft + DRAFT_KIND, ~info & CARRIES);
    // 1 if the node knows the rumor and the call ASKS for it: `knows` is 0 or 1, and ASKS is bit 0 of `info`.
    const isAnswered: u32 = knows & info;
    draft += isAnswered << 2;
    storeU32(newlyInformedEnd, node);
    const isNews: u32 = carriesRumor & ~knows;
    newlyInformedEnd += isNews << 2;
    rumorCount += carriesRumor;
  }
  // Convert bytes to counts. A list entry has 4 bytes (>>> 2), and a contact has 8 (>>> 3).
  const answers = (draft - drafts) >>> 2;
  const contactCount: u32 = (end - start) >>> 3;
  const newsCount: u32 = (newlyInformedEnd - start) >>> 2;
  addArrived(c, REQUESTS_ARRIVED, toF64(contactCount - rumorCount));
  addArrived(c, REDUNDANT, toF64(rumorCount - newsCount));
  addSent(c, SENT, toF64(answers));
  setU32(chunk, CHUNK_NEWS_END, newlyInformedEnd);
  post(c, answers);
}

/** Informs the listed nodes. The list may contain duplicates. */
function inform(c: u32, start: u32, end: u32): void {
  const informedBits = field(c, INFORMED_FIELD);
  let duplicates: u32 = 0;
  for (let at = start; at < end; at += 4) {
    duplicates += getBit(informedBits, loadU32(at));
    setBit(informedBits, loadU32(at));
  }
  addArrived(c, INFORMED, toF64(((end - start) >>> 2) - duplicates));
  addArrived(c, REDUNDANT, toF64(duplicates));
}

/**
 * Every node of the shard whose timer is due calls one peer.
 * @param pushes 1 when calls carry the rumor
 * @param pulls  1 when they ask for it
 */
export function callPeers(c: u32, pushes: u32, pulls: u32): void {
  // The origin knows the rumor from the first tick.
  if (getU32(c, TICK) == 0 && shardOf(c, getU32(c, ORIGIN)) == getU32(c, SHARD)) {
    setBit(field(c, INFORMED_FIELD), getU32(c, ORIGIN));
  }
  // The flags ("kind") of an uninformed and of an informed node's call. An uninformed node calls only to pull.
  const uninformedKind: u32 = pulls == 1 ? ASKS : NO_CALL;
  const informedKind: u32 = pushes == 0 ? uninformedKind : uninformedKind | CARRIES;
  // The list at PHASE_NODES_AT sorts a shard's nodes by "phase", the tick of the period at which their timer fires.
  // `lateRow` gives the range of indexes of those whose timer fired 0 ticks ago. They call in blocks of up to DRAFTS.
  const phaseRange = lateRow(c, 0);
  const end = getU32(phaseRange, PHASE_END);
  const nodes = getU32(c, PHASE_NODES_AT);
  let informedCount: u32 = 0;
  for (let index = getU32(phaseRange, PHASE_FIRST); index < end; index += DRAFTS) {
    const count: u32 = index + DRAFTS < end ? DRAFTS : end - index;
    informedCount += callBlock(c, nodes + (index << 2), count, uninformedKind, informedKind);
  }
  const uninformedCount = end - getU32(phaseRange, PHASE_FIRST) - informedCount;
  // Calls that only ask count as requests. Calls that carry the rumor count as sent copies.
  const requests = (informedKind == ASKS ? informedCount : 0) + (uninformedKind == ASKS ? uninformedCount : 0);
  addSent(c, REQUESTED, toF64(requests));
  addSent(c, SENT, toF64((informedKind & CARRIES) != 0 ? informedCount : 0));
}

/**
 * Sends the calls of the `count` nodes listed at `nodes`.
 * @returns how many of them know the rumor
 */
function callBlock(c: u32, nodes: u32, count: u32, uninformedKind: u32, informedKind: u32): u32 {
  const drafts = getU32(c, SCRATCH_AT);
  const informedCount = draftCalls(field(c, INFORMED_FIELD), drafts, nodes, count, uninformedKind, informedKind);
  const calls = uninformedKind == NO_CALL ? informedCount : count;
  const end = drafts + (calls << 2);
  // Give each draft a random word: a hash of its sender and of the stream id that draftCalls left in DRAFT_TO.
  mixWords(drafts + DRAFT_RANDOM, drafts + DRAFT_FROM, drafts + DRAFT_TO, calls, firstKey(c), secondKey(c));
  const otherNodes = getU32(c, NODES) - 1;
  // The main work is in the loop's header: `takePeers` chooses a peer for each draft, and nearly always reaches
  // `end`. If it stops at a draft, the body chooses that one peer without bias, and the header resumes after it.
  for (let draft = takePeers(drafts, end, otherNodes); draft < end; draft = takePeers(draft + 4, end, otherNodes)) {
    setPeer(draft, mixedBelow(firstKey(c), secondKey(c), loadU32(draft + DRAFT_FROM), EVENT_PEER, otherNodes));
  }
  post(c, calls);
  return informedCount;
}
/**
 * Writes a draft for each node that calls. Until its peer is chosen, DRAFT_TO holds the id of the random stream.
 * @returns how many of the nodes know the rumor
 */
function draftCalls(informedBits: u32, drafts: u32, nodes: u32, count: u32, uninformedKind: u32, informedKind: u32): u32 {
  const streamId = EVENT_PEER;
  let draft = drafts;
  let informedCount: u32 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const node = getU32(nodes, index);
    const knows = getBit(informedBits, node);
    storeU32(draft + DRAFT_FROM, node);
    // The mask is CARRIES | ASKS for an informed node, because `knows << 1` is then CARRIES. For others it is ASKS.
    storeU32(draft + DRAFT_KIND, informedKind & ((knows << 1) | ASKS));
    storeU32(draft + DRAFT_TO, streamId);
    // Keep the draft if the node is informed, or if uninformed nodes pull: `uninformedKind` is then ASKS, which is 1.
    draft += (uninformedKind | knows) << 2;
    informedCount += knows;
  }
  return informedCount;
}
/**
 * Converts random words to peers by Lemire's method: the choice is the high half of the product word * otherNodes.
 * @returns the first draft whose choice may be biased, because the low half is below `otherNodes`; or `end`
 */
function takePeers(first: u32, end: u32, otherNodes: u32): u32 {
  for (let draft = first; draft < end; draft += 4) {
    const word = loadU32(draft + DRAFT_RANDOM);
    if (mul32(word, otherNodes) < otherNodes) return draft;
    setPeer(draft, mulHigh(word, otherNodes));
  }
  return end;
}
/** Stores the receiver. `sampled` is an index among all nodes but the sender. */
function setPeer(draft: u32, sampled: u32): void {
  storeU32(draft + DRAFT_TO, otherThan(loadU32(draft + DRAFT_FROM), sampled));
}
