/**
 * Replaces the links between nodes that break when a node goes down.
 *
 * Each node has a fixed range of ends:
 *
 *   | ends of links that the node dialled | ends for nodes that dial it ("callers") |
 *   ^ firstLink                           ^ firstCaller                             ^ endLink
 *
 * Despite its name, endLink is not an end of a link, but the first index after the range.
 *
 * network/closed-links.ts sends the messages, and calls these steps:
 * 1. Once in a period, a node looks for broken links that it had dialled (nextBroken).
 * 2. It closes such a link, and a period later picks a random new peer (redial), to which it sends HELLO.
 * 3. The peer gives the caller a free end (welcome), or else answers NO_SUCH_LINK.
 * 4. A node that receives NO_SUCH_LINK closes its end (closeEnd), and dials again. This also happens after a node was
 *    down: if its peer has given the end to another caller, the peer answers the node's messages with NO_SUCH_LINK.
 */
import { getU32, setBit } from "../../memory";
import { drawBelow } from "../../kernels/random";
import { NODES, RELINKED_AT, SEED, TICK } from "../layout/context";
import { isUpAnywhere } from "../nodes/lives";
import { closeLink, endLink, firstCaller, firstLink, mirrorOf, peerOf, setLink } from "./overlay";

/** Control message kinds, numbered above the protocols' own: "link opened" and "no such link". */
export const HELLO: u32 = 62;
export const NO_SUCH_LINK: u32 = 63;
/** Sentinel for "no link" or "no peer". */
export const NOWHERE_TO: u32 = 0xffffffff;

/** The random stream from which new peers are drawn. */
const REDIALS: u32 = 0x83000000;
/** Attempts to find a peer to dial. Many are needed if few nodes accept callers: in Bitcoin, one in eleven does. */
const TRIES: u32 = 64;

/** The mirror of a closed end points to itself. */
function isClosed(c: u32, link: u32): bool {
  return mirrorOf(c, link) == link;
}
/**
 * The node's open end of its link with `peer`; NOWHERE_TO when there is none.
 * @param likelyEnd a guess that saves the search if it is right, such as the end that a message names; or NOWHERE_TO
 */
export function endWith(c: u32, node: u32, peer: u32, likelyEnd: u32): u32 {
  const link = lastEndWith(c, node, peer, likelyEnd);
  return link != NOWHERE_TO && isClosed(c, link) ? NOWHERE_TO : link;
}
/** Like endWith, but falls back to the last closed end with `peer`, so that a message in flight can still arrive. */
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
    // isUpAnywhere is 1 if a node is up. Unlike isUp, it also works for the nodes of other shards.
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
    // A peer without ends for callers accepts no connections.
    if (peer == node || firstCaller(c, peer) == endLink(c, peer)) continue;
    // Skip a peer that is down, or that already has a link with the node.
    if (isUpAnywhere(c, peer) == 0 || endWith(c, node, peer, link) != NOWHERE_TO) continue;
    // The peer has not chosen its end yet, so the mirror is a guess. If that is wrong, the peer searches (lastEndWith).
    setLink(c, link, peer, firstCaller(c, peer));
    setBit(getU32(c, RELINKED_AT), node);
    return peer;
  }
  return NOWHERE_TO;
}

/**
 * Accepts a link from a node that has dialled this one.
 * @param mirror the caller's end
 * @returns false when the node has no free end for a caller
 */
export function welcome(c: u32, node: u32, caller: u32, mirror: u32): bool {
  let link = endWith(c, node, caller, NOWHERE_TO);
  const linkLimit = endLink(c, node);
  if (link == NOWHERE_TO) {
    // Take the first end for callers that is closed, or whose peer is down.
    link = firstCaller(c, node);
    while (link < linkLimit && !isClosed(c, link) && isUpAnywhere(c, peerOf(c, link)) == 1) link++;
  }
  if (link >= linkLimit) return false;
  setLink(c, link, caller, mirror);
  setBit(getU32(c, RELINKED_AT), node);
  return true;
}
