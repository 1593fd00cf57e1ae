/**
 * Node roles that a fault can target, based on the producer schedule in each node's head block.
 *
 * The schedule has one seat per producer, and the seats take turns. The nodes that may hold a seat are the candidates,
 * numbered from 0. At first candidate s holds seat s. Each election then gives the next seat to the next candidate:
 *
 *     elections in effect     0       1       2       3       4
 *     holders of 3 seats      0 1 2   3 1 2   3 4 2   3 4 5   6 4 5
 */
import type { Roles, RoleState } from "../protocol.js";

/** Candidates must be among this many first nodes, so that they all are in the first shard. */
const CANDIDATE_ID_LIMIT = 1024;

/** The gap between the node ids of consecutive candidates: candidate n is node `n * spacing`. */
export function spacingOf({ nodes, parameters }: Pick<RoleState, "nodes" | "parameters">): number {
  const candidates = Math.min(nodes, parameters["producers"]! + parameters["elections"]!);
  const isSpread = parameters["spread"] === 1;
  return isSpread ? Math.floor(Math.min(nodes, CANDIDATE_ID_LIMIT) / candidates) : 1;
}

/** Whether the node holds the seat that produces in the given turn. */
function hasTurn(state: RoleState, turn: number): boolean {
  const seats = Math.min(state.nodes, state.parameters["producers"]!);
  const seat = turn % seats;
  const electionsInEffect = Number(state.known()["schedule"]);
  const electionsForSeat = Math.max(0, Math.ceil((electionsInEffect - seat) / seats));
  const holder = seat + seats * electionsForSeat;
  return holder * spacingOf(state) === state.node;
}

function producesNow(state: RoleState): boolean {
  const periodsPerTurn = state.parameters["repetitions"]!;
  return hasTurn(state, Math.floor(state.periods / periodsPerTurn));
}

function holdsSeat(state: RoleState): boolean {
  const candidate = Math.floor(state.node / spacingOf(state));
  // Candidate n can hold only seat `n % seats`, which is the seat that produces in turn n.
  return hasTurn(state, candidate);
}

export const roles: Roles = {
  leader: producesNow,
  producer: producesNow,
  producers: holdsSeat,
};
