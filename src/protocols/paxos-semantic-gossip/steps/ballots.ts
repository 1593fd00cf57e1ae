/**
 * Paxos phase 1. A would-be leader asks all acceptors to promise to reject older ballots. Once a majority has promised,
 * it leads and re-proposes the values they have accepted. In the model, the leader reads those values from the
 * acceptors' durable state instead of from the promise messages.
 * `node.ballot` is the newest ballot that a node has seen, and `node.promises` the promises that it has seen for it.
 * `acceptor.promised` is the ballot that an acceptor has promised itself. `decided` counts the decided entries.
 */
import { carry, openCarried } from "../../shared/steps/carried";
import { askFor } from "../../shared/steps/decisions";
import { Acceptor, Node, Prepare, Promise, acceptors, count, settings } from "../model";
import { floodPrepare, floodPromise } from "./overlay";
import { propose } from "./proposals";
import { isUnderWay, leaderOf, majority, nextBallot, restartTimeout } from "./rows";

export function startBallot(acceptor: Acceptor): void {
  const ballot = nextBallot(acceptor);
  openBallot(acceptor, ballot);
  floodPrepare(acceptor, acceptor, ballot);
  promise(acceptor, ballot);
}
function openBallot(node: Node, ballot: u32): void {
  node.ballot = ballot;
  node.promises.clear();
}

export function onPrepare(node: Node, m: Prepare): void {
  if (m.ballot <= node.ballot) return;
  openBallot(node, m.ballot);
  floodPrepare(node, m.from, m.ballot);
  if (acceptors.has(node)) promise(node as Acceptor, m.ballot);
}
function promise(acceptor: Acceptor, ballot: u32): void {
  if (ballot <= acceptor.promised) return;
  acceptor.promised = ballot;
  acceptor.leads = false;
  restartTimeout(acceptor);
  acceptor.promises.add(acceptor);
  floodPromise(acceptor, acceptor, ballot, acceptor);
  leadIfMajority(acceptor, ballot);
}

export function onPromise(node: Node, m: Promise): void {
  if (m.ballot < node.ballot) return;
  if (m.ballot > node.ballot) openBallot(node, m.ballot);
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
 * Collects in `carried` the values that a new leader must re-propose: for each entry, the one accepted in the newest
 * ballot. Entries that a promising acceptor knows to be decided are fetched from it instead.
 */
function takeOver(leader: Acceptor): void {
  let bestInformed = leader;
  for (const other of leader.promises) if (other.decided > bestInformed.decided) bestInformed = other;
  openCarried(leader.carried, leader.promised, bestInformed);
  leader.firstProposed = bestInformed.decided;
  for (const other of leader.promises) {
    for (let entry = bestInformed.decided; isUnderWay(other, entry); entry++) {
      const accepted = other.accepted[entry % settings.window];
      if (accepted.entry == entry) carry(leader.carried, entry, accepted.ballot, accepted.value);
    }
  }
  if (leader.decided < bestInformed.decided) askFor(leader, bestInformed);
}
