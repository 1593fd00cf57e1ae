/**
 * Piggybacks membership updates ("news") on SWIM datagrams, as many as fit (memberlist's queue.go). The least-sent
 * update goes first, then the longest, then the newest. An update is dequeued after its last transmit. To send, call
 * `pack`, send the message with the returned size, and pass the message to `attach`.
 *
 * To save memory, nodes keep beliefs only about a sample of "tracked" nodes, each of which represents many members.
 * `s` is an index into that sample. An update is the belief `node.members[s]`, and it is queued while `s` is in
 * `node.queued`. In a packet, an update is called a "piece".
 */
import { coin } from "./coin";
import { ACCUSER_MASK, applyUpdate } from "./swim-news";
import { hasNewsAtOnce, newsWeight } from "./swim-tracked";
import { Cap, Gossip, Member, Message, Node, Packet, Status, c, count, countOverflow, scratch, sizes } from "./swim.model";

/** Random stream that decides whether an update fits into a packet. */
const FIT_STREAM = 0xeb000000;

/**
 * Writes queued updates to `scratch.packet`, a temporary buffer. A node that is not `busy` has none.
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
 * Like `pack`, without the check of `busy`. An update about a tracked node uses up the space of one update for each
 * member that it represents. The updates after it get only the space that is left.
 * @returns the size of the updates alone
 */
export function packQueue(node: Node, ownBytes: u32, packetId: u32): u32 {
  scratch.packet.count = 0;
  if (node.queued.isEmpty()) return 0;
  const queued = sortQueue(node);
  let freeBytes: f64 = sizes.packetBytes - ownBytes;
  let packedBytes = 0;
  for (let i = 0; i < queued; i++) {
    const s = scratch.order[i];
    const member = node.members[s];
    // An "alarm" is a suspect or dead update.
    const bytes = member.status == Status.alive ? sizes.aliveBytes : sizes.alarmBytes;
    const representedBytes = bytes * newsWeight(s);
    // The free space that the update needs to get in for certain. Updates that arise at once compete for the packet.
    // For other news, the space of one update is enough.
    const needed: f64 = hasNewsAtOnce(s) ? representedBytes : bytes;
    // The update gets in:
    // - always, if `needed` bytes are free;
    // - else with the probability freeBytes / needed, if at least its own `bytes` are free.
    // `coin` is uniform between 0 and 1. Its second argument selects a stream for this packet and tracked node.
    const getsIn = needed <= freeBytes || (freeBytes >= bytes && coin(c, FIT_STREAM | (packetId << 8) | s, node) * needed < freeBytes);
    if (getsIn) {
      addPiece(s, member.status, member.incarnation, member.accuser);
      member.transmits--;
      if (member.transmits == 0) {
        node.queued.delete(s);
        if (sizes.lacksTransmits == 1) countOverflow(Cap.transmits);
      }
    } else count.newsCrowdedOut++;
    // If it loses the draw, the other updates that it represents fill the space.
    if (freeBytes >= bytes) packedBytes += Math.floor(Math.min(representedBytes, freeBytes));
    freeBytes = Math.max(freeBytes - representedBytes, 0.0);
  }
  return packedBytes;
}

/**
 * Lists the queued indexes in `scratch.order`, in the order of sending. This is an insertion sort.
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
/**
 * Whether one update is sent before another. `transmits` counts down, so the least-sent update has the most left.
 * "Alive" is the longer kind of update. `since` is the tick at which the belief changed.
 */
function goesBefore(one: Member, other: Member): bool {
  if (one.transmits != other.transmits) return one.transmits > other.transmits;
  const isOneLong = one.status == Status.alive;
  const isOtherLong = other.status == Status.alive;
  return isOneLong != isOtherLong ? isOneLong : one.since > other.since;
}

/**
 * Packs only the node's suspicion of `s`, for a ping to that suspect, which can then refute it at once. This is the
 * "buddy system" of Lifeguard, an extension of SWIM.
 * @returns bytes, as `pack` does
 */
export function packSuspicion(node: Node, ownBytes: u32, s: u32): u32 {
  scratch.packet.count = 0;
  // The node names itself as the "accuser", the one who suspects. A piece has room for only the low bits of its id.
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

/** Copies the packed updates into a message that was just sent, unless the send returned null. */
export function attach(m: Message | null): void {
  if (m == null) return;
  // Every kind of message that carries updates has `packet` at the same offset, so one cast serves them all.
  const packet = (m as Gossip).packet;
  packet.count = scratch.packet.count;
  // `whole` is all the fields of a piece, read as one word.
  for (let i = 0; i < scratch.packet.count; i++) packet.pieces[i].whole = scratch.packet.pieces[i].whole;
}

/**
 * Applies the updates of a received packet.
 * @returns whether any of them was new to the node
 */
export function hearPacket(node: Node, packet: Packet): bool {
  let isNew = false;
  for (let i = 0; i < packet.count; i++) {
    const piece = packet.pieces[i];
    if (applyUpdate(node, piece.subject, piece.status, piece.incarnation, piece.accuser)) isNew = true;
  }
  return isNew;
}
