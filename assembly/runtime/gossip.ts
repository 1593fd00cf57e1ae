/**
 * What a node does in a protocol that spreads one rumor, in single calls: it sends copies, it calls peers (a call and its
 * answer carry the rumor when their sender knows it), it takes a message.
 */
import { getU32 } from "../memory";
import { countArrived, countSent } from "./access";
import {
  ACTIVE, ARRIVAL_ROUND, END, EVENT_CLOCK, FIRST, LOST, ORIGIN, REQUESTED, REQUESTS_ARRIVED, ROUND, SENT, TICK,
} from "./context";
import { delayOf, replyDelay } from "./delay";
import { countLoadSent, hops, informOrigin, knewAt, receiveRumor, since } from "./infection";
import { CONTROL, COPY } from "./links";
import { messageFrom, messageKind, messagePayload, send } from "./mailbox";
import { choosePeers, chosenEdge, chosenPeer, isPushLost, isReplyLost } from "./peers";
import { startTimers } from "./timers";
import { sawLost } from "./witness";

/** What a message brought: nothing, the rumor to a node that did not know it, another copy of it. */
export const NOTHING: u32 = 0;
export const NEWS: u32 = 1;
export const KNOWN: u32 = 2;

/** Kinds of messages: a copy of the rumor; a call, which asks for an answer and may carry it. */
export const RUMOR: u32 = 1;
export const CALL: u32 = 2;
/** Payload of a call: the caller's hops, and above them what the call carries. */
const WITH_RUMOR: u32 = 0x10000;
const ANSWER_LOST: u32 = 0x20000;

/** Informs the origin, and arms timers that are drawn; call once, at the first tick. */
export function startRumor(c: u32): void {
  const origin = getU32(c, ORIGIN);
  if (origin >= getU32(c, FIRST) && origin < getU32(c, END)) informOrigin(c);
  startTimers(c);
}

/** true when the node knew the rumor as this round began. */
export function isInformed(c: u32, node: u32): bool {
  return knewAt(c, node, getU32(c, ROUND));
}

/** An informed node sends the rumor to `fanout` peers. */
export function push(c: u32, node: u32): void {
  if (!isInformed(c, node)) return;
  countSent(c, ACTIVE);
  const count = choosePeers(c, node);
  for (let slot: u32 = 0; slot < count; slot++) {
    const peer = chosenPeer(c, slot);
    countSent(c, SENT);
    countLoadSent(c, node);
    if (isPushLost(c, node, slot) == 1) countSent(c, LOST);
    else send(c, peer, node, RUMOR | COPY, delayOf(c, node, peer, chosenEdge(c, slot)), hops(c, node));
  }
}

/** A node calls `fanout` peers; the rumor passes in both directions. */
export function call(c: u32, node: u32): void {
  const informed = isInformed(c, node);
  if (informed) countSent(c, ACTIVE);
  contact(c, node, informed);
}

/** A node asks `fanout` peers for the rumor, whether it knows it or not. */
export function ask(c: u32, node: u32): void {
  contact(c, node, false);
}

/** The call says whether the answer to it will be lost. */
function contact(c: u32, node: u32, informed: bool): void {
  const count = choosePeers(c, node);
  for (let slot: u32 = 0; slot < count; slot++) {
    const peer = chosenPeer(c, slot);
    const fate: u32 = isReplyLost(c, node, slot) == 1 ? ANSWER_LOST : 0;
    const delay = delayOf(c, node, peer, chosenEdge(c, slot));
    countSent(c, informed ? SENT : REQUESTED);
    countLoadSent(c, node);
    if (!informed) send(c, peer, node, CALL | CONTROL, delay, fate);
    else if (isPushLost(c, node, slot) == 1) countSent(c, LOST);
    else send(c, peer, node, CALL | COPY, delay, fate | WITH_RUMOR | hops(c, node));
  }
}

/** Takes the rumor when the message carries it, and answers a call. @returns NOTHING, NEWS or KNOWN */
export function receive(c: u32, node: u32, m: u32): u32 {
  const payload = messagePayload(m);
  if (messageKind(m) == CALL) {
    answer(c, node, m);
    if ((payload & WITH_RUMOR) == 0) return NOTHING;
  }
  return receiveRumor(c, node, payload & 0xffff) == 1 ? NEWS : KNOWN;
}

/** Answers from the state at the start of the round or tick, so the order of messages changes nothing. */
function answer(c: u32, node: u32, m: u32): void {
  if ((messagePayload(m) & WITH_RUMOR) == 0) countArrived(c, REQUESTS_ARRIVED);
  if (!knewAt(c, node, getU32(c, ARRIVAL_ROUND))) return;
  if (getU32(c, EVENT_CLOCK) == 1 && since(c, node) > getU32(c, TICK)) return;
  countSent(c, SENT);
  countLoadSent(c, node);
  const caller = messageFrom(m);
  if ((messagePayload(m) & ANSWER_LOST) != 0) {
    countSent(c, LOST);
    sawLost(c, node, caller, RUMOR);
  } else send(c, caller, node, RUMOR | COPY, replyDelay(c, m, node, caller), hops(c, node));
}
