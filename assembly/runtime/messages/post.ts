/**
 * The functions with which a protocol's steps send messages. The engine counts each message, and applies loss, delay,
 * partitions and rate limits. A message to a node that is down is lost on arrival (network/arrival.ts).
 *
 * Each function returns the address at which to write the payload (MESSAGE_PAYLOAD) and the protocol's own words. It is
 * valid until the next message or timer is sent, and does not reveal whether the message is lost.
 *
 * The fast path (addPost) "stages" a message: it appends it to the outbox, which sends in batches. The context words
 * STAGING, REPLY_STAGING and PEER_STAGING hold the batch size, or 0 while that path is off, so a single comparison
 * detects both a full outbox and a disabled path.
 *
 * postOne bypasses the outbox. It needs the "whole" kind: the kind's number with all its flags, such as OVER_TCP.
 */
import { getU32 } from "../../memory";
import { LATENCY, OUTBOX_COUNT, PEER_STAGING, REPLY_STAGING, STAGING, TARGETS_AT } from "../layout/context";
import { ANY_PEER, IN_ORDER } from "../layout/message";
import { BY_EDGE, EVENT_PEER, NO_EDGE, NO_LINK } from "../layout/values";
import { wholeKind } from "../network/carry";
import { latencyOf, pairDelay } from "../network/delay";
import { mirrorOf, peerOf } from "../peers/overlay";
import { addPost } from "../stages/entries";
import { messageFrom, messageTo } from "./message";
import { postOne, postSlowly, postToSlots, postWaiting, replySlowly, stageWaiting } from "./post-slowly";

/**
 * Sends a message.
 * @param from a node of the shard that runs now
 * @param kind 1 .. 63, the protocol's own. Add COPY when the message carries the data being spread
 * @param bytes on the wire, beyond the fixed size that the protocol declares
 */
export function post(c: u32, from: u32, to: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const index = getU32(c, OUTBOX_COUNT);
  if (index >= getU32(c, STAGING)) return postSlowly(c, from, to, kind, payload, bytes);
  return addPost(c, index, from, to, kind, payload, bytes);
}

/**
 * Like `post`, for steps that track losses.
 * @returns 0 when the message is lost as it leaves
 */
export function postNow(c: u32, from: u32, to: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const flaggedKind = wholeKind(c, kind);
  return postOne(c, from, to, flaggedKind, payload, bytes, NO_LINK, latencyOf(c, from, to, flaggedKind, NO_EDGE));
}

/** Sends a message that first waits `ticks` at its sender. */
export function postAfter(c: u32, from: u32, to: u32, kind: u32, payload: u32, bytes: u32, ticks: u32): u32 {
  return ticks == 0 ? post(c, from, to, kind, payload, bytes) : postWaiting(c, from, to, kind, payload, bytes, ticks);
}

/** postAfter for compiled steps, which never ask whether a message was lost, so that it can join the batch. */
export function postDelayed(c: u32, from: u32, to: u32, kind: u32, payload: u32, bytes: u32, ticks: u32): u32 {
  return ticks == 0 ? post(c, from, to, kind, payload, bytes) : stageWaiting(c, from, to, kind, payload, bytes, ticks);
}

/** Sends over an edge of the network's graph. `edge` is an index into TARGETS_AT, the list of where edges lead. */
export function postOverEdge(c: u32, from: u32, edge: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const to = getU32(getU32(c, TARGETS_AT), edge);
  if (getU32(c, LATENCY) != BY_EDGE) return post(c, from, to, kind, payload, bytes);
  const flaggedKind = wholeKind(c, kind);
  return postOne(c, from, to, flaggedKind, payload, bytes, NO_LINK, latencyOf(c, from, to, flaggedKind, edge));
}

/**
 * Sends over a link, after waiting `ticks` at the sender. A link joins two nodes, and each has a record for its end
 * (peers/overlay.ts). `link` is the index of the sender's record. The index of the receiver's record, the "mirror", is
 * sent as the payload.
 */
export function postOverLink(c: u32, from: u32, link: u32, kind: u32, bytes: u32, ticks: u32): u32 {
  const to = peerOf(c, link);
  const latency = ticks + pairDelay(c, from, to, link);
  return postOne(c, from, to, wholeKind(c, kind) | IN_ORDER, mirrorOf(c, link), bytes, link, latency);
}

/** Answers the message `m`, which its receiver is handling. */
export function postReply(c: u32, m: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const index = getU32(c, OUTBOX_COUNT);
  if (index >= getU32(c, REPLY_STAGING)) return replySlowly(c, m, kind, payload, bytes);
  return addPost(c, index, messageTo(m), messageFrom(m), kind, payload, bytes);
}

/** Sends the same message to each peer that choosePeers gives. It may overwrite the list of chosen peers. */
export function postToPeers(c: u32, from: u32, kind: u32, payload: u32, bytes: u32): u32 {
  const index = getU32(c, OUTBOX_COUNT);
  if (index >= getU32(c, PEER_STAGING)) return postToSlots(c, from, kind, payload, bytes);
  // The fast path is on only for a fanout of 1. The flag ANY_PEER has the peer chosen later, for the whole batch.
  // Until then, EVENT_PEER is a placeholder for the receiver.
  return addPost(c, index, from, EVENT_PEER, kind | ANY_PEER, payload, bytes);
}
