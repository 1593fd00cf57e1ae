/**
 * Raft logs without stored entries, and the checks of Raft's invariants. Each range of the data has its own Raft group,
 * and a "replica" is the state of one member. The node that holds it is its `store`.
 *
 * A replica keeps only the index and term of its last entry (`last`, `lastTerm`), which identify its whole log (section
 * 3.5 of Ongaro's thesis). The rest follows from `world.terms`, which has for each term the index of its `first` entry,
 * and the term of the entry `before` that one. For example:
 *
 *     index   1 2 3 4 5     terms[3] = { first: 4, before: 1 }
 *     term    1 1 1 3 3     terms[1] = { first: 1, before: 0 }
 */
import { noteBroken } from "../../../../assembly/internal";
import { Replica, c, world } from "../model";

/** The numbers with which `noteBroken` reports an invariant: its position, from 1, under `never` in protocol.ts. */
const TWO_LEADERS = 1;
const LOST_WRITE = 2;

/** Records where a new leader's term starts: just after the end of its current log. */
export function openTerm(replica: Replica): void {
  const term = world.terms[replica.range][replica.term];
  term.first = replica.last + 1;
  term.before = replica.lastTerm;
}
/** The term of the entry at `index` in the log that ends in `lastTerm`; 0 before the first entry. */
export function termAt(range: u32, lastTerm: u32, index: u32): u32 {
  const terms = world.terms[range];
  let term = lastTerm;
  while (term > 0 && index < terms[term].first) term = terms[term].before;
  return term;
}
/** Whether the replica's log has the same entries up to `index` as one that ends in `lastTerm`. */
export function agreesAt(replica: Replica, lastTerm: u32, index: u32): bool {
  const range = replica.range;
  return index <= replica.last && termAt(range, replica.lastTerm, index) == termAt(range, lastTerm, index);
}

// --- Invariants
// `world.leaders[range]` is a record of a group's history that only these checks use:
// - `term` and `place` (the position in the group) are those of the latest leader.
// - `finished` and `finishedTerm` are the index and term of the last committed entry.

/** Checks and records a new leader. Its term must have no other leader, and it must have earlier terms' commits. */
export function noteLeader(leader: Replica): void {
  const history = world.leaders[leader.range];
  if (history.term == leader.term && history.place != leader.place) noteBroken(c, TWO_LEADERS, leader.store);
  history.term = leader.term;
  history.place = leader.place;
  const hasAllCommits = agreesAt(leader, history.finishedTerm, history.finished);
  if (!hasAllCommits && leader.term > history.finishedTerm) noteBroken(c, LOST_WRITE, leader.store);
}
/** Checks and records that a leader has committed the index `leader.finished`. All commits must be in one log. */
export function noteFinished(leader: Replica): void {
  const history = world.leaders[leader.range];
  const committedByBoth = Math.min(leader.finished, history.finished);
  if (!agreesAt(leader, history.finishedTerm, committedByBoth)) noteBroken(c, LOST_WRITE, leader.store);
  if (leader.finished <= history.finished) return;
  history.finished = leader.finished;
  history.finishedTerm = leader.term;
}
