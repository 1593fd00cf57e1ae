/**
 * Assigns the nodes of a Redis Cluster to groups, each a master and its replicas. Every node gets a numbered "seat",
 * and consecutive seats form a group. The seats are chosen so that a group's members are in different zones (data
 * centres). For example, with the nodes 0 and 1 in zone A, 2 and 3 in zone B, and groups of two:
 *
 *     seat     0  1 | 2  3
 *     member   0  1 | 0  1      the position in the group; member 0 starts as master
 *     node     0  2 | 3  1
 *     zone     A  B | B  A
 *
 * `world.seats` maps nodes to seats, and `world.seated` maps them back. A large cluster has no such lists
 * (`sizes.seats` is 0), and a node's seat is its id.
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
/** A node's position in its group. */
export function memberOf(node: Node): u32 {
  return seatOf(node) % sizes.groupSize;
}
/** The node at a position of the group that `node` is in. */
export function mateOf(node: Node, member: u32): Node {
  return nodeAt(groupOf(node) * sizes.groupSize + member);
}

/**
 * Fills the seats in order, taking a node from each zone in turn. If there is only one zone, it takes one from each
 * host in turn. Every shard writes the same values.
 */
export function dealSeats(): void {
  if (sizes.seats == 0) return;
  // DC_SIZE and RACK_SIZE are the nodes per zone and per host. If the network has neither, or if replicas are to stay
  // next to their master, the whole cluster counts as one zone and one host.
  const isApart = settings.placement == Placement.apart && getU32(c, DC_SIZE) != 0;
  const zoneSize = isApart ? getU32(c, DC_SIZE) : nodes.length;
  const hostSize = isApart ? getU32(c, RACK_SIZE) : nodes.length;
  // The nodes of a zone or host have consecutive ids. The zone changes fastest, then the host, then the node within its
  // host. Two zones (0-3 and 4-7) with hosts of two nodes give the order 0 4 2 6 1 5 3 7.
  let dealt = 0;
  for (let offsetInHost = 0; offsetInHost < hostSize; offsetInHost++) {
    for (let offsetInZone = offsetInHost; offsetInZone < zoneSize; offsetInZone += hostSize) {
      for (let id = offsetInZone; id < nodes.length; id += zoneSize) {
        const domainSize = zoneSize < nodes.length ? zoneSize : hostSize;
        const seat = rotatedSeat(dealt, domainSize);
        world.seats[id] = seat;
        world.seated[seat] = nodes[id];
        dealt++;
      }
    }
  }
}

/**
 * The seat of the node that is taken as number `dealt`. That would be seat `dealt`, but in the example above the groups
 * would then be A B | A B, with all masters in zone A. So the seats within some groups are rotated.
 * @param domainSize the nodes per failure domain, which is a zone, or a host if there is only one zone
 */
function rotatedSeat(dealt: u32, domainSize: u32): u32 {
  const size = sizes.groupSize;
  const group = Math.floor(dealt / size);
  const isGroupIncomplete = (group + 1) * size > nodes.length;
  if (isGroupIncomplete) return dealt;
  // 1. Count the domains that still take turns. The last one may be smaller, and runs out of nodes once
  // allDomains * lastDomainSize seats are dealt. Before this group, group * size seats were dealt.
  const allDomains = Math.ceil(nodes.length / domainSize);
  const lastDomainSize = nodes.length - (allDomains - 1) * domainSize;
  const lastDomainTakesTurns = group * size < allDomains * lastDomainSize;
  const domains = lastDomainTakesTurns ? allDomains : allDomains - 1;
  // 2. Find the greatest common divisor of the group size and the number of domains.
  let gcd = size;
  while (size % gcd != 0 || domains % gcd != 0) gcd--;
  // 3. Rotate. Otherwise masters would fall only into every gcd-th domain, in a cycle of domains / gcd groups. With
  // 4 domains and groups of 2, they would be in A, C, A, C. Rotating by one more seat in each cycle gives A, C, B, D.
  const cycle = Math.floor((group * gcd) / domains);
  const rotation = cycle % gcd;
  return group * size + ((dealt + size - rotation) % size);
}
