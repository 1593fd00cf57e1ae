/**
 * A node's routing table. `node.contacts` is a flat array of `sizes.rows` rows, with `settings.contacts` contacts each.
 * A full row keeps the most recently seen contacts. The row of a contact depends on the method:
 * - contacts (T-Man): row r is for nodes whose random ids share exactly their first r bits with this node's id.
 * - groups (Kelips): row g is for group g, which has the nodes g, g + rows, g + 2 * rows, ... The node's own group is
 *   in `node.members` instead, with one `heard` value for each member.
 *
 * A `heard` value is the latest tick at which a node is known to have been up, plus 1 so that 0 can mean never.
 */
import { fixedWord } from "../../shared/steps/keyed-random";
import { Method, Node, now, settings, sizes } from "../model";

/** The random stream from which `fixedWord` derives a node's id. */
const ID_STREAM: u32 = 0x69000000;

function inGroups(): bool {
  return settings.method == Method.groups;
}
/** The XOR distance between the random ids of two nodes. Its leading zeros are their common prefix length. */
function distance(one: Node, other: Node): u32 {
  return fixedWord(one, ID_STREAM) ^ fixedWord(other, ID_STREAM);
}
export function groupOf(node: Node): u32 {
  return node % sizes.rows;
}
export function sharesGroup(node: Node, other: Node): bool {
  return inGroups() && groupOf(node) == groupOf(other);
}
/** The index of a node among the members of its group. */
function memberIndex(node: Node): u32 {
  return Math.floor(node / sizes.rows);
}
/** The index in `node.contacts` at which the row for `other` starts. */
export function rowStart(node: Node, other: Node): u32 {
  const row = inGroups() ? groupOf(other) : Math.min(Math.clz32(distance(node, other)), sizes.rows - 1);
  return row * settings.contacts;
}
/** Whether a node has been heard of, and recently enough that its entry has not expired. */
export function isFresh(heard: u32): bool {
  return heard != 0 && now + 1 - heard < sizes.expiryTicks;
}

/** Records when another node was last up. A new contact replaces the oldest of its row, if it is fresher. */
export function learn(node: Node, other: Node, heard: u32): void {
  if (other == node || !isFresh(heard)) return;
  if (sharesGroup(node, other)) {
    const member = memberIndex(other);
    if (heard > node.members[member]) node.members[member] = heard;
    return;
  }
  const first = rowStart(node, other);
  const end = first + settings.contacts;
  let oldest = node.contacts[first];
  for (let i = first; i < end; i++) {
    const contact = node.contacts[i];
    if (contact.peer == other) {
      if (heard > contact.heard) contact.heard = heard;
      return;
    }
    if (contact.heard < oldest.heard) oldest = contact;
  }
  if (oldest.heard >= heard) return;
  oldest.peer = other;
  oldest.heard = heard;
}

export function forget(node: Node, other: Node): void {
  if (sharesGroup(node, other)) {
    node.members[memberIndex(other)] = 0;
    return;
  }
  const first = rowStart(node, other);
  for (let i = first; i < first + settings.contacts; i++) if (node.contacts[i].peer == other) node.contacts[i].clear();
}

/**
 * The node to which a lookup goes next: the target if it is known, or else the best contact in the target's row.
 * Returns null if there is none.
 */
export function nextHop(node: Node, target: Node): Node | null {
  if (sharesGroup(node, target)) return isFresh(node.members[memberIndex(target)]) ? target : null;
  const first = rowStart(node, target);
  let best: Node | null = null;
  let lowestCost = 0xffffffff;
  for (let i = first; i < first + settings.contacts; i++) {
    const contact = node.contacts[i];
    const peer = contact.peer;
    if (peer == null || !isFresh(contact.heard)) continue;
    if (peer == target) return target;
    // With groups, the contact with the lowest age is best. Otherwise the one nearest to the target is.
    const cost = inGroups() ? now + 1 - contact.heard : distance(peer, target);
    if (cost >= lowestCost) continue;
    lowestCost = cost;
    best = peer;
  }
  return best;
}
