/**
 * The load limit of Bitcoin Core since mid-2026 (net_processing.cpp).
 * - A node releases a limited number of transactions a second to its inbound peers, and more to the peers that it dialled.
 * - Each direction has a token bucket, which starts full. While it is empty, transactions stay in the links' queues.
 */
import { toMs } from "../../../../assembly/internal";
import { Bucket, Items, Link, Node, c, now, scratch, settings, sizes } from "../model";

/** Tokens per transaction. `bucket.lacks` is the number of tokens missing from a full bucket. */
const MILLI: u32 = 1000;

/**
 * Moves rate-limited ids from `items` back to the link's queue.
 * @returns whether any id was held back
 */
export function holdBack(node: Node, link: Link, items: Items): bool {
  const isDialled = node.dialled.has(link);
  const perSecond = isDialled ? sizes.dialledLimit : sizes.callersLimit;
  if (perSecond == 0) return false;
  const bucket = node.buckets[isDialled ? 0 : 1];
  refill(bucket, perSecond);
  const held = scratch.rest;
  held.copy(items);
  held.deleteAll(bucket.released);
  for (const item of held) {
    if (bucket.lacks + MILLI > settings.limitBurst * MILLI) break;
    bucket.lacks += MILLI;
    bucket.released.add(item);
  }
  held.deleteAll(bucket.released);
  items.deleteAll(held);
  link.known.deleteAll(held);
  return !held.isEmpty();
}
function refill(bucket: Bucket, perSecond: u32): void {
  const lacks = bucket.lacks - toMs(c, now - bucket.since) * perSecond;
  bucket.lacks = lacks > 0 ? Math.floor(lacks) : 0;
  bucket.since = now;
}
/** Call this before a node receives a transaction, whose slot may still be marked as released for an older one. */
export function forgetReleased(node: Node): void {
  for (const bucket of node.buckets) bucket.released.keepOnly(node.have);
}
