/**
 * Raft leader election. Each range of the data has its own Raft group of storage nodes ("stores").
 * - A store that receives no heartbeats starts a new term and requests votes.
 * - Each store votes once per term, and only for a candidate whose log is at least as up to date as its own.
 * - A new leader announces itself by gossip (`publish`).
 *
 * A store's position in a group is its "place". Votes, leaders, senders and receivers are all given as places.
 * A "replica" is a store's Raft state in one group. Its `last` and `lastTerm` are the index and term of its last log
 * entry. Its `due` is the tick of its next heartbeat if it leads, and otherwise that of its election timeout.
 */
import { MORTAL, getU32 } from "../../../../assembly/internal";
import {
  Ask, Cap, Node, Replica, Role, Vote, c, count, countOverflow, nodes, now, settings, sizes, ticks, world,
} from "../model";
import { isRenewalDue, publish } from "./infos";
import { isMajority, storeOf } from "./stores";
import { noteLeader, openTerm } from "./terms";

/** At the start, the first store of each group leads. `openTerm` records the log index at which a term begins. */
export function startGroups(): void {
  for (let range = 0; range < settings.ranges; range++) {
    for (let place = 0; place < sizes.places; place++) {
      const replica = world.groups[range][place];
      replica.range = range;
      replica.place = place;
      replica.store = storeOf(range, place);
      replica.store.started = true;
      replica.term = 1;
      replica.leader = 0;
      if (place > 0) waitForLeader(replica);
    }
    world.groups[range][0].role = Role.leader;
    openTerm(world.groups[range][0]);
  }
}
/** Restarts the election timer, with a random timeout of one to two times `electionTimeout`. */
export function waitForLeader(replica: Replica): void {
  const shortestTimeout = ticks(settings.electionTimeout);
  replica.due = now + shortestTimeout + replica.store.drawBelow(replica.range, shortestTimeout);
}

/** A store that restarts has term, vote and log on disk. It becomes a follower in all its groups. */
function restart(store: Node): void {
  store.started = true;
  for (const group of world.groups) {
    for (let place = 0; place < sizes.places; place++) {
      const replica = group[place];
      if (replica.store != store) continue;
      replica.role = Role.follower;
      replica.leader = null;
      waitForLeader(replica);
    }
  }
}

/** Runs the timers of all groups: restarts, renewal of the gossiped leader, heartbeats and election timeouts. */
export function tendGroups(): void {
  const canNodesFail = getU32(c, MORTAL) == 1;
  if (canNodesFail) {
    // The engine clears a node's state when it restarts, so `started` is false for a store that has just come back.
    for (let store = 0; store < sizes.storeCount; store++) {
      if (!nodes[store].started && nodes[store].isAwake) restart(nodes[store]);
    }
  }
  for (let range = 0; range < settings.ranges; range++) {
    const isGossipDue = now == 0 || isRenewalDue(range);
    const group = world.groups[range];
    for (let place = 0; place < sizes.places; place++) {
      const replica = group[place];
      if (isGossipDue && replica.role == Role.leader && replica.store.isAwake) publish(replica.store, range, place);
      if (replica.due > now || !replica.store.isAwake) continue;
      if (replica.role == Role.leader) beat(replica);
      else campaign(replica);
    }
  }
}

/** A heartbeat names the end of the log, so that a store notices missing entries. */
function beat(leader: Replica): void {
  leader.due = now + ticks(settings.heartbeatInterval);
  const range = leader.range;
  const last = leader.last;
  for (let receiver = 0; receiver < sizes.places; receiver++) {
    if (receiver == leader.place) continue;
    leader.store.send.beat(storeOf(range, receiver), {
      sender: leader.place, receiver, range, term: leader.term, previous: last, last, lastTerm: leader.lastTerm,
    });
  }
}

function campaign(replica: Replica): void {
  waitForLeader(replica);
  const range = replica.range;
  // `world.terms` has a fixed number of rows, one per term. Elections stop once it is full.
  if (replica.term + 1 >= world.terms[range].length) {
    countOverflow(Cap.terms);
    return;
  }
  replica.term++;
  replica.leader = null;
  replica.vote = replica.place;
  replica.role = Role.candidate;
  replica.votes.clear();
  for (let receiver = 0; receiver < sizes.places; receiver++) {
    if (receiver == replica.place) continue;
    replica.store.send.ask(storeOf(range, receiver), {
      sender: replica.place, receiver, range, term: replica.term, last: replica.last, lastTerm: replica.lastTerm,
    });
  }
  countVote(replica, replica.place);
}

/**
 * Becomes a follower if the term is newer.
 * @returns false if the term is older than the replica's, so that the message must be ignored
 */
export function enterTerm(replica: Replica, term: u32): bool {
  if (term <= replica.term) return term == replica.term;
  if (replica.role == Role.leader) waitForLeader(replica);
  replica.term = term;
  replica.vote = null;
  replica.role = Role.follower;
  replica.leader = null;
  return true;
}

/** Handles a request for a vote. A store that denies its vote sends no reply. */
export function onAsk(store: Node, m: Ask): void {
  const replica = world.groups[m.range][m.receiver];
  if (!enterTerm(replica, m.term)) return;
  if (replica.vote != null && replica.vote != m.sender) return;
  const isCandidateBehind = m.lastTerm < replica.lastTerm || (m.lastTerm == replica.lastTerm && m.last < replica.last);
  if (isCandidateBehind) return;
  replica.vote = m.sender;
  waitForLeader(replica);
  store.send.vote(m.from, { sender: m.receiver, receiver: m.sender, range: m.range, term: m.term });
}
export function onVote(_store: Node, m: Vote): void {
  const replica = world.groups[m.range][m.receiver];
  if (replica.role == Role.candidate && m.term == replica.term) countVote(replica, m.sender);
}
/** Records a vote. With a majority the replica becomes leader, sends a heartbeat, and gossips its place. */
function countVote(replica: Replica, place: u32): void {
  replica.votes.add(place);
  if (!isMajority(replica.votes.count())) return;
  // `noteLeader` only checks Raft's invariants.
  noteLeader(replica);
  openTerm(replica);
  replica.role = Role.leader;
  replica.leader = replica.place;
  // A leader answers clients only for the entries after `finished`, which are those of its own term.
  replica.finished = replica.last;
  replica.match.clear();
  count.elections++;
  beat(replica);
  publish(replica.store, replica.range, replica.place);
}
