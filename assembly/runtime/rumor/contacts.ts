/**
 * Fast path for a rumor spread by single calls on the event clock, without loss or observation (`contacts` in
 * src/simulator/engine/plan/plan.ts). Calls are answered from the state at the start of the tick, so their order within
 * a tick does not matter and any worker may run any shard.
 *
 * A "contact" is a call or an answer in 8 bytes. Its flags say whether it ASKS for the rumor or CARRIES it. ASKS is 1
 * and CARRIES is 2, so the loops combine them directly with a node's bit `knows`, which is 1 if it is informed.
 *
 * Whether a node is informed is unpredictable, so the loops never branch on it. They work on blocks in separate passes:
 * first list the outgoing messages ("drafts") by receiver, sender and kind, then assign all delays.
 * `c` is the address of the worker's context (layout/context.ts).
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

const INFORMED_FIELD: u32 = 0;

/** Receives all contacts (calls and answers; see layout/contacts.ts) that are due in this shard. */
export function receiveContacts(c: u32): void {
  const list = dueContacts(c);
  const first = getU32(list, LIST_FIRST);
  if (first == 0) return;
  for (let chunk = first; chunk != 0; chunk = getU32(chunk, CHUNK_NEXT)) answerChunk(c, chunk, endOfChunk(c, list, chunk));
  for (let chunk = first; chunk != 0; chunk = getU32(chunk, CHUNK_NEXT)) {
    inform(c, chunk + CHUNK_HEADER_BYTES, getU32(chunk, CHUNK_NEWS_END));
  }
  giveBack(c, first, getU32(list, LIST_END) - getU32(c, CHUNK_BYTES));
}

/**
 * Informed nodes answer the chunk's calls. Uninformed nodes that receive a copy are listed in the chunk itself, over
 * the contacts already read, up to CHUNK_NEWS_END. A chunk's answers fit into one block of drafts.
 */
function answerChunk(c: u32, chunk: u32, end: u32): void {
  const start = chunk + CHUNK_HEADER_BYTES;
  const informed = field(c, INFORMED_FIELD);
  const shift = senderShift(c);
  const drafts = getU32(c, SCRATCH_AT);
  let draft = drafts;
  let newlyInformedEnd = start;
  let copies: u32 = 0;
  for (let m = start; m < end; m += CONTACT_BYTES) {
    const node = getU32(m, CONTACT_TO);
    // The sender is in the top bits. ASKS is bit 0, and CARRIES is bit 1.
    const info = getU32(m, CONTACT_INFO);
    const knows = getBit(informed, node);
    const carriesRumor = (info >>> 1) & 1;
    // Each draft and each node is always written, but kept only if its cursor then advances.
    storeU32(draft + DRAFT_TO, info >>> shift);
    storeU32(draft + DRAFT_FROM, node);
    // A caller that sent the rumor has it already, so its answer is only counted.
    storeU32(draft + DRAFT_KIND, ~info & CARRIES);
    // An informed node answers a contact that asks: only then is `knows & info` 1, and the cursor moves 4 bytes.
    draft += (knows & info) << 2;
    storeU32(newlyInformedEnd, node);
    newlyInformedEnd += (carriesRumor & ~knows) << 2;
    copies += carriesRumor;
  }
  const answers = (draft - drafts) >>> 2;
  addArrived(c, REQUESTS_ARRIVED, toF64(((end - start) >>> 3) - copies));
  addArrived(c, REDUNDANT, toF64(copies - ((newlyInformedEnd - start) >>> 2)));
  addSent(c, SENT, toF64(answers));
  setU32(chunk, CHUNK_NEWS_END, newlyInformedEnd);
  post(c, answers);
}

/** Informs the listed nodes. The list may contain duplicates. */
function inform(c: u32, start: u32, end: u32): void {
  const informed = field(c, INFORMED_FIELD);
  let duplicates: u32 = 0;
  for (let at = start; at < end; at += 4) {
    duplicates += getBit(informed, loadU32(at));
    setBit(informed, loadU32(at));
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
  if (getU32(c, TICK) == 0 && shardOf(c, getU32(c, ORIGIN)) == getU32(c, SHARD)) {
    setBit(field(c, INFORMED_FIELD), getU32(c, ORIGIN));
  }
  // The kind of call that an uninformed or an informed node makes. The former calls only to pull.
  const uninformedKind: u32 = pulls == 1 ? ASKS : 0;
  const informedKind: u32 = pushes == 0 ? uninformedKind : uninformedKind | CARRIES;
  const phaseRange = lateRow(c, 0);
  const end = getU32(phaseRange, PHASE_END);
  const nodes = getU32(c, PHASE_NODES_AT);
  let informedCount: u32 = 0;
  for (let index = getU32(phaseRange, PHASE_FIRST); index < end; index += DRAFTS) {
    informedCount += callBlock(c, nodes + (index << 2), index + DRAFTS < end ? DRAFTS : end - index, uninformedKind, informedKind);
  }
  const uninformed = end - getU32(phaseRange, PHASE_FIRST) - informedCount;
  // Calls that only ask count as requests. Calls that carry the rumor count as sent copies.
  const requests = (informedKind == ASKS ? informedCount : 0) + (uninformedKind == ASKS ? uninformed : 0);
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
  const calls = uninformedKind == 0 ? informedCount : count;
  const end = drafts + (calls << 2);
  mixWords(drafts + DRAFT_RANDOM, drafts + DRAFT_FROM, drafts + DRAFT_TO, calls, firstKey(c), secondKey(c));
  const otherNodes = getU32(c, NODES) - 1;
  for (let draft = takePeers(drafts, end, otherNodes); draft < end; draft = takePeers(draft + 4, end, otherNodes)) {
    setPeer(draft, mixedBelow(firstKey(c), secondKey(c), loadU32(draft + DRAFT_FROM), EVENT_PEER, otherNodes));
  }
  post(c, calls);
  return informedCount;
}
/**
 * Writes a draft for each node that calls. Until its peer is chosen, DRAFT_TO holds the number of the random stream.
 * @returns as callBlock
 */
function draftCalls(informed: u32, drafts: u32, nodes: u32, count: u32, uninformedKind: u32, informedKind: u32): u32 {
  const purpose = EVENT_PEER;
  let draft = drafts;
  let informedCount: u32 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const node = getU32(nodes, index);
    const knows = getBit(informed, node);
    storeU32(draft + DRAFT_FROM, node);
    // CARRIES is bit 1: only an informed node keeps it.
    storeU32(draft + DRAFT_KIND, informedKind & ((knows << 1) | ASKS));
    storeU32(draft + DRAFT_TO, purpose);
    // Keep the draft if the node is informed, or if uninformed nodes pull: `uninformedKind` is then ASKS, which is 1.
    draft += (uninformedKind | knows) << 2;
    informedCount += knows;
  }
  return informedCount;
}
/**
 * Converts random words to peers, as mixedBelow does.
 * @returns the first draft whose word may give a biased peer, which the caller then samples with mixedBelow
 */
function takePeers(first: u32, end: u32, otherNodes: u32): u32 {
  for (let draft = first; draft < end; draft += 4) {
    const word = loadU32(draft + DRAFT_RANDOM);
    if (mul32(word, otherNodes) < otherNodes) return draft;
    setPeer(draft, mulHigh(word, otherNodes));
  }
  return end;
}
function setPeer(draft: u32, sampled: u32): void {
  storeU32(draft + DRAFT_TO, otherThan(loadU32(draft + DRAFT_FROM), sampled));
}
