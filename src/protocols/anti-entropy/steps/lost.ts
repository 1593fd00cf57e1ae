/**
 * Finds the lost updates, for which no node waits. An update exists while a node has it that is up, or will return with
 * it. In each measurement a shard publishes the updates that none of its nodes keeps, and reads what all shards
 * published in the one before.
 */
import { keepsState } from "../../../../assembly/internal";
import { Updates, c, shard, sizes, world } from "../model";
import { dropReplaced } from "./updates";

/** Brings `shard.lost` up to date. */
export function findLost(): void {
  const parity = shard.measurements % 2;
  shard.measurements++;
  shard.lost.copy(shard.used);
  for (const published of world.unkept[1 - parity]) shard.lost.keepOnly(published);
  dropReplaced(shard.lost, shard.bornWhenMeasured);
  shard.bornWhenMeasured = shard.born;
  findUnkept(world.unkept[parity][shard.index]);
}

function findUnkept(unkept: Updates): void {
  const hasRounds = sizes.hasRounds == 1;
  for (let w: u32 = 0; w < unkept.words.length; w++) {
    let rest = shard.used.words[w];
    for (const node of shard.nodes) {
      if (rest == 0) break;
      const learnedBits: u32 = hasRounds ? node.learned.words[w] : 0;
      if ((rest & (node.known.words[w] | learnedBits)) == 0) continue;
      // Under churn, `isUp` makes a node that has returned lose its state, so `known` is read again.
      if (node.isUp || keepsState(c, node)) rest &= ~(node.known.words[w] | learnedBits);
    }
    unkept.words[w] = rest;
  }
}
