/** Node roles that a fault can target, based on the producer schedule in each node's head block. */
import type { Roles, RoleState } from "../protocol.js";

/** The id gap between consecutive producer candidates. All must be among the first 1024 nodes, which share a shard. */
export function spacingOf({ nodes, parameters }: Pick<RoleState, "nodes" | "parameters">): number {
  const candidates = Math.min(nodes, parameters["producers"]! + parameters["elections"]!);
  return parameters["spread"] === 1 ? Math.floor(Math.min(nodes, 1024) / candidates) : 1;
}

/**
 * Whether the node produces in this turn. Election e gives seat e mod `producers` to a new candidate, whose number is
 * `producers` above that of the seat's previous holder. `schedule` is the number of elections in effect.
 */
function hasTurn(state: RoleState, turn: number): boolean {
  const producers = Math.min(state.nodes, state.parameters["producers"]!);
  const seat = turn % producers;
  const replacements = Math.max(
    0,
    Math.ceil((Number(state.known()["schedule"]) - seat) / producers),
  );
  return (seat + producers * replacements) * spacingOf(state) === state.node;
}

const produces = (state: RoleState): boolean =>
  hasTurn(state, Math.floor(state.periods / state.parameters["repetitions"]!));

export const roles: Roles = {
  leader: produces,
  producer: produces,
  producers: (state) => hasTurn(state, Math.floor(state.node / spacingOf(state))),
};
