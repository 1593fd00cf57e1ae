/**
 * Measures which nodes have received which rumor. No decision of a node depends on this. Rumors are numbered from 0,
 * and each is "retired" at the end of its lifetime. It is then "owed" to every node that is up, and "delivered" to
 * those of them that have it.
 *
 * Until it retires, a rumor has a slot in each node's state. Each row in `node.rows` covers 32 slots, with one bit per
 * slot in each of its words. `cellOf` finds a rumor's row, and `bitOf` its bit. The word `given` marks the rumors that
 * the node has, and `refused` those that its duplicate filter has wrongly rejected.
 *
 * `count` holds the shard's running totals. `cells` holds the results of one measurement, combined over all shards.
 */
import { SHARDS, getU32 } from "../../../../assembly/internal";
import { c, cells, count, now, period, popcount, shard, world } from "../model";
import { lostDownstream } from "./downstream";
import { bitOf, bornBefore, cellOf, retiredBefore, slotOf } from "./lives";

/** The end of a rumor's lifetime: counts the nodes that it reached, and frees its slot. */
export function retire(rumor: u32): void {
  const bit = bitOf(rumor);
  let owed = 0;
  let delivered = 0;
  let refused = 0;
  for (const node of shard.nodes) {
    const row = cellOf(node, rumor);
    if (node.isUp) {
      owed++;
      if ((row.given & bit) != 0) delivered++;
      else if ((row.refused & bit) != 0) refused++;
    }
    // Free the slot. That includes its counter of the turns left to forward, which has a word per binary digit.
    row.given &= ~bit;
    row.refused &= ~bit;
    for (let digit = 0; digit < row.turnsLeft.length; digit++) row.turnsLeft[digit] &= ~bit;
  }
  count.owed += owed;
  count.delivered += delivered;
  count.lostToFilter += refused;
  // Publish this shard's result for the rumor, so that measureRetiredRumors can add up those of all shards.
  const reach = world.reached[shard.index][slotOf(rumor)];
  reach.delivered = delivered;
  reach.refused = refused;
  reach.owed = owed;
  reach.copies = shard.copies[slotOf(rumor)];
  shard.copies[slotOf(rumor)] = 0;
}

/** Adds the shard's results to `cells`. The engine calls this after each step. */
export function measure(): void {
  const retired = retiredBefore(now + 1);
  const aliveRumors = Math.max(bornBefore(now), retired) - retired;
  let upCount = 0.0;
  let aliveDeliveries = 0.0;
  for (const node of shard.upNodes) {
    upCount++;
    for (const row of node.rows) aliveDeliveries += popcount(row.given);
  }
  // The (rumor, node) pairs so far are those of the retired rumors, plus those of the rumors that are alive.
  const pairs = count.owed + upCount * aliveRumors;
  // Coverage is the delivered share of these pairs. The engine expects a number of nodes, so scale it by those up.
  if (pairs > 0) cells.covered += (upCount * (count.delivered + aliveDeliveries)) / pairs;
  cells.pairs += pairs;
  cells.owed += count.owed;
  cells.delivered += count.delivered;
  cells.lostToFilter += count.lostToFilter;
  // Received copies: new and accepted by the filter, old and rejected, new but rejected, old but accepted, retired.
  cells.firstCopies += count.firstCopies;
  cells.duplicates += count.duplicates;
  cells.falseDrops += count.falseDrops;
  cells.acceptedAgain += count.acceptedAgain;
  cells.expired += count.expired;
  cells.deliveryRounds += count.deliveryTicks / period;
  cells.finished = Math.max(cells.finished, retired); // The number of retired rumors, which is equal in all shards.
  if (!shard.isFirst) return;
  measureRetiredRumors();
  cells.missedMost = Math.max(cells.missedMost, count.missedMost);
  cells.unreached += count.unreached;
  cells.lostDownstream += count.lostDownstream;
}

/**
 * Measures the reach of each rumor over the whole cluster, once all shards have retired it in an earlier tick.
 * `missedMost` is the largest share of nodes that one rumor missed. `unreached` counts rumors that missed over half.
 */
function measureRetiredRumors(): void {
  const end = retiredBefore(now);
  // `count.judged` is the number of rumors that earlier calls have measured. `Math.floor` makes this f64 an integer.
  for (let rumor = Math.floor(count.judged); rumor < end; rumor++) {
    let delivered = 0.0;
    let refused = 0.0;
    let owed = 0.0;
    for (let index = 0; index < getU32(c, SHARDS); index++) {
      const reach = world.reached[index][slotOf(rumor)];
      delivered += reach.delivered;
      refused += reach.refused;
      owed += reach.owed;
      count.judgedCopies += reach.copies;
    }
    count.judgedDelivered += delivered;
    if (owed > 0) count.offeredMost = Math.max(count.offeredMost, (delivered + refused) / owed);
    if (refused > 0) count.lostDownstream += lostDownstream(delivered, refused, owed);
    const missed = owed > 0 ? 1 - delivered / owed : 0.0;
    count.missedMost = Math.max(count.missedMost, missed);
    if (missed > 0.5) count.unreached++;
  }
  count.judged = end;
}
