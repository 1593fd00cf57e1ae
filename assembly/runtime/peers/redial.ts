/**
 * Replaces links that close when a node goes down. Each node that had dialled it dials another random node that is up
 * and accepts callers. So does a node that comes back and finds its place taken. A node accepts as many callers as it
 * had at the start; callers that are down free their places.
 *
 * network/closed-links.ts calls this file, and only when nodes can be down. HELLO tells the new peer the index of its
 * caller's half-link (see overlay.ts). Messages sent before HELLO arrives lack that index, so their receiver searches.
 * An "end" is a half-link.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32 } from "../../memory";
import { drawBelow } from "../../kernels/random";
import { NODES, SEED, TICK } from "../layout/context";
import { isUpAnywhere } from "../nodes/lives";
import { closeLink, endLink, firstCaller, firstLink, mirrorOf, peerOf, setLink } from "./overlay";

/** Control message kinds, numbered above the protocols' own: "link opened" and "no such link". */
export const HELLO: u32 = 62;
export const NO_SUCH_LINK: u32 = 63;
/** Sentinel for "no link" or "no peer". */
export const NOWHERE_TO: u32 = 0xffffffff;

const REDIALS: u32 = 0x83000000;
/** Attempts to find a peer to dial. In Bitcoin's network only one node in eleven accepts connections. */
const TRIES: u32 = 64;

/** The mirror of a closed end points to itself. */
function isClosed(c: u32, link: u32): bool {
  return mirrorOf(c, link) == link;
}
/**
 * The end at `node` of its link with `peer`; NOWHERE_TO when there is none.
 * @param likelyEnd the end that the message names; it is tried first
 */
export function endWith(c: u32, node: u32, peer: u32, likelyEnd: u32): u32 {
  const link = lastEndWith(c, node, peer, likelyEnd);
  return link != NOWHERE_TO && isClosed(c, link) ? NOWHERE_TO : link;
}
/** Like endWith, but it also finds closed ends: a message sent before a link closed still arrives. */
export function lastEndWith(c: u32, node: u32, peer: u32, likelyEnd: u32): u32 {
  const first = firstLink(c, node);
  const linkLimit = endLink(c, node);
  if (likelyEnd >= first && likelyEnd < linkLimit && peerOf(c, likelyEnd) == peer && !isClosed(c, likelyEnd)) return likelyEnd;
  let lastClosedEnd = NOWHERE_TO;
  for (let link = first; link < linkLimit; link++) {
    if (peerOf(c, link) != peer) continue;
    if (!isClosed(c, link)) return link;
    lastClosedEnd = link;
  }
  return lastClosedEnd;
}
/** Closes the node's end of its link with `peer`, after the peer has reported that there is no such link. */
export function closeEnd(c: u32, node: u32, peer: u32): void {
  const link = endWith(c, node, peer, NOWHERE_TO);
  if (link != NOWHERE_TO) closeLink(c, link);
}

/** The next dialled link, from `link` on, that is closed or whose peer is down; NOWHERE_TO when there is none. */
export function nextBroken(c: u32, node: u32, link: u32): u32 {
  const linkLimit = firstCaller(c, node);
  for (let next = link; next < linkLimit; next++) {
    if (isClosed(c, next) || isUpAnywhere(c, peerOf(c, next)) == 0) return next;
  }
  return NOWHERE_TO;
}
/**
 * Closes a broken link, or dials a new peer if the link is already closed. The period between those two calls lets
 * messages in flight arrive.
 * @returns the peer; NOWHERE_TO when none is dialled now
 */
export function redial(c: u32, node: u32, link: u32): u32 {
  if (!isClosed(c, link)) {
    closeLink(c, link);
    return NOWHERE_TO;
  }
  for (let attempt: u32 = 0; attempt < TRIES; attempt++) {
    const peer = drawBelow(getU32(c, SEED), REDIALS | attempt, getU32(c, TICK), link, getU32(c, NODES));
    // A peer without half-links for callers accepts no connections.
    if (peer == node || firstCaller(c, peer) == endLink(c, peer)) continue;
    if (isUpAnywhere(c, peer) == 0 || endWith(c, node, peer, link) != NOWHERE_TO) continue;
    // The peer has not chosen its half-link yet, so its first one for callers stands in as the mirror.
    setLink(c, link, peer, firstCaller(c, peer));
    return peer;
  }
  return NOWHERE_TO;
}

/**
 * Accepts a link from a node that has dialled this one.
 * @param mirror the caller's end
 * @returns false when the node has no free place
 */
export function welcome(c: u32, node: u32, caller: u32, mirror: u32): bool {
  let link = endWith(c, node, caller, NOWHERE_TO);
  const linkLimit = endLink(c, node);
  if (link == NOWHERE_TO) {
    // Take the first place for callers that is closed, or whose peer is down.
    link = firstCaller(c, node);
    while (link < linkLimit && !isClosed(c, link) && isUpAnywhere(c, peerOf(c, link)) == 1) link++;
  }
  if (link >= linkLimit) return false;
  setLink(c, link, caller, mirror);
  return true;
}
