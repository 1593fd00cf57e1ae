/**
 * The load limit of Bitcoin Core since mid-2026 (net_processing.cpp).
 * - A node releases a limited number of transactions a second to its inbound peers, and more to the peers that it dialled.
 * - Each direction has a token bucket, which starts full. While it is empty, transactions stay in the links' queues.
 */
import { toMs } from "../../../../assembly/internal";
import { Bucket, Items, Link, Node, c, now, scratch, settings, sizes } from "../model";

/** A full bucket has the tokens for `settings.limitBurst` transactions. `bucket.lacks` counts the missing tokens. */
const TOKENS_PER_TX: u32 = 1000;
/** Indexes into `node.buckets`: outbound links, and inbound links. */
const DIALLED_BUCKET: u32 = 0;
const CALLERS_BUCKET: u32 = 1;

/**
 * Applies the limit to `items`, the ids that a link is about to announce. Those beyond it go back to the link's queue.
 * @returns whether any id was held back
 */
export function holdBack(node: Node, link: Link, items: Items): bool {
  const isDialled = node.dialled.has(link);
  const perSecond = isDialled ? sizes.dialledLimit : sizes.callersLimit;
  if (perSecond == 0) return false;
  const bucket = node.buckets[isDialled ? DIALLED_BUCKET : CALLERS_BUCKET];
  refill(bucket, perSecond);
  // A transaction costs tokens once per bucket: after its release, all links of that direction may announce it.
  // `held` starts as the ids that are not released yet, and then loses those that the bucket can pay for.
  const held = scratch.rest;
  held.copy(items);
  held.deleteAll(bucket.released);
  for (const item of held) {
    if (bucket.lacks + TOKENS_PER_TX > settings.limitBurst * TOKENS_PER_TX) break;
    bucket.lacks += TOKENS_PER_TX;
    bucket.released.add(item);
  }
  held.deleteAll(bucket.released);
  items.deleteAll(held);
  // A link's queue is the ids that are not in `known`, so this queues them again.
  link.known.deleteAll(held);
  return !held.isEmpty();
}
function refill(bucket: Bucket, perSecond: u32): void {
  // With 1000 tokens per transaction, transactions per second equal tokens per millisecond.
  const lacks = bucket.lacks - toMs(c, now - bucket.since) * perSecond;
  bucket.lacks = lacks > 0 ? Math.floor(lacks) : 0;
  bucket.since = now;
}
/**
 * Clears the `released` marks of transactions that the node no longer has. Call this before it receives a transaction:
 * sets of transactions are bit sets, and the new one may reuse the bit of an old one.
 */
export function forgetReleased(node: Node): void {
  for (const bucket of node.buckets) bucket.released.keepOnly(node.have);
}
