/**
 * Revision numbering. A revision is either a configuration change, or the decision to promote or roll back a change
 * after its canary phase. A decision has no payload, so both revisions of a change share the same chunks.
 */
import { type Node, period, seeded, settings } from "../model.js";

/** Random stream that chooses the canaries. */
const CANARY = 0xfc200000;

/** Whether changes have a canary phase. Change n then has two revisions: 2n - 1 starts the phase, and 2n ends it. */
function isStaged(): bool {
  return settings.canaryShare < 1 || settings.badChange > 0;
}

export function lastRevision(): u32 {
  return isStaged() ? 2 * settings.changes : settings.changes;
}

/** Revisions published by a tick, that tick included: the first at once. */
export function publishedBy(tick: u32): u32 {
  const rounds = tick / period;
  const change = Math.floor(rounds / settings.changeRounds);
  if (change >= settings.changes) return lastRevision();
  if (!isStaged()) return change + 1;
  const isJudged = rounds - change * settings.changeRounds >= settings.canaryRounds;
  return 2 * change + (isJudged ? 2 : 1);
}

/** The 1-based number of the change that a revision belongs to; 0 for revision 0. */
export function changeOf(revision: u32): u32 {
  return isStaged() ? (revision + 1) >>> 1 : revision;
}

export function isRollback(revision: u32): bool {
  return settings.badChange > 0 && revision == 2 * settings.badChange;
}

/** The version that a node runs for a revision. Canaries run the change that is being tested. */
export function versionOf(node: Node, revision: u32): u32 {
  const change = changeOf(revision);
  if (revision == 0 || !isStaged()) return change;
  if ((revision & 1) == 0) return isRollback(revision) ? change - 1 : change;
  if (seeded.fraction(CANARY, 0, node) < settings.canaryShare) return change;
  // The last promoted change. A change that was rolled back is skipped.
  return change > 1 && change - 1 == settings.badChange ? change - 2 : change - 1;
}
