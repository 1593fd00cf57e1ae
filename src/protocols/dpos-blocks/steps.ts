/**
 * Delegated proof of stake, as in Antelope's nodes.
 * - Elected producers make blocks in turns (steps/producers.ts).
 * - Every node relays the blocks that are new to it (steps/relay.ts).
 * - A block is final when more than two thirds of the producers have confirmed it (steps/finality.ts, steps/votes.ts).
 * - The chain records the next producers (steps/elections.ts).
 */
import { addTallies, cells, count, shard } from "./model";
import { castElections } from "./steps/elections";
import { produce } from "./steps/producers";

export { onElection } from "./steps/elections";
export { onBlock, onDirectBlock, onMissing, onNack, onNotice, onRequest } from "./steps/relay";
export { onDirectVote, onVote } from "./steps/votes";


export function eachTick(): void {
  // All nodes that can become producers are in the first shard.
  if (shard.isFirst) produce();
  castElections();
}

export function measure(): void {
  let live = 0;
  for (const _node of shard.upNodes) live++;
  cells.observers += live;
  addTallies();
  // The lag is the number of blocks by which finality trails a new block. `leastLag` is 0 until one is measured.
  if (count.leastLag > 0) cells.lagMin = Math.min(cells.lagMin, count.leastLag);
  cells.lagMax = Math.max(cells.lagMax, count.mostLag);
}
