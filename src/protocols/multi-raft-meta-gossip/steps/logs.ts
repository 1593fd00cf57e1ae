/**
 * Raft log replication. Each range of the data has its own Raft group of storage nodes ("stores"). The leader appends a
 * client's write to its log and sends it to the group's other stores, which accept entries only if they have the
 * preceding one. A write from the leader's own term is committed ("finished") once a majority has replicated it.
 *
 * A store is identified by its position in the group, its `place`. A "replica" is its Raft state in that group.
 *
 * The model keeps no entries. A log is just the index and term of its last entry (`last`, `lastTerm`), because these
 * determine all earlier entries.
 */
import { Append, Appended, Cap, Node, Replica, Role, Write, count, countOverflow, settings, sizes, world } from "../model";
import { enterTerm, waitForLeader } from "./elections";
import { isMajority, storeOf } from "./stores";
import { agreesAt, noteFinished, termAt } from "./terms";

// --- The leader

/** The leader appends and replicates the write. Any other store refuses it, and names the leader if it knows one. */
export function onWrite(store: Node, m: Write): void {
  const range = m.write % settings.ranges;
  const replica = world.groups[range][m.place];
  if (replica.role != Role.leader) {
    count.refusals++;
    store.send.refused(m.from, { write: m.write, leader: replica.leader });
    return;
  }
  // A ring buffer with the write of each unfinished entry, so that the leader can answer its client later.
  const pending = world.pending[range][m.place];
  // Too many pending writes: drop this one, and let the client retry.
  if (replica.last - replica.finished >= pending.length) {
    countOverflow(Cap.pending);
    return;
  }
  replica.last++;
  replica.lastTerm = replica.term;
  pending[replica.last % pending.length] = m.write;
  for (let other = 0; other < sizes.places; other++) if (other != m.place) sendLog(replica, other, replica.last - 1);
  finishWrites(replica);
}
/** Sends the entries after index `previous`. */
function sendLog(leader: Replica, receiver: u32, previous: u32): void {
  const range = leader.range;
  leader.store.send.append(
    storeOf(range, receiver),
    { sender: leader.place, receiver, range, term: leader.term, previous, last: leader.last, lastTerm: leader.lastTerm },
    { bytes: (leader.last - previous) * settings.valueBytes },
  );
}

/**
 * Handles the reply to an append. If the store has accepted the entries (`m.isTaken`), its log matches the leader's up
 * to the index `m.shared`. If not, `m.shared` is the store's guess of that index, and the leader resends what follows.
 */
export function onAppended(_store: Node, m: Appended): void {
  const leader = world.groups[m.range][m.receiver];
  if (leader.role != Role.leader || m.term != leader.term) return;
  if (!m.isTaken) sendLog(leader, m.sender, m.shared);
  else if (m.shared > leader.match[m.sender]) {
    leader.match[m.sender] = m.shared;
    finishWrites(leader);
  }
}
/** Commits the entries after `finished` that a majority has, counting the leader itself, and answers their clients. */
function finishWrites(leader: Replica): void {
  const pending = world.pending[leader.range][leader.place];
  while (leader.finished < leader.last) {
    let holders = 1;
    for (const match of leader.match) if (match > leader.finished) holders++;
    if (!isMajority(holders)) return;
    leader.finished++;
    noteFinished(leader);
    const write = pending[leader.finished % pending.length];
    leader.store.send.done(world.clients[write], { write });
  }
}

// --- The other stores

/** A heartbeat is an append without entries. It is answered only when it does not fit the log. */
export function onBeat(store: Node, m: Append): void {
  onAppend(store, m);
}
export function onAppend(store: Node, m: Append): void {
  const replica = world.groups[m.range][m.receiver];
  if (!enterTerm(replica, m.term)) return;
  replica.role = Role.follower;
  replica.leader = m.sender;
  waitForLeader(replica);
  // `agreesAt` compares the replica's log, up to an index, with the leader's log, which `m.lastTerm` identifies.
  const isTaken = agreesAt(replica, m.lastTerm, m.previous);
  if (isTaken && m.last == m.previous) return;
  // Adopt the leader's log, unless this log already contains it.
  if (isTaken && !agreesAt(replica, m.lastTerm, m.last)) {
    replica.last = m.last;
    replica.lastTerm = m.lastTerm;
  }
  const shared = isTaken ? m.last : guessLastMatch(replica, m.previous);
  store.send.appended(m.from, { sender: m.receiver, receiver: m.sender, range: m.range, term: m.term, isTaken, shared });
}
/**
 * Guesses up to which index the replica's log matches the leader's, given that it does not match at `mismatchIndex`.
 * If the log is too short, the guess is its end. Otherwise the guess skips back over the whole conflicting term.
 */
function guessLastMatch(replica: Replica, mismatchIndex: u32): u32 {
  if (replica.last < mismatchIndex) return replica.last;
  const conflictingTerm = termAt(replica.range, replica.lastTerm, mismatchIndex);
  const firstIndexOfTerm = world.terms[replica.range][conflictingTerm].first;
  return firstIndexOfTerm - 1;
}
