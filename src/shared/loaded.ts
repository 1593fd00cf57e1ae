/** Selects the loaded rounds of a trial (src/runs/loaded-rounds.ts) from a list with a value for each round. */

/** In rounds, from `from` up to but not including `until`. On an event clock these may be fractions. */
export interface LoadedRounds {
  readonly from: number;
  readonly until: number;
}

/** The values of the whole rounds among them. */
export function inRounds<T>(byRound: readonly T[], { from, until }: LoadedRounds): T[] {
  return byRound.slice(Math.ceil(from), Math.floor(until));
}
