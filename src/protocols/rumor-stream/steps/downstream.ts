/**
 * Estimates the deliveries that a false positive costs other nodes. A node that refuses a rumor does not forward it, so
 * the rumor reaches fewer nodes, or dies early. No count can show which nodes it would have reached, so this applies
 * the final size of an epidemic among well-mixed nodes (Kermack, McKendrick 1927) to the counts of the trial.
 */
import { count } from "../model";

/** Newton's method at least halves the error in each step, and needs most steps where a rumor barely survives. */
const NEWTON_STEPS = 16;

/**
 * The nodes that got no copy of a finished rumor because filters refused it.
 * @param refused the nodes that lack it although a copy arrived; at least 1
 * @param owed all nodes that are up
 */
export function lostDownstream(delivered: f64, refused: f64, owed: f64): f64 {
  if (count.judgedDelivered == 0) return 0;
  const copiesPerNode = count.judgedCopies / count.judgedDelivered;
  const unfiltered = epidemicShare(copiesPerNode);
  if (unfiltered == 0) return 0;
  // The rumor's origin has it without asking its filter.
  const passed = Math.max(0.0, delivered - 1);
  const filtered = epidemicShare((copiesPerNode * passed) / (passed + refused));
  // A partition or a short lifetime also limits the reach. The most successful rumor shows by how much.
  const reachable = owed * Math.min(unfiltered, count.offeredMost);
  return Math.min(reachable * (1 - filtered / unfiltered), owed - delivered - refused);
}

/** The share r = 1 - exp(-copies * r) of the nodes that get a copy, if each of them causes `copies` more to arrive. */
function epidemicShare(copies: f64): f64 {
  if (copies <= 1) return 0;
  let share: f64 = 1;
  for (let step = 0; step < NEWTON_STEPS; step++) {
    const missed = Math.exp(-copies * share);
    share -= (share - 1 + missed) / (1 - copies * missed);
  }
  return share;
}
