/**
 * The roles of Redis Cluster nodes that a fault can target: masters and replicas.
 *
 * The nodes sit in numbered "seats", and consecutive seats form a group: an initial master with its replicas. With two
 * replicas per master:
 *
 *     seat       0  1  2 | 3  4  5
 *     position   0  1  2 | 0  1  2      position 0 is the initial master
 *
 * Each node has a table of the cluster, whose entry about one node is a "column". A full table has a column for every
 * node. A large cluster uses a reduced table, with columns for only some nodes.
 */
import type { Roles, RoleState } from "../protocol.js";
import { columnsOf, type ParameterName } from "./state.js";

const NO_COLUMN = -1;
const INITIAL_MASTER_POSITION = 0;

export const roles: Roles<ParameterName> = {
  masters: isMaster,
  replicas: (state) => !isMaster(state),
};

/** A node is a master when it believes that it owns its group's hash slots. */
function isMaster(state: RoleState<ParameterName>): boolean {
  // `read("list", i, "field")` returns `list[i].field` of the simulated state.
  const { node, nodes, parameters, member: read } = state;
  // The list `seats` maps nodes to seats, and `seated` maps them back. With a reduced table, a node's seat is its id.
  const isTableFull = columnsOf(state) === nodes;
  const seat = isTableFull ? read("seats", node) : node;
  const groupSize = parameters.replicas + 1;
  const position = seat % groupSize;
  const firstSeat = seat - position;
  const initialMaster = isTableFull ? read("seated", firstSeat) : firstSeat;
  // In the initial master's column, `owners[column].member` is the position that owns the slots. A group without that
  // column never fails over.
  const column = columnOf(state, initialMaster);
  const ownerPosition =
    column === NO_COLUMN ? INITIAL_MASTER_POSITION : read("owners", column, "member");
  return position === ownerPosition;
}

/** The column about `node`, or NO_COLUMN if a reduced table leaves it out. */
function columnOf(state: RoleState<ParameterName>, node: number): number {
  const { nodes, member: read } = state;
  const columns = columnsOf(state);
  if (columns === nodes) return node;
  // Binary search in `columnNodes`, which lists the node of each column, sorted by id.
  let first = 0;
  let end = columns;
  while (first < end) {
    const middle = (first + end) >>> 1;
    if (read("columnNodes", middle) < node) first = middle + 1;
    else end = middle;
  }
  return read("columnNodes", first) === node ? first : NO_COLUMN;
}
