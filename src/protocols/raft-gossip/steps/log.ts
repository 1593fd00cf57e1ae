/**
 * A voter stores its Raft log only as the index and term of the last entry, `last` and `lastTerm`. These identify all
 * earlier entries (log matching, section 3.5 of Ongaro's thesis). Each term begins with a no-op entry, and all other
 * entries are client requests, in order.
 *
 * One shared table, `world.terms`, has a row for each term, from which any log can be rebuilt. For this log:
 *
 *     index   1      2        3        4      5
 *     term    1      1        1        3      3
 *     entry   no-op  request  request  no-op  request
 *
 * the row of term 3 has `first` = 4 (its first index), `before` = 1 (the term of the entry before that), and
 * `empty` = 2 (the no-op entries so far).
 */
import { Voter, world } from "../model";

/** Records that the voter leads its term, which begins after the end of its log. */
export function openTerm(voter: Voter): void {
  const row = world.terms[voter.term];
  row.first = voter.last + 1;
  row.before = voter.lastTerm;
  row.empty = world.terms[voter.lastTerm].empty + 1;
  row.leader = voter;
}

/** The term of the entry at `index` in the log that ends in `lastTerm`; 0 before the first entry. */
export function termAt(lastTerm: u32, index: u32): u32 {
  let term = lastTerm;
  while (term > 0 && index < world.terms[term].first) term = world.terms[term].before;
  return term;
}

/** Whether the logs that end in `lastTerm` and `otherLastTerm` have the same entries up to `index`. */
export function agreeAt(lastTerm: u32, otherLastTerm: u32, index: u32): bool {
  return termAt(lastTerm, index) == termAt(otherLastTerm, index);
}

/** The number of client requests among the first `index` entries of the log that ends in `lastTerm`. */
export function requestsIn(lastTerm: u32, index: u32): u32 {
  return index - world.terms[termAt(lastTerm, index)].empty;
}
