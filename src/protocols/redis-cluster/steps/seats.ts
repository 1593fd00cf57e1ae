/**
 * Assigns nodes to groups, each a master and its replicas. A node's seat is `group * groupSize + position`.
 * With zones (data centres), seats are dealt to the zones in turn, so that a group's members are in different zones.
 * Without zones the seat is the id. So it is with a reduced table (table.ts), where `sizes.seats` is 0.
 */
import { DC_SIZE, RACK_SIZE, getU32 } from "../../../../assembly/internal";
import { Node, Placement, c, nodes, settings, sizes, world } from "../model";

function seatOf(node: Node): u32 {
  return sizes.seats == 0 ? node : world.seats[node];
}
export function nodeAt(seat: u32): Node {
  return sizes.seats == 0 ? nodes[seat] : world.seated[seat];
}
export function groupOf(node: Node): u32 {
  return Math.floor(seatOf(node) / sizes.groupSize);
}
/** A node's position in its group. Member 0 starts as master. */
export function memberOf(node: Node): u32 {
  return seatOf(node) % sizes.groupSize;
}
/** The node at a position of the group that `node` is in. */
export function mateOf(node: Node, member: u32): Node {
  return nodeAt(groupOf(node) * sizes.groupSize + member);
}

/**
 * Assigns seats so that consecutive seats are in different zones, or on different hosts if there is one zone. Every
 * shard writes the same values.
 */
export function dealSeats(): void {
  if (sizes.seats == 0) return;
  const isApart = settings.placement == Placement.apart && getU32(c, DC_SIZE) != 0;
  const zoneSize = isApart ? getU32(c, DC_SIZE) : nodes.length;
  const hostSize = isApart ? getU32(c, RACK_SIZE) : nodes.length;
  // Zones and hosts have consecutive ids. The zone changes fastest, then the host, then the node within its host.
  let dealt = 0;
  for (let offsetInHost = 0; offsetInHost < hostSize; offsetInHost++) {
    for (let offsetInZone = offsetInHost; offsetInZone < zoneSize; offsetInZone += hostSize) {
      for (let id = offsetInZone; id < nodes.length; id += zoneSize) {
        const seat = rotatedSeat(dealt, zoneSize < nodes.length ? zoneSize : hostSize);
        world.seats[id] = seat;
        world.seated[seat] = nodes[id];
        dealt++;
      }
    }
  }
}

/**
 * The seat of the node that is dealt as number `dealt`. Positions are rotated from group to group; otherwise, with
 * groups of 2 in 2 zones, all masters would share a zone. An incomplete last group is not rotated.
 */
function rotatedSeat(dealt: u32, zoneSize: u32): u32 {
  const size = sizes.groupSize;
  const group = Math.floor(dealt / size);
  if ((group + 1) * size > nodes.length) return dealt;
  // `zones` is the number of zones that still have nodes to deal. The last zone may be smaller, and runs out first.
  const zoneCount = Math.ceil(nodes.length / zoneSize);
  const zones = group * size < zoneCount * (nodes.length - (zoneCount - 1) * zoneSize) ? zoneCount : zoneCount - 1;
  // With `common` = gcd(size, zones), the pattern of zones repeats every zones / common groups. Rotate at each repeat.
  let common = size;
  while (size % common != 0 || zones % common != 0) common--;
  const turn = Math.floor((group * common) / zones) % common;
  return group * size + ((dealt + size - turn) % size);
}
