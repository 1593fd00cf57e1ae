/** Node roles that a fault can target. A node is a master when it believes that it owns its group's slots. */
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
  const place = seat % (parameters.replicas + 1);
  // The column of the group's initial master records which position owns the slots.
  const column = columnOf(state, hasSeats ? member("seated", seat - place) : seat - place);
  return place === (column < 0 ? 0 : member("owners", column, "member"));
}

export const roles: Roles<ParameterName> = {
  masters: isMaster,
  replicas: (state) => !isMaster(state),
};
