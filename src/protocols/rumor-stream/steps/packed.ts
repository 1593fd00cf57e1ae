/** Helps to send and receive copies as packed messages, in the trials that allow it (`canPack`). */
import { COPY, readLinesAhead, sendAll } from "../../../../assembly/lists";
import { Kind, Node, c, nodes, scratch, sizes } from "../model";

/** The copies in a list. Kernels work on four at a time, so the last entries of each list are padding. */
export const PACKED_BATCH: u32 = 504;
/** The most bytes of a node for which the state of a whole bucket stays in the L2 cache. */
const CACHED_NODE_BYTES: u32 = 192;

/** Lists a copy, and sends the list when it is full. */
export function listCopy(sender: Node, receiver: Node, rumor: u32): void {
  const outgoing = scratch.outgoing;
  const length = outgoing.length;
  outgoing.senders[length] = sender;
  outgoing.receivers[length] = receiver;
  outgoing.rumors[length] = rumor;
  outgoing.length = length + 1;
  if (length + 1 == PACKED_BATCH) sendListed();
}

export function sendListed(): void {
  const outgoing = scratch.outgoing;
  sendAll(c, outgoing.senders, outgoing.receivers, outgoing.rumors, outgoing.length, Kind.rumor | COPY);
  outgoing.length = 0;
}

/** Prefetches the state of the nodes [first, end) in order, if they get a copy for every two cache lines of it. */
export function readReceiversAhead(first: u32, end: u32, copies: u32): void {
  const rowBytes = (nodes[1].rows as u32) - (nodes[0].rows as u32);
  const nodeBytes = rowBytes + 4 * (sizes.filterWords + sizes.otherWords);
  const nodeCount = end - first;
  if (nodeBytes > CACHED_NODE_BYTES || (nodeCount * nodeBytes) >>> 7 > copies) return;
  const node = nodes[first];
  readLinesAhead(c, node.rows, (node.rows as u32) + nodeCount * rowBytes);
  readLinesAhead(c, node.filters, (node.filters as u32) + nodeCount * 4 * sizes.filterWords);
  readLinesAhead(c, node.otherFilters, (node.otherFilters as u32) + nodeCount * 4 * sizes.otherWords);
}
