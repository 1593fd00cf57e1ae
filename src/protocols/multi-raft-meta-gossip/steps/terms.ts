/**
 * Represents a Raft log by the index and term of its last entry, which identify it (section 3.5 of Ongaro's thesis).
 * Also checks the invariants, by comparing each new leader and completed write with the earlier ones.
 */
import { noteBroken } from "../../../../assembly/internal";
import { Replica, c, world } from "../model";

/** Identify the invariants by their 1-based positions under `never` in protocol.ts. */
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

/**
 * Checks a new leader: no other store may lead this term, and it must have all writes that earlier terms finished.
 * `truth` records the group's latest leader, and the index and term of its last finished (committed) write.
 */
export function noteLeader(leader: Replica): void {
  const truth = world.leaders[leader.range];
  if (truth.term == leader.term && truth.place != leader.place) noteBroken(c, TWO_LEADERS, leader.store);
  truth.term = leader.term;
  truth.place = leader.place;
  const hasFinishedWrites = agreesAt(leader, truth.finishedTerm, truth.finished);
  if (!hasFinishedWrites && leader.term > truth.finishedTerm) noteBroken(c, LOST_WRITE, leader.store);
}
/** Checks and records a newly finished write: all finished writes must be in one log. */
export function noteFinished(leader: Replica): void {
  const truth = world.leaders[leader.range];
  const shared = Math.min(leader.finished, truth.finished);
  if (!agreesAt(leader, truth.finishedTerm, shared)) noteBroken(c, LOST_WRITE, leader.store);
  if (leader.finished <= truth.finished) return;
  truth.finished = leader.finished;
  truth.finishedTerm = leader.term;
}
