/**
 * Node roles that a fault can target. A group is an initial master with its replicas. A node is a master when it
 * believes that it owns its group's hash slots.
 */
import type { Roles, RoleState } from "../protocol.js";
import { columnsOf, type ParameterName } from "./state.js";

/** The index of a node in the cluster table (see state.ts), or -1 if a reduced table leaves it out. */
function columnOf(state: RoleState<ParameterName>, node: number): number {
  const columns = columnsOf(state);
  if (columns === state.nodes) return node;
  // Binary search: columns are sorted by node id.
  let first = 0;
  let end = columns;
  while (first < end) {
    const middle = (first + end) >>> 1;
    if (state.member("columnNodes", middle) < node) first = middle + 1;
    else end = middle;
  }
  return state.member("columnNodes", first) === node ? first : -1;
}

function isMaster(state: RoleState<ParameterName>): boolean {
  const { node, nodes, parameters, member } = state;
  // A seat is `group * groupSize + position in the group`. With a reduced table it equals the id (steps/seats.ts).
  const hasSeats = columnsOf(state) === nodes;
  const seat = hasSeats ? member("seats", node) : node;
  const position = seat % (parameters.replicas + 1);
  const firstSeat = seat - position;
  const initialMaster = hasSeats ? member("seated", firstSeat) : firstSeat;
  // The initial master's column records which position owns the slots. Without a column, it stays position 0.
  const column = columnOf(state, initialMaster);
  const ownerPosition = column < 0 ? 0 : member("owners", column, "member");
  return position === ownerPosition;
}

export const roles: Roles<ParameterName> = {
  masters: isMaster,
  replicas: (state) => !isMaster(state),
};
