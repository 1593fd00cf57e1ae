/**
 * Represents a Raft log by the index and term of its last entry, which identify all entries before it (log matching,
 * section 3.5 of Ongaro's thesis). A leader's first entry is empty; all others are client requests, in order.
 */
import { Voter, world } from "../model";

/** Records that the voter leads its term, which begins after the end of its log. */
export function openTerm(voter: Voter): void {
  const term = world.terms[voter.term];
  term.first = voter.last + 1;
  term.before = voter.lastTerm;
  term.empty = world.terms[voter.lastTerm].empty + 1;
  term.leader = voter;
}

/** The term of the entry at `index` in the log that ends in `lastTerm`; 0 before the first entry. */
export function termAt(lastTerm: u32, index: u32): u32 {
  let term = lastTerm;
  while (term > 0 && index < world.terms[term].first) term = world.terms[term].before;
  return term;
}

/** Whether two logs have the same entries up to `index`. */
export function agreeAt(lastTerm: u32, otherLastTerm: u32, index: u32): bool {
  return termAt(lastTerm, index) == termAt(otherLastTerm, index);
}

/** Requests among the first `index` entries of a log. */
export function requestsIn(lastTerm: u32, index: u32): u32 {
  return index - world.terms[termAt(lastTerm, index)].empty;
}
