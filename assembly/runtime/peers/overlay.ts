/**
 * Links with state at both ends, for protocols that declare `linkWords`. A half-link is a record in its node's row:
 * peer, mirror (the half-link at the other end), then the protocol's own words. The peers that the node dialled come
 * first, then those that called it. A link is identified by the index of a half-link. A message has the index of the
 * receiver's half-link, so the receiver need not search. The table at ENDS_AT has two words per node: its first
 * half-link, and the first one of its callers.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { div32, getU32, mul32, setU32 } from "../../memory";
import { END, ENDS_AT, FIRST, FIRST_LINKS_AT, LINKS_AT, LINK_WORDS, TICK } from "../layout/context";
import { ENDS_CALLERS, LINK_MIRROR, LINK_OWN, LINK_PEER, QUEUE_BUSY, QUEUE_TAKEN } from "../layout/nodes";
import { clearShort } from "../numbers/short-copies";

/** First link of a node; its links are firstLink(c, node) .. endLink(c, node) - 1. */
export function firstLink(c: u32, node: u32): u32 {
  return getU32(getU32(c, ENDS_AT), node << 1);
}
/** First link that another node dialled to this node. The links that the node dialled itself end here. */
export function firstCaller(c: u32, node: u32): u32 {
  return getU32(getU32(c, ENDS_AT), (node << 1) + ENDS_CALLERS);
}
export function endLink(c: u32, node: u32): u32 {
  return getU32(getU32(c, ENDS_AT), (node + 1) << 1);
}
function linkAt(c: u32, link: u32): u32 {
  return getU32(c, LINKS_AT) + (mul32(link, getU32(c, LINK_WORDS)) << 2);
}
/** The node at the other end. */
export function peerOf(c: u32, link: u32): u32 {
  return getU32(linkAt(c, link), LINK_PEER);
}
/** The peer's half of the same link. */
export function mirrorOf(c: u32, link: u32): u32 {
  return getU32(linkAt(c, link), LINK_MIRROR);
}
/** Address of the protocol's own words of this end: zero at the start. Only the node's own shard may touch them. */
export function linkState(c: u32, link: u32): u32 {
  return linkAt(c, link) + (LINK_OWN << 2);
}

/** Points a half-link to another peer, and clears the protocol's words. */
export function setLink(c: u32, link: u32, peer: u32, mirror: u32): void {
  const record = linkAt(c, link);
  clearShort(record, getU32(c, LINK_WORDS) << 2);
  setU32(record, LINK_PEER, peer);
  setU32(record, LINK_MIRROR, mirror);
}
/**
 * Closes a half-link: its mirror then points to itself. The protocol's words stay until the node dials another peer.
 */
export function closeLink(c: u32, link: u32): void {
  setU32(linkAt(c, link), LINK_MIRROR, link);
}
/** Resets the links of the shard's nodes. The engine calls it before a trial. */
export function clearLinks(c: u32): void {
  const end = firstLink(c, getU32(c, END));
  // The initial (peer, mirror) of each half-link. The address is 0 if no node is ever down, so that links never change.
  const initialLinks = getU32(c, FIRST_LINKS_AT);
  for (let link = firstLink(c, getU32(c, FIRST)); link < end; link++) {
    if (initialLinks == 0) setLink(c, link, peerOf(c, link), mirrorOf(c, link));
    else setLink(c, link, getU32(initialLinks, link << 1), getU32(initialLinks, (link << 1) + LINK_MIRROR));
  }
}

/**
 * Adds bytes to a rate-limited queue, which a protocol keeps in two of its words of a link.
 * @param queue address of two words: the tick until which it is busy, and bytes of that tick that are taken
 * @param perTick bytes that leave it in a tick, 1 or more
 * @returns ticks until the last of these bytes has left, rounded down
 */
export function queueBytes(c: u32, queue: u32, bytes: u32, perTick: u32): u32 {
  const now = getU32(c, TICK);
  const busyUntil = getU32(queue, QUEUE_BUSY);
  const start = busyUntil > now ? busyUntil : now;
  const bytesFromStart = (busyUntil >= now ? getU32(queue, QUEUE_TAKEN) : 0) + bytes;
  const ticks = div32(bytesFromStart, perTick);
  setU32(queue, QUEUE_BUSY, start + ticks);
  setU32(queue, QUEUE_TAKEN, bytesFromStart - mul32(ticks, perTick));
  return start + ticks - now;
}
