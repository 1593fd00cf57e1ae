/**
 * The order in which the members of a committee lead, for PBFT and Paxos. It is the order of their ids. With zones it
 * goes through the zones in turn, so that the successors of a leader do not all fail with its zone.
 */
import { dealtMember, isDealt } from "./committee";
import { Node, nodes, shard, sizes, world } from "./decision.model";

/** The member that has this turn. The order repeats. */
export function memberInTurn(turn: u32): Node {
  const position = turn % sizes.committee;
  return isDealt() ? (dealtMember(position) as Node) : nodes[position];
}
/** A member's first turn. */
export function turnOf(member: Node): u32 {
  return world.turns[member];
}

export function start(): void {
  if (shard.isFirst) for (let turn = 0; turn < sizes.committee; turn++) world.turns[memberInTurn(turn)] = turn;
}
