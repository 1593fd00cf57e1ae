/**
 * The writers' versions and tombstones. Every `deleteEvery`-th version is a tombstone, which nodes keep for a grace
 * period. A node that misses it during that time keeps the deleted key, unless it is reset: it then drops the
 * writer's keys and fetches them again. `node.zombies` counts the deleted keys that a node still has.
 */
import { Node, count, now, period, settings, sizes } from "../model";

/** Versions that a writer has written by a tick. The first is written at once. */
export function writtenBy(tick: u32): u32 {
  return Math.min(Math.floor((tick / period) * settings.writesPerRound) + 1, sizes.totalWrites);
}

/** Whether writers delete keys. Not with `deleteEvery` 1: with only tombstones there would be nothing to delete. */
export function hasTombstones(): bool {
  return settings.deleteEvery > 1;
}

/** The newest version whose tombstone, if it is one, has been garbage-collected. */
function newestCollected(): u32 {
  const grace = settings.graceRounds * period;
  return now < grace ? 0 : writtenBy(now - Math.floor(grace));
}

/** Whether a node with a writer's keys up to `version` may have missed a tombstone (state.rs, should_reset). */
function isTooOld(version: u32): bool {
  const newest = newestCollected();
  // Rounding down to a multiple of `deleteEvery` gives the newest collected tombstone.
  return version > 0 && newest - (newest % settings.deleteEvery) > version;
}

/** The number of undeleted keys up to `version` that must be resent because the receiver is reset. */
export function keysResentOnReset(version: u32): u32 {
  // Each tombstone takes two versions out of the count: itself, and the key that it deletes.
  return settings.resets && isTooOld(version) ? version - 2 * Math.floor(version / settings.deleteEvery) : 0;
}

/**
 * Handles a delta from `ownVersion` to `last` that lacks garbage-collected tombstones. The node keeps the keys that they
 * deleted, unless resets make it drop the writer's keys first.
 */
export function missDeletions(node: Node, writer: u32, ownVersion: u32, last: u32): void {
  if (!isTooOld(ownVersion)) return;
  if (settings.resets) {
    node.zombies[writer] = 0;
    count.resets++;
    return;
  }
  const every = settings.deleteEvery;
  // A tombstone deletes a key that is this many versions older, and that is never a tombstone itself.
  const age = Math.ceil(settings.keyVersions / every) * every - 1;
  // Counts the tombstones in (from, until]: those that the delta spans, that are collected, and whose key the node has.
  const from = Math.max(ownVersion, age);
  const until = Math.min(Math.min(last, ownVersion + age), newestCollected());
  if (until > from) node.zombies[writer] += Math.floor(until / every) - Math.floor(from / every);
}
