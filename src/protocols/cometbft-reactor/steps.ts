/**
 * CometBFT. Validators decide one block after the other.
 * - In each round one validator proposes a block. All prevote for it, unless they are locked on another (steps/rounds.ts).
 * - With prevotes of more than two thirds a validator locks the block and precommits. A quorum of precommits decides it.
 * - A round without a decision times out, and the next validator proposes.
 * - Every node passes proposals and parts (steps/blocks.ts) and votes (steps/votes.ts) on to the peers that lack them
 *   (steps/peers.ts).
 */
import { NONE } from "../../../assembly/internal";
import { addTallies, c, cells, count, now, seeded, settings, shard, sizes, world } from "./model";
import { startLoops } from "./steps/peers";
import { beginRound, progress } from "./steps/rounds";

export { onDataTurn, onPart, onProposal, onStored } from "./steps/blocks";
export { onBroken, onFlush, onState } from "./steps/peers";
export { onTimeout } from "./steps/rounds";
export { onVotes, onVoteTurn } from "./steps/votes";

/** Random stream that orders the proposers. */
const PROPOSER_ORDER = 4;

/** Draws the order of the proposers. CometBFT orders equal validators by address, which is unrelated to their place. */
export function start(): void {
  for (const node of shard.nodes) if (node < sizes.voters) node.turn = seeded.permute(PROPOSER_ORDER, 0, node, sizes.voters);
}

/** In the first tick, each node starts gossiping with its peers, enters round 0, and votes if it already can. */
export function eachTick(): void {
  if (now != 0) return;
  for (const node of shard.nodes) {
    startLoops(node);
    beginRound(node, 0);
    progress(node);
  }
}

/**
 * Tells the engine the next tick that it must not skip even if no message or timer is due. There is none, because all
 * work after the first tick is triggered by these.
 */
export function nextWork(): u32 {
  return NONE;
}

/** Adds this shard to the counters of the measures (`cells`). `knowingAll` counts the nodes that have all blocks. */
export function measure(): void {
  let finishedNodes = 0;
  for (const node of shard.upNodes) if (node.height >= settings.heights) finishedNodes++;
  cells.knowingAll += finishedNodes;
  addTallies();
  if (!shard.isFirst || count.commits == settings.heights) return;
  const proposedAt = world.heights[settings.heights - 1].proposedAt;
  if (proposedAt != null) cells.lastWaitTicks += now - proposedAt;
}
