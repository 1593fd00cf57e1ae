/**
 * The gossip loop for proposals and block parts. A peer in the node's current round, or in the round that decided the
 * previous height, is sent the proposal and then its missing parts one by one. Peers further behind are sent the stored
 * block.
 */
import { drawWhole } from "../../../../assembly/internal";
import {
  DataTurn, Link, Node, Part, Proposal, Stored, c, countRedundant, now, scratch, settings, sizes, ticks, world,
} from "../model";
import { announce, flushTicks, isConnected, movePeer, sleepTicks } from "./peers";
import { decide, hasBlock, progress } from "./rounds";
import { VOTE_BYTES } from "./votes";

const PROPOSAL_BYTES = 180;
/** types/params.go: BlockPartSizeBytes. */
const PART_BYTES = 65536;
/** config.go: a connection sends 5.12 MB a second. */
const BYTES_PER_MS = 5120;
/** Random stream that picks the next part to send. */
const PART_STREAM = 1;

/** One pass of the loop for the link `m.over`. The next follows after the transfer, or after a sleep if idle. */
export function onDataTurn(node: Node, m: DataTurn): void {
  const busyTicks = isConnected(node, m.over) ? sendData(node, m.over) : 0;
  node.inTicks.dataTurn(busyTicks == 0 ? sleepTicks() : busyTicks, { over: m.over });
}
/**
 * Sends the proposal if needed, and one missing part.
 * @returns the transfer time in ticks; 0 if no part was sent
 */
function sendData(node: Node, link: Link): u32 {
  // The link's fields describe the peer, as far as the node knows. A proposal of 0 means none.
  const isInSameRound = link.height == node.height && link.round == node.round && node.proposal != 0;
  const isInLastRound = link.height + 1 == node.height && link.round == node.lastRound && node.lastProposal != 0;
  if (link.height < node.height) sendStoredBlock(node, link, isInLastRound);
  if (!isInSameRound && !isInLastRound) return 0;
  if (!link.hasProposal) {
    link.hasProposal = true;
    const content = isInSameRound ? node.proposal : node.lastProposal;
    node.send.proposal(
      link,
      { height: link.height, round: link.round, content },
      { bytes: PROPOSAL_BYTES, after: flushTicks() },
    );
  }
  const missing = scratch.missingParts;
  missing.copy(node.parts);
  if (isInLastRound) for (let part = 0; part < sizes.parts; part++) missing.add(part);
  missing.deleteAll(link.parts);
  if (missing.isEmpty()) return 0;
  // Picks a random missing part.
  let part = missing.next(0)!;
  for (let skip = drawWhole(c, PART_STREAM, link, missing.count()); skip > 0; skip--) part = missing.next(part + 1)!;
  return sendPart(node, link, part);
}
/**
 * Sends one part. A full-size part fills the connection's buffer, so it does not wait for a flush.
 * @returns the transfer time in ticks, at least 1
 */
function sendPart(node: Node, link: Link, part: u32): u32 {
  link.parts.add(part);
  const bytes = Math.min(PART_BYTES, settings.blockBytes - part * PART_BYTES);
  const transfer = ticks(bytes / BYTES_PER_MS);
  const after = transfer + (bytes == PART_BYTES ? 0 : flushTicks());
  node.send.part(link, { height: link.height, round: link.round, part }, { bytes, after });
  return Math.max(1, transfer);
}

export function onProposal(node: Node, m: Proposal): void {
  if (m.height != node.height || m.round != node.round) return;
  movePeer(m.link, m.height, m.round);
  m.link.hasProposal = true;
  if (node.proposal != 0) return;
  node.proposal = m.content;
  progress(node);
}
export function onPart(node: Node, m: Part): void {
  if (m.height != node.height || m.round != node.round || node.proposal == 0 || node.parts.has(m.part)) {
    countRedundant();
    return;
  }
  m.link.parts.add(m.part);
  node.parts.add(m.part);
  // The notice of a part is counted at the size of the notice of one vote.
  if (settings.partNotices) announce(node, 1);
  if (hasBlock(node)) progress(node);
}

/**
 * Sends a lagging peer the stored block and its commit, once per `timeoutCommit`. The first send is skipped if the peer
 * is receiving parts.
 */
function sendStoredBlock(node: Node, link: Link, getsParts: bool): void {
  const since = link.behindSince;
  if (since != null && now < since + ticks(settings.timeoutCommit)) return;
  link.behindSince = now;
  if (since == null && getsParts) return;
  const bytes = settings.blockBytes + VOTE_BYTES * settings.validators;
  node.send.stored(link, { height: link.height }, { bytes, after: flushTicks() });
}
export function onStored(node: Node, m: Stored): void {
  if (m.height == node.height) decide(node, world.heights[m.height].content);
  else countRedundant();
}
