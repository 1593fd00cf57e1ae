/**
 * Piggybacks membership updates ("news") on SWIM datagrams, as many as fit (memberlist's queue.go). The least-sent
 * update goes first, then the longest, then the newest. An update is dequeued after its last transmit. To send, call
 * `pack`, send the message with the returned size, and pass the message to `attach`.
 * A "piece" is one update in a packet, and `s` is the index of the tracked node that it is about.
 */
import { coin } from "./coin";
import { ACCUSER_MASK, applyUpdate } from "./swim-news";
import { isHitByOutage, newsWeight } from "./swim-tracked";
import { Gossip, Member, Message, Node, Packet, Status, c, count, scratch, sizes } from "./swim.model";

/** Random stream that decides whether an update fits into a packet. */
const FIT_STREAM = 0xeb000000;

/**
 * Moves queued updates into `scratch.packet`. A tracked node represents many members, so an update about it uses up
 * the space of one update for each of them. The updates after it get only the space that is left.
 * @param ownBytes the message's size without updates
 * @param packetId distinguishes the node's packets within a tick, so that each has its own random numbers
 * @returns the message's size with updates
 */
export function pack(node: Node, ownBytes: u32, packetId: u32): u32 {
  if (node.busy) return ownBytes + packQueue(node, ownBytes, packetId);
  scratch.packet.count = 0;
  return ownBytes;
}
/**
 * Like `pack`, without the check for an idle node.
 * @returns the size of the updates alone
 */
export function packQueue(node: Node, ownBytes: u32, packetId: u32): u32 {
  scratch.packet.count = 0;
  if (node.queued.isEmpty()) return 0;
  const queued = sortQueue(node);
  let capacity: f64 = sizes.packetBytes - ownBytes;
  let packed = 0;
  for (let i = 0; i < queued; i++) {
    const s = scratch.order[i];
    const member = node.members[s];
    const bytes = member.status == Status.alive ? sizes.aliveBytes : sizes.alarmBytes;
    const representedBytes = bytes * newsWeight(s);
    // The free space that the update needs to get in for certain. An outage creates news about all its nodes at once,
    // and these updates compete for the packet. Other news comes one by one, so the space of one update is enough.
    const needed: f64 = isHitByOutage(s) ? representedBytes : bytes;
    // With less space, but enough for one update, it gets in with the probability capacity / needed. `coin` is uniform
    // between 0 and 1, and has a separate stream for each packet and tracked node.
    if (needed <= capacity || (capacity >= bytes && coin(c, FIT_STREAM | (packetId << 8) | s, node) * needed < capacity)) {
      addPiece(s, member.status, member.incarnation, member.accuser);
      packed += Math.floor(Math.min(representedBytes, capacity));
      member.transmits--;
      if (member.transmits == 0) node.queued.delete(s);
    } else count.newsCrowdedOut++;
    capacity = Math.max(capacity - representedBytes, 0.0);
  }
  return packed;
}

/**
 * Lists the queued tracked nodes in `scratch.order`, by insertion.
 * @returns how many
 */
function sortQueue(node: Node): u32 {
  let length = 0;
  for (const s of node.queued) {
    let place = length;
    for (; place > 0 && goesBefore(node.members[s], node.members[scratch.order[place - 1]]); place--) {
      scratch.order[place] = scratch.order[place - 1];
    }
    scratch.order[place] = s;
    length++;
  }
  return length;
}
/** `transmits` counts down, so the least-sent update has the most left. "Alive" is the longer kind of update. */
function goesBefore(one: Member, other: Member): bool {
  if (one.transmits != other.transmits) return one.transmits > other.transmits;
  const isLonger = one.status == Status.alive;
  return isLonger != (other.status == Status.alive) ? isLonger : one.since > other.since;
}

/**
 * Lifeguard's buddy system: a ping to a suspect carries only the suspicion.
 * @returns bytes, as `pack` does
 */
export function packSuspicion(node: Node, ownBytes: u32, s: u32): u32 {
  scratch.packet.count = 0;
  addPiece(s, Status.suspect, node.members[s].incarnation, node & ACCUSER_MASK);
  return ownBytes + sizes.alarmBytes;
}
function addPiece(s: u32, status: Status, incarnation: u32, accuser: u32): void {
  const piece = scratch.packet.pieces[scratch.packet.count];
  piece.status = status;
  piece.subject = s;
  piece.incarnation = incarnation;
  piece.accuser = accuser;
  scratch.packet.count++;
}

/** Copies the packed updates into a message that was just sent. Every message kind has `packet` at the same offset. */
export function attach(m: Message | null): void {
  if (m == null) return;
  const packet = (m as Gossip).packet;
  packet.count = scratch.packet.count;
  for (let i = 0; i < scratch.packet.count; i++) packet.pieces[i].whole = scratch.packet.pieces[i].whole;
}

/** @returns whether a piece was new to the node */
export function hearPacket(node: Node, packet: Packet): bool {
  let isNew = false;
  for (let i = 0; i < packet.count; i++) {
    const piece = packet.pieces[i];
    if (applyUpdate(node, piece.subject, piece.status, piece.incarnation, piece.accuser)) isNew = true;
  }
  return isNew;
}
