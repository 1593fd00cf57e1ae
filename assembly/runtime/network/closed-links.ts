/**
 * Handles the control messages that open and close links between peers, and returns unanswered requests to their
 * senders. HELLO asks a peer to accept a new link, and NO_SUCH_LINK tells a node to close its end of one.
 *
 * NOWHERE_TO means no end or no peer. A message's payload names the receiver's end. That is only a guess, because ends
 * are reused for other peers when links break.
 */
import { getU32, setU32 } from "../../memory";
import { END, FIRST, MESSAGE_BYTES, OUTBOX_COUNT, RETURN_TICKS, STRETCH_TICKS } from "../layout/context";
import { DELAY_SHIFT, HEADER_WORDS } from "../layout/message";
import { messageDelay, messageFrom, messageKind, messagePayload, messageTo, setMessagePayload } from "../messages/message";
import { delayBits, writeMessage } from "../messages/write";
import { isUp, nextUp } from "../nodes/lives";
import { firstLink, mirrorOf } from "../peers/overlay";
import {
  HELLO, NOWHERE_TO, NO_SUCH_LINK, closeEnd, endWith, lastEndWith, nextBroken, redial, welcome,
} from "../peers/redial";
import { sendPostedFirst } from "../stages/outbox";

/**
 * Has each live node of the shard replace its broken links. The engine calls this once in a period when nodes can be
 * down. `redial` closes a broken link in one period, and returns a new peer for it in the next.
 */
export function mendLinks(c: u32): void {
  const shardEnd = getU32(c, END);
  for (let node = nextUp(c, getU32(c, FIRST), shardEnd); node < shardEnd; node = nextUp(c, node + 1, shardEnd)) {
    for (let link = nextBroken(c, node, firstLink(c, node)); link != NOWHERE_TO; link = nextBroken(c, node, link + 1)) {
      const peer = redial(c, node, link);
      if (peer != NOWHERE_TO) sendLinkControl(c, peer, node, HELLO, link);
    }
  }
}
/** Sends HELLO or NO_SUCH_LINK, with the shortest delay that is allowed between shards. */
function sendLinkControl(c: u32, to: u32, from: u32, kind: u32, link: u32): void {
  const ticks = getU32(c, STRETCH_TICKS);
  writeAfterPosted(c, to, from, kind | (ticks << DELAY_SHIFT), ticks, link);
}
/**
 * Handles a timer, a request that returns, or link control (HELLO and NO_SUCH_LINK).
 * @returns whether to pass the message on to the protocol: false for link control, and true for all others
 */
export function handleLinkEvent(c: u32, m: u32, kind: u32): bool {
  const node = messageTo(m);
  const peer = messageFrom(m);
  // A node that is down does not act on link control. Its timers and returning requests still reach the protocol.
  if (isUp(c, node) == 0) return kind != HELLO && kind != NO_SUCH_LINK;
  if (kind == HELLO) {
    // The payload of HELLO is the sender's end. The node accepts the link if it has a free end of its own.
    const isAccepted: bool = welcome(c, node, peer, messagePayload(m));
    if (!isAccepted) sendLinkControl(c, peer, node, NO_SUCH_LINK, messagePayload(m));
    return false;
  }
  if (kind == NO_SUCH_LINK) closeEnd(c, node, peer);
  else if (peer != node) {
    // Timers come from the node itself, so this is an unanswered request. Correct its payload to the node's open end
    // with that peer, or NOWHERE_TO.
    setMessagePayload(m, endWith(c, node, peer, messagePayload(m)));
  }
  return kind != NO_SUCH_LINK;
}
/**
 * Corrects a message's payload to the receiver's end of its link with the sender. A closed end will do, so that
 * messages in flight still arrive. If there is no end at all, it sends NO_SUCH_LINK back and returns false.
 */
export function resolveOrRejectLink(c: u32, m: u32): bool {
  const node = messageTo(m);
  const link = lastEndWith(c, node, messageFrom(m), messagePayload(m));
  if (link == NOWHERE_TO) {
    sendLinkControl(c, messageFrom(m), node, NO_SUCH_LINK, messagePayload(m));
    return false;
  }
  setMessagePayload(m, link);
  return true;
}

/**
 * Sends a lost request back, so that it reaches its sender when the timeout expires. A protocol asks for this with
 * `returns`. The returning request takes the place of a timer, so the many requests that are answered need none.
 */
export function leaveUnanswered(c: u32, m: u32): void {
  const timeout = getU32(c, RETURN_TICKS);
  const elapsed = messageDelay(m);
  // The request waits for the rest of the timeout. If half or more has already passed, it waits a whole timeout.
  const arrivedInFirstHalf: bool = elapsed << 1 < timeout;
  returnAfter(c, m, arrivedInFirstHalf ? timeout - elapsed : timeout);
}
/** Returns a message to its sender after `ticks`. Its payload becomes the "mirror": the end at the other node. */
export function returnAfter(c: u32, m: u32, ticks: u32): void {
  const kindAndDelay: u32 = messageKind(m) | delayBits(ticks);
  const back = writeAfterPosted(c, messageFrom(m), messageTo(m), kindAndDelay, ticks, mirrorOf(c, messagePayload(m)));
  // The write has failed, which ends the trial.
  if (back == 0) return;
  // Copy the words that follow the header and the payload.
  for (let word = HEADER_WORDS; word < getU32(c, MESSAGE_BYTES) >>> 2; word++) setU32(back, word, getU32(m, word));
}

/**
 * Writes a message into the timing wheel, where it waits until it is due. Messages that are still buffered in the
 * outbox go first, to keep the send order.
 * @returns its address, or 0 after an error
 */
function writeAfterPosted(c: u32, to: u32, from: u32, kindAndDelay: u32, ticks: u32, payload: u32): u32 {
  if (getU32(c, OUTBOX_COUNT) != 0) sendPostedFirst(c);
  return writeMessage(c, to, from, kindAndDelay, ticks, payload);
}
