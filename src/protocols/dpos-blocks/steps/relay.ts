/**
 * How blocks spread (net_plugin.cpp).
 * - A node passes a new block on over all its other links. A peer that has it already answers with a nack.
 * - After four nacks in a row, the peer gets only notices, which name a block. So the links with blocks become a tree.
 * - A node that lacks the parent of a block asks one peer for the missing blocks, and gets whole blocks from it again.
 *
 * The sender keeps two fields per link. `link.nacks` counts the peer's nacks in a row. `link.hadLast` tells whether the
 * peer already had the last block sent, which means that a nack has arrived since.
 */
import {
  BlockMessage, DirectBlock, Finality, Link, Nack, Node, count, countRedundant, now, period, settings, sizes, ticks,
} from "../model";
import { blockOf, hasBlock, hasParent, keepBlock, keepChain } from "./chain";
import { candidateAt, needsDirect, nodeOf, producerOf } from "./elections";
import { voteFor } from "./votes";

const NACKS_MAX = 4;
/** Timeout of a request for missing blocks (def_resp_expected_wait in net_plugin.cpp). */
const ANSWER_WAIT_MS = 5000;
/** Bytes that a notice's two block ids add to the size of a control message. */
const NOTICE_EXTRA_BYTES = 40;

export function onBlock(node: Node, m: BlockMessage): void {
  if (countAndCheckIfDuplicate(node, m.block)) {
    if (settings.nacks) node.send.nack(m.link);
  } else if (hasParent(node, m.block)) {
    keepBlock(node, m.block);
    afterBlock(node, m.block, m.link);
  } else requestMissing(node, m.link);
}
/** A block that its producer sent straight to this producer. There is no link for a nack or a request. */
export function onDirectBlock(node: Node, m: DirectBlock): void {
  if (countAndCheckIfDuplicate(node, m.block) || !hasParent(node, m.block)) return;
  keepBlock(node, m.block);
  afterBlock(node, m.block, null);
}
/**
 * Counts an arriving block as new (`count.copies`) or as a duplicate.
 * @returns whether the node already had it
 */
function countAndCheckIfDuplicate(node: Node, block: u32): bool {
  if (!hasBlock(node, block)) {
    count.copies++;
    return false;
  }
  count.duplicates++;
  countRedundant();
  return true;
}

/**
 * Relays a block that the node has just received or produced, and lets a producer vote for it. The receiver's time to
 * validate the block is modelled as an extra delay of the message (`after`).
 * @param source the link over which the block came, if any
 */
export function afterBlock(node: Node, block: u32, source: Link | null): void {
  const isOwn = nodeOf(blockOf(block).producer) == node;
  for (const link of node.links) {
    if (link == source) continue;
    if (link.nacks >= NACKS_MAX && !isOwn) {
      node.send.notice(link, { block }, { bytes: NOTICE_EXTRA_BYTES });
      continue;
    }
    // If the previous block on this link got no nack, the run of nacks is over.
    if (!link.hadLast) link.nacks = 0;
    link.hadLast = false;
    node.send.block(link, { block }, { bytes: settings.blockBytes, after: ticks(settings.validation) });
  }
  // The rest applies only to nodes that may produce blocks.
  const candidate = candidateAt(node);
  if (candidate == null) return;
  // A restarted producer may produce again (`isCurrent`) once its head is up to date. Each block has a time slot of one
  // period. Slot s ends after s + 1 periods, and its block is up to date for one more period.
  if ((blockOf(node.head).slot + 2) * period >= now) node.isCurrent = true;
  if (!isOwn) noteHandover(candidate, block);
  if (settings.finality == Finality.savanna) voteFor(candidate, block);
}
/**
 * Producers take turns of `repetitions` slots. If the block is the last of a turn and the candidate has the next turn,
 * this adds the ticks that remain until that turn to `handoverSpare`.
 */
function noteHandover(candidate: u32, block: u32): void {
  const nextSlot = blockOf(block).slot + 1;
  if (nextSlot % settings.repetitions != 0) return;
  if (producerOf(Math.floor(nextSlot / settings.repetitions), blockOf(block)) != candidate) return;
  count.handovers++;
  count.handoverSpare += nextSlot * period;
  count.handoverSpare -= now;
}

/**
 * With the setting `producerLinks`, a producer sends its own block to the other producers, in the order of their turns.
 * There are `sizes.seats` producers. Neighbours get the block over a link, so `needsDirect` is false for them.
 */
export function sendToProducers(node: Node, block: u32): void {
  const turn = Math.floor(blockOf(block).slot / settings.repetitions);
  for (let ahead = 1; ahead < sizes.seats && settings.producerLinks; ahead++) {
    const other = nodeOf(producerOf(turn + ahead, blockOf(block)));
    if (!needsDirect(node, other)) continue;
    node.send.directBlock(other, { block }, { bytes: settings.blockBytes, after: ticks(settings.validation) });
  }
}

export function onNack(_node: Node, m: Nack): void {
  m.link.nacks = Math.min(m.link.nacks + 1, NACKS_MAX);
  m.link.hadLast = true;
}
/** A node that lacks only the announced block expects it from another peer. Without the parent, it is behind. */
export function onNotice(node: Node, m: BlockMessage): void {
  if (!hasBlock(node, m.block) && !hasParent(node, m.block)) requestMissing(node, m.link);
}

/** Asks for all blocks after the node's head, unless an earlier request is pending until tick `requestEnd`. */
function requestMissing(node: Node, link: Link): void {
  if (now < node.requestEnd) return;
  node.requestEnd = now + ticks(ANSWER_WAIT_MS);
  node.send.request(link, { block: node.head });
}
/** Answers with one message that names the node's head, and stands for all the missing blocks. */
export function onRequest(node: Node, m: BlockMessage): void {
  m.link.nacks = 0;
  m.link.hadLast = false;
  const requesterHeight = blockOf(m.block).height;
  // The answer is as large as the blocks above the requester's head, and at least as large as one block.
  const bytes = (Math.max(blockOf(node.head).height, requesterHeight + 1) - requesterHeight) * settings.blockBytes;
  node.send.missing(m.link, { block: node.head }, { bytes, after: ticks(settings.validation) });
}
export function onMissing(node: Node, m: BlockMessage): void {
  node.requestEnd = 0;
  if (hasBlock(node, m.block)) countRedundant();
  else {
    keepChain(node, m.block);
    afterBlock(node, m.block, m.link);
  }
}
