/**
 * The relay of Ethereum transactions and blocks (go-ethereum: eth/handler.go, eth/fetcher).
 * - Some peers receive the whole item, the others its hash.
 * - A node with only the hash waits for the item, then asks a peer that announced it.
 * - Without an answer it asks another of these peers.
 *
 * `link.known` holds the items that the peer is known to have. `claim(node, items, set)` reduces `items` to those that
 * are neither held, requested nor in `set`, adds them to `set`, and returns their number.
 */
import {
  firstKey, isHostile, leaveUnanswered, mixed, mulHigh, retiredItems, secondKey,
} from "../../../../assembly/internal";
import { Due, Hashes, Items, Link, Node, Request, Whole, c, scratch, settings, sizes } from "./eth.model";
import { cancelRequest, claim } from "./items";

/** A request has an id (REQUEST_BYTES) and a hash per item. An announcement has an item's hash, type and size. */
const REQUEST_BYTES: u32 = 8;
const HASH_BYTES: u32 = 34;
const ANNOUNCEMENT_BYTES: u32 = 40;
const RETRY_STREAM: u32 = 0;

export function onHashes(node: Node, m: Hashes): void {
  m.link.known.addAll(m.items);
  if (sizes.waitMs == 0) ask(node, m.link, m.items);
  else if (claim(node, m.items, node.waiting) != 0) {
    node.later.due(sizes.waitMs, { source: m.link, retired: retiredItems(c), items: m.items });
  }
}
export function onDue(node: Node, m: Due): void {
  ask(node, m.source, m.items);
}
/** Requests the missing items that have no request pending. */
function ask(node: Node, link: Link, items: Items): void {
  const count = claim(node, items, node.asked);
  if (count != 0) node.send.request(link, { retired: retiredItems(c), items }, { bytes: REQUEST_BYTES + count * HASH_BYTES });
}
/** Answers a request. On a timeout, the engine hands a request back to its sender (`isOwn`), which retries. */
export function onRequest(node: Node, m: Request): void {
  if (m.isOwn) {
    askOthers(node, m.link as Link | null, m.items);
    return;
  }
  m.link.known.addAll(m.items);
  if (isWithholding(node)) leaveUnanswered(c, m);
  else sendWhole(node, m.link, m.items);
}
/** Retries the request with other peers that announced the items, starting at a random link. No peer is asked twice. */
function askOthers(node: Node, failed: Link | null, items: Items): void {
  cancelRequest(node, failed, items);
  const count = node.links.length;
  const start = node.drawBelow(RETRY_STREAM, count);
  for (let step = 0; step < count; step++) {
    const link = node.links[(start + step) % count];
    scratch.items.copy(items);
    scratch.items.keepOnly(link.known);
    ask(node, link, scratch.items);
  }
}
/** Marks received items as requested, so that the node does not fetch them again while it validates them. */
export function noteWhole(node: Node, m: Whole): void {
  m.link.known.addAll(m.items);
  node.asked.addAll(m.items);
}

/**
 * Sends each item to `direct` random peers, and its hash to the others. A peer that is known to have the item receives
 * neither, and no other peer takes its place.
 */
export function spread(node: Node, items: Items, direct: u32, withHashes: bool): void {
  const singleItem = scratch.rest;
  const keyA = firstKey(c);
  const keyB = secondKey(c);
  const count = node.links.length;
  for (const item of items) {
    singleItem.clear();
    singleItem.add(item);
    let remaining = direct;
    let linkIndex = 0;
    for (const link of node.links) {
      if (remaining == 0 && !withHashes) break;
      // Selection sampling: a random number below the links left, so each set of `direct` peers is equally likely.
      const isDirect = remaining > 0 && mulHigh(mixed(keyA, keyB, node, (item << 20) | linkIndex), count - linkIndex) < remaining;
      linkIndex++;
      if (isDirect) remaining--;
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
