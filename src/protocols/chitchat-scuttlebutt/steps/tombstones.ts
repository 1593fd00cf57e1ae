/**
 * The writers' versions and tombstones. Keys are not stored, because all writers follow one schedule: every
 * `deleteEvery`-th version is a tombstone, which deletes an earlier key, and every other version sets a new key.
 *
 * A tombstone is garbage-collected after a grace period. A node that has not received it by then keeps the deleted key
 * as a "zombie", unless it is reset: it then drops the writer's keys and fetches them again.
 */
import { Node, count, now, period, settings, sizes } from "../model";

/** Versions that a writer has written by a tick. The first is written at once. */
export function writtenBy(tick: u32): u32 {
  return Math.min(Math.floor((tick / period) * settings.writesPerRound) + 1, sizes.totalWrites);
}

/** Whether writers delete keys. A `deleteEvery` of 1 counts as off, because it would leave no keys to delete. */
export function hasTombstones(): bool {
  return settings.deleteEvery > 1;
}

/** The newest version that is older than the grace period. All tombstones up to it have been garbage-collected. */
function newestExpiredVersion(): u32 {
  const grace = settings.graceRounds * period;
  return now < grace ? 0 : writtenBy(now - Math.floor(grace));
}

/** Whether a node with a writer's keys up to `version` may have missed a tombstone (state.rs, should_reset). */
function mayHaveMissedTombstone(version: u32): bool {
  const expired = newestExpiredVersion();
  // Rounding down to a multiple of `deleteEvery` gives the newest collected tombstone.
  return version > 0 && expired - (expired % settings.deleteEvery) > version;
}

/** The number of keys that a receiver at `version` is sent again: its undeleted keys if it is reset, or else 0. */
export function keysResentOnReset(version: u32): u32 {
  // Each tombstone takes two versions out of the count: itself, and the key that it deletes.
  const isReset = settings.resets && mayHaveMissedTombstone(version);
  return isReset ? version - 2 * Math.floor(version / settings.deleteEvery) : 0;
}

/**
 * Called when a node advances from a writer's version `ownVersion` to `last`. It does not receive the tombstones in
 * between that have been collected. So it is reset, or else the keys that they delete are added to its zombies.
 */
export function missDeletions(node: Node, writer: u32, ownVersion: u32, last: u32): void {
  if (!mayHaveMissedTombstone(ownVersion)) return;
  if (settings.resets) {
    node.zombies[writer] = 0;
    count.resets++;
    return;
  }
  const every = settings.deleteEvery;
  // The tombstone at version t deletes the key of version t - lifetime. The lifetime is `keyVersions`, rounded up to a
  // multiple of `every`, minus 1 so that it never points at another tombstone. With `every` 5 and `keyVersions` 20 it
  // is 19: tombstone 20 deletes key 1, and tombstone 25 deletes key 6.
  const lifetime = Math.ceil(settings.keyVersions / every) * every - 1;
  // The tombstone t leaves a zombie if all of these hold, which together give from < t <= until:
  //   ownVersion < t <= last               the node advances past it
  //   0 < t - lifetime <= ownVersion       the node has its key
  //   t <= newestExpiredVersion()          it has been collected
  const from = Math.max(ownVersion, lifetime);
  const until = Math.min(Math.min(last, ownVersion + lifetime), newestExpiredVersion());
  // Counts the multiples of `every` in that range.
  if (until > from) node.zombies[writer] += Math.floor(until / every) - Math.floor(from / every);
}
