/**
 * The relay of Ethereum transactions and blocks (go-ethereum: eth/handler.go, eth/fetcher).
 * - Some peers receive the whole item, the others its hash.
 * - A node with only the hash waits for the item, then asks a peer that announced it.
 * - Without an answer it asks another of these peers.
 *
 * An "item" is a transaction or a block. `link.known` is the set of items that the link's peer is known to have.
 * Such a set has a fixed number of slots, so old items are "retired" to make room for new ones. Each message carries
 * the number of items retired so far, which lets its receiver drop those that were retired while it was in flight.
 */
import {
  firstKey, isHostile, leaveUnanswered, mixed, mulHigh, retiredItems, secondKey,
} from "../../../../assembly/internal";
import { Due, Hashes, Items, Link, Node, Request, Whole, c, scratch, settings, sizes } from "./eth.model";
import { cancelRequest, claim, dropRequestsOfLastRun } from "./items";

/** A request has an id (REQUEST_BYTES) and a hash per item. An announcement has an item's hash, type and size. */
const REQUEST_BYTES: u32 = 8;
const HASH_BYTES: u32 = 34;
const ANNOUNCEMENT_BYTES: u32 = 40;
/** An item and a link's index share one word as the input of a hash. The index has this many low bits. */
const LINK_INDEX_BITS = 20;
/** The random stream that picks the first link of a retry. */
const RETRY_STREAM: u32 = 0;

/**
 * Requests the announced items, at once or when the `due` timer fires after `waitMs`.
 * `claim(node, items, set)` removes from `items` those that the node has, has requested (`node.asked`) or has in `set`.
 * It adds the remaining ones to `set`, and returns their number.
 */
export function onHashes(node: Node, m: Hashes): void {
  m.link.known.addAll(m.items);
  if (sizes.waitMs == 0) requestMissing(node, m.link, m.items);
  else if (claim(node, m.items, node.waiting) != 0) {
    node.later.due(sizes.waitMs, { source: m.link, retired: retiredItems(c), items: m.items });
  }
}
/** The wait for announced items is over. `m.source` is the link that announced them. */
export function onDue(node: Node, m: Due): void {
  requestMissing(node, m.source, m.items);
}
/** Requests the missing items that have no request pending. */
function requestMissing(node: Node, link: Link, items: Items): void {
  const count = claim(node, items, node.asked);
  if (count != 0) node.send.request(link, { retired: retiredItems(c), items }, { bytes: REQUEST_BYTES + count * HASH_BYTES });
}
/** Answers a request. On a timeout, the engine hands a request back to its sender (`isOwn`), which retries. */
export function onRequest(node: Node, m: Request): void {
  if (m.isOwn) {
    retryRequest(node, m.link as Link | null, m.items);
    return;
  }
  m.link.known.addAll(m.items);
  if (isWithholding(node)) leaveUnanswered(c, m);
  else sendWhole(node, m.link, m.items);
}
/**
 * Retries the request with other peers that announced the items, starting at a random link. `cancelRequest` removes the
 * items from `failed.known`, so the peer that failed is not asked again.
 */
function retryRequest(node: Node, failed: Link | null, items: Items): void {
  cancelRequest(node, failed, items);
  const count = node.links.length;
  const start = node.drawBelow(RETRY_STREAM, count);
  for (let step = 0; step < count; step++) {
    const link = node.links[(start + step) % count];
    scratch.items.copy(items);
    scratch.items.keepOnly(link.known);
    requestMissing(node, link, scratch.items);
  }
}
/** Marks received items as requested, so that the node does not fetch them again while it validates them. */
export function noteWhole(node: Node, m: Whole): void {
  m.link.known.addAll(m.items);
  dropRequestsOfLastRun(node);
  node.asked.addAll(m.items);
}

/**
 * Sends each item to `direct` random peers, and its hash to the others. A peer that is known to have the item receives
 * neither, and no other peer takes its place.
 */
export function spread(node: Node, items: Items, direct: u32, withHashes: bool): void {
  // `scratch.rest` is a temporary set. Here it holds the one item that is being sent.
  const singleItem = scratch.rest;
  // This tick's keys for the hash function `mixed`.
  const keyA = firstKey(c);
  const keyB = secondKey(c);
  const count = node.links.length;
  for (const item of items) {
    singleItem.clear();
    singleItem.add(item);
    let directLeft = direct;
    let linkIndex = 0;
    for (const link of node.links) {
      if (directLeft == 0 && !withHashes) break;
      // Selection sampling: a link is chosen with the probability directLeft / links left, so each set of `direct`
      // peers is equally likely. `mixed` hashes the node, item and link into a random 32-bit word, and
      // `mulHigh(word, n)` scales that word to a whole number below n.
      const isDirect = directLeft > 0 && mulHigh(mixed(keyA, keyB, node, (item << LINK_INDEX_BITS) | linkIndex), count - linkIndex) < directLeft;
      linkIndex++;
      if (isDirect) directLeft--;
      if (link.known.has(item) || !(isDirect || withHashes)) continue;
      link.known.add(item);
      if (isDirect) sendWhole(node, link, singleItem);
      else node.send.hashes(link, { retired: retiredItems(c), items: singleItem }, { bytes: ANNOUNCEMENT_BYTES });
    }
  }
}
function sendWhole(node: Node, link: Link, items: Items): void {
  node.send.whole(link, { retired: retiredItems(c), items }, { bytes: items.count() * settings.payloadBytes });
}
/** A hostile node passes on hashes, and no item. */
export function isWithholding(node: Node): bool {
  return isHostile(c, node, settings.hostile);
}
