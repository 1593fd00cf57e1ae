/**
 * Revision numbering. A revision is either a configuration change, or the decision to promote or roll back a change
 * after its canary phase, in which only a few nodes (the canaries) run it. A decision has no payload, so both revisions
 * of a change share the same chunks. For example, with three changes of which the second is bad:
 *
 *     revision            1       2          3       4            5       6
 *     meaning             try 1   promote 1  try 2   roll back 2  try 3   promote 3
 *     a canary runs       1       1          2       1            3       3
 *     other nodes run     0       1          1       1            1       3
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

/** The number of revisions published up to and including a tick. The first is published at tick 0. */
export function publishedBy(tick: u32): u32 {
  const rounds = tick / period;
  const earlierChanges = Math.floor(rounds / settings.changeRounds);
  if (earlierChanges >= settings.changes) return lastRevision();
  if (!isStaged()) return earlierChanges + 1;
  const isCanaryPhaseOver = rounds - earlierChanges * settings.changeRounds >= settings.canaryRounds;
  return 2 * earlierChanges + (isCanaryPhaseOver ? 2 : 1);
}

/** The 1-based number of the change that a revision belongs to; 0 for revision 0. */
export function changeOf(revision: u32): u32 {
  return isStaged() ? (revision + 1) >>> 1 : revision;
}

export function isRollback(revision: u32): bool {
  return settings.badChange > 0 && revision == 2 * settings.badChange;
}

/** The number of the change (the "version") that a node runs at a revision. Only canaries run a change under test. */
export function versionOf(node: Node, revision: u32): u32 {
  const change = changeOf(revision);
  if (revision == 0 || !isStaged()) return change;
  // An even revision is the decision that ends a canary phase.
  if ((revision & 1) == 0) return isRollback(revision) ? change - 1 : change;
  if (seeded.fraction(CANARY, 0, node) < settings.canaryShare) return change;
  // The other nodes stay on the previous change, or on the one before that if the previous one was rolled back.
  return change > 1 && change - 1 == settings.badChange ? change - 2 : change - 1;
}
