/**
 * Counts which nodes have received which rumor. No decision of a node depends on these counts. A rumor is "owed" to
 * each node that is up when it retires. A node's `cell` has a bit per rumor: `given` if received, and `refused` if
 * wrongly rejected by the filter. `count` holds the shard's running totals, and `cells` the counters of this sample.
 */
import { SHARDS, getU32 } from "../../../../assembly/internal";
import { c, cells, count, now, period, popcount, shard, world } from "../model";
import { bitOf, bornBefore, cellOf, retiredBefore, slotOf } from "./lives";

/** The end of a rumor's lifetime: counts the nodes that it reached, and frees its slot. */
export function retire(rumor: u32): void {
  const bit = bitOf(rumor);
  let owed = 0;
  let delivered = 0;
  for (const node of shard.nodes) {
    const cell = cellOf(node, rumor);
    if (node.isUp) {
      owed++;
      if ((cell.given & bit) != 0) delivered++;
      else if ((cell.refused & bit) != 0) count.lostToFilter++;
    }
    cell.given &= ~bit;
    cell.refused &= ~bit;
    for (let digit = 0; digit < cell.turnsLeft.length; digit++) cell.turnsLeft[digit] &= ~bit;
  }
  count.owed += owed;
  count.delivered += delivered;
  const reach = world.reached[shard.index][slotOf(rumor)];
  reach.delivered = delivered;
  reach.owed = owed;
}

/** Adds up the rumors that are over, and the deliveries of those that are alive. */
export function measure(): void {
  const retired = retiredBefore(now + 1);
  const alive = Math.max(bornBefore(now), retired) - retired;
  let up = 0.0;
  let given = 0.0;
  for (const node of shard.upNodes) {
    up++;
    for (const cell of node.rows) given += popcount(cell.given);
  }
  const pairs = count.owed + up * alive;
  // Coverage is the delivered share of all (rumor, node) pairs, expressed as a number of nodes.
  if (pairs > 0) cells.covered += (up * (count.delivered + given)) / pairs;
  cells.pairs += pairs;
  cells.owed += count.owed;
  cells.delivered += count.delivered;
  cells.lostToFilter += count.lostToFilter;
  cells.firstCopies += count.firstCopies;
  cells.duplicates += count.duplicates;
  cells.falseDrops += count.falseDrops;
  cells.acceptedAgain += count.acceptedAgain;
  cells.expired += count.expired;
  cells.deliveryRounds += count.deliveryTicks / period;
  cells.finished = Math.max(cells.finished, retired);
  if (!shard.isFirst) return;
  measureRetiredRumors();
  cells.missedMost = Math.max(cells.missedMost, count.missedMost);
  cells.unreached += count.unreached;
}

/** Counts the nodes reached by rumors that all shards have retired in an earlier tick. */
function measureRetiredRumors(): void {
  const end = retiredBefore(now);
  // `count.judged` is the number of rumors that earlier calls have measured.
  for (let rumor = Math.floor(count.judged); rumor < end; rumor++) {
    let delivered = 0.0;
    let owed = 0.0;
    for (let index = 0; index < getU32(c, SHARDS); index++) {
      const reach = world.reached[index][slotOf(rumor)];
      delivered += reach.delivered;
      owed += reach.owed;
    }
    const missed = owed > 0 ? 1 - delivered / owed : 0.0;
    count.missedMost = Math.max(count.missedMost, missed);
    if (missed > 0.5) count.unreached++;
  }
  count.judged = end;
}
