/**
 * Paxos phase 1. A would-be leader asks all acceptors to promise to reject older ballots. Once a majority has promised,
 * it leads and re-proposes the values they have accepted. In the model, the leader reads those values from the
 * acceptors' durable state instead of from the promise messages.
 *
 * Every node, acceptor or not, floods the messages: `flood…(node, source, …)` sends to all neighbours but `source`.
 *
 *     node.ballot         the newest ballot that the node has seen
 *     node.promises       the acceptors whose promise for that ballot it has seen
 *     node.decided        how many log entries it knows to be decided; they are the first ones of the log
 *     acceptor.promised   the newest ballot for which the acceptor has given its own promise
 */
import { carry, openCarried } from "../../shared/steps/carried";
import { askFor } from "../../shared/steps/decisions";
import { Acceptor, Node, Prepare, Promise, acceptors, count, settings } from "../model";
import { floodPrepare, floodPromise } from "./overlay";
import { propose } from "./proposals";
import { isUnderWay, leaderOf, majority, nextBallot, restartTimeout } from "./rows";

/** The acceptor tries to become the leader. Each ballot belongs to one acceptor, `leaderOf(ballot)`. */
export function startBallot(acceptor: Acceptor): void {
  const ballot = nextBallot(acceptor);
  switchToBallot(acceptor, ballot);
  floodPrepare(acceptor, acceptor, ballot);
  givePromise(acceptor, ballot);
}
function switchToBallot(node: Node, ballot: u32): void {
  node.ballot = ballot;
  node.promises.clear();
}

export function onPrepare(node: Node, m: Prepare): void {
  if (m.ballot <= node.ballot) return;
  switchToBallot(node, m.ballot);
  floodPrepare(node, m.from, m.ballot);
  if (acceptors.has(node)) givePromise(node as Acceptor, m.ballot);
}
function givePromise(acceptor: Acceptor, ballot: u32): void {
  if (ballot <= acceptor.promised) return;
  acceptor.promised = ballot;
  acceptor.leads = false;
  restartTimeout(acceptor);
  acceptor.promises.add(acceptor);
  floodPromise(acceptor, /* source */ acceptor, ballot, /* voter */ acceptor);
  leadIfMajority(acceptor, ballot);
}

export function onPromise(node: Node, m: Promise): void {
  if (m.ballot < node.ballot) return;
  if (m.ballot > node.ballot) switchToBallot(node, m.ballot);
  if (node.promises.has(m.voter)) return;
  // With `filter`, promises beyond a majority are not forwarded.
  if (!settings.filter || node.promises.count() < majority()) floodPromise(node, m.from, m.ballot, m.voter);
  node.promises.add(m.voter);
  if (acceptors.has(node)) leadIfMajority(node as Acceptor, m.ballot);
}
function leadIfMajority(acceptor: Acceptor, ballot: u32): void {
  if (leaderOf(ballot) != acceptor || acceptor.promised != ballot || acceptor.leads) return;
  if (acceptor.promises.count() < majority()) return;
  acceptor.leads = true;
  count.ballots++;
  takeOver(acceptor);
  propose(acceptor);
}

/**
 * Brings a new leader up to date, from the state of the acceptors that have promised.
 * - The entries that one of them knows to be decided need no proposal. The leader asks that acceptor for them.
 * - Each later entry must be proposed again with the value that was accepted in the newest ballot, if there is one.
 *   `leader.carried` collects these values: `openCarried` empties it, and `carry` keeps the newest for each entry.
 */
function takeOver(leader: Acceptor): void {
  let bestInformed = leader;
  for (const other of leader.promises) if (other.decided > bestInformed.decided) bestInformed = other;
  openCarried(leader.carried, leader.promised, bestInformed);
  leader.firstProposed = bestInformed.decided;
  for (const other of leader.promises) {
    // An acceptor works on `settings.window` undecided entries at a time, and `accepted` is a ring buffer for them.
    for (let entry = bestInformed.decided; isUnderWay(other, entry); entry++) {
      const accepted = other.accepted[entry % settings.window];
      if (accepted.entry == entry) carry(leader.carried, entry, accepted.ballot, accepted.value);
    }
  }
  if (leader.decided < bestInformed.decided) askFor(leader, bestInformed);
}
